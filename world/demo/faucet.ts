import { parseEther, toQuantity } from "ethers";

import { ROLES } from "../../server/deploy/governance.ts";
import type { DemoRole } from "../../server/schemas/demo.ts";
import { send } from "../../server/protocol/contracts.ts";
import { TestStable__factory } from "../../types/factories/mocks/TestStable__factory.ts";
import { headAt } from "../blockTime.ts";
import { presentCredential } from "../seed.ts";
import type { Scene } from "./scene.ts";

const GAS_WEI = parseEther("100");
const MONEY_ASSETS = 1_000_000_000_000n;

/**
 * Fills up an account's gas and test money, lets it hold shares, and gives it what its role needs. Returns the money
 * that it has added to an account that was in use.
 */
export async function equip(scene: Scene, address: string, role: DemoRole): Promise<bigint> {
  const { cast, addresses, provider } = scene;
  const coin = TestStable__factory.connect(addresses.asset, cast.usher.connect(provider));
  const lackingAssets = MONEY_ASSETS - (await coin.balanceOf(address));
  if (lackingAssets > 0n) await send(coin.mint(address, lackingAssets));
  if ((await provider.getBalance(address)) < GAS_WEI)
    await provider.send("hardhat_setBalance", [address, toQuantity(GAS_WEI)]);
  if (!(await scene.as(cast.usher).gate.canReceive(address)))
    await presentCredential(scene, scene.as(cast.usher), address, await headAt(provider));
  if (role === "investor") await giveHolding(scene, address);
  if (role === "auditor") await appointAuditor(scene, address);
  return lackingAssets > 0n && (await provider.getTransactionCount(address)) > 0 ? lackingAssets : 0n;
}

/**
 * Income belongs to whoever held the shares on a payment date, so a new key has none. A nominee has held shares
 * from the start; they move with their cost and unclaimed income, as those of a lost wallet do.
 * Later visitors get no holding.
 */
async function giveHolding({ cast, facilities, as }: Scene, address: string): Promise<void> {
  const usher = as(cast.usher);
  const senior = usher.classToken(await usher.facility(facilities.performing).classToken(0));
  if ((await senior.queryFilter(senior.filters.Transfer(undefined, address))).length > 0) return;
  for (const nominee of cast.nominees) {
    if ((await senior.balanceOf(nominee.address)) === 0n) continue;
    await send(senior.recover(nominee.address, address));
    return;
  }
}

async function appointAuditor(scene: Scene, address: string): Promise<void> {
  const { authority } = scene.as(scene.cast.auditor);
  const { roleId, delaySec } = ROLES.AUDITOR;
  const { isMember } = await authority.hasRole(roleId, address);
  if (!isMember) await send(authority.grantRole(roleId, address, delaySec));
}
