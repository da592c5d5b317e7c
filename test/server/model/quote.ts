import { expect } from "chai";
import { PRICE_SCALE } from "../../../server/model/market.ts";
import { healthsAhead, paidInFullAt, quoteOfClean, quoteOfDirty, type ClassPlan } from "../../../server/model/quote.ts";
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

describe("the health of a loan after coming payment dates", () => {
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
  const shown = (wad: bigint | null) => (wad === null ? null : Number(wad / hundredths(1n)) / 100);

  it("falls with the principal that is left, unless the income repays the debt", () => {
    const ahead = healthsAhead(plan, loan);
    expect(ahead.map(({ keptWad }) => shown(keptWad))).to.deep.equal([1.44, 0.96]);
    expect(ahead.map(({ repaidWad }) => shown(repaidWad))).to.deep.equal([1.84, 5.92]);
  });

  it("falls further with the loan's interest, and ends where the income repays all", () => {
    expect(shown(healthsAhead(plan, { ...loan, borrowRateBps: 1_000 })[0]!.keptWad)).to.equal(1.3);
    expect(healthsAhead(plan, { ...loan, incomeAssets: 10_000n })[1]!.repaidWad).to.equal(null);
    expect(healthsAhead(plan, { ...loan, owedAssets: 0n })).to.deep.equal([]);
  });
});

describe("the day on which the vault pays a queue", () => {
  it("is the earliest day if it has the cash, or else the payment date that brings enough", () => {
    const cash = { cashAssets: 100n, inflows: [50n, 80n].map((dueAt) => ({ dueAt, assets: 30n })) };
    const days = [100n, 101n, 160n, 161n].map((needed) => paidInFullAt(cash, needed, 7n));
    expect(days).to.deep.equal([7n, 50n, 80n, null]);
    expect(paidInFullAt(cash, 101n, 60n)).to.equal(60n);
  });
});
