import { expect } from "chai";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { guardedWorld } from "../../contracts/guardedWorld.ts";

// A stranger without a credential, a bond or an attestation assigns a lease to the address of the next facility.

describe("Finding: a planted lease", () => {
  let w: Awaited<ReturnType<typeof guardedWorld>>;
  beforeEach(async () => (w = await guardedWorld()));
  const million = () => 1_000_000n * w.unit;

  it("cannot stop a default with a price that returns", async () => {
    const leaseId = await w.plant(million());
    await w.perform();
    await w.time.increase(270 * DAY);
    while (await accepted(w.facility.distribute()));
    await w.leases.connect(w.stranger).purchase(leaseId);
    const isEnforced =
      (await accepted(w.facility.declareInterestDefault(0))) || (await accepted(w.facility.declareMaturityDefault(0)));
    expect(isEnforced).to.equal(true);
  });

  it("cannot repay a senior tranche that has no call date", async () => {
    const leaseId = await w.plant(million(), million() / 5n);
    await w.perform();
    await w.time.increase(DAY);
    await w.leases.connect(w.stranger).terminate(leaseId);
    await w.leases.connect(w.stranger).pay(leaseId, 1, 7n * million());
    await w.time.increase(45 * DAY);
    await w.facility.distribute();
    expect(await w.facility.outstandingAssets(0)).to.be.above(6n * million());
  });
});
