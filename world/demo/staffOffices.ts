import { AbiCoder, keccak256, toBeHex, toQuantity } from "ethers";

import { ROLES } from "../../server/deploy/governance.ts";
import { facilityCalls } from "../../server/deploy/handover.ts";
import { INTERFACES, send } from "../../server/protocol/contracts.ts";
import { isOlderSystem } from "../../server/protocol/released.ts";
import { headAt } from "../blockTime.ts";
import type { Scene } from "./scene.ts";

// Gives a visitor the staff's offices. The administrator's five days are skipped by editing the local node's storage,
// which no real chain allows. So no account of any deployment holds a power for this.

/** In place of a day or two, so that a visitor can propose, wait and execute. */
const DELAY_SEC = 120;
/** The storage slot of the access manager's schedules. An entry is a nonce above 48 bits of time. */
const SCHEDULES_SLOT = 2;

export async function appointStaff(scene: Scene, account: string): Promise<void> {
  const { authority, gate } = scene.as(scene.cast.usher);
  const shortened = [ROLES.RATER, ROLES.RISK, ROLES.ISSUER, ROLES.ARBITER, ROLES.AGENT].map(({ roleId, delaySec }) => ({
    roleId,
    delaySec: Math.min(delaySec, DELAY_SEC),
  }));
  // Nobody may subscribe while an agent's notice is shorter than seven days, so a visitor skips that week instead.
  for (const { roleId, delaySec } of isOlderSystem(scene.addresses) ? shortened : [...shortened, ROLES.ENFORCER]) {
    const data = INTERFACES.authority.encodeFunctionData("grantRole", [roleId, account, delaySec]);
    if (!(await authority.hasRole(roleId, account)).isMember) await administer(scene, data);
  }
  if (!(await gate.isProvider(account))) await send(gate.listProvider(account, true));
}

/** Gives a new facility's functions to their offices. */
export async function giveRoles(scene: Scene, address: string): Promise<void> {
  const tokens = scene.deployment.facilities.find((one) => one.address === address)!.classTokens;
  for (const data of facilityCalls(address, tokens)) await administer(scene, data);
}

async function administer({ cast, addresses, provider, as }: Scene, data: string): Promise<void> {
  const [admin, to] = [cast.offices.ADMIN, addresses.authority];
  const { authority } = as(admin);
  const proposalId = await authority.hashOperation(admin, to, data);
  if ((await authority.getSchedule(proposalId)) === 0n) await send(authority.schedule(to, data, 0));
  const slot = keccak256(AbiCoder.defaultAbiCoder().encode(["bytes32", "uint256"], [proposalId, SCHEDULES_SLOT]));
  const entry = ((await authority.getNonce(proposalId)) << 48n) | BigInt(await headAt(provider));
  await provider.send("hardhat_setStorageAt", [to, toQuantity(slot), toBeHex(entry, 32)]);
  await send(authority.execute(to, data));
}
