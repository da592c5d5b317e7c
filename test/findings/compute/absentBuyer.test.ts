import { expect } from "chai";
import { computeStage, hour, PRICE } from "../../contracts/compute/stage.ts";
import { USD } from "../../contracts/facilityWorld.ts";

// A stated risk (docs/rules/delivery.md). The seller fills a standing order and opens no host. Its meter shows the GPUs
// as available, and the buyer is not there to stop.

describe("Finding: an absent buyer who is locked out", () => {
  for (const [dayCount, lost] of [
    [7, 2_688n],
    [1, 384n],
  ] as const)
    it(`pays the seller all ${lost} of an order for ${24 * dayCount} hours`, async () => {
      const s = await computeStage();
      const seriesId = await s.issue({ untilAt: hour(168) });
      await s.reach(hour(-1));
      const order = { seriesId, gpuCount: 8, hourCount: 24 * dayCount, maxPriceAssets: PRICE, expiresAt: hour(1) };
      const gainAssets = await s.gainOf(s.alice, async () => {
        await s.market.connect(s.alice).placeOrder({ ...order, isAllOrNone: true }, "key");
        await s.seller.fillOrder(1);
        await s.record([0, 24, 48, 72, 96, 120, 144, 168]);
        await s.market.settle(seriesId, 7);
        await s.market.refundAllocation(1);
      });
      expect([gainAssets, await s.income()]).to.deep.equal([-lost * USD, lost * USD]);
    });
});
