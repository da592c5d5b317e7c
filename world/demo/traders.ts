import { MaxUint256, type Wallet } from "ethers";

import { send } from "../../server/protocol/contracts.ts";
import { equip } from "./faucet.ts";
import type { Scene } from "./scene.ts";

/**
 * Gives a simulated trader gas, money, permission and its name, and lets a contract take its tokens. It joins a running
 * world, so the folder of an older version gets it too. The approval of its money is the last step, and marks it as done.
 */
export async function enrolTrader(scene: Scene, wallet: Wallet, name: string, spender: string): Promise<void> {
  const { classToken, profiles } = scene.as(wallet);
  const { asset } = scene.addresses;
  if ((await classToken(asset).allowance(wallet.address, spender)) > 0n) return;
  await equip(scene, wallet.address, "buyer");
  if (profiles !== undefined) await send(profiles.setProfile(name, ""));
  for (const token of [...scene.deployment.facilities[0]!.classTokens, asset])
    await send(classToken(token).approve(spender, MaxUint256));
}
