import { expect } from "chai";

import { PRICE_SCALE } from "../../../server/model/market.ts";
import { listDepositNotices, type Deposit } from "../../../server/notify/depositWording.ts";
import { describeOlderLoan, listHeldNotices, type HeldLoan } from "../../../server/notify/loanWording.ts";
import { createAmountFormatter } from "../../../server/notify/wording.ts";
import { DAY_SEC, WAD } from "../../../server/protocol/units.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { Lease } from "../../../server/schemas/leases.ts";

const PLACE = { id: "0x01", symbol: "A", money: createAmountFormatter(0, "tUSD"), decimalCount: 0 };

describe("notify: what a borrower is told", () => {
  const tellOn = (day: number, changed: Partial<HeldLoan> = {}) => {
    const loan = { assets: 100n, borrowedAt: 0n, hasDebt: true, refusalCode: undefined, ...changed };
    return listHeldNotices(PLACE, loan, BigInt(day) * DAY_SEC)[0];
  };

  it("is nothing while its money can still come in time, and critical on the last day", () => {
    expect([3, 4, 6, 8].map((day) => tellOn(day)?.severity)).to.deep.equal([
      undefined,
      "warning",
      "critical",
      "critical",
    ]);
    expect(tellOn(8)!.text).to.include("They cost interest until they are taken back");
  });

  it("is why its money is held", () => {
    expect(tellOn(4)!.text).to.include("nobody has asked");
    expect(tellOn(4, { refusalCode: "Market_BorrowingPaused" })!.text).to.include("the guardian has paused");
    expect(tellOn(4, { refusalCode: "Valuation_Stale" })!.text).to.include("no price");
  });

  it("is that held money without a debt is its own", () => {
    expect(tellOn(0, { hasDebt: false })!.subject).to.equal("ClaimReady");
  });

  it("is on an older deployment that strangers can liquidate it, and critical within a tenth of its limit", () => {
    const tell = (debtAssets: bigint, price: bigint | null = PRICE_SCALE) =>
      describeOlderLoan(PLACE, { debtAssets, collateralShares: 1_000n, lltvWad: WAD / 2n, price });
    expect(tell(450n)).to.include({ severity: "warning", isToldOnce: true });
    expect(tell(451n)).to.include({ severity: "critical", isToldOnce: false });
    expect(tell(451n, null).text).to.include("is not known now");
    expect(tell(451n).task, "a changing command would be sent with each check").to.deep.equal(tell(452n).task);
  });
});

describe("notify: what a depositor is told", () => {
  const facility = { name: "Deal", address: "0x02", lotIds: ["1"], breaches: [], classes: [{ missedAt: null }] };
  const tell = (changed: Partial<Deposit>) =>
    listDepositNotices(PLACE, {
      facility: facility as unknown as Facility,
      leases: [],
      isInDoubt: false,
      isPaused: false,
      isWindingUp: false,
      collectableAssets: 0n,
      ...changed,
    });
  const lease = (leaseId: string, isInDefault: boolean) => ({ leaseId, lotId: "1", isInDefault }) as Lease;

  it("is a default until the lot is let again", () => {
    expect(tell({ leases: [lease("1", true)] }).map(({ severity }) => severity)).to.deep.equal(["critical"]);
    expect(tell({ leases: [lease("1", true), lease("2", false)] })).to.deep.equal([]);
  });

  it("is a value in doubt, which a fire causes weeks before a breach", () =>
    expect(tell({ isInDoubt: true }).map(({ severity }) => severity)).to.deep.equal(["critical"]));

  it("is not repeated in a wind-up, and does not advise a withdrawal then", () => {
    const notices = tell({ leases: [lease("1", true)], isWindingUp: true });
    expect(notices.map(({ isToldOnce }) => isToldOnce)).to.deep.equal([true, true]);
    expect(notices[1]!.text).to.not.include("withdraw");
  });
});
