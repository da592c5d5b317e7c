import { expect } from "chai";
import { BOND, computeStage, hour, PRICING } from "../../contracts/compute/stage.ts";
import { USD } from "../../contracts/facilityWorld.ts";

// A week of 8 GPUs is auctioned at 2.00. Its buyer complains after ten minutes, and the rest is bought again at the
// lot's own price. The chain sees the same whether the seller locked the buyer out or the buyer lies. So this
// stays a stated risk (docs/rules/delivery.md).

/** The index, where 0 is none, and the lot's price. */
const CASES = [
  [2n, 2n],
  [3n, 3n],
  [1n, 1n],
  [3n, 2n],
  [2n, 1n],
  [2n, 3n],
  [1n, 2n],
  [0n, 1n],
  [0n, 3n],
] as const;

/** What the buyer and the seller gain against delivery, by the lot's price. The index changes nothing. */
const GAINS = new Map([
  [1n, [-8n, -1_336n]],
  [2n, [-1_344n, 0n]],
  [3n, [-2_680n, 1_336n]],
]);

describe("Finding: a complaint about auctioned hours", () => {
  for (const [index, price] of CASES)
    it(`gains buyer and seller ${GAINS.get(price)!.join(" and ")}, at an index of ${index} and a price of ${price}`, async () => {
      const s = await computeStage();
      const pricing = { ...PRICING, startAssets: price * USD };
      const seriesId = await s.auction(s.alice, 8, { untilAt: hour(168), pricing });
      await s.fix(-1, index * USD);
      await s.reach(hour(-1));
      await s.market.connect(s.alice).allocate(seriesId, 8, "");
      await s.reach(hour(0) + 600);
      const buyerAssets = await s.gainOf(s.alice, async () => {
        await s.market.connect(s.alice).stop(1, true);
        await s.buy(s.alice, seriesId, 1, 168, 8);
      });
      await s.record([0, 24, 48, 72, 96, 120, 144, 168]);
      await s.market.settle(seriesId, 7);
      const { bondAssets } = (await s.market.statusOf(seriesId)).funds;
      const sellerAssets = (await s.income()) + bondAssets - BOND - 2_688n * USD;
      expect([buyerAssets / USD, sellerAssets / USD]).to.deep.equal(GAINS.get(price));
    });
});
