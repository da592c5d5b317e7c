import { Wallet, ZeroHash, id } from "ethers";

import { contractsAt, send, sendAppraisal } from "../../server/protocol/contracts.ts";
import { signOrder, type Order } from "../../server/protocol/order.ts";
import { domainOf } from "../../server/protocol/typed.ts";
import type { Job } from "../../world/job.ts";
import { fund } from "../../world/seed.ts";
import { runHere } from "../rehearse/runHere.ts";
import { CAST, buildSettings, listHolders, type Upgrade } from "./stage.ts";

// Every holder leaves an older deployment with today's `exit`.

interface Holding {
  readonly place: string;
  readonly what: string;
  readonly shown: string;
}

/** The key that the main job of every release gave the vault's allocator. */
const ALLOCATOR = new Wallet(id("rackbond/1/office/ALLOCATOR"));

/** More than the interest of any loan of the main job. */
const SPARE_ASSETS = 1_000_000_000_000n;

/** Afterwards an account has only its wallet, and shares of facilities that are still running. */
export async function checkLeaving(upgrade: Upgrade, job: Job): Promise<void> {
  const { provider, world } = job;
  const { addresses } = world.deployment;
  const run = (account: Wallet, line: string) =>
    runHere(upgrade.data, buildSettings(upgrade.data, job.chainUrl, account), line.split(" "));
  const listLeft = async (account: Wallet) => {
    const { out, said, code } = await run(account, `exit show --account ${account.address} --json`);
    if (code !== 0) throw new Error(said);
    const { holdings } = JSON.parse(out) as { holdings: Holding[] };
    return holdings.filter(({ place, what }) => place !== "wallet" && !what.startsWith("shares of "));
  };

  const refused = await run(CAST.lender, "invest supply --amount 1");
  const isRefused = refused.code !== 0 && refused.said.includes("no new business");
  upgrade.report("a deposit is refused as new business", isRefused ? [] : [refused.out + refused.said]);

  // A vault collects requests for an hour.
  await run(CAST.saver, "exit redeem --yes");
  for (let hour = 0; hour < 2; hour++) await job.passHour();
  await sellVaultShares(job);
  const faults: string[] = [];
  const holders = listHolders(upgrade);
  let takenCount = 0;
  for (const account of holders) {
    const before = await listLeft(account);
    if (before.some(({ what }) => what === "you owe"))
      await fund({ provider, addresses }, account, account.address, SPARE_ASSETS);
    let told = "";
    for (const verb of ["claim", "redeem", "close"]) {
      const { out, said } = await run(account, `exit ${verb} --yes`);
      told += out + said;
    }
    const left = await listLeft(account);
    takenCount += before.length;
    faults.push(...left.map(({ place, what, shown }) => `${account.address} still has ${place}, ${what}: ${shown}`));
    if (left.length > 0) faults.push(...told.split("\n").filter((line) => /^(?!Step|\s|$)/.test(line)));
  }
  const { vault } = contractsAt(addresses, provider).released!;
  const vaultShares = await vault.totalSupply();
  if (vaultShares > 0n) faults.push(`the vault still has ${vaultShares} shares`);
  upgrade.report(`exit ends ${takenCount} claims, loans and deposits of ${holders.length} accounts`, faults);
}

/** A vault pays only from its cash. Its allocator sells its tranches, which would otherwise take years to be repaid. */
async function sellVaultShares({ provider, world }: Job): Promise<void> {
  const { addresses, identities } = world.deployment;
  const as = (wallet: Wallet) => contractsAt(addresses, wallet.connect(provider));
  const buyer = CAST.investors[1]!;
  const { exchange, valuation, facility } = as(buyer);
  const { vault } = as(ALLOCATOR).released!;
  for (const shareToken of await vault.classTokens()) {
    const { facility: address, shares, classIndex } = await vault.holdingOf(shareToken);
    if (shares === 0n) continue;
    const lotIds = [];
    for (const { lotId } of identities) if (await facility(address).isPledged(lotId)) lotIds.push(BigInt(lotId));
    await sendAppraisal(valuation, address, lotIds);
    const { exitAssets } = await valuation.classValue(address, classIndex);
    const assets = (exitAssets * shares) / (await as(buyer).classToken(shareToken).totalSupply()) + 1n;
    const order: Order = {
      maker: buyer.address,
      taker: addresses.vault!,
      shareToken,
      asset: addresses.asset,
      isSell: false,
      shares,
      assets,
      maxAccruedAssets: 0n,
      maxFeeBps: 0n,
      expiresAt: 2n ** 40n,
      nonce: await exchange.minNonce(buyer),
      salt: ZeroHash,
    };
    await fund({ provider, addresses }, buyer, addresses.exchange, assets);
    await send(vault.sell(order, await signOrder(buyer, domainOf(await exchange.eip712Domain()), order), shares, 0));
  }
}
