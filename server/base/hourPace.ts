// How the sending and the vote of an hour stretch with the size of the fleet.

/** The header in which an oracle names the seconds over which agents should spread their sending. */
export const SPREAD_HEADER = "rackbond-spread-sec";

const NODES_PER_SEC = 200;
const MAX_SPREAD_SEC = 900;
const DEVICES_PER_MS = 5;
const MAX_WORK_MS = 900_000;
/** Multiples of the golden ratio lie evenly between 0 and 1, for any run of node ids. */
const GOLDEN = (Math.sqrt(5) - 1) / 2;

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
