import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { LOT_1, enforcementWorld, openLease, settle } from "../../contracts/enforcementWorld.ts";
import { DAY, USD } from "../../contracts/facilityWorld.ts";

// A purchaser that lets its lot stays that old lease's purchaser. The old payee's `handOver` then took the lot
// whenever a later seller passed it to the leases contract, as the rules advise.

describe("Finding: an old purchase took a lot that a later seller had passed to the leases", () => {
  it("leaves the seller with the lot or its price", async () => {
    const w = await enforcementWorld();
    const { leases, registry, asset, networkHelpers, mallory, alice: seller, bob: buyer } = w;
    const PRICE = 600_000n * USD;
    const sells = (payee: string, purchaseAssets: bigint) => ({
      payee,
      baseRentAssets: 1n,
      periodCount: 1,
      exit: { ...NO_CLAUSES.exit, purchaseAssets },
    });
    await registry.connect(w.sponsor).passLot(LOT_1, mallory);

    // Mallory buys her own lot for a unit, and lets it once more.
    const own = { ...w, sponsor: mallory };
    const old = await openLease(own, mallory, sells(mallory.address, 1n));
    await networkHelpers.time.increase(2 * DAY);
    await leases.connect(mallory).purchase(old);
    await settle(w, old, 0n);
    await settle(w, await openLease(own, mallory, sells(mallory.address, 0n)), 0n);
    expect(await leases.leaseOf(LOT_1)).to.equal(0n);

    // An honest party gets the lot, lets it with an option, and hands it over in the advised way.
    await registry.connect(mallory).passLot(LOT_1, seller);
    const lease = await openLease({ ...w, sponsor: seller }, buyer, sells(seller.address, PRICE));
    await networkHelpers.time.increase(2 * DAY);
    await asset.mint(buyer, PRICE);
    await leases.connect(buyer).purchase(lease);
    await registry.connect(seller).passLot(LOT_1, leases);
    await leases.connect(mallory).handOver(old);
    await leases.connect(seller).handOver(lease);

    expect({
      isMallorys: (await registry.lot(LOT_1)).operator === mallory.address,
      sellerAssets: await leases.collectableAssets(seller, asset),
    }).to.deep.equal({ isMallorys: false, sellerAssets: PRICE });
  });
});
