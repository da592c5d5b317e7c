import { expect } from "chai";
import { A, enforcementWorld, LOT_1, LOT_2 } from "../../contracts/enforcementWorld.ts";
import { at, FOREVER } from "../../contracts/facilityWorld.ts";

// Nobody may profit by entering the vault just before a call premium is paid. The premium accrues to the class over the
// year before the facility is callable, so a newcomer pays for what has accrued.

const CALLABLE_AT = at("2027-02-10");
const YEAR = 365 * 86_400;

/** The vault holds half of the senior class, bought with Carol's deposit. A new facility has raised the call price. */
async function callable() {
  const w = await enforcementWorld();
  const { ethers, networkHelpers, asset, gate, facility, tokens, appraisal, unit, alice, bob, carol } = w;
  await w.perform();
  await w.deposit(100_000n * unit);
  await w.distributeAt(0);
  const authority = await w.manager.getAddress();
  const valuation = await ethers.deployContract("MockValuation");
  const exchange = await ethers.deployContract("MockExchange");
  const Holdings = await (await ethers.deployContract("Holdings")).getAddress();
  const settings = { name: "Income", symbol: "INC", asset, gate, valuation, exchange };
  const vault = await ethers.deployContract(
    "IncomeVault",
    [authority, { ...settings, maxDiscountBps: 100, maxDailyLossBps: 200 }],
    { libraries: { Holdings } },
  );
  await gate.listHolder(vault, true);
  const value = async () => {
    const owed = await facility.owedAssets(A);
    await valuation.setAssets(facility, A, owed, owed);
  };
  await value();
  await vault.list(facility, A, 10_000_000n * unit);
  for (const who of [bob, carol]) await asset.connect(who).approve(vault, ethers.MaxUint256);
  await vault.connect(carol).deposit(400_000n * unit, carol);
  await tokens[A]!.connect(alice).approve(exchange, ethers.MaxUint256);
  const shares = (await tokens[A]!.totalSupply()) / 2n;
  const price = (await facility.owedAssets(A)) / 2n - unit; // within the value of some seconds before
  const order = {
    maker: alice.address,
    taker: ethers.ZeroAddress,
    shareToken: await tokens[A]!.getAddress(),
    asset: await asset.getAddress(),
    isSell: true,
    shares,
    assets: price,
    maxAccruedAssets: 0n,
    maxFeeBps: 0n,
    expiresAt: BigInt(FOREVER),
    nonce: 0n,
    salt: ethers.ZeroHash,
  };
  await vault.buy(order, "0x", shares, price);
  const next = await w.funded({ raiseUntilAt: at("2027-02-20"), firstPaymentAt: at("2027-03-31") });
  await next.startFunding();
  await networkHelpers.time.increaseTo(CALLABLE_AT + 60);
  await appraisal.setValue(facility, {
    valueAssets: 0n,
    hardwareAssets: 0n,
    computedAt: CALLABLE_AT,
    maxAgeSec: YEAR,
  });
  const call = async () => {
    const total = (await facility.redemptionAssets()) + 100n * unit; // a minute's interest more
    const second = 390_000n * unit;
    await next.connect(w.sponsor).refinance(facility, [
      { lotId: LOT_2, assets: second },
      { lotId: LOT_1, assets: total - second },
    ]);
  };
  return { ...w, vault, valuation, value, call, shares };
}

describe("Findings: the premium of a call", () => {
  it("does not go to a depositor who enters just before the call and leaves after it", async () => {
    const w = await callable();
    const { vault, valuation, facility, tokens, networkHelpers, unit, bob, carol } = w;
    await w.value();
    const paid = 30_000_000n * unit;
    const held = await vault.convertToAssets(await vault.balanceOf(carol));
    await vault.connect(bob).deposit(paid, bob);
    await w.call();
    await valuation.setAssets(facility, A, 0n, 0n);
    await vault.claimIncome(tokens[A]!);
    await vault.connect(bob).requestRedeem(await vault.balanceOf(bob), bob, bob);
    await networkHelpers.time.increase(3600);
    await vault.fulfil();
    expect(await vault.maxWithdraw(bob), `paid ${paid}`).to.be.at.most(paid + 10n * unit);
    // The premium goes to the depositor who stayed.
    const premium = (await vault.convertToAssets(await vault.balanceOf(carol))) - held;
    expect(premium).to.be.above(1000n * unit);
  });

  it("counts as lost when the allocator sells the class at par before the call", async () => {
    const w = await callable();
    const { ethers, vault, facility, tokens, asset, bob, shares, unit } = w;
    await w.value();
    const assets = (await facility.owedAssets(A)) / 2n + unit;
    await asset.connect(bob).approve(await vault.exchange(), assets);
    const order = {
      maker: bob.address,
      taker: ethers.ZeroAddress,
      shareToken: tokens[A]!,
      asset,
      isSell: false,
      shares,
      assets,
      maxAccruedAssets: 0n,
      maxFeeBps: 0n,
      expiresAt: FOREVER,
      nonce: 0n,
      salt: ethers.ZeroHash,
    };
    const premiumAssets = (await facility.callPremiumAssets(A)) / 2n;
    const limitAssets = (await vault.totalAssets()) / 50n;
    // Without the premium, this price would be within the day's limit.
    const cheap = { ...order, assets: assets - limitAssets + premiumAssets / 2n };
    await w.valuation.setAssets(facility, A, cheap.assets * 2n, assets * 2n);
    await expect(vault.sell(cheap, "0x", shares, 0)).to.be.revertedWithCustomError(vault, "Vault_DailyLossExceeded");
    await vault.sell(order, "0x", shares, 0);
  });

  it("accrues by the second over the year before the call", async () => {
    const w = await enforcementWorld();
    const { networkHelpers, unit, alice, bob, carol } = w;
    const callableAt = at("2029-02-10");
    const later = await w.created({ callableAt, raiseUntilAt: at("2027-02-20"), firstPaymentAt: at("2027-03-31") });
    for (const [i, who] of [alice, bob, carol].entries()) {
      await w.asset.connect(who).approve(later, w.ethers.MaxUint256);
      await later.connect(who).subscribe(i, w.dealSettings.classes[i]!.terms.targetAssets);
    }
    const { targetAssets, callPremiumBps } = w.dealSettings.classes[A]!.terms;
    const full = (targetAssets * BigInt(callPremiumBps)) / 10_000n;
    expect(full).to.be.above(unit);
    for (const [timeAt, part] of [
      [callableAt - YEAR, 0n],
      [callableAt - YEAR / 2, full / 2n],
      [callableAt, full],
      [callableAt + YEAR, full],
    ] as const) {
      await networkHelpers.time.increaseTo(timeAt);
      expect(await later.callPremiumAssets(A), String(timeAt)).to.be.within(part, part + 1n);
    }
  });
});
