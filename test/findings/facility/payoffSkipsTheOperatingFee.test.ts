import { expect } from "chai";
import { MaxUint256 } from "ethers";
import { shipped } from "../../contracts/dealFileWorld.ts";
import { keptWorld } from "./coreWorld.ts";

// With quarterly dates or a cut-off, a facility holds rent that no payment date has counted. The keeper closes it right
// after a payoff, and the close paid all of that rent to the equity.

describe("Finding: the close after a payoff took no operating fee from the rent in hand", () => {
  for (const [name, monthCount] of [
    ["h200-japan", 14],
    ["ddtl-floating", 25],
  ] as const)
    it(`pays the operator of ${name} the same, whether or not a date runs first`, async () => {
      const w = await keptWorld(shipped(name));
      await w.punctual(0, monthCount);
      await w.appraise();
      await w.facility.connect(w.operator).payOff(MaxUint256);
      const finish = async () => {
        await w.turn();
        return { state: await w.state(), operator: await w.earned() };
      };
      const fork = await w.networkHelpers.takeSnapshot();
      const atOnce = await finish();
      await fork.restore();
      await w.until(await w.facility.nextPaymentAt());
      expect(atOnce).to.deep.equal(await finish());
    });
});
