import { expect } from "chai";

import { PRICE_SCALE } from "../../../server/model/market.ts";
import { riskNotices, type Loan } from "../../../server/notify/loanWording.ts";
import type { PriceOutlook } from "../../../server/notify/priceFalls.ts";
import { createAmountFormatter } from "../../../server/notify/wording.ts";
import { WAD } from "../../../server/protocol/units.ts";

// A loan against 1,000,000 shares at an LLTV of 50 %.

const PLACE = { id: "0x01", symbol: "A", money: createAmountFormatter(0, "tUSD"), decimalCount: 0 };
const priceOf = (percent: number) => (PRICE_SCALE * BigInt(percent)) / 100n;
const outlookOf = (percent: number, key?: string): PriceOutlook => ({
  barePrice: priceOf(percent),
  falls: key === undefined ? [] : [{ key, cause: "Rent is overdue.", price: priceOf(percent) }],
});
const noticesOf = (debtAssets: bigint, outlook?: PriceOutlook | null, changed: Partial<Loan> = {}) => {
  const loan = { debtAssets, collateralShares: 1_000_000n, lltvWad: WAD / 2n, price: PRICE_SCALE, flaggedAt: 0n };
  return riskNotices(PLACE, { ...loan, ...changed }, outlook);
};
const told = (...given: Parameters<typeof noticesOf>) =>
  noticesOf(...given)
    .map(({ id, severity }) => `${severity} ${id.split("/")[2]}`)
    .join();

describe("notify: what a borrower is told", () => {
  it("rises with the debt, at the portal's thresholds", () => {
    expect([384_000n, 385_000n, 455_000n, 500_000n, 500_001n].map((debt) => told(debt))).to.deep.equal([
      "",
      "notice near",
      "warning near",
      "warning near",
      "critical unhealthy",
    ]);
  });

  it("is critical at par if the loan would not survive a fall that is coming", () => {
    expect(told(350_000n, outlookOf(60))).to.equal("notice exposed");
    expect(told(350_000n, outlookOf(60, "rent"))).to.equal("critical rent,notice exposed");
    expect(noticesOf(350_000n, outlookOf(60, "rent"))[0]!.text).to.include("would carry about 300,000 tUSD");
  });

  it("says so if the deal cannot be appraised, beside what is known", () => {
    expect(told(455_000n, null)).to.equal("warning near,warning unknown");
  });

  it("is also that while rent in doubt leaves the shares without a price", () => {
    expect(told(350_000n, outlookOf(60, "rent"), { price: null })).to.equal("critical rent,notice exposed");
    expect(told(350_000n, outlookOf(100), { price: null })).to.equal("");
  });

  it("leaves out a fall that the loan survives, or that the hardware prevents", () => {
    expect(told(270_000n, outlookOf(60, "rent"))).to.equal("");
    expect(told(490_000n, outlookOf(100, "rent"))).to.equal("warning near");
  });

  it("says what a flag means now", () => {
    const flagged = (debt: bigint, price: bigint | null) => noticesOf(debt, undefined, { flaggedAt: 1n, price })[0]!;
    expect(flagged(600_000n, PRICE_SCALE).text).to.include("with a bonus of up to 15");
    expect(flagged(600_000n, null).severity).to.equal("critical");
    expect(flagged(100_000n, PRICE_SCALE).task!.command).to.deep.equal(["invest", "unflag", "--market", "0x01"]);
  });

  it("keeps its command while interest runs, so that it is not sent with each check", () => {
    expect(noticesOf(460_000n)[0]!.task).to.deep.equal(noticesOf(460_100n)[0]!.task);
  });
});
