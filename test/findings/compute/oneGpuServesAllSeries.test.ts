import { expect } from "chai";
import { computeStage, during, hour, PRICE, SERVICE } from "../../contracts/compute/stage.ts";
import { USD } from "../../contracts/facilityWorld.ts";

// Each series was once compared with the whole meter of its lot. A seller that issued eight series in place of one
// needed one working GPU, and its bond never paid.

describe("Finding: a lot that is sold in many series", () => {
  for (const seriesCount of [1, 8])
    it(`is paid for one GPU while seven are off, in ${seriesCount} series`, async () => {
      const s = await computeStage();
      await s.fix(0, 3n * USD);
      const gpuCount = 8 / seriesCount;
      const forward = { gpuCount, closesAt: hour(-24) };
      const seriesIds: bigint[] = [];
      for (let firstDeviceIndex = 0; firstDeviceIndex < 8; firstDeviceIndex += gpuCount)
        seriesIds.push(await s.issue({ firstDeviceIndex, gpuCount, untilAt: hour(24), forward }));
      for (const seriesId of seriesIds) await s.market.connect(s.alice).bid(seriesId, gpuCount, PRICE);
      await s.reach(forward.closesAt);
      for (const seriesId of seriesIds) await s.market.clear(seriesId);
      await s.record([0, 24], during(0, 24, { down: 7 * 3600 }));
      for (const seriesId of seriesIds) await s.market.settle(seriesId, 1);
      expect(await s.income(), "the income of 24 available GPU-hours").to.equal(24n * PRICE);
    });

  it("costs a flexible auction no damages if dead firm GPUs are bought for an hour with a little curtailment", async () => {
    const s = await computeStage();
    const seriesId = await s.auction(s.mallory, 4, { gpuCount: 4, service: { ...SERVICE, flexibilityBps: 500 } });
    await s.buy(s.mallory, await s.issue({ firstDeviceIndex: 4, gpuCount: 4 }), 0, 6, 4);
    await s.record([0, 24], during(0, 6, { down: 4 * 3600 - 60, curtailed: 60 }));
    await s.market.settle(seriesId, 1);
    expect((await s.market.refundOf(seriesId, 4)).penaltyAssets).to.equal(0);
  });

  const HALF = 4 * 3600;
  for (const [why, flexibilityBps, outage, refundedPlace] of [
    ["the spot sale before the auction", 0, { down: HALF }, 1],
    ["the flexible series for a curtailment", 5_000, { curtailed: HALF }, 0],
    ["the series that announced maintenance", 0, { down: HALF }, 0],
  ] as const)
    for (const order of [
      [0, 1],
      [1, 0],
    ])
      it(`refunds ${why}, if series ${order[0]} is settled first`, async () => {
        const s = await computeStage();
        const half = { gpuCount: 4, untilAt: hour(24) };
        const ids = [
          await s.auction(s.alice, 4, { ...half, service: { ...SERVICE, flexibilityBps } }),
          await s.issue({ ...half, firstDeviceIndex: 4 }),
        ] as const;
        const rightIds = [ids[0], await s.buy(s.bob, ids[1], 0, 24, 4)];
        if (why.endsWith("maintenance")) await s.seller.announce(ids[0], hour(5), hour(7), 0);
        await s.record([0, 24], during(5, 7, outage));
        for (const place of order) await s.market.settle(ids[place]!, 1);
        for (const [place, rightId] of rightIds.entries()) {
          const { paidAssets, penaltyAssets } = await s.market.refundOf(rightId, 4);
          expect([paidAssets / USD, penaltyAssets]).to.deep.equal([place === refundedPlace ? 16n : 0n, 0n]);
        }
      });
});
