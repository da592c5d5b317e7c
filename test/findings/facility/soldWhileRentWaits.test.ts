import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { LOT_1, R, enforcementWorld, meterPeriod, openLease, settle } from "../../contracts/enforcementWorld.ts";

// The price of a lot that nobody is owed anything for returns to the residual class, whose holder would get the lot free.

describe("Finding: the residual holder took a lot that was about to be released", () => {
  it("sells no lot while rent that repays all classes waits in the leases", async () => {
    const w = await enforcementWorld();
    const { facility, leases, registry, mallory, carol, unit } = w;
    await w.perform();
    const payment = { ...NO_CLAUSES.payment, prepaidMonthCount: 13n };
    const leaseId = await openLease(w, mallory, { periodCount: 13, baseRentAssets: 75_000n * unit, payment });
    for (let i = 0; i < 12; ++i) {
      await settle(w, leaseId, BigInt(i));
      if (i === 0) await facility.distribute();
      if (i === 11) break;
      if (i === 10) await w.deposit(190_000n * unit);
      await w.networkHelpers.time.increaseTo(await facility.nextPaymentAt());
      await facility.distribute();
    }
    await meterPeriod(w, leaseId, 12n);
    await leases.settle(leaseId, 12n); // from here on, one transaction of the residual holder
    const owed = await facility.outstandingAssets(R);
    const waiting = await leases.collectableAssets(facility, w.asset);
    expect(waiting).to.be.greaterThan(owed);
    await expect(facility.startAuction(LOT_1)).to.be.revertedWithCustomError(facility, "Facility_ClassesCovered");
    await expect(facility.connect(carol).buy(LOT_1, 10n ** 20n)).to.be.revertedWithCustomError(
      facility,
      "Facility_ClassesCovered",
    );
    await facility.distribute();
    await w.runDate(facility);
    await facility.release(LOT_1);
    expect((await registry.lot(LOT_1)).operator).to.equal(w.sponsor.address);
  });
});
