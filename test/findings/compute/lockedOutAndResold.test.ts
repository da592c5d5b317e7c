import { expect } from "chai";
import { BOND, computeStage, hour, PRICING } from "../../contracts/compute/stage.ts";
import { USD } from "../../contracts/facilityWorld.ts";

// An auction's buyer who is locked out loses half: a limit in docs/rules/delivery.md. The chain cannot tell it from a
// holder who lies, so a cheaper stop, or one that costs the bond, would be paid by honest sellers.

describe("Finding: a complaint after a rise of the index", () => {
  it("costs the bond nothing, and gains a holder nothing who buys the hours again at half their price", async () => {
    const s = await computeStage();
    const seriesId = await s.auction(s.mallory, 8, { untilAt: hour(168), pricing: { ...PRICING, startAssets: USD } });
    await s.fix(-2, 3n * USD);
    await s.reach(hour(-1));
    const mallory = s.market.connect(s.mallory);
    await mallory.allocate(seriesId, 8, "");
    const gainAssets = await s.gainOf(s.mallory, async () => {
      await mallory.stop(1, true);
      await s.buy(s.mallory, seriesId, 0, 168, 8);
    });
    expect([gainAssets, (await s.market.statusOf(seriesId)).funds.bondAssets]).to.deep.equal([0n, BOND]);
  });
});
