import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { A, LOT_1, RENT, enforcementWorld, openLease, settle } from "../../contracts/enforcementWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";

// Nobody can settle a period without its meters, so prepaid rent cannot reach the facility. That is no default.

describe("Finding: three weeks without oracles put a prepaid deal into enforcement", () => {
  it("does not enforce a prepaid deal because the oracles were away for three weeks", async () => {
    const w = await enforcementWorld();
    const { facility, leases, mallory, networkHelpers, unit } = w;
    await w.perform();
    const payment = { ...NO_CLAUSES.payment, prepaidMonthCount: 12n };
    const startAt = Number(await facility.periodStartAt());
    const leaseId = await openLease(w, mallory, { startAt, baseRentAssets: 100_000n * unit, payment });
    await networkHelpers.time.increaseTo((await facility.paymentAt(0)) + BigInt(15 * DAY));
    await expect(leases.settle(leaseId, 0n)).to.revert(w.ethers); // no meter is recorded
    await facility.distribute();
    await networkHelpers.time.increase(5 * DAY + 1);
    await expect(facility.declareInterestDefault(A)).to.be.revertedWithCustomError(facility, "Facility_CashCovers");

    await settle(w, leaseId, 0n);
    expect(await leases.stalledAssets(LOT_1, facility)).to.equal(0n);
  });

  it("counts an escrow only for the payee, and only once no date waits for its period", async () => {
    const w = await enforcementWorld();
    const { facility, leases, mallory, networkHelpers } = w;
    await w.perform();
    const leaseId = await openLease(w, mallory, { payment: { ...NO_CLAUSES.payment, prepaidMonthCount: 2n } });
    const stalledAt = (await leases.periodAt(leaseId, 0n)).untilAt + BigInt(15 * DAY);
    await networkHelpers.time.increaseTo(stalledAt - 1n);
    expect(await leases.stalledAssets(LOT_1, facility)).to.equal(0n);
    await networkHelpers.time.increaseTo(stalledAt);
    expect(await leases.stalledAssets(LOT_1, facility)).to.equal(2n * RENT);
    expect(await leases.stalledAssets(LOT_1, mallory)).to.equal(0n);
  });
});
