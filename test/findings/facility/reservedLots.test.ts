import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { A, B, enforcementWorld, LOT_1, openLease, R, settle } from "../../contracts/enforcementWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";

// A defaulted lot is auctioned again each week. Nobody could buy it below its worth, but the price without that limit
// halved each time. So after the seniors' last payment the lot once cost two units.

describe("Finding: a lot cost nothing from the second on in which the seniors were whole", () => {
  it("is sold for no less than it is worth, however long it has been offered", async () => {
    const w = await enforcementWorld();
    const { facility, leases, networkHelpers, unit } = w;
    await w.perform();
    await w.appraisal.setLotAssets(LOT_1, 600_000n * unit, 700_000n * unit);
    const payment = { ...NO_CLAUSES.payment, dueSec: BigInt(DAY), cureSec: BigInt(DAY) };
    const leaseId = await openLease(w, w.mallory, { payment });
    await settle(w, leaseId, 0n);
    await networkHelpers.time.increase(2 * DAY);
    await leases.declareDefault(leaseId, 0);
    await facility.declareVacant(LOT_1, leaseId);
    await networkHelpers.time.increase(2 * DAY);
    await settle(w, leaseId, 1n);

    let auctionAt = (await networkHelpers.time.latest()) + 60 * DAY;
    while ((await facility.paymentCount()) < 12n) {
      const dueAt = Number(await facility.nextPaymentAt());
      for (; auctionAt < dueAt; auctionAt += 7 * DAY + 1) {
        await networkHelpers.time.increaseTo(auctionAt);
        await facility.startAuction(LOT_1);
      }
      if ((await networkHelpers.time.latest()) < dueAt) await networkHelpers.time.increaseTo(dueAt);
      await w.deposit(72_000n * unit); // a little more than the fee and the level payments
      await facility.distribute();
    }
    expect([await facility.outstandingAssets(A), await facility.outstandingAssets(B)]).to.deep.equal([0n, 0n]);
    expect(await facility.outstandingAssets(R)).to.be.above(100_000n * unit);
    const price = async () => facility.auctionPriceAssets(LOT_1);
    expect(await price()).to.equal(700_000n * unit);
    await networkHelpers.time.increase(7 * DAY);
    await facility.startAuction(LOT_1);
    await networkHelpers.time.increase(365 * DAY);
    expect(await price()).to.equal(700_000n * unit);
  });
});
