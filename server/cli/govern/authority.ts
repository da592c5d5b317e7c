import { AbiCoder, dataLength, dataSlice, keccak256, type JsonRpcProvider } from "ethers";

import type { OperationScheduledEvent } from "../../../types/governance/Authority.ts";
import { inTurn } from "../../chain/events.ts";
import { decimalCountOf } from "../../chain/provider.ts";
import { ROLES } from "../../deploy/governance.ts";
import { INTERFACES, contractsAt, type Contracts } from "../../protocol/contracts.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { MissingHistory } from "../../protocol/history.ts";
import { officeFunctionOf } from "./names.ts";

// Reads the access manager: who holds a role, what a call needs, and what was proposed. The provider divides the
// requests for events into the ranges that the node takes.

/** A call to a contract. Its data is in lower case. */
export interface OfficeCall {
  readonly to: string;
  readonly data: string;
}

/** A deployment on its chain, at the time of the newest block. */
export interface Governance {
  readonly deployment: Deployment;
  readonly provider: JsonRpcProvider;
  readonly contracts: Contracts;
  readonly assetDecimalCount: number;
  readonly nowAt: number;
  /** How long a proposal can be executed after its earliest time. */
  readonly expirySec: number;
}

/** Makes the transaction of a verb for the account that acts. */
export type Intent = (governance: Governance, from: string) => OfficeCall | Promise<OfficeCall>;

/** The role that a call needs, and how one account has it. */
export interface Access {
  readonly roleId: bigint;
  readonly isMember: boolean;
  readonly delaySec: number;
}

export interface Proposal extends OfficeCall {
  readonly id: string;
  readonly proposer: string;
  readonly readyAt: number;
  readonly block: number;
  readonly status: "waiting" | "ready" | "expired" | "executed" | "cancelled";
}

export async function governanceOf(deployment: Deployment, provider: JsonRpcProvider): Promise<Governance> {
  const contracts = contractsAt(deployment.addresses, provider);
  const [block, expirySec, assetDecimalCount] = await Promise.all([
    provider.getBlock("latest"),
    contracts.authority.expiration(),
    decimalCountOf(provider, deployment.addresses.asset),
  ]);
  const nowAt = block?.timestamp ?? 0;
  return { deployment, provider, contracts, assetDecimalCount, nowAt, expirySec: Number(expirySec) };
}

export function isAuthority({ deployment }: Governance, address: string): boolean {
  return address.toLowerCase() === deployment.addresses.authority.toLowerCase();
}

export function proposalId(proposer: string, { to, data }: OfficeCall): string {
  return keccak256(AbiCoder.defaultAbiCoder().encode(["address", "address", "bytes"], [proposer, to, data]));
}

export async function accessOf(governance: Governance, account: string, call: OfficeCall): Promise<Access> {
  const [roleId, leastSec] = await ruleOf(governance, call);
  const { isMember, executionDelay } = await governance.contracts.authority.hasRole(roleId, account);
  return { roleId, isMember, delaySec: Math.max(Number(executionDelay), Number(leastSec)) };
}

/** The role and the least delay of a call. The access manager has no view that tells them for its own functions. */
async function ruleOf(governance: Governance, { to, data }: OfficeCall): Promise<[roleId: bigint, leastSec: bigint]> {
  const { authority } = governance.contracts;
  const own = isAuthority(governance, to) ? officeFunctionOf("authority", data)?.fragment.name : undefined;
  if (own === undefined || dataLength(data) < 36)
    return [await authority.getTargetFunctionRole(to, data.slice(0, 10).padEnd(10, "0")), 0n];
  if (own === "grantRole" || own === "revokeRole") return [await authority.getRoleAdmin(dataSlice(data, 28, 36)), 0n];
  const isOnTarget = ["updateAuthority", "setTargetClosed", "setTargetFunctionRole"].includes(own);
  return [ROLES.ADMIN.roleId, isOnTarget ? await authority.getTargetAdminDelay(dataSlice(data, 16, 36)) : 0n];
}

export interface Holder {
  readonly roleId: bigint;
  readonly account: string;
  readonly delaySec: number;
  /** The time from which the account has the role. It may be in the future. */
  readonly sinceAt: number;
}

/** Every account that has a role, or has been granted one that begins later. */
export async function holdersOf({ contracts: { authority }, deployment }: Governance): Promise<Holder[]> {
  const events = await authority.queryFilter(authority.filters.RoleGranted(), deployment.startBlock);
  // The authority grants its first role when it is created.
  if (events.length === 0) throw new MissingHistory("it does not give the events that granted the roles");
  const grants = new Map(events.map(({ args }) => [`${args.roleId} ${args.account}`, args]));
  const holders = await inTurn([...grants.values()], async ({ roleId, account }) => {
    const { since, currentDelay } = await authority.getAccess(roleId, account);
    return { roleId, account, delaySec: Number(currentDelay), sinceAt: Number(since) };
  });
  return holders.filter(({ sinceAt }) => sinceAt !== 0);
}

/** The proposals in the order in which they were made. A call that is proposed again has the same id again. */
export async function proposalsOf(governance: Governance, fromBlock?: bigint): Promise<Proposal[]> {
  const { provider, deployment, nowAt, expirySec } = governance;
  const code = INTERFACES.authority;
  const events = [
    code.getEvent("OperationScheduled"),
    code.getEvent("OperationExecuted"),
    code.getEvent("OperationCanceled"),
  ];
  const logs = await provider.getLogs({
    address: deployment.addresses.authority,
    topics: [events.map(({ topicHash }) => topicHash)],
    fromBlock: fromBlock ?? deployment.startBlock,
  });
  const proposals = new Map<string, Proposal>();
  for (const log of logs) {
    const { name, args } = code.parseLog(log)!;
    const [id, nonce, schedule, proposer, to, data] = args.toArray() as OperationScheduledEvent.OutputTuple;
    const key = `${id} ${nonce}`;
    const known = proposals.get(key);
    if (name === "OperationScheduled") {
      const readyAt = Number(schedule);
      const open = nowAt < readyAt ? "waiting" : "ready";
      const status = nowAt >= readyAt + expirySec ? "expired" : open;
      proposals.set(key, { id, proposer, to, data, readyAt, block: log.blockNumber, status });
    } else if (known !== undefined)
      proposals.set(key, { ...known, status: name === "OperationExecuted" ? "executed" : "cancelled" });
  }
  return [...proposals.values()];
}

export function isOpen({ status }: Proposal): boolean {
  return status === "waiting" || status === "ready";
}
