import { expect } from "chai";
import { DAY } from "../../contracts/facilityWorld.ts";
import { guardedWorld } from "../../contracts/guardedWorld.ts";

describe("Stated risks: a seller that passes a bought lot directly to its lessee", () => {
  it("loses lot and price, if the lessee passes the lot on before the hand-over is reported", async () => {
    const w = await guardedWorld();
    const { registry, leases, operator, lessee, alice: friend, time } = w;
    const priceAssets = 5_000_000n * w.unit;
    const exit = { minPeriodCount: 0, purchaseAssets: String(priceAssets) };
    const lotId = await w.letLot(operator, lessee, (t) => ({ ...t, exit: { ...t.exit, ...exit } }));
    const leaseId = await leases.leaseOf(lotId);
    await time.increaseTo(w.startAt + DAY);
    await leases.connect(lessee).purchase(leaseId);

    await registry.connect(operator).passLot(lotId, lessee);
    await registry.connect(lessee).passLot(lotId, friend);
    await time.increase(30 * DAY);
    await leases.connect(lessee).endPurchase(leaseId);
    expect((await registry.lot(lotId)).operator).to.equal(friend.address);
    expect(await leases.collectableAssets(lessee, w.addresses.asset)).to.equal(priceAssets);
  });
});
