import { expect } from "chai";
import { reportedStage } from "../../contracts/compute/reportedStage.ts";
import { AUCTIONED, computeStage, hour, PRICE, PRICING } from "../../contracts/compute/stage.ts";

// Devices that are out of service are not sold. The holder of an auction's right could once buy all working hosts for
// an hour, get the dead one for its whole right, and so leave a forward sale without the fee.

describe("Finding: a marked host stays for sale", () => {
  it("keeps a working host for a right that is not allocated yet", async () => {
    const s = await reportedStage();
    const bob = s.market.connect(s.bob);
    await s.market.connect(s.operator).markDevices(s.seriesId, 16, 8, true);
    await expect(s.buy(s.bob, 0, 1, 16)).to.be.revertedWithCustomError(s.market, "Compute_SoldOut");
    await bob.allocate(await s.buy(s.bob, 0, 1, 8), 8, "");
    await bob.allocate(s.seriesId, 8, "");
    const named = await s.market.queryFilter(s.market.filters.DevicesAssigned());
    expect(named.map(({ args }) => args.deviceIndexes[0])).to.deep.equal([8n, 24n]);
  });

  it("counts each marked device once, until its mark is off", async () => {
    const s = await computeStage();
    const seriesId = await s.issue();
    await s.buy(s.alice, seriesId, 0, 1, 2);
    for (const [firstIndex, gpuCount, isOutOfService, freeCount] of [
      [0, 2, true, 4],
      [1, 2, true, 3],
      [2, 4, false, 4],
      [0, 8, true, 0],
      [0, 8, false, 6],
    ] as const) {
      await s.seller.markDevices(seriesId, firstIndex, gpuCount, isOutOfService);
      expect((await s.market.quote(seriesId, hour(0), hour(1))).freeGpuCount).to.equal(freeCount);
    }
  });

  it("takes no bid while an auction needs marked devices, and honours those that it has", async () => {
    const s = await computeStage();
    const seriesId = await s.issue(AUCTIONED);
    await s.seller.markDevices(seriesId, 0, 2, true);
    await s.market.connect(s.alice).bid(seriesId, 6, PRICE);
    await s.seller.markDevices(seriesId, 2, 1, true);
    await s.refuses(s.market.connect(s.bob).bid(seriesId, 1, PRICE), "TooFewInService").withArgs(5, 6);
    await s.reach(hour(-24));
    await expect(s.market.clear(seriesId)).to.emit(s.market, "AuctionCleared").withArgs(seriesId, 6, PRICE);
  });

  it("does not take marked devices for a lack of demand, from the mark on", async () => {
    const s = await computeStage();
    const seriesId = await s.issue({ pricing: { ...PRICING, stepBps: 500 } });
    await s.buy(s.alice, seriesId, 0, 3, 2);
    const postedAt = async (index: number) => {
      await s.reach(hour(index));
      return (await s.market.statusOf(seriesId)).postedAssets;
    };
    expect(await postedAt(0), "two of eight").to.equal(1_950_000n);
    await s.seller.markDevices(seriesId, 0, 4, true);
    expect(await postedAt(1), "two of four").to.equal(1_950_000n);
    await s.seller.markDevices(seriesId, 0, 8, true);
    expect(await postedAt(2), "sold out").to.equal(2_047_500n);
    expect(await postedAt(9), "none of none").to.equal(2_047_500n);
  });
});
