import { expect } from "chai";
import { dealWorstOf, yieldToWorstOf } from "../../../server/model/call/dealWorst.ts";
import { amountOf, parseDeal } from "../../../server/model/dealFile.ts";
import { startOf } from "../../../server/model/risk/start.ts";
import { rateOf } from "../../../server/model/yields.ts";
import { IS_DEEP } from "../../deep.ts";
import { CALLABLE, lateAmortisation, LIVES, stagedCalls } from "./stagedCalls.ts";

// A breach on paper before a call takes most of the equity's profit if the table of call prices is nominal. The contracts
// allow that, so the tools must show it.

const dealOf = (name: string) => parseDeal(name, CALLABLE[name]).content;

describe("The yield to worst of a callable purchase with a nominal table", function () {
  this.timeout(1_800_000);

  for (const name of IS_DEEP ? Object.keys(CALLABLE) : ["xai-2026"])
    it(`is at most what staged breaches leave the equity of ${name} on the contracts`, async () => {
      const shown = yieldToWorstOf(dealOf(name))!;
      const calls = await stagedCalls(CALLABLE[name]!, IS_DEEP ? LIVES : ["amortise", "trap"]);
      expect(calls.length).to.be.above(10);
      for (const { life, month, flows } of calls) {
        const profit = flows.reduce((sum, { amount }) => sum + amount, 0);
        expect(shown.yield, `${life}, month ${month}`).to.be.at.most(rateOf(flows)!);
        expect(shown.least.amount - shown.stake, `${life}, month ${month}`).to.be.at.most(profit);
      }
    });

  for (const name of IS_DEEP ? ["xai-2026", "lean", "xai-quarterly"] : ["xai-2026"])
    it(`is what a sponsor can really leave the equity of ${name}`, async () => {
      const deal = dealOf(name);
      const { payoff, backAssets } = dealWorstOf(startOf(deal)).lowest;
      const shown = Number(backAssets / amountOf(deal, "1"));
      // A deal file's lots are a day older than those of this world.
      expect(await lateAmortisation(CALLABLE[name]!, Number(payoff!.payoffAt))).to.be.within(shown, shown * 1.0005);
    });
});
