import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { enforcementWorld, LOT_1, openLease, RENT, settle } from "../../contracts/enforcementWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";

// A lot whose lessee defaulted is for sale whenever it is not let (docs/rules/deal.md §6). Letting it in between, even
// to a friend, must neither end that nor lower its price.

describe("Finding: a lot that was let again after a default", () => {
  it("is for sale between two leases, for no less than it is worth", async () => {
    const w = await enforcementWorld();
    const { facility, leases, networkHelpers } = w;
    await w.perform();
    const payment = { ...NO_CLAUSES.payment, dueSec: BigInt(DAY), cureSec: BigInt(DAY) };
    const leaseId = await openLease(w, w.mallory, { payment });
    await settle(w, leaseId, 0n);
    await networkHelpers.time.increase(2 * DAY);
    await leases.declareDefault(leaseId, 0);
    await facility.declareVacant(LOT_1, leaseId);
    await networkHelpers.time.increase(2 * DAY);
    const next = await openLease(w, w.alice, { periodCount: 3 });
    for (const periodIndex of [0n, 1n, 2n]) {
      await settle(w, next, periodIndex);
      await leases.connect(w.alice).pay(next, periodIndex, RENT);
    }
    await w.appraisal.setLotAssets(LOT_1, 600_000n * w.unit, 700_000n * w.unit);
    await facility.startAuction(LOT_1);
    await networkHelpers.time.increase(30 * DAY);
    expect(await facility.auctionPriceAssets(LOT_1)).to.equal(700_000n * w.unit);
  });
});
