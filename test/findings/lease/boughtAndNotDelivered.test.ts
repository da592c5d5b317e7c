import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { LOT_1, enforcementWorld, openLease } from "../../contracts/enforcementWorld.ts";

// A seller may get a lot's price only once the lessee has the lot. The operator of an unpledged lot could once take the
// price and keep the lot, or pass it to somebody else, and the lessee had no refund.

describe("Finding: a lessee paid for a lot that its operator never handed over", () => {
  it("keeps the price until the lot is handed over", async () => {
    const w = await enforcementWorld();
    const { leases, registry, asset, unit, sponsor, alice } = w;
    const price = 600_000n * unit;
    const exit = { ...NO_CLAUSES.exit, purchaseAssets: price };
    const leaseId = await openLease(w, alice, { payee: sponsor.address, exit });
    await w.networkHelpers.time.increase(86_400);
    await leases.connect(alice).purchase(leaseId);
    expect(await leases.collectableAssets(sponsor, asset)).to.equal(0n);
    await registry.connect(sponsor).passLot(LOT_1, alice);
    await leases.connect(sponsor).handOver(leaseId);
    expect(await leases.collectableAssets(sponsor, asset)).to.equal(price);
  });
});
