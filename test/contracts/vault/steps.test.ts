import { expect } from "chai";
import { neededStepCount } from "../../../server/model/batch.ts";
import { USD } from "../facilityWorld.ts";
import { deposited, HOUR, MAX_DISCOUNT_BPS, networkHelpers, SHARES } from "../vaultWorld.ts";

const DAY = 24 * HOUR;

/** Half of the vault's 1,000 is in a class whose exit price fell by a tenth: exit is 5 % below entry. Carol waits. */
async function dipped() {
  const world = await deposited();
  await world.buy(0, 500n * USD);
  await world.setPrice(0, 9_000n, 10_000n);
  await world.request(world.carol);
  await world.pass(HOUR);
  return world;
}

describe("IncomeVault's steps", () => {
  it("fill a batch once exit reaches entry less the discount and a per cent each", async () => {
    const { vault, carol, pass } = await networkHelpers.loadFixture(dipped);
    for (const stepCount of [0n, 1n, 2n]) {
      const leastAssets = await vault.leastTotalAssets();
      expect(leastAssets).to.equal((980n - 10n * stepCount) * USD);
      const limit = { exitAssets: 950n * USD, leastAssets, maxDiscountBps: MAX_DISCOUNT_BPS, stepCount };
      expect(neededStepCount(limit)).to.equal(3n);
      if (stepCount > 0n) await pass(DAY);
      expect(await vault.fulfil.staticCall()).to.deep.equal([1n, 0n, 0n]);
      await expect(vault.fulfil())
        .to.emit(vault, "BatchStepped")
        .withArgs(1n, stepCount + 1n);
      expect(await vault.maxWithdraw(carol)).to.equal(0n);
    }
    await vault.fulfil();
    expect(await vault.maxWithdraw(carol)).to.equal(95n * USD);
  });

  it("go on while exit lacks less than a basis point", async () => {
    const { vault, pass, setPrice } = await networkHelpers.loadFixture(dipped);
    await setPrice(0, 8_999n, 10_000n); // exit is 5.005 % below entry
    for (const stepCount of [1n, 2n, 3n, 4n]) {
      await pass(DAY);
      await expect(vault.fulfil()).to.emit(vault, "BatchStepped").withArgs(1n, stepCount);
    }
    await expect(vault.fulfil()).to.emit(vault, "Fulfilled");
  });

  it("round the least value up", async () => {
    const { vault, deposit, alice } = await networkHelpers.loadFixture(dipped);
    await deposit(alice, 1n);
    expect(await vault.leastTotalAssets()).to.equal(980n * USD + 1n);
  });

  it("are taken one a day, however long nobody took one", async () => {
    const { vault, pass } = await networkHelpers.loadFixture(dipped);
    await pass(30 * DAY);
    await vault.fulfil();
    const { stepCount, steppedAt } = await vault.batchSteps(1);
    expect([stepCount, steppedAt]).to.deep.equal([1n, await networkHelpers.time.latest()]);
    const nextAt = steppedAt + BigInt(DAY);
    await networkHelpers.time.setNextBlockTimestamp(nextAt - 1n);
    await expect(vault.fulfil())
      .to.be.revertedWithCustomError(vault, "Vault_ExitTooLow")
      .withArgs(1n, 950n * USD, 970n * USD, nextAt);
    await networkHelpers.time.setNextBlockTimestamp(nextAt);
    await expect(vault.fulfil()).to.emit(vault, "BatchStepped").withArgs(1n, 2n);
  });

  it("are not taken without a usable value, without requests, or in a batch's first hour", async () => {
    const { vault, carol, bob, hold, pass, request } = await networkHelpers.loadFixture(dipped);
    await hold(0);
    await expect(vault.fulfil()).to.be.revertedWithCustomError(vault, "Vault_StaleValue");
    await pass(HOUR);
    await vault.connect(carol).cancelRedeemRequest(1, carol);
    await expect(vault.fulfil()).to.be.revertedWithCustomError(vault, "Vault_NothingRequested");
    await request(bob);
    await expect(vault.fulfil()).to.be.revertedWithCustomError(vault, "Vault_BatchOpen");
  });

  it("close their batch, so that a later request does not inherit them", async () => {
    const { vault, bob, pass, request } = await networkHelpers.loadFixture(dipped);
    await vault.fulfil();
    expect(await request(bob)).to.equal(2n);
    for (let day = 0; day < 2; day++) {
      await pass(DAY);
      await vault.fulfil();
    }
    await expect(vault.fulfil()).to.emit(vault, "Fulfilled");
    expect((await vault.batchSteps(2)).stepCount).to.equal(2n);
    await expect(vault.fulfil()).to.be.revertedWithCustomError(vault, "Vault_ExitTooLow");
    expect(await vault.maxWithdraw(bob)).to.equal(0n);
  });

  it("count for every batch that waits, so that a tiny request delays nobody", async () => {
    const { vault, alice, bob, carol, pass, request } = await networkHelpers.loadFixture(dipped);
    await vault.connect(carol).cancelRedeemRequest(1, carol);
    await request(alice, 1n);
    await pass(HOUR);
    await vault.fulfil();
    await request(bob);
    for (let day = 0; day < 3; day++) {
      await pass(DAY);
      await vault.fulfil();
    }
    await vault.fulfil();
    expect(await vault.maxWithdraw(bob)).to.equal(285n * USD);
  });

  it("skip batches in the middle that all have left", async () => {
    const { vault, alice, bob, pass, request, setPrice } = await networkHelpers.loadFixture(dipped);
    await vault.fulfil();
    await request(bob);
    await pass(DAY);
    await vault.fulfil();
    expect(await request(alice, USD * SHARES)).to.equal(3n);
    await vault.connect(bob).cancelRedeemRequest(2, bob);
    await setPrice(0, 10_000n);
    await pass(HOUR);
    await expect(vault.fulfil())
      .to.emit(vault, "Fulfilled")
      .withArgs(1n, 100n * USD * SHARES, 100n * USD, true);
    expect(await vault.batchIds()).to.deep.equal([3n, 4n]);
    await vault.fulfil();
    expect(await vault.maxWithdraw(alice)).to.equal(USD);
  });

  it("are void once exit has recovered, also while the batch waits for cash", async () => {
    const { vault, carol, buy, sell, setPrice, request, pass } = await networkHelpers.loadFixture(deposited);
    await buy(0, 1_000n * USD);
    await setPrice(0, 9_500n, 10_000n);
    await request(carol);
    for (let day = 0; day < 3; day++) {
      await pass(DAY);
      await vault.fulfil();
    }
    await expect(vault.fulfil()).to.be.revertedWithCustomError(vault, "Vault_NotEnoughCash");
    await setPrice(0, 9_700n, 10_000n);
    await expect(vault.fulfil()).to.emit(vault, "BatchStepped").withArgs(1n, 1n);
    await sell(0, 100n * USD, 100n * USD);
    await setPrice(0, 9_500n, 10_000n);
    await expect(vault.fulfil()).to.be.revertedWithCustomError(vault, "Vault_ExitTooLow");
  });

  it("let a redeemer cancel; a closed batch that all have left blocks nobody", async () => {
    const { vault, bob, carol, pass, request, setPrice } = await networkHelpers.loadFixture(dipped);
    await vault.fulfil();
    await request(bob);
    await vault.connect(carol).cancelRedeemRequest(1, carol);
    await vault.connect(carol).claimCancelRedeemRequest(1, carol, carol);
    expect(await vault.balanceOf(carol)).to.equal(100n * USD * SHARES);
    await setPrice(0, 10_000n);
    await pass(HOUR);
    await vault.fulfil();
    expect(await vault.maxWithdraw(bob)).to.equal(300n * USD);
  });
});

describe("IncomeVault's purchases", () => {
  it("count what they cost above the exit value toward the daily loss, together with sales", async () => {
    const { vault, buy, sell, setPrice, pass } = await networkHelpers.loadFixture(deposited);
    await setPrice(0, 9_000n, 10_000n);
    await expect(buy(0, 300n * USD + 10n))
      .to.be.revertedWithCustomError(vault, "Vault_DailyLossExceeded")
      .withArgs(30n * USD + 1n, 30n * USD);
    await buy(0, 200n * USD);
    await expect(sell(0, 100n * USD, 90n * USD))
      .to.be.revertedWithCustomError(vault, "Vault_DailyLossExceeded")
      .withArgs(30n * USD, 29_400_000n);
    await buy(0, 100n * USD, 80n * USD); // a gain offsets nothing
    await expect(buy(0, 100n * USD)).to.be.revertedWithCustomError(vault, "Vault_DailyLossExceeded");
    await pass(DAY);
    await buy(0, 100n * USD);
  });
});
