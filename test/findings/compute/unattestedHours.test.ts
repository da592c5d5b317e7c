import { expect } from "chai";
import { computeStage, hour } from "../../contracts/compute/stage.ts";
import { LOT_1 } from "../../contracts/enforcementWorld.ts";

// A buyer can leave for nothing once the lot lacks the evidence that the series promised. Once the week of the cure was
// as long as any spot right can reach, and the seller got the whole price of a week without that evidence.

describe("Finding: hours of a lot whose attestation was revoked", () => {
  it("are not paid to the seller", async () => {
    const s = await computeStage();
    const seriesId = await s.issue({ untilAt: hour(168) });
    await s.reach(hour(-1));
    const rightId = await s.buy(s.alice, seriesId, 0, 168, 8);
    const paidAssets = (await s.market.statusOf(seriesId)).funds.escrowAssets;
    // The auditor no longer believes that the boards are the vendor's.
    await s.registry.revokeAttestation(LOT_1, 2);
    const market = s.market.connect(s.alice);
    await market.allocate(rightId, 8, "ssh-ed25519 AAAA");
    expect(await s.gainOf(s.alice, () => market.stop(1, false))).to.equal(paidAssets);
    await s.reach(hour(168));
    await market.settle(seriesId, 7);
    expect(await s.income(), `the seller's income, of ${paidAssets} paid`).to.be.below(paidAssets / 2n);
  });
});
