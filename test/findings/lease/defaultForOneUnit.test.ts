import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { RENT, enforcementWorld, openLease, settle } from "../../contracts/enforcementWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";

// A late fee can grow while a payment is on its way. A stranger could end the lease for that, with all its firm rent.

describe("Finding: one unpaid unit ended a lease with a large deposit", () => {
  const owing = async (leftAssets: bigint, depositAssets = RENT, cureSec = 0n) => {
    const w = await enforcementWorld();
    await w.perform();
    const leaseId = await openLease(w, w.mallory, { payment: { ...NO_CLAUSES.payment, depositAssets, cureSec } });
    await settle(w, leaseId, 0n);
    await w.leases.connect(w.mallory).pay(leaseId, 0n, RENT - leftAssets);
    await w.networkHelpers.time.increase(100 * DAY);
    return { ...w, leaseId };
  };

  it("shows no default for a hundredth of the deposit until the lease has ended", async () => {
    const { leases, leaseId, networkHelpers } = await owing(RENT / 100n);
    await expect(leases.declareDefault(leaseId, 0n))
      .to.be.revertedWithCustomError(leases, "Lease_DepositSecures")
      .withArgs(leaseId, RENT / 100n, RENT);
    await networkHelpers.time.increaseTo((await leases.periodAt(leaseId, 11n)).untilAt);
    await expect(leases.declareDefault(leaseId, 0n))
      .to.emit(leases, "Defaulted")
      .and.not.to.emit(leases, "FeeInvoiced");
    expect((await leases.lease(leaseId)).status.owedAssets).to.equal(0n);
  });

  it("shows none for a quarter of a month's rent without a deposit, and one for a unit more", async () => {
    const { leases, leaseId } = await owing(RENT / 4n, 0n);
    await expect(leases.declareDefault(leaseId, 0n))
      .to.be.revertedWithCustomError(leases, "Lease_SmallRest")
      .withArgs(leaseId, RENT / 4n, RENT);
    const more = await owing(RENT / 4n + 1n, 0n);
    await expect(more.leases.declareDefault(more.leaseId, 0n)).to.emit(more.leases, "Defaulted");
  });

  it("adds a later invoice to the rest only when its own cure period is over", async () => {
    const cureSec = BigInt(20 * DAY);
    const w = await owing(RENT / 4n, 0n, cureSec);
    const { leases, leaseId, networkHelpers } = w;
    await settle(w, leaseId, 1n);
    await leases.connect(w.mallory).pay(leaseId, 1n, RENT - 1n);
    const curedAt = (await leases.receivable(leaseId, 1n)).dueAt + cureSec;
    await networkHelpers.time.setNextBlockTimestamp(curedAt - 1n);
    await expect(leases.declareDefault(leaseId, 0n)).to.be.revertedWithCustomError(leases, "Lease_SmallRest");
    await networkHelpers.time.setNextBlockTimestamp(curedAt);
    await expect(leases.declareDefault(leaseId, 0n)).to.emit(leases, "Defaulted");
  });

  it("shows one for more than a quarter, with a deposit", async () => {
    const { leases, leaseId } = await owing(RENT / 4n + 1n);
    await expect(leases.declareDefault(leaseId, 0n)).to.emit(leases, "Defaulted");
  });
});
