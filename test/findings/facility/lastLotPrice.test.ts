import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { A, B, LOT_1, LOT_2, enforcementWorld, openLease, settle } from "../../contracts/enforcementWorld.ts";

// The lots that remain pledged must carry all that the seniors are owed, so the last one cannot be sold to its lessee
// for less. The draws on lots that had left once stayed in the total, so each further lot went for less than its share
// of the debt.

describe("Finding: lots that lessees bought one after another left the seniors unpaid and without collateral", () => {
  it("gives the last lot up for no less than all that the seniors are owed", async () => {
    const w = await enforcementWorld();
    const { facility, leases, registry, unit, alice, bob } = w;
    await w.perform();
    const buys = async (lotId: bigint, lessee: typeof alice, price: bigint) =>
      openLease(w, lessee, { lotId, exit: { ...NO_CLAUSES.exit, purchaseAssets: price * unit } });
    for (const lotId of [LOT_1, LOT_2]) await w.appraisal.setLotAssets(lotId, 0n, 131_000n * unit);
    const first = await buys(LOT_1, alice, 485_400n); // its part of the net debt
    const second = await buys(LOT_2, bob, 131_000n);
    await w.networkHelpers.time.increase(2 * 86_400);

    await leases.connect(alice).purchase(first);
    await settle(w, first, 0n);
    await facility.completePurchase(LOT_1);
    await w.distributeAt(0);
    const owed = async () => (await facility.owedAssets(A)) + (await facility.owedAssets(B));
    expect(await owed()).to.be.greaterThan(300_000n * unit);

    // For 131,000 of more than 300,000 the seniors would have nothing left to take.
    await expect(leases.connect(bob).purchase(second)).to.be.revertedWithCustomError(leases, "Lease_PriceTooLow");
    expect(await facility.releaseAssets(LOT_2, w.asset)).to.be.at.least(await owed());
    expect(await registry.lienHolder(LOT_2)).to.equal(await facility.getAddress());
  });
});
