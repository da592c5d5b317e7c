import { expect } from "chai";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { ALL, computeStage, floorOf, hour, PRICE, PRICING } from "../../contracts/compute/stage.ts";
import { LOT_1 } from "../../contracts/enforcementWorld.ts";
import { FIRST_PAYMENT_AT, USD } from "../../contracts/facilityWorld.ts";

// A coalition that trades with itself gains nothing. Once a sponsor could buy one GPU-hour of its own series for 100,000
// while the index was 2, and all of it was rent in the debt service cover.

describe("Finding: a sponsor that buys its own hour at any price", () => {
  it("does not show a cover with it", async () => {
    const s = await computeStage();
    await s.perform();
    for (const day of [-5, 0]) await s.fix(day, PRICE);
    const priceAssets = 100_000n * USD;
    const pricing = { ...PRICING, startAssets: priceAssets, capAssets: priceAssets };
    const seriesId = await s.issue({ untilAt: hour(24), pricing }, floorOf(USD));
    await s.buy(s.sponsor, seriesId, 0, 1, 1, priceAssets);
    await s.record([0, 24]);
    await s.market.settle(seriesId, 1);
    await s.reach(FIRST_PAYMENT_AT);
    await s.facility.distribute();
    const [tested] = await s.facility.queryFilter(s.facility.filters.CoverTested());
    const [, netAssets, serviceAssets] = tested!.args;
    expect(netAssets, `the rent that counts against a debt service of ${serviceAssets}`).to.be.below(100n * USD);
  });

  it("does not show one with a power event that it pays to itself", async () => {
    const s = await computeStage();
    await s.perform();
    await s.fix(-5, PRICE);
    const [power, assetsPerMWh] = [s.power.connect(s.sponsor), 10_000n * USD];
    const terms = { siteId: 1, kind: 2, minEvidenceClass: 2, toleranceBps: 2_000, utcOffsetSec: 0 };
    await power.open({ ...terms, capAssetsPerMWh: assetsPerMWh }, "");
    await power.join(1);
    await power.announce({ programmeId: 1, fromAt: hour(0), untilAt: hour(2), wantedWh: 10_000, assetsPerMWh }, "");
    await power.commit(1, LOT_1, 10_000);
    for (const until of [0, 2])
      await s.meters.record(LOT_1, hour(until) / 3600 - 1, { ...emptyMeter(8n), availableGpuSec: until * ALL });
    await s.reach(hour(2));
    await power.settle(1);
    expect(await s.leases.collectableAssets(s.facility, s.asset)).to.equal(100n * USD);
    expect((await s.leases.collectableOf(s.facility, s.asset)).rentAssets).to.equal(16n * 2n * PRICE);
  });
});
