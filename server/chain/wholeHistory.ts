import type { Provider } from "ethers";

import { messageOf } from "../base/failure.ts";
import { INTERFACES, answerOr, contractsAt } from "../protocol/contracts.ts";
import type { PublicDeployment } from "../protocol/deployment.ts";
import type { PlainEvent } from "../protocol/plainEvent.ts";
import { searchedLogs, type IsAll } from "../protocol/searches.ts";
import type { SystemContract } from "../protocol/systemContracts.ts";
import { countEvents, selectEvents, type Position } from "../protocol/systemEvents.ts";
import type { KeptLogs } from "./keptLogs.ts";

// Gives a program that follows the chain without a store the events that it starts from, and keeps its next start short.

type Place = Pick<PublicDeployment, "addresses" | "startBlock">;

/** A restart searches at most the blocks of this time again. */
const RENEW_MS = 6 * 3_600_000;

/** The events of some contracts from the deployment to a block. Kept files that a counter refutes are discarded. */
export async function eventsUpTo<Name extends SystemContract>(
  provider: Provider,
  deployment: Place,
  names: readonly Name[],
  lastBlock: number,
  eventNames?: readonly string[],
): Promise<(PlainEvent<Name> & Position)[]> {
  const { filter, decode } = selectEvents(deployment.addresses, names, eventNames);
  if (filter.address.length === 0) return [];
  const isAsked = (name: SystemContract, event: string) =>
    names.includes(name as Name) && (eventNames?.includes(event) ?? true);
  const isAll: IsAll = async (logs, at) => {
    const { leases, disputes, compute } = contractsAt(deployment.addresses, provider);
    const openedCount = countEvents(logs, INTERFACES.leases.getEvent("Opened"));
    if (isAsked("leases", "Opened") && openedCount < (await leases.leaseCount(at))) return false;
    const disputedCount = countEvents(logs, INTERFACES.disputes.getEvent("Disputed"));
    if (isAsked("disputes", "Disputed") && disputedCount < (await answerOr(disputes.disputeCount(at), 0n)))
      return false;
    if (!isAsked("compute", "Allocated") || compute === undefined) return true;
    // The market has no counter, but numbers its allocations from 1.
    const nextId = countEvents(logs, INTERFACES.compute.getEvent("Allocated")) + 1n;
    return ((await answerOr(compute.allocationOf(nextId, at), undefined))?.gpuCount ?? 0n) === 0n;
  };
  const logs = await searchedLogs({ provider, deployment, leastBlock: lastBlock }, filter, isAll);
  return await decode(logs.filter(({ blockNumber }) => blockNumber <= lastBlock));
}

/** Brings the kept files up to date a few times a day. Returns a function that stops that. */
export function renewRegularly(kept: KeptLogs | undefined, say: (line: string) => void): () => void {
  const warn = (error: unknown) => say(`the kept events were not renewed, which is tried again: ${messageOf(error)}`);
  const timer = setInterval(() => void kept?.renew().catch(warn), RENEW_MS).unref();
  return () => clearInterval(timer);
}
