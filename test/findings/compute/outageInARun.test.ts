import { expect } from "chai";
import {
  ALL,
  computeStage,
  during,
  upTo,
  floorOf,
  hour,
  SERVICE,
  type Outages,
  type Stage,
} from "../../contracts/compute/stage.ts";
import { USD } from "../../contracts/facilityWorld.ts";

// Each hour is judged by its own meter. A run was once judged as a whole, so the auction took the spot rights' working
// hours to make up for an outage, and the spot rights were refunded for them.

describe("Finding: an outage in a part of a run", () => {
  let s: Stage;
  beforeEach(async () => (s = await computeStage()));

  /** Four GPUs are auctioned at 2.00, and four sold on the spot at 5.00. Returns the first day's money. */
  const settled = async (outages: Outages, { edges = [] as number[], metered = upTo(24), flexibilityBps = 0 } = {}) => {
    const seriesId = await s.auction(s.alice, 4, { service: { ...SERVICE, flexibilityBps } });
    await s.seller.setFloor(seriesId, floorOf(5n * USD));
    const rightId = await s.buy(s.mallory, seriesId, 0, 24, 4);
    for (const edge of edges) await s.market.connect(s.mallory).split(rightId, 1, hour(edge));
    await s.recordOnly(metered, outages);
    await s.market.settle(seriesId, 1);
    const [forward, spot] = [await s.market.refundOf(seriesId, 4), await s.market.refundOf(rightId, 4)];
    const inCents = (assets: bigint) => Math.round(Number(assets) / 10_000) / 100;
    return {
      forward: inCents(forward.paidAssets),
      penalty: inCents(forward.penaltyAssets),
      spot: inCents(spot.paidAssets),
      income: inCents(await s.income()),
    };
  };

  for (const edges of [[], [5, 17], [1, 9, 22]])
    it(`refunds each right its own dark hours, with edges at [${edges.join(", ")}]`, async () => {
      const money = await settled(during(5, 17, { down: ALL }), { edges });
      expect(money).to.deep.equal({ forward: 96, penalty: 9.6, spot: 240, income: 336 });
    });

  it("excuses no outage with the curtailed time of another hour", async () => {
    const outages = { 0: { down: ALL }, 1: { curtailed: ALL }, 2: { curtailed: ALL / 2 } };
    const money = await settled(outages, { flexibilityBps: 5_000 });
    expect(money).to.deep.equal({ forward: 16, penalty: 0.8, spot: 60, income: 596 });
  });

  it("needs no meter inside hours that were all dark or all available", async () => {
    expect(await settled(during(0, 12, { down: ALL }), { metered: [0, 12, 24] })).to.include({ income: 336 });
  });

  for (const [down, metered, refundAssets] of [
    [ALL / 2, [0, 24], 0n],
    [ALL / 2 + 1, [0, 1, 3, 6, 12, 24], 556n],
  ] as const)
    it(`lets unsold GPUs cover only their own hour, if ${down} GPU-seconds of it are missing`, async () => {
      const seriesId = await s.issue();
      const rightId = await s.buy(s.alice, seriesId, 0, 24, 4);
      await s.recordOnly([...metered], { 0: { down } });
      await s.market.settle(seriesId, 1);
      expect((await s.market.refundOf(rightId, 4)).paidAssets).to.equal(refundAssets);
    });
});
