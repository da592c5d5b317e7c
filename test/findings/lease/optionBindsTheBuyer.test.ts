import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { COST_1, LOT_1, enforcementWorld, openLease, settle, signTerms } from "../../contracts/enforcementWorld.ts";

// The buyer of a lot at auction must be free to let it. The old lessee's option, which only the facility's least price
// had blocked, must not then end the lease and take the lot for one unit.

describe("Finding: the buyer of an auctioned lot lost its lease and the use of the lot for a unit", () => {
  it("holds no option against the buyer that the facility would have refused", async () => {
    const w = await enforcementWorld();
    const { facility, leases, unit, alice, bob, mallory } = w;
    await w.perform();
    const leaseId = await openLease(w, mallory, { exit: { ...NO_CLAUSES.exit, purchaseAssets: 1n } });
    await w.enforceNow();
    await facility.startAuction(LOT_1);
    await facility.connect(alice).buy(LOT_1, COST_1 * unit);

    await leases
      .connect(mallory)
      .purchase(leaseId)
      .catch(() => undefined); // a refusal is just as safe
    const { status } = await leases.lease(leaseId);
    if (status.endAt === 0n) return expect(status.purchaser).to.equal(w.ethers.ZeroAddress);
    await w.networkHelpers.time.increaseTo(status.endAt);
    for (let period = status.settledCount; period < status.endCount; period++) await settle(w, leaseId, period);
    const { terms, signature } = await signTerms(w, bob, { payee: alice.address });
    await leases.connect(alice).open(terms, signature);
  });
});
