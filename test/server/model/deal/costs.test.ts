import { expect } from "chai";

import { monthlyBudgetOf, payeesOf } from "../../../../server/model/deal/budget.ts";
import { payeeWarningsOf } from "../../../../server/model/deal/costWords.ts";
import { reviewOf } from "../../../../server/model/deal/review.ts";
import { dealTemplate } from "../../../../server/model/deal/template.ts";
import { checkDeal, parseDeal } from "../../../../server/model/dealFile.ts";
import { cashTable } from "../../../../server/model/risk/cashTable.ts";
import { calmCourse } from "../../../../server/model/risk/course.ts";
import { hasHappened } from "../../../../server/model/risk/measures.ts";
import { runPath } from "../../../../server/model/risk/path.ts";
import { creditReport } from "../../../../server/model/risk/report.ts";
import { reportBooklet } from "../../../../server/model/risk/reportBooklet.ts";
import { startOf } from "../../../../server/model/risk/start.ts";
import { DEAL_NAMES, readDeal } from "../../../../simulate/deal.ts";

// 100 GPUs of 1 kW that earn 200,000 a month. They draw 100 kW × 50 % × 1.6 × 1.25 = 100 kW, and cost 40,000 a month:
// 7,300 of power, 24,000 of colocation, 2,700 of staff, 4,000 of spares and 2,000 of insurance.
const COSTS = {
  powerPerKWh: "0.10",
  load: "50%",
  itPerGpu: "1.6x",
  pue: "1.25x",
  colocationPerKWMonth: "120",
  reservedPower: "2x",
  staffPerGpuMonth: "27",
  sparesAYear: "1.2%",
  insuranceAYear: "0.6%",
  contingency: "10%",
};
const lotWith = (lease: object = {}, more: object = {}) => ({
  model: "B200",
  gpus: 100,
  country: "US",
  cost: "4m",
  lease: { rent: "200k", ...lease },
  ...more,
});
const fileWith = (changes: object = {}) => ({
  ...dealTemplate("2027-02-01"),
  lots: [lotWith()],
  classes: [{ principal: "2.5m", coupon: "9%" }],
  operatingCosts: COSTS,
  ...changes,
});
const read = (changes?: object) => parseDeal("deal", fileWith(changes));
const notesOf = (changes: object) => read(changes).notes.join("\n");

describe("the operating costs of a deal file", () => {
  it("become a share of rent after the file's own fees, and leave the reserve as it is", () => {
    const fees = [{ name: "servicer", collections: "1%" }];
    const { content, notes } = read({ fees });
    const [lot] = content.lots;
    expect(monthlyBudgetOf(lot!, lot!.operatingCosts!)).to.include({ siteW: 100_000n, totalAssets: 40_000_000_000n });
    expect(content.fees[1]).to.deep.equal({ name: "Operating costs", fixed: "0", collectionsBps: 2_200, cap: "88000" });
    expect(content.reserve).to.deep.equal(read({ fees, operatingCosts: undefined }).content.reserve);
    expect(notes).to.deep.equal([]);
    expect(read({ paymentFrequency: "quarterly" }).content.fees[0]!.cap).to.equal("176000");
  });

  it("take a lot's own price before the deal's", () => {
    const lots = [lotWith({}, { operatingCosts: { powerPerKWh: "0.05" } })];
    expect(read({ lots }).content.lots[0]!.operatingCosts).to.include({ powerPerKWh: "0.05", staffPerGpuMonth: "27" });
  });

  it("count the free months of a late lease from its own start", () => {
    const lots = [lotWith(), lotWith({ startMonth: 6, months: 30, freeMonths: 2 })];
    // 66 × 44,000 ÷ (64 × 200,000)
    expect(read({ lots }).content.fees[0]!.collectionsBps).to.equal(2_269);
  });

  it("are in the check's summary, with their payer", () => {
    const lots = [lotWith(), lotWith({ tripleNet: true })];
    expect(reviewOf(fileWith({ lots })).summary.join("\n"))
      .to.match(/Lot 1: 40,000 USD a month .*\n {2}power 7,300: 100 kW .*\n {2}colocation 24,000: 200 kW/)
      .and.contain("Lot 2: the lessee pays them");
  });

  it("are paid to the operator, unless another payee is named", () => {
    const deal = read({ fees: [{ name: "trustee", fixed: "1" }] }).content;
    expect(payeesOf(deal, ["trustee"], "operator")).to.deep.equal(["trustee", "operator"]);
    expect(payeesOf(deal, ["trustee", "site"], "operator")).to.deep.equal(["trustee", "site"]);
    expect(
      ["operator", "site"].map((payee) => payeeWarningsOf(deal, ["trustee", payee], "operator").length),
    ).to.deep.equal([0, 1]);
  });

  it("take their defaults from each lot's country, in the deal's currency, and mark them", () => {
    const lots = [lotWith(), lotWith({}, { country: "DE" }), lotWith({}, { operatingCosts: { powerPerKWh: "0.05" } })];
    const { content, figures } = read({ lots, currency: { code: "EUR", perDollar: "0.8" }, operatingCosts: {} });
    expect(content.lots.map((lot) => lot.operatingCosts!.powerPerKWh)).to.deep.equal(["0.0648", "0.16", "0.05"]);
    const prices = figures.filter(({ path }) => path.endsWith("powerPerKWh"));
    expect(prices.map(({ mark, source }) => [mark, /EIA|Eurostat/.exec(source)?.[0]])).to.deep.equal([
      ["A", "EIA"],
      ["A", "Eurostat"],
    ]);
  });

  it("leave out triple-net lots, but take their share of all rent", () => {
    const net = lotWith({ tripleNet: true });
    const mixed = read({ lots: [lotWith(), net] });
    expect(mixed.content.fees[0]!.collectionsBps).to.equal(1_100);
    expect(mixed.notes.join()).to.contain("triple-net rent too");
    expect(read({ lots: [net] }).content.fees).to.deep.equal([]);
    expect(read({ lots: [net], operatingCosts: undefined }).notes).to.deep.equal([]);
  });

  it("count the used hours of a metered lease", () => {
    // 44,000 ÷ (100 GPUs × 730 hours × 50 % × 4)
    const lots = [lotWith({ rent: undefined, gpuHourRate: "4" })];
    expect(read({ lots, operation: { allocated: "50%" } }).content.fees[0]!.collectionsBps).to.equal(3_014);
  });

  for (const [subject, changes, words] of [
    ["a file that is silent", { operatingCosts: undefined }, "does not say who pays"],
    ["free months", { lots: [lotWith({ freeMonths: 2 })] }, "in months 1 to 2, by 80,000 USD"],
    ["falling rent", { lots: [lotWith({ freeMonths: 1, stepDownPerYear: "20%" })] }, "in months 1 and 25 to 36,"],
    ["a fee that is too low", { fees: [{ name: "Operating costs", collections: "15%" }] }, "lacks 360,000 USD"],
    [
      "a fee far above the budget",
      { fees: [{ name: "Operating costs", collections: "40%" }] },
      "1,440,000 USD more than",
    ],
    ["a large fee beside them", { fees: [{ name: "Hosting", collections: "22%" }] }, "Hosting takes 22% of the rent"],
    ["costs above the rent", { lots: [lotWith({ rent: "30k" })] }, "take all the rent"],
    ["a dollar price in a yen deal", { currency: "JPY" }, "powerPerKWh of Lot 1 is 0.10 JPY"],
    ["a budget that no lot uses", { lots: [lotWith({ tripleNet: true })] }, "operatingCosts is not used"],
  ] as const)
    it(`get a note for ${subject}`, () => {
      expect(notesOf(changes)).to.contain(words);
    });

  it("are paid by the file's own fee, whatever the case of its name", () => {
    const { content, notes } = read({ fees: [{ name: "Operating Costs ", collections: "22%" }] });
    expect([content.fees.length, payeesOf(content, [], "operator"), notes]).to.deep.equal([1, ["operator"], []]);
  });

  it("are refused beside six other fees", () => {
    const fees = Array.from({ length: 6 }, (_, index) => ({ name: `fee ${index}`, fixed: "1" }));
    expect(checkDeal(fileWith({ fees })).map(({ path }) => path)).to.deep.equal(["/fees"]);
  });

  it("have a payer in each shipped deal, and trap no cash there", () => {
    for (const name of DEAL_NAMES) {
      const start = startOf(readDeal(name).content);
      const { lots, leases } = start.deal;
      expect(
        leases.filter(({ lot, tripleNet }) => !tripleNet && !lots[lot]!.operatingCosts),
        name,
      ).to.deep.equal([]);
      if (!leases[0]!.tripleNet)
        expect(hasHappened(runPath(start, calmCourse(start)), "CashTrap"), name).to.equal(false);
    }
  });

  describe("in the credit report", () => {
    const reportOf = (changes?: object) => creditReport(read(changes).content, { paths: 1 });

    it("lead from rent to the cash for debt service, whatever the token's decimals", () => {
      const changes = { currency: { code: "EUR", decimals: 18 }, fees: [{ name: "servicer", collections: "1%" }] };
      const { rows, total } = cashTable(read(changes).content, reportOf(changes));
      expect([...rows, total!].map((row) => row[1]).join(" ")).to.equal(
        "€200,000 €7,300 €24,000 €8,700 €4,000 €2,000 €154,000",
      );
    });

    it("come out of the rent when the price of power doubles, or fall on a triple-net lessee", () => {
      const { scenarios } = reportOf();
      const { operator, classes, story } = scenarios.at(-1)!;
      expect(classes[1]!.yield).to.be.below(scenarios[0]!.classes[1]!.yield);
      expect(operator).to.deep.equal({ fee: 36 * 44_000, costs: 36 * 40_000 + 29 * 7_300 });
      expect(story.en).to.contain("The bills rise by $7,300 a month");
      const ample = reportOf({ operatingCosts: { ...COSTS, contingency: "20%" } }).scenarios;
      expect(ample.at(-1)!.classes).to.deep.equal(ample[0]!.classes);
      expect(reportOf({ lots: [lotWith({ tripleNet: true })] }).scenarios.at(-1)!.story.en)
        .to.contain("lessees bear")
        .and.not.contain("operator");
    });

    it("leave ddtl-floating so little cover that the first page warns of a cash trap at the usual covenant", () => {
      const { content } = readDeal("ddtl-floating");
      const strict = { figures: [], content: { ...content, covenants: { ...content.covenants, trapDscrBps: 13_500 } } };
      const [thin, ample] = [strict, read()].map((deal) =>
        JSON.stringify(
          reportBooklet(deal, creditReport(deal.content, { paths: 50 }), { on: "2027-02-01", version: "1.0.0" }),
        ),
      );
      expect(thin).to.contain("A covenant traps cash on");
      expect(ample).not.to.contain("A covenant traps cash on");
    });

    it("do not fall with the rent in a break-even", () => {
      const fallOf = (changes?: object) => reportOf(changes).classes[1]!.breakEvenRentFall!;
      const asShare = fallOf({ operatingCosts: undefined, fees: [{ name: "share", collections: "22%" }] });
      // The contingency of 2 % of the rent goes first.
      expect(Math.round(100 * fallOf())).to.be.closeTo(Math.round(2 + 78 * asShare), 1);
    });
  });
});
