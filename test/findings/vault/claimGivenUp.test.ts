import { expect } from "chai";
import { MaxUint256 } from "ethers";
import { capitalFixture } from "../../contracts/capitalFixture.ts";
import { A, DAY, UNIT } from "../../contracts/capitalStage.ts";

// A claim on a closed facility can still be paid. The vault once stopped counting it when its class was closed, so
// whoever deposited before the class was listed again took the money, and a waiting redeemer lost it.

/** The vault holds 150,000 of a class whose facility has closed with a loss. `cover` pays that loss. */
async function closedWithLoss() {
  const w = await capitalFixture();
  const { facility, tokens } = w.deal2;
  const token = tokens[A]!;
  const { time } = w.networkHelpers;
  await w.buy(w.bob, token, 100_000n * UNIT, 100_000n * UNIT);
  await time.increaseTo(await facility.nextPaymentAt());
  await facility.distribute();
  await time.increase(6 * DAY);
  await facility.declareInterestDefault(A);
  await facility.startAuction(3);
  await time.increase(8 * DAY);
  await facility.connect(w.dave).buy(3, 250_000n * UNIT);
  w.lotIds[1]!.length = 0;
  await facility.close();
  await w.fixYesterday(200);
  await w.appraise();
  await w.vault.claimIncome(token);
  const cover = async () => {
    await w.asset.mint(facility, await facility.seniorLossAssets());
    await facility.sync();
  };
  return { ...w, token, cover };
}

describe("Findings: the vault's claim on a closed facility", () => {
  it("pays nothing to somebody who deposits after closeClass", async () => {
    const { vault, erin, token, cover, refresh } = await closedWithLoss();
    await vault.closeClass(token);
    const paid = 2_000_000n * UNIT;
    const deposit = () => vault.connect(erin).deposit(paid, erin);
    await expect(deposit()).to.be.revertedWithCustomError(vault, "Vault_SeniorsShort");
    await cover();
    await deposit();
    await vault.claimIncome(token);
    await vault.connect(erin).requestRedeem(await vault.balanceOf(erin), erin, erin);
    await refresh();
    await vault.fulfil();
    expect(await vault.maxWithdraw(erin)).to.be.closeTo(paid, UNIT);
    await expect(vault.closeClass(token)).to.emit(vault, "ClassClosed");
    await expect(vault.offeredAssets(token)).to.be.revertedWithCustomError(vault, "Vault_NotOffered");
  });

  it("keeps a waiting redeemer's steps, and its part of the payment", async () => {
    const { vault, carol, token, cover, refresh } = await closedWithLoss();
    await vault.connect(carol).requestRedeem(await vault.balanceOf(carol), carol, carol);
    await refresh();
    await vault.fulfil();
    await vault.closeClass(token);
    await expect(vault.fulfil()).to.be.revertedWithCustomError(vault, "Vault_ExitTooLow");
    await cover();
    await vault.claimIncome(token);
    await vault.fulfil();
    expect(await vault.maxWithdraw(carol)).to.be.above(100_000n * UNIT);
  });

  it("keeps the money that waits in the facility when somebody buys it", async () => {
    const { vault, markets, asset, dave, token, deal2, networkHelpers } = await closedWithLoss();
    const claim = await vault.shortAssets();
    await vault.closeClass(token);
    await networkHelpers.time.increase(20 * DAY);
    await asset.mint(deal2.facility, await deal2.facility.seniorLossAssets());
    await asset.connect(dave).approve(vault, claim);
    const seenRay = (await token.principalPerShareRay()) + (await token.interestPerShareRay());
    await expect(vault.connect(dave).buyClaim(token, claim, seenRay)).to.be.revertedWithCustomError(
      markets,
      "Shares_PaidSince",
    );
    await vault.connect(dave).buyClaim(token, claim, MaxUint256);
    expect(await token.claimableAssets(vault)).to.be.closeTo(claim, UNIT);
  });

  it("is sold to anyone at a falling price, which the holders get in its place", async () => {
    const { vault, asset, dave, mallory, token, cover, networkHelpers } = await closedWithLoss();
    const buyer = vault.connect(dave);
    await expect(buyer.buyClaim(token, 0, MaxUint256)).to.be.revertedWithCustomError(vault, "Vault_NotOffered");
    const [claim, shares, cash] = [await vault.shortAssets(), 150_000n * UNIT, await vault.cashAssets()];
    await expect(vault.closeClass(token)).to.emit(vault, "ClaimOffered").withArgs(token, shares, claim);
    const offeredAt = await networkHelpers.time.latest();
    expect(await vault.offeredAssets(token)).to.equal(claim);
    await expect(vault.closeClass(token)).to.be.revertedWithCustomError(vault, "Vault_StillHeld");
    await asset.mint(mallory, claim);
    for (const who of [dave, mallory]) await asset.connect(who).approve(vault, claim);
    await expect(vault.connect(mallory).buyClaim(token, claim, MaxUint256)).to.be.revertedWithCustomError(
      token,
      "ERC7943CannotReceive",
    );
    const half = (claim + 1n) / 2n;
    await expect(buyer.buyClaim(token, half, MaxUint256)).to.be.revertedWithCustomError(vault, "Vault_PriceAbove");

    await networkHelpers.time.setNextBlockTimestamp(offeredAt + 15 * DAY);
    await expect(buyer.buyClaim(token, half, MaxUint256))
      .to.emit(vault, "ClassSold")
      .withArgs(token, shares, half);
    expect([await vault.cashAssets(), await token.balanceOf(vault)]).to.deep.equal([cash + half, 0n]);
    await expect(buyer.buyClaim(token, half, MaxUint256)).to.be.revertedWithCustomError(vault, "Vault_NotOffered");
    await cover();
    expect(await token.claimableAssets(vault)).to.equal(0n);
    await expect(vault.closeClass(token)).to.emit(vault, "ClassClosed");
  });
});
