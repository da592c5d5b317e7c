import { expect } from "chai";

import { projectRounds } from "../../../server/model/leverageRounds.ts";
import { projectLoan, type Loan, type LoanSetting } from "../../../server/model/loanCourse.ts";
import { HOLD_SEC, PRICE_SCALE } from "../../../server/model/market.ts";
import { YEAR_SEC } from "../../../server/protocol/units.ts";

describe("a loan's course", () => {
  // The posted tenth of the tranche gets 11,000 after a year, and 99,000 after two.
  const dates = [110_000n, 990_000n].map((assets, place) => ({ dueAt: BigInt(place + 1) * YEAR_SEC, assets }));
  const tranche = { shares: 1_000_000n, dates };
  const LOAN: Loan = {
    owedAssets: 20_000n,
    collateralShares: 100_000n,
    incomeAssets: 0n,
    heldAssets: 0n,
    borrowedAt: 0n,
  };
  const SETTING: LoanSetting = { nowAt: 0n, borrowRateBps: 0, isWindingUp: false, sharePrice: PRICE_SCALE };
  const project = (loan: Partial<Loan> = {}, setting: Partial<LoanSetting> = {}) =>
    projectLoan({ ...LOAN, ...loan }, { ...SETTING, ...setting }, tranche);

  it("ends with a smaller repayment, and costs the interest on what was still owed", () => {
    // At 25 %, 20,000 grow to 25,000. After 11,000 the rest grows from 14,000 to 17,500.
    const course = project({}, { borrowRateBps: 2_500 })!;
    expect(course).to.include({ repaidAt: 2n * YEAR_SEC, leftAssets: 0n });
    expect(course.interestAssets).to.be.closeTo(8_500n, 3n);
    expect(course.dates[0]!.owedAssets).to.be.closeTo(14_000n, 1n);
    expect(course.dates[1]!.repaidAssets).to.equal(9_000n + course.interestAssets);
  });

  it("is first repaid from the income that waits", () => {
    expect(project({ incomeAssets: 9_000n })!.repaidAt).to.equal(YEAR_SEC);
    expect(project({ incomeAssets: 8_999n })!.repaidAt).to.equal(2n * YEAR_SEC);
  });

  it("never ends if interest outgrows the payments", () => {
    // 50,000 double to 100,000, and the 89,000 that are left double again.
    const course = project({ owedAssets: 50_000n }, { borrowRateBps: 10_000 })!;
    expect(course.repaidAt).to.equal(null);
    expect(course.leftAssets).to.be.closeTo(79_000n, 3n);
  });

  it("counts an overdue payment as made now", () => {
    const nowAt = YEAR_SEC + 5n;
    expect(project({}, { nowAt, borrowRateBps: 2_500 })!.dates[0]).to.include({ dueAt: nowAt, interestAssets: 0n });
  });

  it("is repaid by held money only if that can no longer be paid out", () => {
    const repaidAt = (setting: Partial<LoanSetting>) => project({ heldAssets: 20_000n }, setting)!.repaidAt;
    expect(repaidAt({ nowAt: HOLD_SEC })).to.equal(2n * YEAR_SEC);
    expect(repaidAt({ nowAt: HOLD_SEC + 1n })).to.equal(HOLD_SEC + 1n);
    expect(repaidAt({ isWindingUp: true })).to.equal(0n);
    expect(repaidAt({ sharePrice: PRICE_SCALE / 10n })).to.equal(0n);
  });

  it("is not known without the shares' value or payments, unless waiting money repays it", () => {
    expect(project({}, { sharePrice: null })).to.equal(null);
    expect(projectLoan(LOAN, SETTING, null)).to.equal(null);
    expect(project({ incomeAssets: 20_000n }, { sharePrice: null })!.repaidAt).to.equal(0n);
  });

  it("expects no more than their value from shares that are worth less than the debt", () => {
    expect(project({}, { sharePrice: (PRICE_SCALE * 15n) / 100n })).to.include({ repaidAt: null, leftAssets: 5_000n });
    const closed = projectLoan({ ...LOAN, incomeAssets: 500n }, { ...SETTING, sharePrice: 0n }, null);
    expect(closed).to.include({ repaidAt: null, leftAssets: 19_500n });
  });
});

describe("leverage in rounds", () => {
  const lossBps = { Default: 1_000, Downturn: 6_000 };
  const rounds = projectRounds(
    { ownAssets: 1_000n, loanBps: 5_000, trancheYieldBps: 900, borrowRateBps: 600, lossBps },
    2,
  );

  it("borrows half of each purchase, and earns the spread on the debt", () => {
    const rows = rounds.map((round) => [round.borrowedAssets, round.exposureAssets, round.yieldBps]);
    expect(rows).to.deep.equal([
      [0n, 1_000n, 900],
      [500n, 1_500n, 1_050],
      [250n, 1_750n, 1_125],
    ]);
  });

  it("multiplies a loss, up to all own money", () => {
    expect(rounds.map((round) => round.lossBps.Default)).to.deep.equal([1_000, 1_500, 1_750]);
    expect(rounds.map((round) => round.lossBps.Downturn)).to.deep.equal([6_000, 9_000, 10_000]);
  });
});
