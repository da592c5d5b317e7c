import { expect } from "chai";
import { USD } from "../../contracts/facilityWorld.ts";
import { deployWorldOn, networkHelpers } from "../../contracts/vaultWorld.ts";

// The vault must be able to buy with any settlement token, also one that refuses an allowance of 0 or requires it
// first.

const picky = async () => deployWorldOn("MockPicky");

describe("Findings: a vault in a token that is particular about allowances", () => {
  for (const refusesZero of [true, false]) {
    it(`${refusesZero ? "that refuses one of 0" : "that wants 0 before another"}: it subscribes, buys, sells, again`, async () => {
      const w = await networkHelpers.loadFixture(picky);
      const { vault, asset, exchange, funds, classes, alice, admin } = w;
      const particular = asset as unknown as Awaited<ReturnType<typeof picky>>["asset"] & {
        setRefusesZero: (refuses: boolean) => Promise<unknown>;
      };
      await particular.setRefusesZero(refusesZero);
      await w.deposit(alice, 1000n * USD);
      for (let round = 0; round < 2; round++) {
        await w.setPrice(0, 10_000n, 10_200n); // each subscription issues more
        await vault.subscribe(classes[0]!, 100n * USD);
        await w.buy(0, 100n * USD);
        await w.buy(0, 50n * USD, 40n * USD); // at less than its most
        await w.sell(0, 100n * USD, 100n * USD);
      }
      expect(await asset.allowance(vault, exchange)).to.equal(0n);
      expect(await asset.allowance(vault, funds[0])).to.equal(0n);
      expect(await classes[0]!.allowance(vault, exchange)).to.equal(0n);
      expect(await classes[0]!.balanceOf(vault)).to.equal(300n * USD);
      expect(await asset.balanceOf(admin)).to.be.above(0n);
    });
  }

  it("that refuses one of 0: shares that cost nothing need none", async () => {
    const { vault, asset, classes, deposit, buy, alice } = await networkHelpers.loadFixture(picky);
    await asset.getFunction("setRefusesZero")(true);
    await deposit(alice, 1000n * USD);
    await buy(0, 100n * USD, 0n);
    expect((await vault.holdingOf(classes[0]!)).shares).to.equal(100n * USD);
    expect(await vault.cashAssets()).to.equal(1000n * USD);
  });
});
