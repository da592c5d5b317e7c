import { expect } from "chai";
import { ZeroAddress, ZeroHash } from "ethers";

import { termSheetOf } from "../../../server/actions/operator/loanSheet.ts";
import { isTooEarly, isTooLate } from "../../../server/actions/operator/loanTiming.ts";
import { priceFormatter } from "../../../server/actions/operator/price.ts";
import { compareLease, type LiveLease } from "../../../server/actions/sponsor/leaseDifferences.ts";
import { reviewOf } from "../../../server/model/deal/review.ts";
import { parseDeal, type DealLease } from "../../../server/model/dealFile.ts";
import { loanLimitsOf, loanOf } from "../../../server/model/financing/loan.ts";
import { closingOf, loanFileOf, monthsLeftOf, type LeasedLot } from "../../../server/model/financing/loanFile.ts";
import type { Letting } from "../../../server/model/financing/rents.ts";
import { caseOf } from "../../../server/model/risk/cases.ts";
import { followsMarket, leadCourse } from "../../../server/model/risk/course.ts";
import { economyOf } from "../../../server/model/risk/economy.ts";
import { totalOf } from "../../../server/model/risk/lettings.ts";
import { randomOf } from "../../../server/model/risk/random.ts";
import { creditReport } from "../../../server/model/risk/report.ts";
import { min } from "../../../server/protocol/bigints.ts";
import { RESIDUAL_BPS } from "../../../server/protocol/hardware/gpuModels.ts";
import { PRICINGS } from "../../../server/protocol/lease.ts";
import { NO_NOTICE_SEC } from "../../../server/protocol/leaseTerms.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { formatAssets } from "../../../server/protocol/units.ts";
import { IS_DEEP } from "../../deep.ts";

const USD = 10n ** 6n;
const at = (time: string) => Date.parse(time) / 1000;
const START_AT = at("2027-01-01");
const EXIT = {
  minPeriodCount: 12,
  noticeSec: 0n,
  terminationFeeAssets: 0n,
  purchaseAssets: 0n,
  renewalPeriodCount: 0,
  renewalRentBps: 0n,
};

/** Eight new H200 that cost 280,000, leased for 36 months at 14,000. */
function lotWith(terms: Partial<Letting["terms"]> = {}, dueDays = 10, unitAssets = USD): LeasedLot {
  const costAssets = 280_000n * unitAssets;
  return {
    lotId: 1n,
    leaseId: 1n,
    lot: { model: "NVIDIA H200", tdpW: 700, gpuCount: 8, country: "US", evidenceClass: 2 },
    costAssets,
    currency: { code: "USD", decimals: 6 },
    collateral: {
      cost: Number(costAssets),
      commissionedAt: START_AT,
      residualBps: RESIDUAL_BPS,
      indexFactor: 1,
      countedPart: 0.8,
      workingPart: 1,
      firmPart: 1,
      discountRate: 0.24,
    },
    lease: {
      terms: { startAt: BigInt(START_AT), periodCount: 36, baseRentAssets: 14_000n * unitAssets, exit: EXIT, ...terms },
      periodCount: 36,
      endAt: undefined,
      isFixed: true,
      settledCount: 0,
      escrowAssets: 30_000n * unitAssets,
      dueSec: BigInt(dueDays * DAY_SEC),
    },
    clauses: { lessee: "Lessee", bucket: 7, lateFeeBps: 1_200, cureDays: 30, tripleNet: false, sla: [] },
    depositAssets: 0n,
    lockedDeposit: { assets: 14_000n * unitAssets, noticeSec: BigInt(14 * DAY_SEC) },
    unpaidAssets: 0n,
    attestedUntilAt: BigInt(at("2027-06-30")),
    isRated: false,
  };
}

function largestLoan(leased: LeasedLot, fromAt = START_AT, months?: number) {
  const closing = closingOf(leased.lease, fromAt)!;
  const sizing = { months: months ?? monthsLeftOf(leased.lease, closing), couponBps: 1_000, operatingCosts: {} };
  const { byCoverAssets, byValueAssets } = loanLimitsOf(leased, closing, sizing);
  return loanOf(leased, closing, sizing, min(byCoverAssets, byValueAssets));
}

function sheetOf(leased: LeasedLot, day: string) {
  const loan = { ...largestLoan(leased, at(day)), byCoverAssets: 0n, byValueAssets: 0n };
  return termSheetOf({ loan, leased }, "en", priceFormatter({ symbol: "USD", decimalCount: 6 }));
}

function reportOf(leased: LeasedLot) {
  return creditReport(parseDeal("loan", largestLoan(leased, at("2027-02-10")).file).content, { paths: 1 });
}

function expectSound(loan: ReturnType<typeof largestLoan>, subject = ""): void {
  expect(loan.dscrBps, subject).to.be.at.least(13_500n);
  expect(loan.dates[loan.monthCount - 1]!.owedAssets, subject).to.equal(0n);
  expect(
    loan.dates.filter((date) => date.backAssets <= date.costsAssets),
    subject,
  ).to.deep.equal([]);
}

describe("the loan on a leased lot", () => {
  it("leads with the cash and the rate that the performance deposit leaves", () => {
    // Rent is due at once and not prepaid, so it does not wait for its payment date.
    const lot = lotWith({}, 0);
    const leased = { ...lot, lease: { ...lot.lease, escrowAssets: 0n } };
    const loan = largestLoan(leased);
    const [principal, reserve] = [Number(loan.principalAssets / USD), Number(loan.reserveAssets / USD)];
    const monthly = (principal * (0.1 / 12)) / (1 - (1 + 0.1 / 12) ** -36);
    const bpsWith = (deposit: number) => {
      for (let bps = 1; ; bps++) {
        const year = 1 + bps / 10_000;
        const paid = (monthly * (1 - year ** -3)) / (year ** (1 / 12) - 1);
        if (paid - reserve / year ** 3 - deposit / year ** (3 + 14 / 365) <= principal - reserve - deposit) return bps;
      }
    };
    expect(loan.rateBps).to.be.closeTo(bpsWith(0), 10);
    expect(loan.allInRateBps! - loan.rateBps!).to.be.closeTo(bpsWith(14_000) - bpsWith(0), 3);
    const { figures, warnings } = sheetOf(leased, "2027-01-01");
    expect(figures.slice(0, 2).map(({ value }) => parseFloat(value.replaceAll(",", "")))).to.deep.equal([
      principal - reserve - 14_000,
      loan.allInRateBps! / 100,
    ]);
    expect(warnings).to.deep.equal([]);
  });

  it("has no rate, and says why, if the deposit takes all of its cash", () => {
    const leased = { ...lotWith(), lockedDeposit: { assets: 280_000n * USD, noticeSec: 0n } };
    const { figures, warnings } = sheetOf(leased, "2027-01-01");
    expect(figures[0]!.value).to.match(/^-\d/);
    expect(figures[1]!.value).not.to.match(/\d/);
    expect(warnings.join()).to.contain("leaves you no cash");
  });

  it("limits later leases, but leaves room for the renewal of its own", () => {
    const limits = [0, 60].map((renewalPeriodCount) => {
      const { file } = largestLoan(lotWith({ exit: { ...EXIT, renewalPeriodCount, renewalRentBps: 10_000n } }));
      return parseDeal("loan", file).content.letting?.maxMonths;
    });
    expect(limits).to.deep.equal([83, 95]);
  });

  it("is at most 70 % of the book value, and stays below the falling value after haircuts", () => {
    const leased = lotWith();
    const uncut = { ...leased, collateral: { ...leased.collateral, countedPart: 1 } };
    const { lease } = lotWith({ exit: { ...EXIT, minPeriodCount: 36 } });
    expect(largestLoan({ ...uncut, lease, isRated: true }).principalAssets).to.equal(196_000n * USD);
    // After a year the lot counts for 280,000 × 62.5 % × 80 % = 140,000, which also has to cover accrued interest.
    expect(largestLoan({ ...leased, lease, isRated: true }).dates[10]!.owedAssets).to.be.within(
      135_000n * USD,
      139_000n * USD,
    );
  });

  it("is the largest without a gap, if its lessee is unrated", () => {
    const leased = { ...lotWith(), collateral: { ...lotWith().collateral, countedPart: 1 } };
    const { file, principalAssets } = largestLoan(leased);
    const listCodes = (principal: bigint) => {
      const classes = [{ principal: String(principal), couponBps: 1_000 }];
      return reviewOf({ ...file, classes }).refusals!.map(({ code }) => code);
    };
    expect([0n, 2_000n].map((more) => listCodes(principalAssets / USD + more))).to.deep.equal([[], ["Deal_Gap"]]);
  });

  it("is what a low rent covers after operating costs, and more if the lessee pays these", () => {
    const leased = lotWith({ baseRentAssets: 6_000n * USD });
    const net = largestLoan({ ...leased, clauses: { ...leased.clauses, tripleNet: true } });
    // 36 payments of 6,000 ÷ 1.35 are worth 137,738.83 at 10 %.
    expect(net.principalAssets).to.equal(137_700n * USD);
    const loan = largestLoan(leased);
    expect(loan.principalAssets).to.be.below(80_000n * USD);
    expect(loan.dscrBps).to.be.within(13_500n, 13_530n);
  });

  it("stays below the price at which the lessee may buy the lot", () => {
    const loan = largestLoan(lotWith({ exit: { ...EXIT, purchaseAssets: 50_000n * USD } }));
    // The price must also cover the interest until a sale, or the loan would have a gap.
    expect(loan.dates[10]!.owedAssets).to.be.within(30_000n * USD, 40_000n * USD);
  });

  it("gives each date one rent, whenever the lease began and the loan is asked for", () => {
    for (const start of ["2027-01-01", "2027-01-28T15:00Z", "2027-01-31"])
      for (const dueDays of IS_DEEP ? [0, 11, 12, 30, 60] : [11, 30])
        for (let days = -5; days < 65; days += IS_DEEP ? 3 : 34) {
          const subject = `${start}, ${dueDays} days to pay, day ${days}`;
          const loan = largestLoan(lotWith({ startAt: BigInt(at(start)) }, dueDays), at(start) + days * DAY_SEC);
          expectSound(loan, subject);
          expect(new Set(loan.dates.map((date) => date.rentAssets)), subject).to.deep.equal(new Set([14_000n * USD]));
        }
  });

  it("begins after free months, and is covered by the lowest step of the rent", () => {
    const steps = [0, 10_000, 8_000].map((rentBps, index) => ({ fromPeriodIndex: [0, 2, 12][index]!, rentBps }));
    const leased = lotWith({ steps, baseRentAssets: 8_000n * USD });
    expect(largestLoan(leased).closingAt).to.equal(BigInt(at("2027-03-15T12:00Z")));
    for (const day of ["2027-01-01", "2027-12-01"]) expectSound(largestLoan(leased, at(day)), day);
  });

  it("is covered after the whole budget where a falling rent leaves the fee short", () => {
    const steps = [8_000, 6_400].map((rentBps, year) => ({ fromPeriodIndex: 12 * (year + 1), rentBps }));
    const loan = largestLoan(lotWith({ steps, baseRentAssets: 8_000n * USD }));
    // The lot costs 2,873 a month to run.
    expect((5_120 - 2_873) / Number(loan.dates[30]!.paymentAssets / USD)).to.be.within(1.35, 1.36);
    expect(loan.dscrBps).to.be.within(13_500n, 13_600n);
  });

  it("leaves a week for a late draw, and names the last day", () => {
    expect(sheetOf(lotWith(), "2027-02-22").terms.join()).to.match(/draw on 2027-02-22.*by 2027-02-28/);
    expect(sheetOf(lotWith(), "2027-02-23").terms.join()).to.match(/draw on 2027-03-15.*by 2027-03-31/);
  });

  it("names the first day of a payoff, which counts from the closing day and not from an earlier draw", () => {
    expect(largestLoan(lotWith(), at("2027-02-20")).closingAt).to.equal(BigInt(at("2027-02-20T12:00Z")));
    expect(sheetOf(lotWith(), "2027-02-20").figures.at(-1)!.note).to.match(/from noon UTC on 2027-03-20$/);
  });

  it("closes too early more than 14 days ahead, and too late once its first month is invoiced", () => {
    const closingAt = at("2027-02-15T12:00Z");
    expect(["2027-01-31T23:00Z", "2027-02-01"].map((time) => isTooEarly(at(time), closingAt))).to.deep.equal([
      true,
      false,
    ]);
    const leases = [0, 1, 2].map((settledCount) => ({ ...lotWith().lease, settledCount }));
    expect(leases.map((lease) => isTooLate(lease, closingAt))).to.deep.equal([false, false, true]);
  });

  it("says when the lot's evidence expires, and warns if that is before the draw", () => {
    const { terms, warnings } = sheetOf(lotWith(), "2027-06-01");
    expect(terms.join()).to.contain("expires on 2027-06-30");
    expect(warnings).to.deep.equal([]);
    expect(sheetOf(lotWith(), "2027-07-01").warnings.join()).to.contain("2027-06-30, before the draw");
  });

  it("warns of the invoices that a slow payer has open at the closing", () => {
    const leased = lotWith({}, 90);
    // The escrow pays January, February and 2,000 of March.
    expect(sheetOf(leased, "2027-03-01").warnings).to.deep.equal([]);
    expect(sheetOf(leased, "2027-05-01").warnings.join()).to.contain("2 invoices of about 26,000");
    const invoiced = { ...leased, lease: { ...leased.lease, settledCount: 4, escrowAssets: 0n } };
    expect(sheetOf(invoiced, "2027-06-01").warnings.join()).to.contain("1 invoice of about 14,000");
    const owing = { ...invoiced, unpaidAssets: 42_000n * USD };
    expect(sheetOf(owing, "2027-06-01").warnings.join()).to.contain("3 invoices of about 42,000");
  });

  it("tells the borrower and the lenders of a purchase option", () => {
    const leased = lotWith({ exit: { ...EXIT, purchaseAssets: 50_000n * USD } });
    const { about } = parseDeal("loan", largestLoan(leased).file).content;
    for (const text of [about, sheetOf(leased, "2027-01-01").terms.join()])
      expect(text).to.match(/may buy the lot for 50,000\S* USD from 2028-01-01/);
  });

  it("writes a file that equals its lease, whatever the lease's terms", () => {
    const random = randomOf(127);
    const pick = <T>(...values: T[]) => values[Math.floor(random() * values.length)]!;
    const step = (fromPeriodIndex: number, rentBps: number) => ({ fromPeriodIndex, rentBps });
    for (let round = 0; round < 400; round++) {
      const [periodCount, renewalPeriodCount] = [pick(24, 36, 130), pick(0, 0, 12, 60)];
      const exit = {
        minPeriodCount: pick(0, 12, periodCount - 1, periodCount, periodCount + 6),
        noticeSec: BigInt(pick(0, 3_600, 30 * DAY_SEC, NO_NOTICE_SEC)),
        terminationFeeAssets: pick(0n, 5_000n * USD),
        purchaseAssets: pick(0n, 100_000n * USD),
        renewalPeriodCount,
        renewalRentBps: renewalPeriodCount === 0 ? 0n : pick(1_000n, 9_000n),
      };
      const steps = pick([], [step(0, 0), step(2, 10_000)], [step(12, 8_000)], [step(6, 10_333), step(18, 9_111)]);
      const lot = lotWith({ periodCount, exit, steps, baseRentAssets: pick(14_000n * USD, 9_999_999_999n) });
      const lease = { ...lot.lease, periodCount: periodCount + pick(0, renewalPeriodCount) };
      const [sla, maxBps] = [pick([], [{ availabilityBps: 9_900, creditBps: 1_000 }]), pick(0, 500)];
      const clauses = { ...lot.clauses, sla, ...(maxBps > 0 && { efficiencyCreditBps: maxBps }) };
      const closing = closingOf(lease, at(pick("2026-12-20", "2027-02-10", "2027-12-05", "2028-03-25")))!;
      const choices = {
        principalAssets: 100n * USD,
        months: 6,
        couponBps: 1_000,
        reserveMonths: 3,
        operatingCosts: {},
      };
      const deal = parseDeal("loan", loanFileOf({ ...lot, lease, clauses }, closing, choices)).content;
      const terms = {
        ...lease.terms,
        ...clauses,
        asset: ZeroAddress,
        pricing: PRICINGS.indexOf("TakeOrPay"),
        gpuHourRateAssets: 0n,
        efficiency: { maxBps },
        payment: { dueSec: lease.dueSec, cureSec: 30 * DAY_SEC, lateFeeBps: 1_200 },
        documentHash: ZeroHash,
      };
      const compare = (filed: DealLease) =>
        compareLease(
          { terms, letting: lease, depositAssets: 0n } as unknown as LiveLease,
          { deal, lease: filed, lessee: undefined },
          { asset: ZeroAddress, share: { gpuCount: 1n, ofCount: 1n }, decimalCount: 6 },
        );
      const filed = deal.leases[0]!;
      expect(compare(filed), `round ${round}: ${JSON.stringify(filed)}`).to.deep.equal([]);
      // A lease that has not begun and starts with its base rent must have its steps in the file.
      if (closing.first === 0 && lease.periodCount === periodCount && steps[0]?.fromPeriodIndex === 12) {
        const rent = formatAssets((lease.terms.baseRentAssets * 8n) / 10n, 6);
        expect(compare({ ...filed, rent, steps: [] })[0]?.[0], `round ${round}`).to.equal("rent");
      }
    }
  });

  it("counts no exit and no purchase within a lease whose option comes after all its months", () => {
    const { file } = largestLoan(lotWith({ exit: { ...EXIT, minPeriodCount: 36, purchaseAssets: 50_000n * USD } }));
    const start = economyOf(parseDeal("loan", file).content);
    expect([followsMarket(start.deal), start.leases[0]!.strike]).to.deep.equal([false, Infinity]);
    expect(reviewOf(file).summary.join())
      .to.contain("may buy the lot only if the lease runs beyond 2030-01-01, for 50,000")
      .and.not.contain("may leave");
  });

  it("counts such an option if the lessee can renew, and then buy", () => {
    const renewal = { renewalPeriodCount: 12, renewalRentBps: 9_000n };
    const { file } = largestLoan(
      lotWith({ exit: { ...EXIT, ...renewal, minPeriodCount: 36, purchaseAssets: 1_000n * USD } }),
    );
    expect(economyOf(parseDeal("loan", file).content).leases[0]!.strike).to.be.within(0.001, 0.1);
  });

  it("tells of no exit if the lessee can give no notice", () => {
    const { file } = largestLoan(lotWith({ exit: { ...EXIT, noticeSec: BigInt(NO_NOTICE_SEC) } }));
    expect(parseDeal("loan", file).content.about).not.to.contain("may leave");
  });

  it("says that its cover needs a lessee who stays, and that the credit report's does not", () => {
    expect(sheetOf(lotWith(), "2027-01-01").terms.join())
      .to.contain("If the lessee stays, this loan has a debt service cover")
      .and.match(/may leave from 2028-01-01.*credit report counts the later months as sales by the hour/);
  });

  it("has a credit report that takes an old lot at its book value, and no rent of an unrated lessee", () => {
    const old = { ...lotWith(), collateral: { ...lotWith().collateral, commissionedAt: at("2024-01-01") } };
    const { classes, collateral } = reportOf(old);
    // A book value of 79,576, less a loan of 48,600 of which 1,215 stay in the reserve. Its value carries 50,300, at
    // 77.6 %, but that would have a gap.
    expect(classes[1]!.amount).to.equal(79_576 - 48_600 + 1_215);
    expect(collateral.loanToValue).to.be.closeTo((0.776 * 48_600) / 50_300, 0.001);
    // A rated lessee's rent counts only for the months that it cannot leave.
    expect(reportOf({ ...old, isRated: true }).collateral.loanToValue).to.be.closeTo(0.357, 0.001);
    // A cheap lease still lowers the value.
    const cheap = reportOf(lotWith({ baseRentAssets: 6_000n * USD })).collateral;
    expect(cheap.loanToValue).to.be.above(cheap.loanToHardware!);
  });

  it("has the cover and the interest of its credit report, also where the fee falls short of the bills", () => {
    for (const steps of [[], [{ fromPeriodIndex: 24, rentBps: 6_000 }], [{ fromPeriodIndex: 12, rentBps: 13_000 }]])
      for (const dueDays of [10, 30]) {
        const loan = largestLoan(lotWith({ steps, exit: { ...EXIT, minPeriodCount: 36 } }, dueDays), at("2027-02-05"));
        const start = economyOf(parseDeal("loan", loan.file).content);
        const dates = caseOf(start, leadCourse(start)).dates.slice(0, loan.monthCount);
        // The offer names its weakest date, and the report its weakest three in a row.
        const weakest = Math.min(...dates.map(({ net, service }) => net / service));
        const reported = Math.min(...dates.flatMap(({ realCover }) => realCover ?? []));
        expect(weakest - Number(loan.dscrBps) / 10_000).to.be.within(-0.0002, 0.0002);
        expect(reported - weakest).to.be.within(-1e-9, 0.005);
        expect(totalOf(dates.map(({ interest }) => interest)) - Number(loan.interestAssets) / 1e6).to.be.within(-1, 1);
      }
  });

  it("keeps its lien until the lease's last rent is due, also if it is repaid before", () => {
    const loan = largestLoan(lotWith(), START_AT, 12);
    expectSound(loan);
    expect([loan.dates.length, loan.lienEndAt]).to.deep.equal([36, BigInt(at("2030-01-15"))]);
  });

  it("is a deal file whose base case trips no covenant, also in yen", () => {
    const currency = { code: "JPY", decimals: 18, perDollar: "150", baseRateBps: 100 } as const;
    for (const leased of [lotWith(), lotWith({}, 30), { ...lotWith({}, 10, 150n * 10n ** 18n), currency }]) {
      const loan = largestLoan(leased, at("2027-06-10"));
      expectSound(loan);
      expect(reviewOf(loan.file).summary.at(-1)).to.contain("no covenant");
    }
  });
});
