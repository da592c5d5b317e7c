import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { A, B, enforcementWorld, listLease, settle } from "../../contracts/enforcementWorld.ts";
import { at, DAY } from "../../contracts/facilityWorld.ts";

// The last lot carries all that the classes are owed, less cash that is there. A price that a late payment date had
// paid out once lowered the debt and still counted as cash, so the next lot was cheaper by it a second time. A date is
// late whenever a lease's month ends on it: the last meter is Final a day later.

describe("Finding: the price of a lot counted as kept cash after a late date had spent it", () => {
  it("leaves the next lot all of the debt that the first one's price did not repay", async () => {
    const base = await enforcementWorld();
    const w = await listLease(base, base.mallory, {
      startAt: at("2026-12-31"),
      baseRentAssets: 1n,
      payment: { ...NO_CLAUSES.payment, prepaidMonthCount: 12n },
      exit: { ...NO_CLAUSES.exit, purchaseAssets: 600_000n * base.unit },
    });
    const { facility, networkHelpers } = w;
    await w.perform();
    await networkHelpers.time.increaseTo(at("2027-01-31"));
    await expect(facility.distribute()).to.be.revertedWithCustomError(facility, "Facility_RentAwaited");
    await networkHelpers.time.increase(DAY);
    await settle(w, w.leaseId, 0n);
    await w.leases.connect(w.mallory).purchase(w.leaseId);
    await facility.distribute();
    const seniorAssets = (await facility.owedAssets(A)) + (await facility.owedAssets(B));
    const cashAssets = (await facility.cashAssets()) + (await w.leases.collectableAssets(facility, w.asset));
    expect(await facility.netDebtAssets())
      .to.be.at.least(seniorAssets - cashAssets)
      .and.be.above(0n);
  });
});
