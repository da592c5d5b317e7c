import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { RENT, enforcementWorld, openLease, settle } from "../../contracts/enforcementWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";

// What must hold (docs/rules/leases.md): the rent up to `minPeriodCount` is rent that the lessee cannot walk away from, and it
// is valued and lent on as such. A lessee once left one unit unpaid and declared its own default: the lease ended within
// the hour, nothing was owed for the firm months, and the deposit came back.

describe("Finding: a lessee left a firm lease by its own default", () => {
  it("owes the firm months, or stays bound, after it has held back a unit", async () => {
    const w = await enforcementWorld();
    const { facility, leases, mallory, networkHelpers } = w;
    await w.perform();
    const leaseId = await openLease(w, mallory, {
      periodCount: 36,
      exit: { ...NO_CLAUSES.exit, minPeriodCount: 36n },
      payment: { ...NO_CLAUSES.payment, dueSec: BigInt(DAY), cureSec: BigInt(DAY), depositAssets: 3n * RENT },
    }).catch(() => 0n);
    if (leaseId === 0n) return; // such terms may be refused
    await settle(w, leaseId, 0n);
    const own = leases.connect(mallory);
    await expect(own.terminate(leaseId)).to.be.revertedWithCustomError(leases, "Lease_TooEarly");
    await own.pay(leaseId, 0n, RENT - 1n);
    await networkHelpers.time.increase(2 * DAY);
    await own.declareDefault(leaseId, 0n).catch(() => undefined); // it may be refused
    if ((await leases.lease(leaseId)).status.endAt === 0n) return;

    await settle(w, leaseId, 1n);
    await own.refund(leaseId).catch(() => undefined);
    const [paidAssets] = await leases.revenueAssets(facility, w.asset);
    const claimAssets = paidAssets + (await leases.receivableAssets(facility, w.asset));
    const message = `paid or owed of 36 months; ${await leases.collectableAssets(mallory, w.asset)} went back`;
    expect(claimAssets, message).to.be.at.least(24n * RENT); // room for a discount
  });
});
