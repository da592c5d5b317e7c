import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { LOT_1, enforcementWorld, openLease } from "../../contracts/enforcementWorld.ts";
import { USD, at } from "../../contracts/facilityWorld.ts";

const dates = { raiseUntilAt: at("2027-01-10"), firstPaymentAt: at("2027-02-28") };

describe("Finding: an operator took its own lien to end its lessee's options", () => {
  it("keeps the option of a listed lease", async () => {
    const w = await enforcementWorld();
    const { sponsor, leases } = w;
    const exit = { ...NO_CLAUSES.exit, purchaseAssets: 1_000n * USD, minPeriodCount: 11n };
    const leaseId = await openLease(w, w.bob, { payee: sponsor.address, exit });
    const facility = await w.subscribed(await w.createdWith({ listings: [{ lotId: LOT_1, leaseId }] }, dates));
    await facility.startFunding();
    const own = w.registry.connect(sponsor);
    await own.offerLien(LOT_1, sponsor);
    await own.takeLien(LOT_1);
    await expect(leases.connect(sponsor).endOptions(leaseId)).to.be.revertedWithCustomError(
      leases,
      "Lease_NotCreditor",
    );
    await own.passLien(LOT_1, facility);
    await facility.connect(sponsor).draw(LOT_1, 600_000n * USD);
    expect((await leases.standing(leaseId)).purchaseAssets).to.equal(1_000n * USD);
  });
});
