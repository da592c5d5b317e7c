import { expect } from "chai";

import { dealIn, isReadOtherwise, rulesOf } from "../../../server/model/deal/application.ts";
import { reviewedDeal } from "../../../server/model/deal/review.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import { agreedDatesOf } from "../../../server/model/risk/cases.ts";
import { economyOf } from "../../../server/model/risk/economy.ts";
import { gapOf } from "../../../server/model/risk/gap.ts";
import { creditReport } from "../../../server/model/risk/report.ts";
import { trancheModelOf } from "../../../server/model/risk/scheduleParts.ts";
import { scheduledCoverOf } from "../../../server/model/risk/sensitivity.ts";
import { sizerOf } from "../../../server/model/risk/sizing.ts";
import { DEAL_RULES } from "../../../server/schemas/applications.ts";

const lotWith = (lease = {}) => ({
  model: "NVIDIA H200",
  gpus: 64,
  country: "US",
  cost: "2m",
  lease: { lessee: "Lab", grade: "BBB", rent: "100,000", ...lease },
});
const loanWith = (changes = {}, senior = {}) => ({
  name: "loan",
  ownership: "loan",
  start: "2027-03-15",
  termMonths: 24,
  // Earlier rules read another default floor.
  auction: { floorBps: 5_000 },
  lots: [lotWith(), lotWith()],
  classes: [{ principal: "2.8m", coupon: "10%", ...senior }],
  ...changes,
});
const startOf = (file: object) => economyOf(parseDeal("deal", file).content);

describe("a payment date before the first rent", () => {
  const monthly = ["2027-04-01", "2027-05-01"];
  const quarterly = Array.from({ length: 9 }, (_, count) => new Date(Date.UTC(2027, 3 + 3 * count)).toISOString());
  const tables = { monthly, quarterly: quarterly.map((time) => time.slice(0, 10)) };

  for (const [period, paymentDates] of Object.entries(tables))
    for (const amortisation of ["level", "linear", "sequential"])
      it(`counts no principal, and costs little cover (${period}, ${amortisation})`, () => {
        const start = startOf(loanWith({ paymentDates }, { amortisation }));
        const without = startOf(loanWith({ paymentDates: paymentDates.slice(1) }, { amortisation }));
        const [first, second] = agreedDatesOf(start);
        expect(first).to.include({ rent: 0, principal: 0 });
        expect(first!.interest).to.be.above(0);
        expect(second!.principal).to.be.above(0);
        expect(scheduledCoverOf(start)!.ratio).to.be.above(0.95 * scheduledCoverOf(without)!.ratio);
      });

  it("is no part of the workbook's annuity, whose other inputs hold for any coupon", () => {
    const [low, high] = ["6%", "14%"].map((coupon) => {
      const start = startOf(loanWith({ paymentDates: monthly }, { coupon }));
      const { weights, levelYears } = trancheModelOf(start, agreedDatesOf(start), 0);
      return [weights.map((weight) => Number(weight.toFixed(5))), levelYears!];
    });
    expect(low).to.deep.equal(high);
    expect(low!.map(([first]) => first)).to.deep.equal([0, 0]);
  });

  it("keeps its principal in an application that an earlier version began", () => {
    for (const amortisation of ["level", "linear"]) {
      const text = JSON.stringify(loanWith({ paymentDates: monthly }, { amortisation, dayCount: "actual/365" }));
      const isRepaying = (rules: Parameters<typeof dealIn>[1]) =>
        Number(dealIn(text, rules).classes[0]!.schedule![0]) > 0;
      const earlier = [rulesOf({}), rulesOf({ dealRules: 2 })];
      const today = [rulesOf({ dealRules: DEAL_RULES })];
      expect([...earlier, ...today].map(isRepaying)).to.deep.equal([true, true, false]);
    }
  });

  it("keeps it in the report on such an application, and in its sizes", () => {
    const file = loanWith({ paymentDates: monthly });
    const [earlier, today] = [2, DEAL_RULES].map((dealRules) => {
      const rules = rulesOf({ dealRules });
      const { content } = reviewedDeal("deal", file, rules);
      expect(content.classes).to.deep.equal(dealIn(JSON.stringify(file), rules).classes);
      expect(isReadOtherwise(JSON.stringify(file), rules)).to.equal(dealRules < DEAL_RULES);
      expect(isReadOtherwise(JSON.stringify({ ...loanWith(), letting: { extraMonths: 48 } }), rules)).to.equal(false);
      return creditReport(content, { file, rules, paths: 1 });
    });
    expect(earlier!.sensitivity.cover!.ratio).to.be.below(0.85 * today!.sensitivity.cover!.ratio);
    expect(earlier!.sizing!.largestDebt).to.be.below(0.85 * today!.sizing!.largestDebt);
  });
});

describe("months in which one of two lots brings no cash", () => {
  const gapWith = (lease: object, changes = {}) =>
    gapOf(startOf(loanWith({ lots: [lotWith(), lotWith(lease)], ...changes })));
  const pauses = {
    notStarted: { startMonth: 2 },
    free: { freeMonths: 2 },
    prepaid: { prepayment: { amount: "200,000", fromMonth: 0, months: 2 } },
  };

  for (const [cause, lease] of Object.entries(pauses))
    it(`are a gap, with their cash (${cause})`, () => {
      const gap = gapWith(lease)!;
      expect(gap.pauses).to.have.length(1);
      expect(gap.pauses[0]).to.include({ cause, firstMonth: 1, lastMonth: 2 });
      expect(gap.on).to.deep.equal(["2027-04-15", "2027-05-15"]);
      expect(gap.cash).to.be.within(50_000, 70_000);
    });

  it("are a gap with quarterly payments too", () => {
    expect(gapWith({ startMonth: 3 }, { paymentFrequency: "quarterly" })!.on).to.deep.equal(["2027-06-15"]);
  });

  const smallPauses = {
    notStarted: { startMonth: 12 },
    empty: { months: 1, reletting: { emptyMonths: 11, months: 12, gpuHourRate: "1.37" } },
  };

  for (const [cause, lease] of Object.entries(smallPauses))
    it(`do not hide the weak year of a much larger lot (${cause})`, () => {
      const small = { ...lotWith({ rent: "1,000", ...lease }), gpus: 1, cost: "30,000" };
      const large = { ...lotWith({ rent: "110,000", stepUpBpsPerYear: 3000 }), cost: "6m" };
      const file = loanWith({ lots: [large, small] });
      const start = startOf(file);
      const { cash, paying } = gapOf(start)!;
      expect(cash).to.be.above(0).and.at.most(12_000);
      const [whole, onPaying] = [start, paying].map((one) => sizerOf(file, one).size().largestDebt);
      expect(onPaying).to.be.within(whole!, 1.02 * whole!);
    });

  it("are no gap once that lot's lease has ended", () => {
    expect(gapWith({ months: 20 })).to.equal(undefined);
  });
});
