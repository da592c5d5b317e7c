import { expect } from "chai";
import { id } from "ethers";
import { computeStage, floorOf, hour, PRICING } from "../../contracts/compute/stage.ts";
import { LOT_1 } from "../../contracts/enforcementWorld.ts";
import { USD } from "../../contracts/facilityWorld.ts";
import { attestNow } from "../../contracts/seen.ts";

// The posted price falls for lack of demand, not because the market refuses every buyer. Once it ran down to the floor
// after a board was swapped, and whoever was first after the attestation took all GPUs for a week at that price.

describe("Finding: the price of a series that may not sell", () => {
  it("does not fall meanwhile", async () => {
    const s = await computeStage();
    await s.perform();
    const pricing = { ...PRICING, startAssets: 4n * USD, targetBps: 8_000, stepBps: 200 };
    const seriesId = await s.issue({ untilAt: hour(24 * 14), pricing }, floorOf(2n * USD));
    await s.reach(hour(-1));
    await s.registry.connect(s.sponsor).swapDevices(LOT_1, id("one new board"));
    await s.market.reprice(seriesId);
    await s.reach(hour(48));
    await attestNow(s.registry, LOT_1, 3, 2n ** 40n, id("report"));

    await s.buy(s.mallory, seriesId, 49, 49 + 168, 8);
    const { funds, supply } = await s.market.statusOf(seriesId);
    expect(funds.escrowAssets, `paid for ${supply.heldUnits} GPU-hours that cost 4 before`).to.be.at.least(
      supply.heldUnits * 3_800_000n,
    );
  });
});
