import { expect } from "chai";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { guardedWorld } from "../../contracts/guardedWorld.ts";

// `lease hand-over` sends `passLot` to the leases and then `handOver`. The seller of an unpledged lot is a month late,
// and an `endPurchase` is mined just before its first step. The contracts allow that, so the command refuses a late
// seller unless both steps go in one batch (test/server/actions/lotChanges.test.ts).

describe("Finding: a late hand-over leaves the lot with the leases contract", () => {
  it("stays a risk for a late seller that calls the contracts itself", async () => {
    const w = await guardedWorld();
    const { registry, leases, operator, lessee, time } = w;
    const exit = { minPeriodCount: 0, purchaseAssets: String(5_000_000n * w.unit) };
    const lotId = await w.letLot(operator, lessee, (t) => ({ ...t, exit: { ...t.exit, ...exit } }));
    const leaseId = await leases.leaseOf(lotId);
    await time.increaseTo(w.startAt + DAY);
    await leases.connect(lessee).purchase(leaseId);
    await time.increase(30 * DAY);

    await leases.connect(lessee).endPurchase(leaseId);
    await registry.connect(operator).passLot(lotId, leases);
    const ways = [
      await accepted(leases.connect(operator).handOver(leaseId)),
      await accepted(leases.connect(lessee).purchase(leaseId)),
      await accepted(leases.endPurchase(leaseId)),
      await accepted(registry.connect(operator).retireLot(lotId)),
    ];
    expect(ways).to.deep.equal([false, false, false, false]);
    expect((await registry.lot(lotId)).operator).to.equal(leases.target);
  });
});
