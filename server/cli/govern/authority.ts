import { AbiCoder, dataLength, dataSlice, isHexString, keccak256, type JsonRpcProvider, type Log } from "ethers";

import type { OperationScheduledEvent } from "../../../types/governance/Authority.ts";
import { decimalCountOf } from "../../chain/provider.ts";
import { ROLES } from "../../deploy/governance.ts";
import { readBlock } from "../../protocol/blocks.ts";
import { INTERFACES, contractsAt, type Contracts } from "../../protocol/contracts.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { readInPages } from "../../protocol/pages.ts";
import { hintedLogs, searchedLogs } from "../../protocol/searches.ts";
import { officeFunctionOf } from "./names.ts";

// Reads the access manager: who holds a role, what a call needs, and what was proposed. Nothing counts the roles and
// the proposals, so their lists take no hints: a portal could hide an administrator or a hostile proposal.

export { holdersOf, type Holder } from "../../protocol/roleHolders.ts";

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
    readBlock(provider),
    contracts.authority.expiration(),
    decimalCountOf(provider, deployment.addresses.asset),
  ]);
  const nowAt = block.timestamp;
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
  const own = isAuthority(governance, to)
    ? officeFunctionOf("authority", data, governance.deployment.addresses)?.fragment.name
    : undefined;
  if (own === undefined || dataLength(data) < 36)
    return [await authority.getTargetFunctionRole(to, data.slice(0, 10).padEnd(10, "0")), 0n];
  if (own === "grantRole" || own === "revokeRole") return [await authority.getRoleAdmin(dataSlice(data, 28, 36)), 0n];
  const isOnTarget = ["updateAuthority", "setTargetClosed", "setTargetFunctionRole"].includes(own);
  return [ROLES.ADMIN.roleId, isOnTarget ? await authority.getTargetAdminDelay(dataSlice(data, 16, 36)) : 0n];
}

const PROPOSAL_TOPICS = (["OperationScheduled", "OperationExecuted", "OperationCanceled"] as const).map(
  (name) => INTERFACES.authority.getEvent(name).topicHash,
);

/** The proposals in the order in which they were made. A call that is proposed again has the same id again. */
export async function proposalsOf(governance: Governance, fromBlock?: bigint): Promise<Proposal[]> {
  const { provider, deployment } = governance;
  const filter = { address: deployment.addresses.authority, topics: [PROPOSAL_TOPICS] };
  const logs = await (fromBlock === undefined
    ? searchedLogs(governance, filter)
    : provider.getLogs({ ...filter, fromBlock }));
  return proposalsIn(governance, logs);
}

/** The same for some ids only. The access manager confirms the newest proposal of each, so a portal may help. */
export async function proposalsWith(governance: Governance, ids: readonly string[]): Promise<Proposal[]> {
  const { provider, deployment, contracts, expirySec } = governance;
  const wanted = ids.filter((id) => isHexString(id, 32)).map((id) => id.toLowerCase());
  if (wanted.length === 0) return [];
  const filter = { address: deployment.addresses.authority, topics: [PROPOSAL_TOPICS, wanted] };
  const logs = await hintedLogs(governance, filter, async (found, at) => {
    const proposals = proposalsIn({ nowAt: (await readBlock(provider, at.blockTag)).timestamp, expirySec }, found);
    const areConfirmed = await readInPages(wanted, async (id) => {
      const own = proposals.filter((one) => one.id === id);
      const [nonce, readyAt] = await Promise.all([
        contracts.authority.getNonce(id, at),
        contracts.authority.getSchedule(id, at),
      ]);
      return own.length === Number(nonce) && (readyAt !== 0n || !own.slice(-1).some(isOpen));
    });
    return !areConfirmed.includes(false);
  });
  const proposals = proposalsIn(governance, logs);
  // No view tells a proposal that has expired from one whose execution or cancellation is hidden.
  const isInDoubt = wanted.some((id) => proposals.findLast((one) => one.id === id)?.status === "expired");
  return isInDoubt ? proposalsIn(governance, await searchedLogs(governance, filter)) : proposals;
}

function proposalsIn({ nowAt, expirySec }: Pick<Governance, "nowAt" | "expirySec">, logs: readonly Log[]): Proposal[] {
  const proposals = new Map<string, Proposal>();
  for (const log of logs) {
    const { name, args } = INTERFACES.authority.parseLog(log)!;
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
