import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { enforcementWorld, LOT_1, openLease, PERFORMING, settle } from "../../contracts/enforcementWorld.ts";
import { at, DAY } from "../../contracts/facilityWorld.ts";

// A lot was let again as soon as its lease ended, before the last month's rent was due. No month of the new lease had
// ended, so the payment date did not wait for that rent. It counted none, and the facility went into amortisation for
// good.

describe("Finding: a lot that was let again had no rent on its way", () => {
  it("waits for the last month's rent of the lease before", async () => {
    const w = await enforcementWorld({
      trapDscrBps: 12_000,
      amortiseDscrBps: 11_000,
      dscrPeriodCount: 2,
      covenantCureSec: 0,
    });
    const rentAssets = 300_000n * w.unit;
    await w.perform();
    await w.deposit(100_000n * w.unit);
    const payment = { ...NO_CLAUSES.payment, dueSec: BigInt(10 * DAY) };
    const terms = { startAt: at("2027-01-20"), periodCount: 1, baseRentAssets: rentAssets, payment };
    const leaseId = await openLease(w, w.alice, terms);
    await w.distributeAt(0);
    await settle(w, leaseId, 0n);
    await w.networkHelpers.time.increaseTo(at("2027-02-25"));
    await openLease(w, w.bob, { baseRentAssets: rentAssets, payment });
    await w.networkHelpers.time.increaseTo(await w.facility.paymentAt(1));

    const { dueAt } = await w.leases.receivable(leaseId, 0);
    await expect(w.facility.distribute())
      .to.be.revertedWithCustomError(w.facility, "Facility_RentAwaited")
      .withArgs(LOT_1, dueAt + 1n);
    await w.leases.connect(w.alice).pay(leaseId, 0, rentAssets);
    await w.facility.distribute();
    expect(await w.facility.state()).to.equal(PERFORMING);
  });
});
