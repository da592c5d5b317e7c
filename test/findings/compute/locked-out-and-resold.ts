import { expect } from "chai";
import { BOND, computeStage, floorOf, hour, PRICE } from "../../contracts/compute/stage.ts";
import { USD } from "../../contracts/facility-world.ts";

// The index has risen from 2.00 to 3.00, and the seller keeps its buyer out. She once lost half of her money.
// The seller still earns the rise by selling the hours again: a limit in docs/rules/delivery.md.

describe("Finding: an auction's buyer who is kept out after a rise of the index", () => {
  for (const isComplaint of [false, true])
    it(`loses no more than a spot buyer would, ${isComplaint ? "with" : "without"} a complaint`, async () => {
      const s = await computeStage();
      const before = await s.asset.balanceOf(s.alice);
      const seriesId = await s.auction(s.alice, 8, { untilAt: hour(168) });
      for (const day of [-2, -1]) await s.fix(day, 3n * USD);
      await s.reach(hour(-1));
      await s.market.connect(s.alice).allocate(seriesId, 8, "ssh-ed25519 AAAA");
      await s.seller.setFloor(seriesId, floorOf(3n * USD));
      await s.reach(hour(0) + 600);
      await s.market.connect(s.alice).stop(1, isComplaint);
      await s.buy(s.bob, seriesId, 1, 168, 8);
      await s.record([0, 24, 48, 72, 96, 120, 144, 168]);
      await s.market.settle(seriesId, 7);
      await s.market.refundAllocation(1);
      const lossAssets = before - (await s.asset.balanceOf(s.alice));
      expect(lossAssets, `her loss, of 2,688; the seller has ${await s.income()}`).to.be.at.most(18n * 8n * PRICE);
      expect((await s.market.statusOf(seriesId)).funds.bondAssets, "a complaint may be false").to.equal(BOND);
    });

  for (const [earlierCents, newestCents, feeCents] of [
    [300n, 300n, 20n],
    [190n, 190n, 20n],
    [100n, 200n, 50n],
    [200n, 120n, 80n],
    [50n, 50n, 100n],
  ] as const)
    it(`pays ${feeCents} cents an hour after an index of ${earlierCents} and ${newestCents}`, async () => {
      const [s, cent] = [await computeStage(), USD / 100n];
      const seriesId = await s.auction(s.alice, 1, { untilAt: hour(120) });
      await s.fix(-4, earlierCents * cent);
      await s.fix(-3, newestCents * cent);
      const alice = s.market.connect(s.alice);
      await alice.allocate(seriesId, 1, "");
      expect((await s.market.stopOf(1)).feeAssets, "before she has devices").to.equal(60n * PRICE);
      await s.reach(hour(-1));
      await s.market.assign(1);
      expect((await s.market.stopOf(1)).feeAssets).to.equal(120n * feeCents * cent);
    });
});
