import { expect } from "chai";

import { parseDeal } from "../../../server/model/dealFile.ts";
import { dayOf } from "../../../server/model/deal/dates.ts";
import { calendarOf } from "../../../server/model/dealTerms.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { openChain } from "../../../simulate/chain.ts";
import { play } from "../../../simulate/run.ts";
import { readScenario } from "../../../simulate/scenario.ts";
import { setScene } from "../../../simulate/stage.ts";
import { IS_DEEP } from "../../deep.ts";

// Two lots for three months. They keep half of their cost, so buyers bid 325,000 for each.

const LOT = { model: "H200", gpus: 8, country: "US", cost: "1m", residualBps: [5_000] };
const DEAL = {
  name: "short",
  start: "2028-01-01",
  termMonths: 3,
  callableMonth: 1,
  lots: [
    { ...LOT, name: "one", lease: { lessee: "first", rent: "300k", purchase: "450k" } },
    { ...LOT, name: "two", lease: { lessee: "second", rent: "100k" } },
  ],
  classes: [{ principal: "600k", coupon: "8%" }],
};

async function played(ownership: string, scenario: string) {
  const table = ownership === "purchase" && { callPricesBps: [10_000] };
  const [deal, course] = [parseDeal("short", { ...DEAL, ownership, ...table }).content, readScenario(scenario).content];
  const chain = await openChain(calendarOf(deal).startAt - DAY_SEC);
  try {
    const scene = await setScene(deal, course, chain);
    const result = await play(scene, course, [], () => undefined);
    if (ownership === "purchase" && scenario === "base") {
      const lastClaim = await (await chain.logsSince(scene.asset, 0)).at(-1)!.getBlock();
      expect(dayOf(lastClaim.timestamp), "the sale's money is claimed at the close").to.equal(result.closing!.dueOn);
    }
    expect(result.state).to.equal("Closed");
    expect(result.classes[0]).to.include({ principal: "600000000000", loss: "0" });
    return { ...result, story: [...result.periods, result.closing!].flatMap(({ events }) => events).join("\n") };
  } finally {
    await chain.close();
  }
}

describe("A simulated deal with an owner", function () {
  this.timeout(600_000);

  it("sells a purchase's lots by the option and at the buyer's bid, without enforcement", async () => {
    const { story } = await played("purchase", "base");
    expect(story).to.contain("first buys one for $450000.00 and the last rent of $300000.00");
    expect(story)
      .to.match(/two is sold for (325000|32499\d) dollars/)
      .and.not.contain("Enforcement");
  });

  it("gives a loan's lot back to the borrower, whose one token has no yield", async () => {
    const { story, classes } = await played("loan", "base");
    expect(story).to.contain("two is released to the borrower").and.not.contain("for sale");
    expect(classes[1]).to.include({ raised: "1000000", yield: null, multiple: null });
  });

  if (IS_DEEP)
    for (const ownership of ["purchase", "loan"])
      for (const scenario of ["default", "rent-crash", "refinance"])
        it(`repays a ${ownership} in the scenario ${scenario}`, () => played(ownership, scenario));
});
