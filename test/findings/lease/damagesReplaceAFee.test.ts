import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { LOT_1, RENT, enforcementWorld, openLease } from "../../contracts/enforcementWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";

// A notice, a sale and a default gave two invoices one number, and the first could never be paid.

describe("Finding: damages overwrote an unpaid termination fee", () => {
  it("keeps a termination fee payable after a sale and a default", async () => {
    const w = await enforcementWorld();
    const { facility, leases, mallory, bob, networkHelpers } = w;
    await w.perform();
    const leaseId = await openLease(w, mallory, {
      periodCount: 36,
      exit: { ...NO_CLAUSES.exit, noticeSec: BigInt(90 * DAY), terminationFeeAssets: RENT / 2n },
      payment: { ...NO_CLAUSES.payment, dueSec: BigInt(30 * DAY), cureSec: BigInt(30 * DAY) },
    });
    await networkHelpers.time.increase(10 * DAY);
    await leases.connect(mallory).terminate(leaseId);
    const feeIndex = (await leases.lease(leaseId)).status.endCount;
    const fee = (await leases.receivable(leaseId, feeIndex)).assets;
    await networkHelpers.time.increase(37 * DAY);
    await w.enforceNow();
    await facility.startAuction(LOT_1);
    await facility.connect(bob).buy(LOT_1, 10n ** 20n);
    await networkHelpers.time.increase(19 * DAY);
    await leases.connect(mallory).declareDefault(leaseId, feeIndex);
    for (let i = 0n; i <= 36n; ++i) {
      const { assets } = await leases.receivable(leaseId, i);
      if (assets !== 0n) await leases.connect(mallory).pay(leaseId, i, assets);
    }
    expect(await leases.receivableAssets(facility, w.asset), `fee ${fee}; all was paid`).to.equal(0n);
  });
});
