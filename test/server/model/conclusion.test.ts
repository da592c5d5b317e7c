import { expect } from "chai";

import { reviewedDeal, reviewOf } from "../../../server/model/deal/review.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import { factsOf, figureInWords } from "../../../server/model/risk/fileWords.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import { calmCourse } from "../../../server/model/risk/course.ts";
import { economyOf } from "../../../server/model/risk/economy.ts";
import { lossOf } from "../../../server/model/risk/measures.ts";
import { runPath } from "../../../server/model/risk/path.ts";
import { creditReport } from "../../../server/model/risk/report.ts";
import { reportBooklet } from "../../../server/model/risk/reportBooklet.ts";
import { leadOf } from "../../../server/model/risk/reportData.ts";
import { ASSUMED_LOAN, FIRM_LOAN, HOURLY_LOAN, LOT } from "../../smallLoans.ts";

/** The debt is sized only if there is a target. */
function reportOf(file: object, targetCover?: number) {
  const deal = reviewedDeal("deal", file);
  const report = creditReport(deal.content, { paths: 1, ...(targetCover !== undefined && { file, targetCover }) });
  const { parts } = reportBooklet(deal, report, { on: "2027-02-01", version: "1.0.0" });
  const text = parts
    .flat()
    .flatMap(({ lead = "", heads = [], rows, total = [] }) =>
      [[lead], heads, ...rows, total].map((row) => row.join(" | ")),
    )
    .join("\n");
  return { ...report, text, notes: deal.notes };
}

function isNear(actual: number | null | undefined, expected: number, tolerance = 1e-6): void {
  expect(actual).to.be.within(expected - tolerance, expected + tolerance);
}

const PAYMENT = 0.01 / (1 - 1.01 ** -24);
const hoursIn = (month: number) => 100 * 24 * new Date(Date.UTC(2027, 2 + month, 0)).getUTCDate();

describe("the conclusion of a credit report", () => {
  it("does not lower the worst loss because bills empty the reserve and bring the sale forward", () => {
    const { content } = parseDeal("deal", { ...dealTemplate("2027-03-01"), ownership: "loan" });
    const [start, { worstDefault: worst }] = [economyOf(content), creditReport(content, { paths: 1 }).withoutAgent];
    const [billed, unbilled] = [true, false].map((paysBills) =>
      lossOf(
        runPath({ ...start, paysBills, agentSec: Infinity }, { ...calmCourse(start), stopMonths: [worst.month! - 1] }),
        0,
      ),
    );
    isNear(worst.loss, unbilled!);
    expect(billed).to.be.below(unbilled!);
  });

  describe("sizes the debt", () => {
    const withDebt = (file: object, debt: number, balloon = 0) => ({
      ...file,
      classes: [{ principal: debt.toFixed(2), coupon: "12%", balloon: (debt * balloon).toFixed(2) }],
    });
    const edgeOf = (file: object, test: string, balloon = 0) => {
      const { largestDebt, binding } = reportOf(withDebt(file, 2e6, balloon), 1.35).sizing!;
      expect(binding).to.equal(test);
      return [1, 1.01].map((factor) => reportOf(withDebt(file, largestDebt * factor, balloon)));
    };

    it("to the annuity that the rent after bills can pay", () => {
      const edge = edgeOf(FIRM_LOAN, "cover");
      expect(edge[0]!.collateral.debt).to.equal(Math.floor(120_000 / 1.35 / PAYMENT / 1e4) * 1e4);
      expect(edge.map((one) => leadOf(one).lowestRealCover!.ratio >= 1.35)).to.deep.equal([true, false]);
    });

    it("to 70 % of the hardware's value at its age", () => {
      const edge = edgeOf({ ...FIRM_LOAN, lots: [{ ...FIRM_LOAN.lots[0], ageMonths: 12 }] }, "advance");
      expect(edge[0]!.collateral.debt).to.equal(1_310_000);
    });

    it("to a stricter covenant on the loan to value", () => {
      const edge = edgeOf({ ...FIRM_LOAN, covenants: { maxLtv: "40%" } }, "value");
      expect(edge.map((one) => leadOf(one).highestLoanToValue!.ratio <= 0.4)).to.deep.equal([true, false]);
    });

    it("to the balloon that the last date can pay", () => {
      const edge = edgeOf(FIRM_LOAN, "repayment", 0.2);
      expect(edge.map((one) => leadOf(one).worstState)).to.deep.equal(["Performing", "Enforcement"]);
    });

    it("of a running loan to what its remaining dates can pay, however much is repaid", () => {
      const owing = (balance: number) => ({
        ...FIRM_LOAN,
        asOf: "2028-02-10",
        classes: [{ ...FIRM_LOAN.classes[0], balance: balance.toFixed(2) }],
      });
      // Twelve payments of 120,000 / 1.35 at 1 % a month are worth 1,000,451.
      for (const balance of [300_000, 1_200_000])
        expect(reportOf(owing(balance), 1.35).sizing).to.include({ largestDebt: 1e6, binding: "cover" });
      const covers = [1e6, 1.01e6].map((balance) => reportOf(owing(balance)).sensitivity.cover!.ratio);
      expect(covers.map((cover) => cover >= 1.35)).to.deep.equal([true, false]);
    });

    it("with and without each assumption, and to nothing if the rent ends early", () => {
      const { assumptions, keyFigures, outlook } = reportOf(ASSUMED_LOAN, 1.35);
      const without = (name: string) => assumptions.find((one) => one.name === name)!.without;
      const annuity = (1 - 1.01 ** -12) / 0.01 / 1.35;
      isNear(keyFigures.largestDebt, 110_000 * annuity - 500, 500);
      expect(without("prepayment").largestDebt).to.be.above(keyFigures.largestDebt!);
      expect(without("reletting").largestDebt).to.equal(0);
      isNear(without("upfrontFee").yields[0], 1.01 ** 12 - 1, 0.001);
      isNear(outlook[0]!.straightLine, 0.8 * 3e6);
      isNear(outlook[0]!.hardware, 0.625 * 3e6, 3_000);
    });
  });

  it("leads with the price trend, and keeps the bills in the grid and in a rent crash", () => {
    const report = reportOf(HOURLY_LOAN);
    const rents = Array.from({ length: 24 }, (_, month) => hoursIn(month) * 2.5 * 0.85 ** (month / 12));
    // The fee is 30,000 of a planned 146,000, and is paid where it exceeds the bills.
    const netOf = (rent: number) => rent - Math.max(30_000, 0.2055 * rent);
    const least = Math.min(...rents);
    isNear(leadOf(report).rent, 0.8 * rents.reduce((sum, rent) => sum + rent), 1);
    const { rows, prices, breakEvenPrice, breakEvenUse } = report.sensitivity;
    expect(rows.map(({ use }) => use)).to.deep.equal([0.9, 0.8, 0.7, 0.6, 0.5]);
    for (const { use, covers } of rows)
      for (const [place, price] of prices.entries()) isNear(covers[place]!.ratio, netOf(least * price * use!) / 50_000);
    isNear(breakEvenPrice, 80_000 / least / 0.8 + 0.0005, 0.0005);
    isNear(breakEvenUse, 80_000 / least + 0.0005, 0.0005);
    const crash = report.scenarios.find(({ name }) => name === "rent-crash")!;
    isNear(crash.lowestRealCover!.ratio, (72_000 * 2 * 0.57 - 30_000) / 50_000);
    expect(report.text).to.contain("80 % of the hours on offer are sold, hourly prices fall by 15 % a year");
  });

  describe("of a loan whose price falls by 60 % a year", () => {
    const file = { ...HOURLY_LOAN, paths: { rentDriftAYear: "-60%" }, classes: FIRM_LOAN.classes };
    const lastCover = (use: number) => (hoursIn(23) * 2.5 * use * 0.4 ** (23 / 12) - 30_000) / (2e6 * PAYMENT);

    it("gives each scenario's cover on the whole schedule, although the lots are sold earlier", () => {
      const { scenarios, text } = reportOf(file);
      const low = scenarios.find(({ name }) => name === "low-use")!;
      expect(low.lowestRealCover!.ratio).to.be.above(lastCover(0.6) + 0.01);
      isNear(low.scheduledCover?.ratio, lastCover(0.6));
      expect(text).to.match(new RegExp(`on the agreed schedule \\|.* ${lastCover(0.6).toFixed(2)}x\n`));
    });

    it("has the same cover as the file's check", () => {
      expect(reviewOf(file).summary.join()).to.contain(`on the price trend: ${lastCover(0.8).toFixed(2)}x`);
    });

    it("has no higher rent in a rent crash than on the trend", () => {
      const crash = reportOf(file).scenarios.find(({ name }) => name === "rent-crash")!;
      isNear(crash.dates[12]!.rent, hoursIn(12) * 2.5 * 0.8 * 0.4, 0.01);
    });
  });

  it("says when empty months set the cover, and when payments fall behind", () => {
    const lease = { rent: "150,000", months: 12, reletting: { gpuHourRate: "4" } };
    const { text } = reportOf({ ...FIRM_LOAN, minDscr: "1.1x", lots: [{ ...LOT, lease }] });
    expect(text).to.contain(`without them it is ${(120_000 / 2e6 / PAYMENT).toFixed(2)}x`);
    expect(text).to.contain("Payments fall behind on 2028-03-01");
    expect(reportOf(ASSUMED_LOAN).text).not.to.match(/without them|fall behind/);
  });

  describe("on hardware that is a year old", () => {
    const classes = [{ principal: "1,500,000", coupon: "12%" }];
    const aged = { ...FIRM_LOAN, classes, reserveMonths: 0, lots: [{ ...FIRM_LOAN.lots[0], ageMonths: 12 }] };

    it("sets the debt and the operator's money against its value", () => {
      const { text } = reportOf(aged);
      expect(text).to.contain("80 % of the market curve value on 2027-02-01, and 50 % of the cost");
      expect(text).to.contain("Operator's money | $375,000");
    });

    it("prints no return on a stake that nobody paid in", () => {
      const figures = /^Equity[: ]|times its money/m;
      for (const file of [aged, { ...FIRM_LOAN, asOf: "2028-02-01" }])
        expect(reportOf(file).text).not.to.match(figures);
      for (const file of [FIRM_LOAN, { ...aged, ownership: "purchase" }]) expect(reportOf(file).text).to.match(figures);
    });

    it("says on an assumption's own row that the figures are without it", () => {
      expect(reportOf(aged).text).to.contain("Without: Lot 1 is 12 months old");
    });
  });

  it("names linear repayment also if the principal does not divide evenly", () => {
    const classes = [{ ...FIRM_LOAN.classes[0], amortisation: "linear" }];
    expect(reportOf({ ...FIRM_LOAN, classes }).text).to.contain("repayment: equal principal");
  });

  it("does not take a used purchase option for a month without rent", () => {
    const { sensitivity } = reportOf({
      ...FIRM_LOAN,
      paymentFrequency: "quarterly",
      fees: [],
      classes: HOURLY_LOAN.classes,
      lots: [{ ...LOT, lease: { rent: "150,000", purchase: "1" } }],
    });
    isNear(sensitivity.cover!.ratio, 3);
  });

  it("gives one lessee's worst default in place of a yearly rate", () => {
    const { text, worstDefault, scenarios } = reportOf(FIRM_LOAN);
    expect(worstDefault.loss).to.be.above(scenarios.find(({ name }) => name === "default")!.classes[0]!.loss);
    expect(text).not.to.match(/never loses|Break-even default/);
    // Without costs or interest, the first month is the worst, and the lot sells for 65 % of 1,500,000.
    const lots = [{ ...FIRM_LOAN.lots[0], residual: ["50%"] }];
    const bare = reportOf({ ...FIRM_LOAN, lots, fees: [], classes: HOURLY_LOAN.classes });
    isNear(bare.worstDefault.loss, 1 - 975 / 1200, 1e-4);
    isNear(bare.worstDefault.lossAtHalfResale, 1 - 487.5 / 1200, 1e-4);
    expect(bare.worstDefault).to.include({ month: 1, untilMonth: 5 });
    expect(bare.text).to.contain("Lowest cover before bills");
  });

  it("shows a loan's real sources, costs and instalment, also if its lease ends early", () => {
    const { text } = reportOf({ ...FIRM_LOAN, lots: [{ ...LOT, lease: { rent: "150,000", months: 12 } }] });
    expect(text).to.contain("Operator's money | $1,150,000").and.contain("Cash for debt service | $120,000");
    expect(text).to.contain(`principal take $${Math.round(2e6 * PAYMENT).toLocaleString("en")}`);
    expect(text).not.to.match(/leave these costs out|does not say who pays|costs are missing/);
  });

  it("keeps the check's warnings, but not its advice or the names of fields", () => {
    const { text, notes } = reportOf(FIRM_LOAN);
    expect(notes.join()).to.contain("Set callableMonth");
    expect(text)
      .to.contain("The loan has no call date")
      .and.not.match(/[a-z]{2}[A-Z]|\/[a-z]+\//);
    expect(factsOf(["The fee of myCloud.ai is late. Lower the balloon.", "reserve.debt has no effect."])).to.deep.equal(
      ["The fee of myCloud.ai is late."],
    );
    expect(figureInWords({ path: "/lots/1/operatingCosts/pueE4", value: 12_500, mark: "A", source: "" })).to.deep.equal(
      { place: "Lot 2, operating costs", about: "site energy ÷ IT energy", text: "1.25x" },
    );
  });
});
