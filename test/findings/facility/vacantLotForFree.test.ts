import { expect } from "chai";
import { LOT_1, LOT_2, enforcementWorld, openLease, settle } from "../../contracts/enforcementWorld.ts";
import { DAY, USD, at } from "../../contracts/facilityWorld.ts";

// The price of a vacant lot prepays the senior classes, and the rent that this frees is the residual class's income.
// So the holder of that class would get the lot of a performing deal, and its price back.

describe("Finding: the residual holder buys a vacant lot at no cost", () => {
  it("sells no lot of a performing loan", async () => {
    const w = await enforcementWorld();
    const { leases, sponsor, mallory } = w;
    const listings = [LOT_1, LOT_2].map((lotId) => ({ lotId, leaseId: 0n }));
    const dates = { raiseUntilAt: at("2027-01-10"), firstPaymentAt: at("2027-02-01"), callableAt: 0 };
    const facility = await w.subscribed(await w.createdWith({ listings }, dates));
    await facility.startFunding();
    for (const { lotId } of listings) {
      await w.registry.connect(sponsor).offerLien(lotId, facility);
      await facility.connect(sponsor).draw(lotId, (lotId === LOT_1 ? 600_000n : 400_000n) * USD);
    }
    await facility.startPerforming();
    const payee = await facility.getAddress();
    const leaseId = await openLease(w, mallory, { lotId: LOT_2, payee, startAt: at("2027-01-01"), periodCount: 1 });
    await settle(w, leaseId, 0n);
    await leases.declareDefault(leaseId, 0);

    await w.networkHelpers.time.increase(60 * DAY);
    await expect(facility.startAuction(LOT_2)).to.be.revertedWithCustomError(facility, "Facility_SeniorsOwed");
  });
});
