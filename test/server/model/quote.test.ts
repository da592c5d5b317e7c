import { expect } from "chai";
import { quoteOfClean, quoteOfDirty, type ClassPlan } from "../../../server/model/quote.ts";
import { WAD, YEAR_SEC } from "../../../server/protocol/units.ts";

const hundredths = (count: bigint) => (WAD * count) / 100n;

describe("a quote", () => {
  // 1,000 shares that have accrued 20, and get 1,122 in a year.
  const dates = [{ dueAt: YEAR_SEC, assets: 1_122n }];
  const plan: ClassPlan = { nowAt: 0n, shares: 1_000n, accruedAssets: 20n, dates };

  it("has the price without and with accrued interest, and the yield of what the buyer pays", () => {
    const quote = { cleanWad: WAD, dirtyWad: hundredths(102n), yieldBps: 1_000 };
    expect(quoteOfClean(plan, WAD)).to.deep.equal(quote);
    expect(quoteOfDirty(plan, hundredths(102n))).to.deep.equal(quote);
  });

  it("has only the accrued interest that an order allows", () => {
    expect(quoteOfClean(plan, WAD, 0n)).to.deep.equal({ cleanWad: WAD, dirtyWad: WAD, yieldBps: 1_220 });
  });

  it("has no yield without a schedule, or for a price of next to nothing", () => {
    expect(quoteOfClean({ ...plan, dates: [] }, WAD).yieldBps).to.equal(null);
    expect(quoteOfClean(plan, WAD / 1_000n, 0n).yieldBps).to.equal(null);
  });
});
