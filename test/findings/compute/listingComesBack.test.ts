import { expect } from "chai";
import { bookOf, computeStage, hour } from "../../contracts/compute/stage.ts";
import { USD } from "../../contracts/facilityWorld.ts";

// A listing once outlived its GPUs. All rights of an auction have one id, so it sold what its holder bought later.

describe("Finding: a listing whose GPUs its holder has used", () => {
  it("does not sell the GPUs that the holder buys later", async () => {
    const s = await computeStage();
    const seriesId = await s.auction(s.mallory, 8, { fromAt: hour(744), untilAt: hour(1488) });
    const [alice, mallory] = [s.market.connect(s.alice), s.market.connect(s.mallory)];
    await mallory.safeTransferFrom(s.mallory, s.alice, seriesId, 4 * 744, "0x");
    await alice.list(seriesId, 4, USD);
    await alice.allocate(seriesId, 4, ""); // she needs them after all
    await s.reach(hour(500));
    await mallory.list(seriesId, 4, 2n * USD);
    await alice.buyListed(2, 4, 2n * USD);
    await mallory.buyListed(1, 4, USD).catch(() => undefined);
    expect(await s.market.balanceOf(s.alice, seriesId), "the hours for which she has just paid 5,952").to.equal(
      4 * 744,
    );
  });

  it("shrinks with what is held, the oldest listing first", async () => {
    const s = await computeStage();
    const seriesId = await s.auction(s.alice, 8);
    const alice = s.market.connect(s.alice);
    const counts = () => Promise.all([1, 2].map(async (id) => (await s.market.listingOf(id)).gpuCount));
    await alice.list(seriesId, 5, USD);
    await alice.list(seriesId, 5, 2n * USD);
    await s.market.connect(s.bob).buyListed(2, 1, 2n * USD);
    expect(await counts()).to.deep.equal([3n, 4n]);
    await alice.safeTransferFrom(s.alice, s.bob, seriesId, 4 * 48, "0x");
    expect(await counts()).to.deep.equal([0n, 3n]);
    expect([...(await bookOf(s)).listings.values()].map(({ gpuCount }) => gpuCount)).to.deep.equal([3n]);
  });
});
