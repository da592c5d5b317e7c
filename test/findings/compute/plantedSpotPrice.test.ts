import { expect } from "chai";
import { ALL, computeStage, floorOf, PRICE, PRICING } from "../../contracts/compute/stage.ts";
import { USD } from "../../contracts/facilityWorld.ts";

// A seller's own cheap purchase lowers nobody's refund. Missing spot time was once refunded at the lowest price at
// which its hour had been sold, so one GPU for one base unit switched the meter's refunds off.

const dark = (count: number) => Object.fromEntries(Array.from({ length: count }, (_, index) => [index, { down: ALL }]));

describe("Finding: a spot price that the seller plants", () => {
  for (const [capAssets, darkCount] of [
    [5n * USD, 14],
    [50n * USD, 23],
  ] as const)
    for (const isStopped of [true, false])
      it(`leaves ${darkCount} dark hours their refund, if the purchase is ${isStopped ? "stopped" : "held"}`, async () => {
        const s = await computeStage();
        const seriesId = await s.issue({ pricing: { ...PRICING, startAssets: 1n, capAssets } }, floorOf(1n));
        const plantedId = await s.buy(s.sponsor, seriesId, 0, 48, 1);
        if (isStopped) {
          await s.seller.allocate(plantedId, 1, "");
          await s.seller.waive(1);
          await s.seller.stop(1, false);
        }
        await s.seller.setFloor(seriesId, floorOf(PRICE));
        const gpuCount = isStopped ? 8 : 7;
        const rightId = await s.buy(s.alice, seriesId, 0, 24, gpuCount);
        await s.record([0, 24], dark(darkCount));
        await s.market.settle(seriesId, 1);
        const { paidAssets } = await s.market.refundOf(rightId, gpuCount);
        expect(paidAssets).to.be.closeTo(BigInt(darkCount * gpuCount) * PRICE, 2);
      });
});
