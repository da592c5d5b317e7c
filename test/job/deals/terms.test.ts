import { expect } from "chai";

import { parseDeal } from "../../../server/model/dealFile.ts";
import type { SimulationResult } from "../../../simulate/result.ts";
import { simulate } from "../../../simulate/run.ts";
import { readScenario } from "../../../simulate/scenario.ts";

// A deal of ten months in euros that starts on a 31st. Its second lease starts on 29 February.

const FIRST = { lessee: "first", rent: "1800000", steps: [{ fromMonth: 6, rentBps: 9_000 }], purchase: "3000000" };
const SECOND = { lessee: "second", startMonth: 2, termMonths: 8, rent: "300000", freeMonths: 1, purchase: "1000000" };
const LOT = { gpus: 128, country: "DE" };
const EURIBOR = { index: "EURIBOR", floorBps: 100, capBps: 500, assumedBps: 250 };
const DEAL = {
  name: "terms",
  title: "Every term at once",
  ownership: "purchase",
  currency: "EUR",
  start: "2027-12-31",
  termMonths: 10,
  lots: [
    {
      ...LOT,
      name: "one",
      model: "NVIDIA H200",
      cost: "8000000",
      residualBps: [10_000, 4_000],
      lease: { ...FIRST, dueDays: 30 },
    },
    {
      ...LOT,
      name: "two",
      model: "NVIDIA H100",
      cost: "3000000",
      residualBps: [10_000, 2_500],
      lease: { ...SECOND, dueDays: 30 },
    },
  ],
  classes: [
    { name: "A", principal: "7000000", couponBps: 200, dayCount: "actual/360", floating: EURIBOR },
    { name: "B", principal: "2000000", couponBps: 900, dayCount: "30/360" },
  ],
  reserve: { debtBps: 500, floor: "200000" },
};

describe("A simulated deal whose rates move", function () {
  this.timeout(600_000);
  let result: SimulationResult;
  const euros = (units: string) => Number(units) / 10 ** result.decimals;
  const story = () => result.periods.flatMap(({ events }) => events).join("\n");

  before(async () => {
    result = await simulate(parseDeal("terms", DEAL), readScenario("rates"), () => undefined);
  });

  it("repays every class and closes, as the model does", () => {
    expect(result).to.include({ currency: "EUR", state: "Closed" });
    for (const { raised, principal } of result.classes) expect(principal).to.equal(raised);
    expect(story()).not.to.match(/misses|breach|default/);
    expect(result.checks.modelled).to.equal(result.periods.length + 1);
  });

  it("gets each month's step of rent 30 days after its invoice", () => {
    // Two months are invoiced by the first date, and one is paid.
    expect(euros(result.periods[0]!.invoiced)).to.equal(3.6e6);
    const rents = result.periods.slice(0, 7).map(({ rent }) => euros(rent));
    expect(rents).to.deep.equal([1.8e6, 1.8e6, 1.8e6, 2.1e6, 2.1e6, 2.1e6, 1.92e6]);
  });

  it("follows the index between floor and cap, and keeps the last rate when a fixing is missed", () => {
    const percents = result.periods.slice(0, 7).map(({ classes }) => classes[0]!.couponE7! / 1e5);
    expect(percents).to.deep.equal([4.5, 6, 6, 6, 7, 7, 3]);
    expect(result.periods[2]!.events).to.include("EURIBOR is not published, and stays at 4 %");
    expect(result.periods[0]!.classes[1]).not.to.have.property("couponE7");
  });

  it("shrinks the reserve with the debt, down to its floor", () => {
    const [a, b] = result.periods[1]!.classes.map(({ outstanding }) => euros(outstanding));
    expect(euros(result.periods[2]!.reserve)).to.be.closeTo((a! + b!) / 20, 1e-5);
    expect(euros(result.periods[7]!.reserve)).to.equal(200_000);
  });

  it("lets a lessee buy only a lot that is worth the price", () => {
    // By their curves the lots are worth 4.0 and 1.125 million, and a fifth less after the dollar's fall.
    expect(story()).to.contain("first buys one for €3000000.00");
    expect(story()).to.contain("second does not buy two for €1000000.00");
  });
});

describe("A simulated deal in yen whose rents fall to a hundredth", function () {
  this.timeout(600_000);

  it("says what its classes miss while it still performs, and sells its lots at the bids", async () => {
    const deal = parseDeal("terms", { ...DEAL, currency: "JPY", reserve: { target: "0", initial: "0" } });
    const content = { ...readScenario("base").content, rents: [{ at: 0, bps: 100 }] };
    const { periods, closing } = await simulate(deal, { content, figures: [] }, () => undefined);
    expect(periods[0]!.state).to.equal("Performing");
    // A hundredth of the average rent, by way of the dollar index, for a month of 744 hours.
    expect(Number(periods[0]!.rent) / 1e18).to.be.closeTo((17_280 * 744) / 730, 1);
    expect(periods[0]!.events.join("\n"))
      .to.match(/class A misses ¥[\d.]+ of interest/)
      .and.match(/class B misses ¥[\d.]+ of principal/);
    // Enforcement begins after three months. The agent's offer comes a month later, and meets the bid within another.
    // The lot then has between 80 % and 75 % of its cost, and buyers bid 65 % of that.
    const story = [...periods, closing!].flatMap(({ events }) => events).join("\n");
    expect(Number(/one is sold for (\d+) yen/.exec(story)?.[1]) / (8e6 * 0.65)).to.be.within(0.75, 0.8);
    expect(story).to.contain("the purchase runs as a loan");
  });
});
