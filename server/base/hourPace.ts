import { isLocalChain } from "../protocol/localChain.ts";

// How the sending and the vote of an hour stretch with the size of the fleet.

/** The header in which an oracle names the seconds over which agents should spread their sending. */
export const SPREAD_HEADER = "rackbond-spread-sec";

/** It covers an agent's longest pause between two tries, and a gateway's wait for late hosts. No host can lengthen it. */
export const PUBLIC_GRACE_SEC = 600;
const LOCAL_GRACE_SEC = 120;

const NODES_PER_SEC = 200;
const MAX_SPREAD_SEC = 900;
const DEVICES_PER_MS = 5;
const MAX_WORK_MS = 900_000;
/** Multiples of the golden ratio lie evenly between 0 and 1, for any run of node ids. */
const GOLDEN = (Math.sqrt(5) - 1) / 2;

/** How long after an hour's end its readings still count. */
export function chooseGraceSec({ graceSec }: { readonly graceSec: number | undefined }, chainId: number): number {
  return graceSec ?? (isLocalChain(chainId) ? LOCAL_GRACE_SEC : PUBLIC_GRACE_SEC);
}

/** The spread that an oracle asks for. The second half of the grace stays free for further tries. */
export function spreadSecOf(nodeCount: number, graceSec: number): number {
  return Math.floor(Math.min(nodeCount / NODES_PER_SEC, graceSec / 2, MAX_SPREAD_SEC));
}

/** How long a node waits before it sends a new reading. */
export function sendDelayMs(nodeId: bigint, spreadSec: number): number {
  return Math.floor(((Number(nodeId) * GOLDEN) % 1) * 1000 * Math.min(spreadSec, MAX_SPREAD_SEC));
}

/** The time that a round allows for making and judging a report, beyond the time for its messages. */
export function workMsOf(deviceCount: number): number {
  return Math.min(Math.floor(deviceCount / DEVICES_PER_MS), MAX_WORK_MS);
}
