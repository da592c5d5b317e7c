import { expect } from "chai";
import { id } from "ethers";
import { hour, LOT_ID, reportedStage } from "../../contracts/compute/reportedStage.ts";
import { USD } from "../../contracts/facilityWorld.ts";
import { MODEL } from "../../contracts/reports.ts";

// Proven seconds once earned no damages, so a true proof gave up those that the meter would have shown.

describe("Finding: a true proof of an auction's buyer", () => {
  /** Bob's eight GPUs are down for an hour, in which so many others of the lot are up. He proves the first few. */
  const refundOf = async (upCount: number, provenCount: number) => {
    const s = await reportedStage();
    await s.index.setRate(id(MODEL), hour(0), 3n * 10n ** 18n);
    const bob = s.market.connect(s.bob);
    await bob.allocate(s.seriesId, 8, "");
    await s.report();
    await s.report((device) => (device < upCount ? 3600 : 0));
    if (provenCount > 0)
      await bob.prove(1, ...s.proof(0, (device, lotId) => lotId === LOT_ID && device < 8 + provenCount));
    await s.settle(1);
    const [paid, index, penalty] = await s.market.allocationRefundOf(1);
    return [paid, index + penalty].map((assets) => Math.round(Number(assets) / Number(USD / 100n)));
  };

  for (const [upCount, provenCount, cents] of [
    [0, 0, [1600, 960]],
    [0, 3, [1600, 960]],
    [0, 8, [1600, 960]],
    [4, 0, [800, 480]],
    [4, 8, [1600, 480]],
    [8, 8, [1600, 0]],
  ] as const)
    it(`keeps the meter's damages with ${upCount} GPUs up and ${provenCount} proven`, async () => {
      expect(await refundOf(upCount, provenCount)).to.deep.equal(cents);
    });

  it("returns the premium of each resale that the right went through", async () => {
    const s = await reportedStage();
    const [alice, bob] = [s.market.connect(s.alice), s.market.connect(s.bob)];
    const priceAssets = 3n * USD + 1n;
    await bob.list(s.seriesId, 8, priceAssets);
    await alice.buyListed(1, 8, priceAssets);
    await alice.list(s.seriesId, 8, priceAssets);
    await bob.buyListed(2, 8, priceAssets);
    await bob.allocate(s.seriesId, 8, "");
    await s.report();
    await s.report((device) => (device === 8 ? 0 : 3600));
    await bob.prove(1, ...s.proof(0));
    await s.settle(2);
    await expect(s.market.settlePremium(1))
      .to.emit(s.market, "PremiumSettled")
      .withArgs(1, 383n * USD, USD);
    await expect(s.market.settlePremium(2))
      .to.emit(s.market, "PremiumSettled")
      .withArgs(2, 383n * USD, USD);
  });
});
