import { expect } from "chai";

import {
  findCommittedTerm,
  compareDebtWithSale,
  knownSum,
  leasesAhead,
  stakeOf,
} from "../../../server/model/backing.ts";
import { DAY_SEC, WAD } from "../../../server/protocol/units.ts";

describe("the limits of what stands behind a facility's shares", () => {
  const UNTIL_AT = 1_000n * DAY_SEC;
  const leaseOf = (monthlyAssets: bigint | null, committedUntilAt: bigint | null = UNTIL_AT, kind = "free") =>
    ({ monthlyAssets, committedUntilAt, way: { kind } }) as never;

  it("calls the commitment short if debt outlasts its last payout, unless a purchase repays that debt", () => {
    const isShort = (sec: bigint, debtAssets = 1n, kind?: string) =>
      findCommittedTerm([leaseOf(1n, UNTIL_AT, kind)], [
        { debtAssets },
        { at: UNTIL_AT + 62n * DAY_SEC + sec },
      ] as never).isShort;
    expect([isShort(0n), isShort(1n), isShort(1n, 0n), isShort(1n, 1n, "purchase")]).to.deep.equal([
      false,
      true,
      false,
      false,
    ]);
  });

  it("counts only rent that is committed to within a month of the largest lease", () => {
    const partBps = (untilAt: bigint | null) => findCommittedTerm([leaseOf(3n), leaseOf(1n, untilAt)], []).partBps;
    const monthAt = UNTIL_AT - 31n * DAY_SEC;
    expect([monthAt + 1n, monthAt, null].map(partBps)).to.deep.equal([10_000, 7_500, 7_500]);
  });

  it("names a lessee's cheap way out before a dear one, and leaves out a lease that pays the facility nothing", () => {
    const aheadOf = (terminationFeeAssets: string, purchaseAssets: string, changes: object = {}) => {
      const exit = { minPeriodCount: 1, noticeSec: 0, renewalPeriodCount: 0, renewalRentBps: 0 };
      const lease = {
        state: "Running",
        asset: "usd",
        pricing: "TakeOrPay",
        startAt: "0",
        baseRentAssets: "100",
        periodCount: 3,
        endCount: 3,
        settledCount: 0,
        endAt: null,
        purchaser: null,
        ...changes,
        exit: { ...exit, terminationFeeAssets, purchaseAssets },
      };
      const pledges = { facility: { asset: "usd" }, value: { asOfAt: "0" } };
      return leasesAhead(pledges as never, [{ lease }] as never, () => null)[0];
    };
    const wayOf = (...given: Parameters<typeof aheadOf>) => aheadOf(...given)?.way.kind;
    expect(aheadOf("100", "0")!.hopedAssets, "a begun month costs no fee").to.equal(100n);
    expect([wayOf("0", "0"), wayOf("99", "0"), wayOf("100", "0")]).to.deep.equal(["free", "fee", "whole"]);
    expect([wayOf("100", "199"), wayOf("100", "200")]).to.deep.equal(["purchase", "whole"]);
    for (const changes of [{ state: "Defaulted" }, { asset: "yen" }])
      expect(wayOf("0", "0", changes)).to.equal(undefined);
  });

  it("knows no sum of which one part is unknown", () => {
    expect([knownSum([1n, 2n]), knownSum([1n, null])]).to.deep.equal([3n, null]);
  });

  it("sets a tranche and those before it against the sale and the reserve, until they are repaid", () => {
    const pointOf = (...classOwedAssets: string[]) => {
      return { at: "0", classOwedAssets, bookAssets: "99", saleAssets: "40", reserveAssets: "5" };
    };
    const course = [pointOf("30", "20", "9"), pointOf("10", "20", "9"), pointOf("0", "0", "9"), pointOf("0", "0", "0")];
    const gaps = compareDebtWithSale({ course } as never, { classIndex: 1 } as never).map(({ gapAssets }) => gapAssets);
    expect(gaps).to.deep.equal([5n, 0n, 0n]);
  });

  it("puts a senior's debt or the equity's price at stake, and loses no more than that", () => {
    const stake = (kind: string, dirtyWad?: bigint, state = "Performing") => {
      const of = { kind, totalShares: "100", owedAssets: "60", targetAssets: "200" };
      const found = stakeOf({ state, assetDecimalCount: 0 } as never, of as never, 10n, dirtyWad);
      return found && [found.assets, found.lostIn({ unpaidAssets: 80n, lossBps: 2_500 } as never)];
    };
    expect([stake("Senior"), stake("Senior", 0n, "Raising")]).to.deep.equal([
      [6n, 6n],
      [10n, 4n],
    ]);
    expect([stake("Residual", 2n * WAD), stake("Residual")]).to.deep.equal([[20n, 5n], undefined]);
  });
});
