import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { COST_1, COST_2, enforcementWorld, LOT_1, LOT_2, openLease, settle } from "../../contracts/enforcementWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";

// If a lease was signed with the operator and taken over by the facility later, a purchase price waits for the
// hand-over. The facility once counted that price as cash, so another lot could go for one unit and shares were
// overvalued. Nobody then handed the first lot over, and after thirty days its lessee took the price back.

/** Two lots that carry a million; Mallory may buy the second for all that the classes are owed, Bob the first for a unit. */
async function boughtWorld() {
  const w = await enforcementWorld();
  const { facility, leases, networkHelpers, registry, sponsor, unit } = w;
  const may = (purchaseAssets: bigint) => ({ exit: { ...NO_CLAUSES.exit, purchaseAssets } });
  const dear = await openLease(w, w.mallory, { lotId: LOT_2, payee: sponsor.address, ...may(1_100_000n * unit) });
  for (const [lotId, cost] of [
    [LOT_1, COST_1],
    [LOT_2, COST_2],
  ] as const) {
    await registry.connect(sponsor).offerLien(lotId, facility);
    await facility.connect(sponsor).draw(lotId, (cost * unit * 8n) / 10n);
    await w.appraisal.setLotAssets(lotId, (cost * unit * 8n) / 10n, (cost * unit * 9n) / 10n);
  }
  await facility.connect(sponsor).startPerforming();
  const cheap = await openLease(w, w.bob, may(1n));
  await networkHelpers.time.increase(2 * DAY);
  await expect(leases.connect(w.bob).purchase(cheap)).to.be.revertedWithCustomError(leases, "Lease_PriceTooLow");
  await leases.connect(w.mallory).purchase(dear);
  await leases.connect(w.bob).purchase(cheap);
  await networkHelpers.time.increase(30 * DAY);
  return { ...w, dear };
}

describe("Finding: a price that a facility had counted on went back to the lessee", () => {
  it("is the facility's once the wait is over, and the lot the lessee's, though nobody had handed it over", async () => {
    const w = await boughtWorld();
    const { asset, facility, leases, registry, unit } = w;
    await settle(w, w.dear, 0n);
    await leases.connect(w.mallory).endPurchase(w.dear);
    expect((await registry.lot(LOT_2)).operator).to.equal(w.mallory.address);
    expect(await leases.collectableAssets(w.mallory, asset)).to.equal(0n);
    await facility.collect();
    expect(await facility.collectionsAssets()).to.equal(1_100_000n * unit + 1n);
  });

  it("does not go back when the lessee asks from within a transfer of the facility", async () => {
    const w = await boughtWorld();
    const { asset, facility, leases } = w;
    await settle(w, w.dear, 0n);
    await asset.setHook(leases, leases.interface.encodeFunctionData("endPurchase", [w.dear]));
    await facility.connect(w.sponsor).withdraw(w.sponsor, { gasLimit: 10_000_000 });
    expect(await asset.hookResult()).to.equal(leases.interface.encodeErrorResult("Lease_NoAnswer", [facility.target]));
    expect(await leases.collectableAssets(w.mallory, asset)).to.equal(0n);
  });

  it("does not go back when the facility fails without a reason", async () => {
    const w = await boughtWorld();
    await settle(w, w.dear, 0n);
    const address = await w.facility.getAddress();
    const code = await w.ethers.provider.getCode(address);
    await w.networkHelpers.setCode(address, "0xfe"); // uses all gas
    await expect(w.leases.endPurchase(w.dear)).to.be.revertedWithCustomError(w.leases, "Lease_NoAnswer");
    await w.networkHelpers.setCode(address, code);
    await expect(w.facility.completePurchase(LOT_2)).to.emit(w.leases, "HandedOver");
  });

  it("does not go back before the last period is settled, which the hand-over waits for", async () => {
    const w = await boughtWorld();
    await expect(w.leases.connect(w.mallory).endPurchase(w.dear))
      .to.be.revertedWithCustomError(w.leases, "Lease_NotEnded")
      .withArgs(w.dear, 0, 1);
  });
});
