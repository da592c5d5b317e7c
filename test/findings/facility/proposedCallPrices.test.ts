import { expect } from "chai";

import { proposeCallPrices } from "../../../server/model/call/callPrices.ts";
import { yieldToWorstOf } from "../../../server/model/call/dealWorst.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import { rateOf } from "../../../server/model/yields.ts";
import { IS_DEEP } from "../../deep.ts";
import { CALLABLE, LIVES, SHIPPED_PURCHASES, stagedCalls, type StagedCall } from "./stagedCalls.ts";

// Each sample purchase lives twice on the contracts, with its proposed table and with one of zero, and is called on the
// same days.

/** These deals' appraised values exceed their tables in every month that is tried. */
const ABOVE_THEIR_TABLES = ["template", "h200-japan"];

const profitOf = ({ flows }: StagedCall) => flows.reduce((sum, { amount }) => sum + amount, 0);

describe("A sample deal with its proposed table of call prices", function () {
  this.timeout(1_800_000);

  for (const name of ["template", ...SHIPPED_PURCHASES])
    it(`${name}: no call pays the equity less than with a table of zero, or less than the yield to worst`, async () => {
      const file = CALLABLE[name]!;
      const tabled = { ...file, callPricesBps: proposeCallPrices(parseDeal(name, file).content) };
      const lives = IS_DEEP ? LIVES : (["amortise"] as const);
      const [without, calls] = [await stagedCalls(file, lives), await stagedCalls(tabled, lives)];
      const shown = yieldToWorstOf(parseDeal(name, tabled).content)!;
      expect(calls.length).to.equal(without.length).and.be.above(3);
      const gains = calls.map((call, place) => profitOf(call) - profitOf(without[place]!));
      // The two chains' clocks can differ by seconds, in which interest accrues.
      expect(Math.min(...gains)).to.be.at.least(-shown.stake / 1e6);
      if (!ABOVE_THEIR_TABLES.includes(name)) expect(Math.max(...gains)).to.be.above(shown.stake / 100);
      for (const call of calls) {
        expect(shown.yield, `${call.life}, month ${call.month}`).to.be.at.most(rateOf(call.flows)!);
        expect(shown.least.amount - shown.stake, `${call.life}, month ${call.month}`).to.be.at.most(profitOf(call));
      }
    });
});
