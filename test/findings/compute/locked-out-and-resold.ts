import { expect } from "chai";
import { BOND, computeStage, floorOf, hour, PRICE } from "../../contracts/compute/stage.ts";
import { USD } from "../../contracts/facility-world.ts";

// The index has risen from 2.00 to 3.00, and the seller keeps its buyer out. She once lost half of her money, and the
// seller kept what the same hours earned at 3.00.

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
      const lostAssets = BOND - (await s.market.statusOf(seriesId)).funds.bondAssets;
      if (isComplaint)
        expect((await s.income()) - lostAssets, "what delivering would have paid").to.equal(2_688n * USD);
      else expect(lostAssets).to.equal(0);
    });

  for (const [thenCents, nowCents, feeCents, burnedCents] of [
    [200n, 190n, 20n, 0n],
    [200n, 150n, 50n, 0n],
    [200n, 50n, 100n, 0n],
    [300n, 300n, 20n, 0n],
    [300n, 250n, 50n, 0n],
    [300n, 330n, 20n, 30n],
    [200n, 900n, 20n, 100n],
  ] as const)
    it(`pays ${feeCents} cents an hour and burns ${burnedCents} of the bond if the index went from ${thenCents} to ${nowCents}`, async () => {
      const [s, cent] = [await computeStage(), USD / 100n];
      await s.fix(-8, thenCents * cent);
      const seriesId = await s.auction(s.alice, 2, { fromAt: hour(48), untilAt: hour(168) });
      await s.fix(-1, nowCents * cent);
      const alice = s.market.connect(s.alice);
      await s.reach(hour(46));
      await alice.allocate(seriesId, 1, "");
      await alice.stop(1, true);
      expect(await s.market.burnedAssets(s.terms.lotId), "before she has devices").to.equal(120n * feeCents * cent);
      await s.reach(hour(47));
      await alice.allocate(seriesId, 1, "");
      await alice.stop(2, true);
      expect((await s.market.statusOf(seriesId)).funds.bondAssets).to.equal(BOND - 120n * burnedCents * cent);
    });
});
