import { expect } from "chai";
import { DAY } from "../../contracts/capitalStage.ts";
import { shipped } from "../../contracts/dealFileWorld.ts";
import { performing, template } from "../../contracts/deployedCapital.ts";

describe("Findings: a rating or a signature moved a value like collateral", () => {
  it("lets no later lease of a rated lessee lift a vacant lot", async () => {
    const w = await performing(template(), 1);
    await w.run(1, 0);
    await w.wait(31 * DAY);
    await w.leases.declareDefault(w.listings[0]!.leaseId, 1);
    await w.wait(DAY);
    const vacant = (await w.valuation.appraisal(w.facility)).exitAssets;
    const before = await w.networkHelpers.takeSnapshot();
    for (const lease of [{ startMonth: 4, months: 1, rent: "3000000" }, { startMonth: 14 }]) {
      await w.open(0, await w.facility.getAddress(), lease);
      await w.appraise();
      expect((await w.valuation.appraisal(w.facility)).exitAssets).to.be.closeTo(vacant, 10n * w.one);
      await before.restore();
    }
    // The lease still keeps a lot that waits for its attestation from being priced at nothing.
    await w.open(0, await w.facility.getAddress(), { startMonth: 4 });
    await w.registry.revokeAttestation(w.lotIds[0]!, 1);
    await w.appraise();
    await expect(w.valuation.classPriceWad(w.facility, 0)).to.be.revertedWithCustomError(
      w.valuation,
      "Valuation_RentInDoubt",
    );
  });

  it("gives a class no price, and not a price of zero, when its lessees' ratings expire", async () => {
    const w = await performing(shipped("equipment-abs"), 0);
    for (const [i, { bucket }] of w.deal.leases.entries())
      await w.valuation.rate(w.lessees[i]!, {
        asOfAt: await w.time.latest(),
        maxAgeSec: 3 * DAY,
        lesseeBucket: bucket,
      });
    await w.wait(2 * DAY);
    expect(await w.coverBps(3)).to.equal(10_000n);
    await w.wait(2 * DAY);
    await expect(w.valuation.classPriceWad(w.facility, 3)).to.be.revertedWithCustomError(
      w.valuation,
      "Valuation_RentInDoubt",
    );
  });
});
