import { expect } from "chai";

import { withoutAssumptions } from "../../../server/model/deal/assumptions.ts";
import { reviewedDeal } from "../../../server/model/deal/review.ts";
import { checkDeal } from "../../../server/model/dealFile.ts";
import { creditReport } from "../../../server/model/risk/report.ts";
import { reportBooklet } from "../../../server/model/risk/reportBooklet.ts";
import { FIRM_LOAN, HOURLY_LOAN, LOT } from "../../smallLoans.ts";
import { expectNear } from "../../near.ts";

// The credit report once put Rackbond's policy and the contracts' ways in place of what a lender had written.

/** The debt is sized only on request, which takes most of the time. */
function reportOf(file: object, isSized = false, paths = 1) {
  const deal = reviewedDeal("deal", file);
  const report = creditReport(deal.content, { paths, ...(isSized && { file }) });
  const tables = reportBooklet(deal, report, { on: "2027-02-01", version: "1.0.0" }).parts.flat();
  const text = tables.flatMap(({ lead = "", rows }) => [lead, ...rows.map((row) => row.join(" | "))]).join("\n");
  return { ...report, text, deal: deal.content, notes: deal.notes };
}

const [TRANCHE] = FIRM_LOAN.classes;
const withTranche = (fields: object, file: object = FIRM_LOAN) => ({ ...file, classes: [{ ...TRANCHE, ...fields }] });
const withLease = (lease: object) => ({ ...FIRM_LOAN, lots: [{ ...LOT, lease: { rent: "150,000", ...lease } }] });
const coverOf = (file: object) => reportOf(file).sensitivity.cover!.ratio;
/** Of 1 a month, for 24 months at 1 %. */
const ANNUITY = (1 - 1.01 ** -24) / 0.01;

describe("a credit report", () => {
  describe("sizes the debt", () => {
    it("to no more than the file lets be drawn", () => {
      const { sizing, text } = reportOf({ ...FIRM_LOAN, advance: "50%" }, true);
      // 1,500,000 are drawn, and the reserve takes 3 % of the debt and 90,000.
      expect(sizing).to.include({ largestDebt: 1_630_000, binding: "cost" });
      expect(text).to.contain("the file's limit on the draw, which is 50 % of the cost");
    });

    it("to the lender's advance, and gives the size without its policy beside that", () => {
      const { sizing, text } = reportOf({ ...FIRM_LOAN, policy: { targetAdvance: "50%" } }, true);
      expect(sizing).to.include({ largestDebt: 1_490_000, binding: "advance" });
      expect(text).to.contain("Under the contracts' rules, with 1.35x and 70 %: $1,880,000");
    });

    it("of a running loan to a balance that its file accepts", () => {
      const running = withTranche({ principal: "500,000" }, { ...FIRM_LOAN, asOf: "2027-06-10" });
      const balance = reportOf(running, true).sizing!.largestDebt;
      expect(balance).to.be.above(500_000);
      expect(checkDeal(withTranche({ principal: "500,000", balance }, running))).to.deep.equal([]);
    });

    it("on the months that pay, with the cause of the gap and the cash that it needs", () => {
      const gaps = {
        "stands empty after its lease in months 13 to 16": { months: 12, reletting: { gpuHourRate: "4" } },
        "has no lease left in months 21 to 24": { months: 20 },
        "has prepaid rent in months 5 to 8": { prepayment: { amount: "600,000", fromMonth: 4, months: 4 } },
      };
      for (const [cause, lease] of Object.entries(gaps)) {
        const { sizing, gap, text } = reportOf(withLease(lease), true);
        expect(sizing!.largestDebt).to.equal(0);
        expectNear(gap!.cash, 4 * (30_000 + 2e6 / ANNUITY), 1);
        expectNear(gap!.sizing!.cash, 4 * (30_000 + 1.88e6 / ANNUITY), 1);
        expect(text).to.contain("on the months that pay | $1,880,000").and.contain(cause);
        expectNear(gap!.sensitivity.cover!.ratio, 120_000 / (2e6 / ANNUITY), 1e-6);
      }
    });

    it("on these months to no more than their rent can repay", () => {
      const { gap } = reportOf(withLease({ months: 8 }), true);
      // Eight months leave 960,000 and sixteen cost 480,000. The reserve is 3 % of the debt and 90,000.
      expect(gap!.sizing).to.include({ binding: "repayment" });
      expectNear(gap!.sizing!.largestDebt, 570_000 / (24 / ANNUITY - 0.03), 1_000);
    });
  });

  it("values each lot by its own curve, and says that a facility would not", () => {
    const lots = [FIRM_LOAN.lots[0], { ...FIRM_LOAN.lots[0], cost: "100,000", residual: ["100%", "80%", "65%"] }];
    const { outlook, deal, notes, assumptions } = reportOf({ ...FIRM_LOAN, lots });
    expectNear(outlook.at(-1)!.hardware, 0.425 * 3e6 + 65_000, 5_000);
    expect(withoutAssumptions(deal).lots.map(({ residualBps }) => residualBps[1])).to.deep.equal([8_000, 8_000]);
    expect(assumptions.map(({ name }) => name)).to.deep.equal(["curve"]);
    expect(notes.join()).to.contain("To share a curve").and.contain("one resale curve for each model");
  });

  describe("with the lender's own sale", () => {
    const policy = { salePrice: "50%", saleMonths: 4 };

    it("has the loss that its price and months give, with the contracts' figures beside it", () => {
      const lots = [{ ...FIRM_LOAN.lots[0], residual: ["100%", "40%"] }];
      const file = {
        ...withTranche({ coupon: "0%", principal: "2,400,000", amortisation: "bullet" }),
        lots,
        reserveMonths: 0,
      };
      const own = reportOf({ ...file, policy: { saleMonths: 4 }, paths: { defaultAYear: "30%" } }, false, 30);
      const usual = reportOf({ ...file, paths: { defaultAYear: "30%" } }, false, 30);
      expect(own.underContractRules!.worstDefault.loss).to.equal(usual.worstDefault.loss);
      expect(own.underContractRules!.expectedLosses).to.deep.equal([usual.classes[0]!.expectedLoss]);
      expect(own.classes[0]!.expectedLoss).not.to.equal(usual.classes[0]!.expectedLoss);

      const flat = [{ ...FIRM_LOAN.lots[0], residual: ["100%"] }];
      const { worstDefault, text } = reportOf({ ...FIRM_LOAN, lots: flat, reserveMonths: 0, policy });
      // Five dates pass without rent. Each adds 20,000 of interest, and one fee ranks before the debt.
      expectNear(worstDefault.loss, (2e6 + 5 * 20_000 + 30_000 - 1.5e6) / 2e6, 1e-6);
      expect(worstDefault.sale).to.deep.equal({ on: "2027-07-01", months: 4, amount: 1.5e6 });
      expect(text).to.contain("sale at 50 % of the market curve value, 4 months after a default");
      expect(text).to.match(/Under the contracts' rules, with a sale at 65 % after [\d.]+ months/);
    });

    const reserved = {
      "a new loan": FIRM_LOAN,
      "a bullet": withTranche({ amortisation: "bullet" }),
      "a running loan on hourly sales": { ...withTranche({}, HOURLY_LOAN), asOf: "2027-09-10" },
    };
    for (const [kind, file] of Object.entries(reserved))
      it(`lowers the worst loss of ${kind} by its reserve`, () => {
        const [none, full] = [0, 12].map((reserveMonths) => reportOf({ ...file, reserveMonths, policy }).worstDefault);
        expect(full!.loss).to.be.below(none!.loss - 0.05);
      });
  });

  describe("has the same cover", () => {
    it("for a balloon with any day count, a floating coupon, or a schedule", () => {
      const expected = 120_000 / ((2e6 - 600_000 / 1.01 ** 24) / ANNUITY);
      const ways = [{}, { dayCount: "actual/365" }, { coupon: "8%", floating: "SOFR", dayCount: "30/360" }];
      for (const way of ways) expectNear(coverOf(withTranche({ balloon: "600,000", ...way })), expected, 0.005);
      const schedule = [...Array.from({ length: 23 }, () => 50), 850];
      for (const way of [{ amortisation: "linear", balloon: "800,000" }, { schedule }])
        expectNear(coverOf(withTranche({ coupon: "0%", ...way })), 2.4, 1e-6);
    });

    it("for a bullet, however it is written", () => {
      const schedule = [...Array.from({ length: 23 }, () => 0), 1];
      for (const way of [{ amortisation: "bullet" }, { balloon: "2,000,000" }, { schedule }])
        expectNear(coverOf(withTranche(way)), 120_000 / (20_000 + 2e6 / 24), 1e-6);
    });

    it("for a sweep as for equal principal", () => {
      const linear = withTranche({ amortisation: "linear" }, withLease({ stepDownPerYear: "30%" }));
      const swept = [
        withTranche({ amortisation: "sequential" }, linear),
        { ...linear, anticipatedRepaymentMonth: 1 },
        { ...linear, reserveMonths: undefined, reserve: { debt: "10%" } },
      ];
      for (const file of swept) expectNear(coverOf(file), coverOf(linear), 1e-9);
    });
  });

  it("has a break-even price that does not depend on a written price far below it", () => {
    const prices = [0.5, 1, 2.5].map((rentPerGpuHour) => {
      const file = { ...HOURLY_LOAN, lots: [{ ...LOT, lease: { rentPerGpuHour } }] };
      return reportOf(file, true).sensitivity.breakEvenPrice! * rentPerGpuHour;
    });
    for (const price of prices) expectNear(price, 80_000 / 73_000, 0.003);
  });

  describe("of a running loan", () => {
    // After twelve of its payments of 94,147, the schedule leaves 1,059,631.
    const owing = (balance: string) => reportOf(withTranche({ balance }, { ...FIRM_LOAN, asOf: "2028-02-10" })).text;

    it("names arrears", () => {
      expect(owing("1,500,000"))
        .to.contain("Tranche A is $440,369 above its schedule of $1,059,631. These arrears")
        .and.not.contain("nothing is overdue");
    });

    it("says that an early repayment scales the instalments, and gives the cover on the agreed ones", () => {
      expect(owing("529,815"))
        .to.contain("scale its later instalments to 50.0 %")
        .and.match(/2\.55x \| On [\d-]+, with the scaled instalments\. On the agreed instalments: 1\.27x/);
    });
  });

  it("marks what the file does not state, and what it marks as assumed without a source", () => {
    const { text } = reportOf({ ...withTranche({ coupon: { value: "12%", mark: "A" } }), minDscr: "1.15x" });
    expect(text).to.match(/below a cover of 1.15x over 3 dates \(assumed\).* at most 120 % \(assumed\)/);
    expect(text).to.contain("| 12 % (assumed) |").and.contain("30/360 (assumed)").and.contain("no deposit (assumed)");
    const stated = reportOf({ ...withLease({ deposit: 0 }), covenants: { maxLtv: "120%" } }).text;
    expect(stated)
      .to.match(/at most 120 %\n/)
      .and.match(/no deposit\n/)
      .and.contain("| 12 % |");
    expect(checkDeal(withTranche({ coupon: { value: "12%", mark: "V" } }))).to.have.length(1);
  });
});
