import { expect } from "chai";
import { ALL, computeStage, during, hour, PRICE, SERVICE, type Stage } from "../../contracts/compute/stage.ts";
import { DAY, USD } from "../../contracts/facilityWorld.ts";

// A friend of the seller wins an auction at 1.00 and resells at the index of 2.00. It once kept the premium although
// nothing was delivered.

describe("Finding: an auction's right that a friend resold at the index", () => {
  let s: Stage;
  beforeEach(async () => (s = await computeStage()));

  /** What Alice loses on a window in which the whole lot is off. */
  const lossOf = async (dayCount: number, isMaintenance: boolean) => {
    const service = { ...SERVICE, refundCapBps: 20_000, penaltyBps: 0, maintenanceSec: 3 * DAY };
    const forward = { gpuCount: 8, closesAt: hour(-48) };
    const seriesId = await s.issue({ untilAt: hour(24 * dayCount), service, forward });
    await s.market.connect(s.mallory).bid(seriesId, 8, USD);
    await s.reach(forward.closesAt);
    await s.market.clear(seriesId);
    const before = await s.asset.balanceOf(s.alice);
    await s.market.connect(s.mallory).list(seriesId, 8, PRICE);
    await s.market.connect(s.alice).buyListed(1, 8, PRICE);
    if (isMaintenance) await s.seller.announce(seriesId, hour(0), hour(24 * dayCount), 0);
    else await s.seller.reclaim(seriesId, hour(0));
    if (isMaintenance) {
      await s.record([0, 24 * dayCount], during(0, 24 * dayCount, { down: ALL }));
      await s.market.settle(seriesId, dayCount);
    }
    await s.market.refundRight(s.alice, seriesId);
    await s.market.settlePremium(1);
    return before - (await s.asset.balanceOf(s.alice));
  };

  it("costs its buyer nothing if the whole window is then announced as maintenance", async () => {
    for (const day of [-5, 0, 1, 2]) await s.fix(day, PRICE);
    expect(await lossOf(3, true), "her loss, of 1,152").to.equal(0);
  });

  it("costs its buyer nothing if it is taken back in the next block, and the model has no index", async () => {
    expect(await lossOf(31, false), "her loss, of 11,904").to.equal(0);
  });

  for (const isStopped of [false, true])
    it(`is not got back at its first price by a seller that buys and ${isStopped ? "stops" : "reclaims"} it`, async () => {
      await s.fix(-3, 3n * USD);
      const seriesId = await s.auction(s.bob, 8, { fromAt: hour(240), untilAt: hour(984) });
      await s.market.connect(s.bob).list(seriesId, 8, 3n * USD);
      await s.seller.buyListed(1, 8, 3n * USD);
      if (isStopped) {
        await s.seller.allocate(seriesId, 8, "");
        await s.seller.waive(1);
        await s.seller.stop(1, false);
      }
      await s.seller.reclaim(seriesId, hour(240));
      expect(await s.gainOf(s.bob, () => s.market.settlePremium(1))).to.equal(5_952n * USD);
    });

  it("pays its reseller for the delivered hours, and as far as the bond makes up for the others", async () => {
    const seriesId = await s.auction(s.bob, 8, { untilAt: hour(24) });
    await s.market.connect(s.bob).list(seriesId, 8, 3n * USD);
    expect(await s.gainOf(s.bob, () => s.market.connect(s.alice).buyListed(1, 8, 3n * USD))).to.equal(192n * PRICE);
    await s.refuses(s.market.settlePremium(1), "NotSettled");
    await s.fix(0, 2_250_000n);
    await s.record([0, 24], during(0, 2, { down: ALL }));
    await s.market.settle(seriesId, 1);
    await expect(s.market.settlePremium(1)).to.changeTokenBalances(
      s.ethers,
      s.asset,
      [s.bob, s.alice],
      [180n * USD, 12n * USD],
    );
    await s.refuses(s.market.settlePremium(1), "PremiumNotHeld");
  });
});
