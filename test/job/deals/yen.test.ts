import { expect } from "chai";

import { costOf, parseDeal, type Deal } from "../../../server/model/dealFile.ts";
import { calendarOf, facilityTermsOf, later } from "../../../server/model/dealTerms.ts";
import * as model from "../../../server/model/facility.ts";
import { distribute } from "../../../server/model/payment.ts";
import { DAY_SEC, HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { openBooks, type Books } from "../../../simulate/books.ts";
import { openChain } from "../../../simulate/chain.ts";
import { readDeal } from "../../../simulate/deal.ts";
import { play } from "../../../simulate/run.ts";
import { readScenario } from "../../../simulate/scenario.ts";
import { closeDeal, registerLots, setScene, setStage, type Scene } from "../../../simulate/stage.ts";
import { openLeases, tenantsOf } from "../../../simulate/tenants.ts";

// One run of h200-japan, in which the dollar loses a fifth against the yen in month 24. A short dollar deal runs on the
// same contracts across that month.

const YEN = 10n ** 18n;
const [DEAL, SCENARIO] = [readDeal("h200-japan").content, readScenario("rates").content];
const DOLLAR_DEAL = {
  name: "dollar",
  title: "In dollars",
  ownership: "purchase",
  start: "2028-12-01",
  termMonths: 4,
  lots: [{ model: "NVIDIA H200", gpus: 32, country: "US", cost: "1000000", lease: { rent: "300000" } }],
  classes: [{ name: "A", principal: "700000", couponBps: 900 }],
};

describe("A deal in yen beside one in dollars", function () {
  this.timeout(600_000);
  let yen: Awaited<ReturnType<typeof play>>;
  let dollar: Awaited<ReturnType<Books["result"]>>;
  let symbols: string[];

  before(async () => {
    const chain = await openChain(calendarOf(DEAL).startAt - DAY_SEC);
    try {
      const scene = await setScene(DEAL, SCENARIO, chain);
      const beside = parseDeal("dollar", DOLLAR_DEAL).content;
      let books: Books | undefined;
      chain.at(calendarOf(beside).startAt + HOUR_SEC, async () => (books = await openBeside(scene, beside)));
      yen = await play(scene, SCENARIO, [], () => undefined);
      dollar = await books!.result([], SCENARIO);
      const { facilities } = scene.as(scene.parties.keeper);
      const created = await facilities.queryFilter(facilities.filters.FacilityCreated());
      symbols = created.flatMap(({ args }) => args.settings.classes.map(({ symbol }) => symbol));
    } finally {
      await chain.close();
    }
  });

  it("repays both classes on their sixteen dates in a token of 18 decimals, and closes", () => {
    expect(yen).to.include({ currency: "JPY", decimals: 18, state: "Closed" });
    const dates = yen.periods.slice(0, 16);
    expect(dates.map(({ dueOn }) => dueOn)).to.deep.equal(DEAL.paymentDates);
    for (const { state, steps } of dates)
      expect([state, steps.filter(({ due, paid }) => due !== paid)]).to.deep.equal(["Performing", []]);
    expect(dates[15]!.classes.slice(0, 2).map(({ outstanding }) => outstanding)).to.deep.equal(["0", "0"]);
    // 94 days by actual/365: 1 May 2027 is a Saturday, and Golden Week follows.
    expect(BigInt(dates[0]!.classes[0]!.interest)).to.equal((750_000_000n * YEN * 450n * 94n) / (10_000n * 365n));
  });

  it("pays every step as the model does from the deal alone, to the unit", () => {
    const terms = facilityTermsOf(DEAL, ["operator"]);
    const [facility, fundedAt] = [model.openFacility(terms), BigInt(calendarOf(DEAL).fundedAt)];
    for (const [index, { targetAssets }] of terms.classes.entries())
      model.subscribe(facility, index, "holder", targetAssets);
    model.startFunding(facility, fundedAt);
    model.draw(facility, "1", costOf(DEAL), costOf(DEAL));
    model.startPerforming(facility, fundedAt);
    for (let quarter = 0; quarter < 16; quarter++) {
      const year = BigInt(Math.floor(quarter / 4));
      const monthAssets = (256n * 380n * 730n * YEN * 9n ** year) / 10n ** year;
      model.collect(facility, monthAssets * (quarter === 0 ? 2n : 3n));
      const { paidAssets } = distribute(facility, model.paymentAt(facility, quarter));
      expect(
        yen.periods[quarter]!.steps.map(({ paid }) => BigInt(paid)),
        `date ${quarter}`,
      ).to.deep.equal(paidAssets);
    }
    // The replay also covers the lot's sale and the close.
    expect(yen.checks.modelled).to.equal(yen.periods.length + 1);
  });

  it("values the hardware a fifth lower once the dollar is", () => {
    const [first, last] = [yen.periods[3]!, yen.periods[15]!];
    expect([first.perDollar, last.perDollar].map(Number)).to.deep.equal([150, 120]);
    // The curve has 62.5 % after one year and 17.5 % after four. The dates are run a few days later.
    expect(Number(first.book) / (1.5e27 * 0.625)).to.be.closeTo(1, 0.005);
    expect(Number(last.book) / (1.5e27 * 0.175)).to.be.closeTo(0.8, 0.005);
    // The lease is over, so the appraisal is the hardware less its haircut of 20 %.
    expect(Number(last.value) / (1.5e27 * 0.175 * 0.8)).to.be.closeTo(0.8, 0.005);
  });

  it("repays the dollar facility meanwhile, whose hardware keeps its value and whose symbols are its own", () => {
    expect(dollar.classes[0]).to.include({ principal: "700000000000", outstanding: "0" });
    expect(dollar.checks.modelled).to.equal(4);
    expect(Number(dollar.periods[3]!.book) / (1e12 * 0.875)).to.be.closeTo(1, 0.005);
    expect(new Set(symbols).size).to.equal(5);
  });
});

/** Raises a dollar deal with one class, and has its dates run. The oracles do not report its lot. */
async function openBeside(other: Scene, deal: Deal): Promise<Books> {
  const { chain, addresses } = other;
  const parties = { ...other.parties, holders: other.parties.newHolders };
  const scene = { ...other, deal, parties, asset: addresses.asset, lotIds: await registerLots(other, deal), story: [] };
  const leaseIds = await openLeases(scene, undefined);
  const stage = await setStage(scene);
  const tenants = tenantsOf(stage, leaseIds, SCENARIO, { record: () => Promise.resolve() }, undefined);
  await closeDeal(stage);
  const books = await openBooks(stage);
  const { fundedAt, periodCount } = calendarOf(deal);
  for (let month = 0; month < periodCount; month++) {
    chain.at(later(fundedAt, month + 1) + DAY_SEC, async () => {
      await tenants.settle(month);
      await books.payDate(tenants.takeInvoiced());
    });
  }
  return books;
}
