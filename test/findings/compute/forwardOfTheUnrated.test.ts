import { expect } from "chai";
import { id } from "ethers";
import { AUCTIONED, computeStage, floorOf, hour, PRICING } from "../../contracts/compute/stage.ts";
import { LOT_1, LOT_2 } from "../../contracts/enforcementWorld.ts";
import { DAY, USD } from "../../contracts/facilityWorld.ts";
import { MODEL } from "../../contracts/reports.ts";

// No input is carried forward (docs/rules/values.md). Forward sales were once counted and stored. A new appraisal still
// had them after the rating role had taken the ratings of all their buyers away.

describe("Findings: forward sales to buyers who are no longer rated", () => {
  it("count in no new appraisal", async () => {
    const s = await computeStage();
    const priceAssets = 100n * USD;
    const buyers = [s.alice, s.bob, s.mallory];
    await s.perform();
    await s.fix(-5, priceAssets);
    const terms = { ...AUCTIONED, pricing: { ...PRICING, capAssets: priceAssets } };
    const seriesId = await s.issue(terms, floorOf(USD), 200n * priceAssets);
    for (const buyer of buyers) {
      await s.valuation.rate(buyer, { asOfAt: hour(-96), maxAgeSec: 300 * DAY, lesseeBucket: 1 });
      await s.market.connect(buyer).bid(seriesId, 2, priceAssets);
    }
    await s.reach(hour(-24));
    await s.market.clear(seriesId);

    const asOfAt = await s.time.latest();
    for (const buyer of buyers) await s.valuation.rate(buyer, { asOfAt, maxAgeSec: 0, lesseeBucket: 7 });
    await s.valuation.setCurve(id(MODEL), asOfAt, 400 * DAY, 0, [10_000, 10_000]);
    await s.valuation.appraise(s.facility, [LOT_1, LOT_2]);
    expect((await s.valuation.appraisal(s.facility)).contractedAssets).to.equal(0n);
  });
});
