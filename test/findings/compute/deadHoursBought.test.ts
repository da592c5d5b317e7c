import { expect } from "chai";
import { ALL, computeStage, floorOf, PRICE, PRICING, SERVICE } from "../../contracts/compute/stage.ts";
import type { Outages, Stage } from "../../contracts/compute/stage.ts";
import { USD } from "../../contracts/facilityWorld.ts";

// Buying GPUs that are known to be dead changes nothing for an auction's right, the bond or the auction's income. All
// sold GPUs once shared a run's missing time alike, so such a purchase got the auction's working GPUs refunded, with
// damages. Spot rights do share it, each at its own price: a limit in docs/rules/delivery.md.

const inEachHour = (outage: Outages[number]): Outages =>
  Object.fromEntries(Array.from({ length: 48 }, (_, index) => [index, outage]));
const HALF_DOWN = inEachHour({ down: ALL / 2 });
const WIDEST = { ...SERVICE, refundCapBps: 20_000, penaltyBps: 10_000 };
const FLEXIBLE = { ...SERVICE, flexibilityBps: 1_000 };

describe("Finding: a purchase of dead GPUs", () => {
  let s: Stage;
  beforeEach(async () => (s = await computeStage()));

  /** Mallory holds a right, and buys so many more GPUs if there are any. Returns her gain and the payee's income. */
  const outcome = async (seriesId: bigint, heldId: bigint, deadCount: number, outages: Outages) => {
    const before = await s.networkHelpers.takeSnapshot();
    const gain = await s.gainOf(s.mallory, async () => {
      const deadIds = deadCount === 0 ? [] : [await s.buy(s.mallory, seriesId, 0, 48, deadCount)];
      for (const day of [0, 1]) await s.fix(day, 4n * USD);
      await s.record([0, 24, 48], outages);
      await s.market.settle(seriesId, 2);
      for (const rightId of [heldId, ...deadIds]) await s.market.refundRight(s.mallory, rightId);
    });
    const income = await s.income();
    await before.restore();
    return { gain, income };
  };

  for (const [name, service, startAssets, outages] of [
    ["at the auction's price", SERVICE, PRICE, HALF_DOWN],
    ["at half of it", SERVICE, USD, HALF_DOWN],
    ["under the widest damages", WIDEST, 4n * USD, HALF_DOWN],
    ["while they are curtailed", FLEXIBLE, USD, inEachHour({ curtailed: ALL / 2 })],
    ["while the auction misses too little for a penalty", SERVICE, USD, inEachHour({ down: ALL / 2 + 36 })],
    ["while the auction uses its flexibility", FLEXIBLE, USD, inEachHour({ curtailed: ALL / 2 + 1_440 })],
  ] as const)
    it(`changes nothing for an auction's right or the payee, ${name}`, async () => {
      const seriesId = await s.auction(s.mallory, 4, { service, pricing: { ...PRICING, startAssets } });
      expect(await outcome(seriesId, seriesId, 4, outages)).to.deep.equal(
        await outcome(seriesId, seriesId, 0, outages),
      );
    });

  /** Mallory has four GPUs from the spot sale at one price, and the other four cost another. */
  const atTwoPrices = async (heldAssets: bigint, deadAssets: bigint) => {
    const seriesId = await s.issue({ pricing: { ...PRICING, startAssets: USD } }, floorOf(heldAssets));
    const heldId = await s.buy(s.mallory, seriesId, 0, 48, 4);
    await s.seller.setFloor(seriesId, floorOf(deadAssets));
    return [seriesId, heldId] as const;
  };

  for (const [heldAssets, deadAssets] of [
    [4n * USD, USD],
    [USD, 4n * USD],
  ] as const)
    for (const deadCount of [1, 4])
      it(`shares the missing time between a spot right at ${heldAssets} and ${deadCount} at ${deadAssets}`, async () => {
        const { gain, income } = await outcome(...(await atTwoPrices(heldAssets, deadAssets)), deadCount, HALF_DOWN);
        // The four working GPUs earn the mean price of all that are sold. Each of the two days rounds its income down.
        const meanAssets = (4n * heldAssets + BigInt(deadCount) * deadAssets) / BigInt(4 + deadCount);
        expect(income).to.be.within(4n * 48n * meanAssets - 2n, 4n * 48n * meanAssets);
        expect(gain + income).to.equal(4n * 48n * heldAssets);
      });

  it("leaves spot rights of two prices their whole refund if nothing was available", async () => {
    const all = await outcome(...(await atTwoPrices(4n * USD, USD)), 4, inEachHour({ down: ALL }));
    expect(all).to.deep.equal({ gain: 4n * 48n * 4n * USD, income: 0n });
  });

  it("does not lower the refund of hours that were sold at one price", async () => {
    const seriesId = await s.issue({ pricing: { ...PRICING, startAssets: USD } });
    await s.buy(s.mallory, seriesId, 0, 2, 8);
    await s.seller.setFloor(seriesId, floorOf(4n * USD));
    const rightId = await s.buy(s.alice, seriesId, 2, 4, 8);
    await s.record([0, 2, 4, 24], { 2: { down: ALL } });
    await s.market.settle(seriesId, 1);
    expect((await s.market.refundOf(rightId, 8)).paidAssets).to.equal(32n * USD);
  });
});
