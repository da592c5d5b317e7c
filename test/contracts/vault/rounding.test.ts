import { expect } from "chai";
import { down, up } from "../remainder.ts";
import { deployWorld, ethers, HOUR, networkHelpers } from "../vaultWorld.ts";

const MILLION = 10n ** 6n;
const CLASS_SHARES = 10n ** 12n;
// The class's values for each of its shares: 0.87 and 0.99, and a little more.
const [EXIT, ENTRY] = [870_000_000_007n, 990_000_000_001n];
const HELD = 701n;
const CASH = 308n;
const exitAssets = CASH + down(HELD * EXIT, CLASS_SHARES);
const entryAssets = CASH + down(HELD * ENTRY, CLASS_SHARES);
// The price of a share: so many assets for so many shares, each with the virtual ones.
const [EXIT_PRICE, ENTRY_PRICE, SHARES] = [exitAssets + 1n, entryAssets + 1n, 1010n * MILLION];

/** Alice has deposited 601 and Bob 408, of which 701 are in a class that fell since. */
async function deployOdd() {
  const world = await deployWorld();
  const { alice, bob, deposit, buy, valuation, funds } = world;
  await deposit(alice, 601n);
  await deposit(bob, 408n);
  await buy(0, HELD);
  await valuation.setAssets(funds[0], 0, EXIT, ENTRY);
  return world;
}

/** Exit is 8.4 % below entry, so a batch is filled after seven steps. */
async function takeSteps({ vault, pass }: Awaited<ReturnType<typeof deployOdd>>) {
  for (let day = 0; day < 7; day++) {
    await pass(24 * HOUR);
    await expect(vault.fulfil()).to.emit(vault, "BatchStepped");
  }
}

describe("IncomeVault: rounding", () => {
  it("shares and assets are worth what is rounded down; only a mint costs what is rounded up", async () => {
    const { vault } = await networkHelpers.loadFixture(deployOdd);
    expect([await vault.totalAssets(), await vault.entryAssets()]).to.deep.equal([exitAssets, entryAssets]);
    expect(await vault.convertToAssets(7_777_777n)).to.equal(down(7_777_777n * EXIT_PRICE, SHARES));
    expect(await vault.convertToShares(13n)).to.equal(down(13n * SHARES, EXIT_PRICE));
    expect(await vault.previewDeposit(13n)).to.equal(down(13n * SHARES, ENTRY_PRICE));
    expect(await vault.previewMint(7_777_777n)).to.equal(up(7_777_777n * ENTRY_PRICE, SHARES));
  });

  it("depositors pay for the premium of a call, rounded up", async () => {
    const { vault, funds } = await networkHelpers.loadFixture(deployOdd);
    const premium = 30_000_000_001n;
    // From now on the facility returns this number whatever it is asked.
    const code = ethers.concat(["0x7f", ethers.toBeHex(premium, 32), "0x5f5260205ff3"]);
    await networkHelpers.setCode(await funds[0].getAddress(), code);
    expect(await vault.entryAssets()).to.equal(entryAssets + up(HELD * premium, CLASS_SHARES));
    expect(await vault.leastTotalAssets(), "has no premium").to.equal(up(entryAssets * 9_800n, 10_000n));
  });

  it("senior classes may lack 2 % of the entry value, rounded down", async () => {
    const { vault, alice, funds } = await networkHelpers.loadFixture(deployOdd);
    // The facility returns this number as the class's claim, as its premium and as the count of classes.
    const code = ethers.concat(["0x7f", ethers.toBeHex(ENTRY, 32), "0x5f5260205ff3"]);
    await networkHelpers.setCode(await funds[0].getAddress(), code);
    await expect(vault.connect(alice).deposit(13n, alice))
      .to.be.revertedWithCustomError(vault, "Vault_SeniorsShort")
      .withArgs(entryAssets - exitAssets, down((await vault.entryAssets()) * 200n, 10_000n));
  });

  it("the room for deposits is rounded down, in assets after a loss and in shares after a gain", async () => {
    const { vault, alice, buy, valuation, funds } = await networkHelpers.loadFixture(deployOdd);
    await buy(0, 299n, 280n);
    const [cash, held] = [CASH - 280n, HELD + 299n];
    const [mostAssets, mostShares] = [2n ** 104n - cash, 2n ** 128n - 1n - 1009n * MILLION];
    await valuation.setAssets(funds[0], 0, 0n, 0n);
    expect(await vault.maxDeposit(alice)).to.equal(down(mostShares * (cash + 1n), SHARES));
    await valuation.setAssets(funds[0], 0, 2n * CLASS_SHARES, 2n * CLASS_SHARES);
    expect(await vault.maxMint(alice)).to.equal(down(mostAssets * SHARES, cash + 2n * held + 1n));
  });

  it("a purchase costs at most the entry value, rounded down", async () => {
    const { exchange, buy } = await networkHelpers.loadFixture(deployOdd);
    const most = down(101n * ENTRY, CLASS_SHARES);
    await expect(buy(0, 101n, most + 1n))
      .to.be.revertedWithCustomError(exchange, "MockExchange_Limit")
      .withArgs(most + 1n, most);
  });

  it("a purchase loses its price less the exit value, which is rounded down", async () => {
    const { vault, buy } = await networkHelpers.loadFixture(deployOdd);
    await expect(buy(0, 299n, 290n))
      .to.be.revertedWithCustomError(vault, "Vault_DailyLossExceeded")
      .withArgs(290n - down(299n * EXIT, CLASS_SHARES), down(exitAssets * 300n, 10_000n));
  });

  it("a sale brings at least the exit value less the discount, both rounded up", async () => {
    const { exchange, sell } = await networkHelpers.loadFixture(deployOdd);
    const least = up(up(HELD * EXIT, CLASS_SHARES) * 9_800n, 10_000n);
    await expect(sell(0, HELD, least - 1n))
      .to.be.revertedWithCustomError(exchange, "MockExchange_Limit")
      .withArgs(least - 1n, least);
  });

  it("the loss of a day's sales is at most 3 % of the exit value, rounded down", async () => {
    const { vault, sell } = await networkHelpers.loadFixture(deployOdd);
    await expect(sell(0, HELD, 600n))
      .to.be.revertedWithCustomError(vault, "Vault_DailyLossExceeded")
      .withArgs(down(HELD * ENTRY, CLASS_SHARES) - 600n, down(exitAssets * 300n, 10_000n));
  });

  it("a new day for losses begins at midnight, to the second", async () => {
    const { vault, sell } = await networkHelpers.loadFixture(deployOdd);
    const midnight = (Math.floor((await networkHelpers.time.latest()) / 86_400) + 1) * 86_400;
    // Each sale loses 148 - 129 = 19 of the 27 that a day may.
    await networkHelpers.time.setNextBlockTimestamp(midnight - 2);
    await sell(0, 150n, 129n);
    await networkHelpers.time.setNextBlockTimestamp(midnight - 1);
    await expect(sell(0, 150n, 129n))
      .to.be.revertedWithCustomError(vault, "Vault_DailyLossExceeded")
      .withArgs(38n, 27n);
    await networkHelpers.time.setNextBlockTimestamp(midnight);
    await sell(0, 150n, 129n);
  });

  it("a whole batch is filled with its value, rounded down, and so are claims of it", async () => {
    const world = await networkHelpers.loadFixture(deployOdd);
    const { vault, alice, request } = world;
    const shares = 100_000_007n;
    const assets = down(shares * EXIT_PRICE, SHARES);
    await request(alice, shares);
    await takeSteps(world);
    await expect(vault.fulfil()).to.emit(vault, "Fulfilled").withArgs(1n, shares, assets, true);
    // The assets of each share were rounded down first.
    const claimable = down(shares * down(assets * 10n ** 27n, shares), 10n ** 27n);
    expect(claimable).to.equal(assets - 1n);
    expect(await vault.maxWithdraw(alice)).to.equal(claimable);
    const own = vault.connect(alice);
    expect(await own.redeem.staticCall(33_333_333n, alice, alice)).to.equal(down(claimable * 33_333_333n, shares));
    expect(await own.withdraw.staticCall(13n, alice, alice)).to.equal(up(shares * 13n, claimable));
  });

  it("a batch that the cash does not cover is filled in part, every figure rounded down", async () => {
    const world = await networkHelpers.loadFixture(deployOdd);
    const { vault, alice, bob, request } = world;
    const RAY = 10n ** 27n;
    const [own, others] = [601n * MILLION, 200_000_007n];
    await request(alice);
    await request(bob, others);
    await takeSteps(world);
    const affordable = down(CASH * SHARES, EXIT_PRICE);
    const filled = down(affordable * RAY, own + others);
    const burnt = down((own + others) * filled, RAY);
    expect(burnt).to.equal(affordable - 1n);
    await expect(vault.fulfil())
      .to.emit(vault, "Fulfilled")
      .withArgs(1n, burnt, down(burnt * EXIT_PRICE, SHARES), false);
    expect(await vault.pendingRedeemRequest(1n, alice)).to.equal(down(own * (RAY - filled), RAY));
  });
});
