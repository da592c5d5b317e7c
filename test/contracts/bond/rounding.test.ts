import { expect } from "chai";
import * as world from "../bondsWorld.ts";

const { ethers, networkHelpers } = world;

describe("Bonds: rounding", () => {
  it("posting rounds the shares down, and withdrawing rounds them up", async () => {
    const { bonds, coin, lotBond, operator, stranger, slash } = await networkHelpers.loadFixture(world.deployBonds);
    const [own, other] = [bonds.connect(operator), bonds.connect(stranger)];
    const stakeOf = async (owner: typeof operator) => (await bonds.stakeOf(lotBond, owner)).slice(0, 2);
    await own.post(lotBond, 1000n);
    await slash(300n); // leaves 700 for 1,000 shares

    // 13 · 1000 ÷ 700 = 18.57
    await expect(other.post(lotBond, 13n)).to.emit(bonds, "Posted").withArgs(lotBond, stranger.address, 13n, 18n);
    // 1000 · 713 ÷ 1018 = 700.39 and 18 · 713 ÷ 1018 = 12.61
    expect([await stakeOf(operator), await stakeOf(stranger)]).to.deep.equal([
      [700n, 0n],
      [12n, 0n],
    ]);

    // 100 · 1018 ÷ 713 = 142.78
    await own.startUnbonding(lotBond, 100n);
    expect((await bonds.bonds(lotBond)).unbondingShares).to.equal(143n);
    // 857 · 713 ÷ 1018 = 600.23, 143 · 713 ÷ 1018 = 100.16 and 875 · 713 ÷ 1018 = 612.84
    expect(await stakeOf(operator)).to.deep.equal([600n, 100n]);
    expect(await bonds.standingAssets(lotBond)).to.equal(612n);

    await networkHelpers.time.increase(world.UNBONDING_SEC);
    await expect(own.withdraw(lotBond, operator)).to.changeTokenBalance(ethers, coin, operator, 100n);
  });
});
