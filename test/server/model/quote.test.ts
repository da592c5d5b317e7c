import { expect } from "chai";
import { PRICE_SCALE } from "../../../server/model/market.ts";
import { loanCourseOf, quoteOfClean, quoteOfDirty, type ClassPlan } from "../../../server/model/quote.ts";
import { WAD, YEAR_SEC } from "../../../server/protocol/units.ts";

const hundredths = (count: bigint) => (WAD * count) / 100n;

describe("a quote", () => {
  // 1,000 shares that have accrued 20, and get 1,122 in a year.
  const dates = [{ dueAt: YEAR_SEC, assets: 1_122n, leftAssets: 0n }];
  const plan: ClassPlan = { nowAt: 0n, shares: 1_000n, owedAssets: 1_020n, accruedAssets: 20n, dates };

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

describe("a loan over the coming payment dates", () => {
  const dates = [900_000n, 600_000n].map((leftAssets, place) => ({
    dueAt: BigInt(place + 1) * YEAR_SEC,
    assets: place === 0 ? 110_000n : 309_000n,
    leftAssets,
  }));
  const plan: ClassPlan = { nowAt: 0n, shares: 1_000_000n, owedAssets: 1_000_000n, accruedAssets: 0n, dates };
  const loan = {
    collateralShares: 100_000n,
    owedAssets: 50_000n,
    price: PRICE_SCALE,
    lltvWad: hundredths(80n),
    borrowRateBps: 0,
    incomeAssets: 0n,
  };
  const courseOf = (other: Partial<typeof loan> = {}) => loanCourseOf(plan, { ...loan, ...other })!;

  it("loses the principal that the shares pay, and is liquidated unless those payments repay it", () => {
    const { dates: after, keptFatal, repaidFatal } = courseOf();
    expect(after.map(({ collateralAssets }) => collateralAssets)).to.deep.equal([90_000n, 60_000n]);
    expect(after.map(({ owedAssets }) => owedAssets)).to.deep.equal([39_000n, 8_100n]);
    expect([keptFatal, repaidFatal]).to.deep.equal([after[1], undefined]);
    expect(courseOf({ owedAssets: 90_000n }).repaidFatal?.dueAt).to.equal(YEAR_SEC);
  });

  it("ends with a smaller payment, and costs the interest on what was still owed", () => {
    // At 25 %, 20,000 grow to 25,000. After 11,000 the rest grows from 14,000 to 17,500.
    const { repayments, interestAssets } = courseOf({ owedAssets: 20_000n, borrowRateBps: 2_500 });
    expect(repayments.map(({ repaidAssets }) => repaidAssets)).to.deep.equal([11_000n, 17_500n]);
    expect(repayments[1]).to.include({ owedAssets: 0n, keptAssets: 31_250n });
    expect(interestAssets).to.equal(8_500n);
  });

  it("is first repaid from the income that waits, and has no course without a debt", () => {
    expect(courseOf({ incomeAssets: 40_000n }).repayments.map((one) => one.repaidAssets)).to.deep.equal([10_000n]);
    expect(courseOf({ owedAssets: 0n })).to.equal(undefined);
  });
});
