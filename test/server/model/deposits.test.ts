import { expect } from "chai";

import { findDepositWorth, findUnbackedDebt, isEarning } from "../../../server/model/depositWorth.ts";
import type { Loan } from "../../../server/model/loanCourse.ts";
import { accrued, findDepositCash, PRICE_SCALE, type MarketTotals } from "../../../server/model/market.ts";
import { projectDeposit, projectMarket, type OutlookSetting } from "../../../server/model/marketOutlook.ts";
import { WAD, YEAR_SEC } from "../../../server/protocol/units.ts";

const cents = (count: bigint) => (count * PRICE_SCALE) / 100n;
const buildLoan = (owedAssets: bigint, other: Partial<Loan> = {}): Loan => ({
  owedAssets,
  collateralShares: 1_000_000n,
  incomeAssets: 0n,
  heldAssets: 0n,
  borrowedAt: 0n,
  ...other,
});
const buildDeposit = (assets: bigint, collectedAssets = 0n) => ({ supplyShares: assets * 10n ** 6n, collectedAssets });

// Of 1,000,000 that were deposited, 500,000 and 100,000 are lent, each against 1,000,000 shares.
const LOANS = [buildLoan(500_000n), buildLoan(100_000n)];
const TOTALS: MarketTotals = {
  totalSupplyAssets: 1_000_000n,
  totalSupplyShares: 10n ** 12n,
  totalBorrowAssets: 600_000n,
  totalBorrowShares: 6n * 10n ** 11n,
};
const HALF = buildDeposit(500_000n);

describe("a deposit's value", () => {
  it("leaves out each loan's debt above its shares, income and held money, whatever other loans have to spare", () => {
    expect(findUnbackedDebt(LOANS, cents(50n))).to.equal(0n);
    expect(findUnbackedDebt(LOANS, cents(30n))).to.equal(200_000n);
    expect(findUnbackedDebt([buildLoan(500_000n, { incomeAssets: 7n, heldAssets: 20n })], 0n)).to.equal(499_973n);
    expect(findDepositWorth(TOTALS, HALF, 200_000n)).to.equal(400_000n);
    expect(findDepositWorth(TOTALS, buildDeposit(500_000n, 150_000n), 200_000n)).to.equal(250_000n);
  });

  it("is not known while a loan depends on shares without a value", () => {
    expect(findUnbackedDebt(LOANS, null)).to.equal(null);
    expect(findUnbackedDebt([buildLoan(5n, { incomeAssets: 5n })], null)).to.equal(0n);
    expect([findDepositWorth(TOTALS, HALF, null), findDepositWorth(TOTALS, buildDeposit(0n), null)]).to.deep.equal([
      null,
      0n,
    ]);
  });

  it("does not grow by interest that nobody will pay, on which a wind-up takes no fee", () => {
    const later = accrued(TOTALS, WAD / 10n / YEAR_SEC, 5n * YEAR_SEC, 2_500n, true);
    expect(later.totalSupplyAssets).to.be.above(1_380_000n);
    const unbackedAssets = findUnbackedDebt([buildLoan(later.totalBorrowAssets)], 0n);
    expect(findDepositWorth(later, HALF, unbackedAssets)).to.equal(200_000n);
    expect(findDepositCash(later, HALF, { isWindingUp: true })).to.equal(200_000n);
  });

  it("has a yield only while the debt is known to be backed, but for dust, and not in a wind-up", () => {
    const earns = [0n, 100n, 101n, null].map((unbackedAssets) => isEarning(TOTALS, unbackedAssets, false));
    expect([...earns, isEarning(TOTALS, 0n, true)]).to.deep.equal([true, true, false, false, false]);
  });
});

describe("the depositors' outlook", () => {
  const pay = (...perShareCents: bigint[]) => ({
    shares: 100n,
    dates: perShareCents.map((assets, place) => ({ dueAt: BigInt(place + 1) * YEAR_SEC, assets })),
  });
  const forecast = { Base: pay(40n, 70n), Default: pay(5n, 45n), Downturn: pay(5n, 25n) };
  const SETTING: OutlookSetting = {
    nowAt: 0n,
    borrowRateBps: 0,
    isWindingUp: false,
    sharePrice: cents(100n),
    price: cents(80n),
    lltvWad: WAD / 2n,
    feeBps: 0n,
    collectedAssets: 0n,
  };
  const project = (setting: Partial<OutlookSetting> = {}, loans = LOANS) =>
    projectMarket(TOTALS, loans, { ...SETTING, ...setting }, forecast);

  it("has the repayments of all loans by date, with their interest less the fee", () => {
    expect(project()!.dates.map(({ assets }) => assets)).to.deep.equal([500_000n, 100_000n]);
    expect(project()).to.include({ expectedAssets: 600_000n, repaidAt: 2n * YEAR_SEC });
    // At 10 % the interest is 60,000 in the first year, and 15,000 in the second.
    const paid = (isWindingUp: boolean) =>
      project({ borrowRateBps: 1_000, feeBps: 2_000n, isWindingUp })!.expectedAssets;
    expect(paid(false)).to.be.closeTo(660_000n, 4n);
    expect(paid(true)).to.be.closeTo(675_000n, 4n);
  });

  it("loses what all payments of a loan's shares leave of today's debt, whatever the rate", () => {
    expect(project({ borrowRateBps: 1_500 })!.losses).to.deep.equal({
      Default: { lostAssets: 0n, lostBps: 0, atLimitBps: 0 },
      Downturn: { lostAssets: 200_000n, lostBps: 2_000, atLimitBps: 2_500 },
    });
    expect(project({}, [buildLoan(300_001n)])!.losses.Downturn).to.include({ lostAssets: 1n, lostBps: 1 });
  });

  it("warns of a loan at the limit in a market that has none yet", () => {
    expect(project({}, [])!.losses.Downturn).to.deep.equal({ lostAssets: 0n, lostBps: 0, atLimitBps: 2_500 });
  });

  it("is not known without the shares' value, and expects nothing after the close", () => {
    expect(project({ sharePrice: null, price: null })).to.equal(null);
    const closed = projectMarket(TOTALS, LOANS, { ...SETTING, sharePrice: 0n, price: null }, null)!;
    expect(closed).to.include({ expectedAssets: 0n, repaidAt: null });
    expect(closed.losses.Default).to.deep.equal({ lostAssets: 600_000n, lostBps: 6_000, atLimitBps: null });
  });

  it("gives one deposit what it cannot take now, and its part of the loss", () => {
    const own = projectDeposit(project()!, TOTALS, HALF, SETTING);
    expect(findDepositCash(TOTALS, HALF, SETTING)).to.equal(400_000n);
    expect(own.expectedAssets).to.be.closeTo(100_000n, 1n);
    expect(own.losses.Downturn).to.include({ lostAssets: 100_000n, lostBps: 2_000 });
    expect(projectDeposit(project()!, TOTALS, buildDeposit(400_000n), SETTING)).to.deep.include({
      dates: [],
      repaidAt: 0n,
    });
  });

  it("gives a deposit in a wind-up its part of the cash and of each repayment", () => {
    const [state, deposit] = [{ nowAt: 0n, isWindingUp: true }, buildDeposit(500_000n, 150_000n)];
    expect(findDepositCash(TOTALS, deposit, state)).to.equal(50_000n);
    const own = projectDeposit(project(state)!, TOTALS, deposit, state);
    expect(own.dates.map(({ assets }) => assets)).to.deep.equal([250_000n, 50_000n]);
  });
});
