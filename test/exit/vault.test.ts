import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { Wallet } from "ethers";

import { openClosing } from "../../server/base/closing.ts";
import { send, sendAppraisal } from "../../server/protocol/contracts.ts";
import type { Vault } from "../../server/protocol/currencies.ts";
import { fund } from "../../world/seed.ts";
import { at, USD } from "../contracts/facilityWorld.ts";
import { DEPOSIT_ASSETS, openOlderVault, type WithVault } from "./olderVault.ts";

const HOUR = 3600;

describe("leaving the vault of an older deployment, with no keeper", function () {
  this.timeout(300_000);
  const closing = openClosing();
  let w: WithVault;
  let saver: Wallet;
  let vault: Vault;
  before(async () => {
    w = await openOlderVault(closing);
    ({ saver } = w.cast);
    vault = w.vaultOf(saver);
  });
  beforeEach(() => w.reset());
  after(() => closing.close());

  const exit = (line: string, code = 0, by = saver) => w.run(by, `exit ${line} --yes`, code);
  const show = (flags = "") => w.run(saver, `exit show --account ${saver.address}${flags}`);

  it("gets the cash while values are fresh, and the rest after the lots are sold, also from a paused vault", async () => {
    const [fixed, metered] = w.cast.lessees as [Wallet, Wallet];
    const { equity, admin } = w.cast;
    await send(w.vaultOf(admin).pause());
    await w.give(metered, 10n * USD, w.deployment.addresses.leases);
    await send(w.as(metered).leases.prepay(2, 10n * USD));
    const hadAssets = await w.cashOf(saver);
    expect(await exit("redeem", 1)).to.include("Vault_BatchOpen");
    expect(await show()).to.include("vault, requests");
    await w.wait(2 * HOUR);
    expect(await exit("redeem", 1)).to.include("Vault_NotEnoughCash");
    expect((await w.cashOf(saver)) - hadAssets).to.be.above(99n * USD);
    await w.reach(at("2026-05-20"));
    expect(await exit("redeem", 1)).to.include("Vault_StaleValue");
    await w.reach(at("2026-05-30"));
    expect(await exit("wind-up", 1)).to.include("Lot 2 waits for a buyer");
    for (const wallet of [equity, fixed]) await w.give(wallet, w.costAssets);
    for (const lotId of [1, 2]) await exit(`buy --lot ${lotId}`, 0, equity);
    await exit("settle", 0, fixed);
    await exit("wind-up");
    await exit("redeem");
    expect((await w.cashOf(saver)) - hadAssets).to.be.above(DEPOSIT_ASSETS);
    expect(await show()).not.to.include("vault");
  });

  it("takes a filled request's money, and asks again for the shares of a cancelled one", async () => {
    const shares = await vault.balanceOf(saver);
    await send(vault.requestRedeem(shares / 100n, saver, saver));
    await w.wait(HOUR);
    await send(vault.fulfil());
    await send(vault.requestRedeem(await vault.balanceOf(saver), saver, saver));
    await send(vault.cancelRedeemRequest(2, saver));
    expect(await show()).to.match(/vault, shares, at their last value: 1,?0\d\d\.\d\d\nvault, ready to take: 1\d\./);
    const [readyAssets, hadAssets] = [await vault.maxWithdraw(saver), await w.cashOf(saver)];
    await exit("redeem", 1);
    expect((await w.cashOf(saver)) - hadAssets).to.equal(readyAssets);
    expect(await vault.pendingShares()).to.equal(shares - shares / 100n);
  });

  it("warns of a low value, takes a step, and takes the request back with --cancel", async () => {
    const { valuation, registry } = w.contracts;
    const { timestamp: asOfAt } = (await w.provider.getBlock("latest"))!;
    for (const { address } of w.cast.lessees)
      await send(valuation.rate(address, { asOfAt, maxAgeSec: 0, lesseeBucket: 0 }));
    for (const lotId of [1n, 2n]) await send(registry.revokeAttestation(lotId, 1));
    await sendAppraisal(valuation, w.place.address, [1n, 2n]);
    const shares = await vault.balanceOf(saver);
    expect(await exit("redeem", 1)).to.include("Anyone can have your request paid at the low value");
    await w.wait(HOUR);
    expect(await exit("redeem", 1)).to.match(/one per cent less[^]*exit redeem --cancel[^]*Vault_ExitTooLow/);
    expect((await vault.batchSteps(1)).stepCount).to.equal(1n);
    await exit("redeem --cancel");
    expect([await vault.balanceOf(saver), await vault.pendingShares()]).to.deep.equal([shares, 0n]);
    expect(await exit("redeem --cancel")).to.include("nothing to do");
  });

  it("lets any key have the request of a Safe paid, and leaves the money to the Safe", async () => {
    await send(vault.requestRedeem((await vault.balanceOf(saver)) / 100n, saver, saver));
    await w.wait(2 * HOUR);
    expect(await exit(`redeem --as ${saver.address} --safe-file safe.json`, 1)).to.include(`--for ${saver.address}`);
    await exit(`redeem --for ${saver.address}`, 1, w.holder);
    expect(await vault.maxWithdraw(saver)).to.be.above(10n * USD);
  });

  it("pays a lost wallet's request to its successor, in its place in the queue, or takes it back", async () => {
    const shares = await vault.balanceOf(saver);
    await send(vault.requestRedeem(shares, saver, saver));
    await w.wait(2 * HOUR);
    await send(w.contracts.classToken(w.place.classTokens[0]!).recover(saver, w.holder));
    const redeeming = `redeem --for ${saver.address}`;
    expect(await w.run(w.holder, `invest recover --lost ${saver.address}`)).to.include(`exit ${redeeming}`);
    const hadAssets = await w.cashOf(w.holder);
    await exit(redeeming, 1, w.holder);
    expect((await w.cashOf(w.holder)) - hadAssets).to.be.above(99n * USD);
    const waitingShares = await vault.pendingRedeemRequest(1, saver);
    expect(waitingShares).to.be.above(shares / 2n);
    await exit(`${redeeming} --cancel`, 0, w.holder);
    expect([await vault.balanceOf(w.holder), await vault.pendingShares()]).to.deep.equal([waitingShares, 0n]);
  });

  it("gives nothing of another's request to an operator that the vault would accept", async () => {
    await send(vault.requestRedeem(await vault.balanceOf(saver), saver, saver));
    await send(vault.setOperator(w.holder, true));
    await w.wait(2 * HOUR);
    const hadAssets = await w.cashOf(w.holder);
    for (const flag of ["", " --cancel"])
      expect(await exit(`redeem --for ${saver.address}${flag}`, 1, w.holder)).to.include("invest recover");
    expect([await w.cashOf(w.holder), await vault.balanceOf(w.holder)]).to.deep.equal([hadAssets, 0n]);
  });

  it("waits for the end of a suspension", async () => {
    await send(w.vaultOf(w.cast.admin).suspend());
    await exit("redeem", 1);
    await w.wait(2 * HOUR);
    expect(await exit("redeem", 1)).to.include("Vault_Suspended");
  });

  it("leaves a vault in another currency too", async () => {
    const { provider, deployment } = w;
    const [yen, address] = [Wallet.createRandom().address, Wallet.createRandom().address];
    // Both are copies of the dollar's contracts. A vault has its token in its code.
    const { asset } = deployment.addresses;
    const code = (await provider.getCode(vault)).replaceAll(asset.slice(2).toLowerCase(), yen.slice(2).toLowerCase());
    await provider.send("anvil_setCode", [yen, await provider.getCode(asset)]);
    await provider.send("anvil_setCode", [address, code]);
    await fund({ provider, addresses: { ...deployment.addresses, asset: yen } }, saver, address, 500n * USD);
    await send((vault.attach(address) as Vault).deposit(500n * USD, saver));
    const vaults = [{ code: "JPY", address, asset: yen, assetDecimalCount: 6, startBlock: 1 }];
    writeFileSync(join(w.folder, "yen.json"), JSON.stringify({ ...deployment, vaults }));
    expect(await show(" --deployment yen.json")).to.include("vault, shares, at their last value: 500.00");
    await exit("redeem --deployment yen.json", 1);
    await w.wait(HOUR);
    await exit("redeem --deployment yen.json", 1); // the dollar's vault lacks cash
    expect(await w.contracts.classToken(yen).balanceOf(saver)).to.equal(500n * USD);
  });
});
