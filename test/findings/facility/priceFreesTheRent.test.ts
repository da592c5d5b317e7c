import { expect } from "chai";
import { createWorld, LOT, PRINCIPAL, USD, type World } from "../../contracts/facilityWorld.ts";

// The price of a lot replaces collateral. It must lower the seniors' claim for good, and no part of it, nor any rent
// that it stands in for, may reach the residual class while they are owed anything.

describe("Finding: the price of a lot reached the residual class by another way", () => {
  const performing = async () => {
    const w = await createWorld({ reserveTargetAssets: 0n });
    await w.perform();
    return w;
  };
  const payPrice = (w: World, assets: bigint) => w.rent.connect(w.mallory).payPrice(w.asset, w.target, assets);

  it("as the instalments of the next months, whose rent was then all excess", async () => {
    const w = await performing();
    await payPrice(w, 350_000n * USD);
    await w.pay(63_000n * USD);
    for (let date = 1; date < 5; date++) {
      const paid = await w.pay(32_000n * USD);
      expect(paid.get(`${PRINCIPAL}.0`)?.paid, `date ${date}`).to.be.above(25_000n * USD);
    }
  });

  it("as the last rent of a facility that had no lot left", async () => {
    const w = await performing();
    await w.rent.setLease(LOT, 1, w.target);
    await w.rent.setPurchaser(1, w.mallory);
    await payPrice(w, 300_000n * USD);
    await w.pay(200_000n * USD);
    expect(await w.facility.unclaimedAssets(w.residual)).to.equal(0n);
  });
});
