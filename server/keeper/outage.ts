import { readBlock } from "../protocol/blocks.ts";
import { isLocalChain } from "../protocol/localChain.ts";
import { DAY_SEC, HOUR_SEC } from "../protocol/units.ts";
import type { KeeperAction } from "./action.ts";

// Deadlines run while a chain makes no blocks, so somebody can miss one without fault. For a day after such an outage
// the keeper therefore sends no call that punishes for good. It finds outages in the blocks' times, and remembers nothing.

/** The oracles report every hour, so a deployment in use has no such gap between blocks. */
const GAP_SEC = 3n * HOUR_SEC;
const GRACE_SEC = DAY_SEC;

/**
 * The calls whose victim can still pay, cure, report or bid after the deadline. `declareFailed` is not among them,
 * because a sponsor that may draw later keeps rent. A dispute cannot be answered late, so its close need not wait.
 */
export const PENALTIES: readonly KeeperAction["verb"][] = [
  "default",
  "declareAmortisation",
  "declareInterestDefault",
  "declareMaturityDefault",
  "startAuction",
  "declareSilence",
];

interface Stamp {
  readonly number: number;
  readonly timeAt: bigint;
}

interface Blocks {
  getBlock(tag: number | "latest"): Promise<{ readonly number: number; readonly timestamp: number } | null>;
}

/** Returns a function for one turn that says until when a call must wait, if it must. A local chain jumps in time on purpose. */
export function outageGrace(blocks: Blocks, chainId: number) {
  let ofTurn: Promise<bigint | undefined> | undefined;
  return async ({ verb }: KeeperAction): Promise<bigint | undefined> =>
    isLocalChain(chainId) || !PENALTIES.includes(verb) ? undefined : await (ofTurn ??= graceEndAt(blocks));
}

/**
 * The end of the day after an outage, while that day runs. A gap is an outage only if the day before it had none. So a
 * chain that makes blocks only on demand never holds a call back, however often it is quiet.
 */
export async function graceEndAt(blocks: Blocks): Promise<bigint | undefined> {
  const head = await stampOf(blocks, "latest");
  for (const [before, after] of await gapsOf(blocks, head, head.timeAt - GRACE_SEC)) {
    const fromAt = before.timeAt - DAY_SEC;
    const isSteady = (await stampBefore(blocks, before, fromAt)).timeAt <= fromAt;
    if (isSteady && (await gapsOf(blocks, before, fromAt)).length === 0) return after.timeAt + GRACE_SEC;
  }
  return undefined;
}

/** The gaps up to a block that end after a time, the newest first. Halving skips each range that is too short for one. */
async function gapsOf(blocks: Blocks, last: Stamp, afterAt: bigint): Promise<[Stamp, Stamp][]> {
  const within = async (from: Stamp, to: Stamp): Promise<[Stamp, Stamp][]> => {
    if (to.timeAt <= afterAt || to.timeAt - from.timeAt < GAP_SEC) return [];
    if (to.number === from.number + 1) return [[from, to]];
    const middle = await stampOf(blocks, Math.floor((from.number + to.number) / 2));
    return [...(await within(middle, to)), ...(await within(from, middle))];
  };
  return await within(await stampBefore(blocks, last, afterAt), last);
}

/** Some block that is no younger than a time, or else the chain's first. */
async function stampBefore(blocks: Blocks, last: Stamp, timeAt: bigint): Promise<Stamp> {
  let stamp = last;
  for (let count = 16; stamp.timeAt > timeAt && stamp.number > 0; count *= 4)
    stamp = await stampOf(blocks, Math.max(0, last.number - count));
  return stamp;
}

async function stampOf(blocks: Blocks, tag: number | "latest"): Promise<Stamp> {
  const block = await readBlock(blocks, tag);
  return { number: block.number, timeAt: BigInt(block.timestamp) };
}
