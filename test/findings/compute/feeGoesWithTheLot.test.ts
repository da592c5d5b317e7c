import { expect } from "chai";
import { computeStage, hour } from "../../contracts/compute/stage.ts";
import { COST_1, LOT_1 } from "../../contracts/enforcementWorld.ts";
import { USD } from "../../contracts/facilityWorld.ts";

// The fee of a stop once waited for the first day of its window, and went to whoever had the lot by then.

describe("Finding: the fee of a month that was stopped while its lot was pledged", () => {
  it("goes to the facility, and not to the lot's buyer", async () => {
    const s = await computeStage();
    await s.perform();
    const seriesId = await s.auction(s.mallory, 8, { fromAt: hour(2400), untilAt: hour(2400 + 744) });
    await s.market.connect(s.mallory).allocate(seriesId, 8, "");
    await s.market.connect(s.mallory).stop(1, false);
    expect(await s.leases.collectableAssets(s.facility, s.asset)).to.equal(5_952n * USD);
    await s.enforceNow();
    await s.facility.startAuction(LOT_1);
    await s.facility.connect(s.bob).buy(LOT_1, COST_1 * USD);
    await s.market.declareVoid(seriesId);
    expect(await s.leases.collectableAssets(s.bob, s.asset)).to.equal(0);
  });
});
