import { expect } from "chai";

import { parseDrawnDeal } from "../../../server/model/deal/draws.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import { reportDraws, type DrawsCase } from "../../../server/model/risk/drawsReport.ts";
import { creditReport } from "../../../server/model/risk/report.ts";
import { changed, COMMON_END, OWN_TERMS, randomDrawnDeal } from "../../drawnDeals.ts";

/** DRAWN_DEALS=200 tries more. */
const DEAL_COUNT = Number(process.env.DRAWN_DEALS ?? 6);

const report = (file: object, changes = {}) => reportDraws(parseDrawnDeal("deal", changed(file, changes)));
const rounded = (value: number | null | undefined, digits = 0) => Number(value!.toFixed(digits));

function listFigures(one: DrawsCase): number[] {
  return [
    one.largestDebt,
    rounded(one.lowestCover, 2),
    rounded(one.pooledCover, 2),
    rounded(one.worstDefault.amount),
    rounded(one.yieldOnDrawn, 4),
    rounded(one.yieldOnCommitted, 4),
    rounded(one.commitmentFee),
  ];
}

/** The file with another debt, as the guide says to write it. */
function borrow(
  file: { classes: { principal: number; balloon?: number }[] },
  total: number,
  principals: number[] = [],
) {
  const factor = total / file.classes.reduce((sum, { principal }) => sum + principal, 0);
  const classes = file.classes.map((one) => ({
    ...one,
    principal: Math.round(one.principal * factor),
    balloon: Math.round((one.balloon ?? 0) * factor),
  }));
  classes[0]!.principal += total - classes.reduce((sum, { principal }) => sum + principal, 0);
  const own = principals.map((principal, index) => [`draws/deliveries/${index}/principal`, principal] as const);
  return report(file, { classes, ...Object.fromEntries(own) });
}

function expectWithinPolicy({ deliveries }: DrawsCase, targetCover: number): void {
  for (const { principal, largestDebt, cover } of deliveries.filter(({ isDrawn }) => isDrawn)) {
    expect(largestDebt).to.be.at.least(principal);
    expect(cover).to.be.at.least(targetCover);
  }
}

describe("The report on a deal with draws", () => {
  it("gives the figures of equal deliveries with their own terms", () => {
    const { planned, late } = report(OWN_TERMS);
    expect(listFigures(planned)).to.deep.equal([20_940_000, 1.68, 1.68, 4_456_313, 0.1009, 0.0768, 43_875]);
    expect([rounded(planned.deliveries[2]!.worstLoss, 3), late!.largestDebt]).to.deep.equal([0.251, 18_990_000]);
  });

  it("gives the figures of unequal deliveries with a common end", () => {
    const { planned, late } = report(COMMON_END);
    expect(listFigures(planned)).to.deep.equal([34_770_000, 1.31, 1.51, 7_981_305, 0.1192, 0.0878, 168_000]);
    expect(listFigures(late!)).to.deep.equal([31_550_000, 1.19, 1.39, 9_887_196, 0.1225, 0.0776, 249_444]);
    expect([planned.worstDefault.month, late!.worstDefault.month]).to.deep.equal(["2028-01", "2028-04"]);
    expect([planned, late!].map((one) => rounded(one.deliveries[2]!.worstLoss, 3))).to.deep.equal([0.234, 0.31]);
  });

  it("names the lower limit of a debt that is divided by cost", () => {
    const { planned } = report(OWN_TERMS, { "draws/maturity": "common" });
    expect([planned.largestDebt, planned.largestDebtByCost]).to.deep.equal([20_250_000, 18_870_000]);
  });

  it("is the ordinary report if all lots come at the start", () => {
    const file = changed(OWN_TERMS, { draws: undefined, policy: undefined, paymentFrequency: "quarterly" });
    const { keyFigures, worstDefault, withoutAgent } = creditReport(parseDeal("deal", file).content, {
      paths: 1,
      file,
    });
    const draws = { ...OWN_TERMS.draws, commitmentFee: 0, deliveries: [{ lots: [0, 1, 2], on: OWN_TERMS.start }] };
    const { planned } = report(file, { draws });
    expect([planned.largestDebt, planned.lowestCover]).to.deep.equal([keyFigures.largestDebt, keyFigures.cover]);
    expect(planned.deliveries[0]!.months).to.equal(36);
    expect(planned.pooledCover).to.be.closeTo(keyFigures.cover!, 1e-9);
    expect(planned.yieldOnDrawn).to.be.closeTo(keyFigures.yields[0]!, 1e-6);
    expect(planned.worstDefault.amount).to.be.closeTo(worstDefault.loss * 19_500_000, 0.01);
    expect(planned.worstDefaultWithoutAgent.amount).to.be.closeTo(withoutAgent.worstDefault.loss * 19_500_000, 0.01);
  });

  it("charges a lapsed delivery's fee until the availability ends", () => {
    const { deliveries, drawn } = report(OWN_TERMS, { "draws/lateMonths": 4 }).late!;
    const days = deliveries.map(({ commitmentFee }) => rounded((commitmentFee * 360) / (6_500_000 * 0.005)));
    expect([days, drawn]).to.deep.equal([[151, 273, 396], 13_000_000]);
  });

  it("has no cover and no yield on drawn money if all deliveries lapse", () => {
    const { late } = report(OWN_TERMS, { "draws/lateMonths": 24, "draws/commitmentFee": 0 });
    expect(late).to.include({
      drawn: 0,
      lowestCover: null,
      pooledCover: null,
      yieldOnDrawn: null,
      yieldOnCommitted: 0,
    });
  });

  it("still gives the plan if only the late case has a fault", () => {
    const { planned, late, lateFaults } = report(COMMON_END, { "lots/2/lease/prepayment/months": 32 });
    expect([planned.largestDebt, late]).to.deep.equal([34_770_000, null]);
    expect(lateFaults.map(({ path }) => path)).to.deep.equal(["/lots/2/lease/prepayment/months"]);
  });

  it("counts the loss of a draw whose lease has ended before the other rents stop", () => {
    const findLoss = (changes = {}) =>
      report(OWN_TERMS, changes).planned.losses.find(({ month }) => month === "2030-09")!.amount;
    // By then the first draw has been repaid, unless its rent ended after six months and its lot was sold.
    expect(findLoss()).to.equal(0);
    expect(findLoss({ "lots/0/lease/months": 6 })).to.be.closeTo(1_587_890, 1);
  });

  const flatCurves = Object.fromEntries([0, 1, 2].map((lot) => [`lots/${lot}/residual`, ["50%"]]));

  it("keeps the plan's loss where hardware no longer ages, and a delay only speeds up repayment", () => {
    const { planned, late } = report(COMMON_END, flatCurves);
    expect(Math.max(...late!.losses.map(({ amount }) => amount))).to.be.below(planned.worstDefault.amount);
    expect(late!.worstDefault).to.deep.equal({ ...planned.worstDefault, isAsPlanned: true });
  });

  it("keeps the plan's loss of one draw that a delay would lower", () => {
    // If late, the last draw matures after two months, so it is enforced before interest has used up its reserve.
    const unpaid = Object.fromEntries([0, 1, 2].map((lot) => [`lots/${lot}/lease/prepayment`, undefined]));
    const changes = { ...flatCurves, ...unpaid, policy: undefined, termMonths: 15, reserveMonths: 12 };
    const { planned, late } = report(COMMON_END, changes);
    expect(late!.deliveries[2]).to.include({ worstLoss: planned.deliveries[2]!.worstLoss, isAsPlanned: true });
  });

  it("names a debt that still passes when it moves a fixed fee between the draws", () => {
    const file = {
      ...OWN_TERMS,
      classes: [{ principal: 19_500_000, coupon: "9.5%" }],
      fees: [{ name: "Agent", fixed: "200k" }],
      draws: { ...OWN_TERMS.draws, maturity: "common" },
    };
    const { largestDebt, deliveries } = report(file).planned;
    const limits = deliveries.map((one) => one.largestDebt!);
    expectWithinPolicy(borrow(file, largestDebt, limits).planned, 1.35);
  });

  for (let number = 0; number < DEAL_COUNT; number++)
    it(`names debts that pass, and lets no delay lower a loss, in random deal ${number}`, () => {
      const file = randomDrawnDeal(number);
      const figures = report(file);
      const [planned, late, target] = [figures.planned, figures.late!, "targetCover" in file.policy ? 1.6 : 1.35];
      for (const name of ["planned", "late"] as const) {
        const { deliveries, largestDebtByCost } = figures[name]!;
        // A delivery that lapses keeps its principal.
        const limits = deliveries.map(({ principal, largestDebt = principal }) => largestDebt);
        const total = limits.reduce((one, other) => one + other);
        if (!limits.includes(0)) expectWithinPolicy(borrow(file, total, limits)[name]!, target);
        if (name === "planned" && largestDebtByCost)
          expectWithinPolicy(borrow(file, largestDebtByCost).planned, target);
      }
      for (const [index, { isDrawn, worstLoss }] of late.deliveries.entries())
        if (isDrawn) expect(worstLoss).to.be.at.least(planned.deliveries[index]!.worstLoss!);
      if (late.drawn === planned.drawn) expect(late.worstDefault.amount).to.be.at.least(planned.worstDefault.amount);
    });
});
