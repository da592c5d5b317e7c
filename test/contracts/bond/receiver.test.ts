import { expect } from "chai";
import { deployBonds, ethers, networkHelpers } from "../bondsWorld.ts";

describe("Bonds.receiverOf", () => {
  it("is the treasury for a facility in another token, which could not book the money", async () => {
    const w = await networkHelpers.loadFixture(deployBonds);
    const facility = await ethers.deployContract("MockSeams", [await ethers.deployContract("MockToken", [6])]);
    expect(await w.bonds.receiverOf(facility)).to.equal(w.treasury);
    await w.bonds.connect(w.operator).post(w.lotBond, 1000n);
    await w.slash(200n, { injured: await facility.getAddress() });
    await expect(w.bonds.claim(facility)).to.changeTokenBalances(ethers, w.coin, [w.treasury, facility], [180n, 0n]);
  });

  it("is the account itself for every other one", async () => {
    const w = await networkHelpers.loadFixture(deployBonds);
    const other = await ethers.deployContract("MockToken", [6]);
    const accounts = {
      "a wallet": w.injured,
      "a contract that names no token": other,
      "a facility in the bonds' token": await ethers.deployContract("MockSeams", [w.coin]),
      "a facility that names the zero address": await ethers.deployContract("MockSeams", [ethers.ZeroAddress]),
      "a vault in another token, which has no classes": await ethers.deployContract("MockShare", [other, 6]),
    };
    for (const [name, account] of Object.entries(accounts))
      expect(await w.bonds.receiverOf(account), name).to.equal(account);
  });

  it("is refused if the question runs out of gas, so that a caller cannot choose the receiver", async () => {
    const w = await networkHelpers.loadFixture(deployBonds);
    await networkHelpers.setCode(w.injured.address, "0x5b5f56"); // an endless loop
    await expect(w.bonds.receiverOf(w.injured, { gasLimit: 500_000 }))
      .to.be.revertedWithCustomError(w.bonds, "Bonds_NoAnswer")
      .withArgs(w.injured);
  });
});
