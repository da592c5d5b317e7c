import { expect } from "chai";
import { computeStage, floorOf, hour, SERVICE } from "../../contracts/compute/stage.ts";
import { COST_1, LOT_1 } from "../../contracts/enforcementWorld.ts";
import { USD } from "../../contracts/facilityWorld.ts";

// A seller that has lost its lot keeps `reclaim` to limit what its bond answers for. It once kept it without a bond too.

describe("Finding: a series that the buyer of a foreclosed lot has taken over", () => {
  it("is not ended by the former sponsor", async () => {
    const s = await computeStage();
    await s.perform();
    const from = 24 * 40;
    const service = { ...SERVICE, noticeSec: 3600 };
    const seriesId = await s.issue({ fromAt: hour(from), untilAt: hour(from + 744), service }, floorOf(USD), 0n);
    await s.enforceNow();
    await s.facility.startAuction(LOT_1);
    await s.facility.connect(s.bob).buy(LOT_1, COST_1 * USD);
    await s.market.connect(s.bob).setFloor(seriesId, floorOf(USD));
    await s.reach(hour(from - 1));
    await s.market.connect(s.alice).allocate(await s.buy(s.alice, seriesId, from, from + 168, 8), 8, "");
    await s.seller.reclaim(seriesId, hour(from + 1)).catch(() => undefined);
    expect((await s.market.statusOf(seriesId)).funds.escrowAssets, "Bob's sales").to.equal(2_688n * USD);
  });

  it("can be ended by its seller while the bond answers for it", async () => {
    const s = await computeStage();
    const seriesId = await s.auction(s.alice, 1);
    await s.registry.connect(s.sponsor).passLot(LOT_1, s.bob);
    await s.market.connect(s.bob).setFloor(seriesId, floorOf(USD));
    await expect(s.seller.reclaim(seriesId, hour(2))).to.emit(s.market, "SeriesEnded");
  });
});
