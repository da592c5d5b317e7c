import { expect } from "chai";
import { DAY } from "../../contracts/capitalStage.ts";
import { performing, template } from "../../contracts/deployedCapital.ts";
import { setUpOnce } from "../../contracts/setUpOnce.ts";

// In the template the rent alone exceeds the cost. So a lot that is gone would count at its cost, if its meters and its
// evidence cut only the hardware after the lease.

/** The only lot of the deal template has been dark for 28 days, and its attestation is revoked. No rent is due yet. */
async function gone() {
  const w = await performing(template(), 1);
  const offAt = w.startAt + 28 * DAY;
  await w.time.increaseTo(offAt + 29 * DAY);
  await w.record(offAt + 28 * DAY, offAt);
  await w.valuation.observe(4, offAt + 28 * DAY);
  await w.registry.revokeAttestation(4, 1);
  await w.appraise();
  expect([await w.valuation.workingShareBps(4), await w.registry.valuedEvidenceClass(4)]).to.deep.equal([0n, 0n]);
  /** The lessee does not pay for GPUs that it does not have. */
  const stopPaying = async () => {
    await w.run(1, 0);
    await w.wait(30 * DAY);
    await w.leases.declareDefault(w.listings[0]!.leaseId, 1);
    await w.appraise();
  };
  return { ...w, stopPaying };
}

describe("Findings: the rent of a lot that is dark and revoked", () => {
  const renewed = setUpOnce(gone);

  it("does not keep the lot at its cost, and gives no price", async () => {
    const w = await renewed();
    expect((await w.valuation.appraisal(w.facility)).exitAssets).to.equal(0n);
    await expect(w.params[0]!.oracle.price()).to.be.revertedWithCustomError(w.valuation, "Valuation_RentInDoubt");
  });

  it("carries no loan", async () => {
    const w = await renewed();
    const { lent, security } = await w.borrow(0, 5_000_000n * w.one);
    await w.stopPaying();
    expect(lent).to.be.at.most(await security());
  });
});
