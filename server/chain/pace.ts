import { ZeroAddress } from "ethers";

import { readBlock } from "../protocol/blocks.ts";
import { isLocalChain } from "../protocol/localChain.ts";
import { isStateMissing } from "./rpcError.ts";

// Chooses how often to poll a chain, from its block interval.

const LOCAL_EVERY_MS = 1_000;
/** On a chain with a shorter block interval, polling for every block would use up a free RPC account. */
const SLOW_SEC = 6;
const FAST_EVERY_MS = 30_000;
/** At this interval or a shorter one, the follower reads up to the newest block. */
export const SHORT_EVERY_MS = 5_000;
/** With shorter blocks than this, the follower's head can be older than 128 blocks at the usual interval. */
const RAPID_MS = 600;
/** A node that has the state of so many blocks ago serves the usual interval on any chain. */
const STATE_COUNT = 512;
const USUAL_SEC = 12;
/** The number of blocks over which the block interval is measured. */
const MEASURED_COUNT = 1_000;

export { isLocalChain };

/** Gives a block's number and time, as a provider of ethers does. */
interface Blocks {
  getBlock(tag: number | "latest"): Promise<{ readonly number: number; readonly timestamp: number } | null>;
  getBalance?(address: string, tag: number): Promise<bigint>;
}

/** How often a program asks for news of the chain. */
export interface Pace {
  /** The time between two blocks. */
  readonly blockMs: number;
  /** The interval at which new blocks are polled. */
  readonly followMs: number;
  /** The interval at which transactions that are not final are checked. */
  readonly outboxMs: number;
  /** Whether it is a developer's own chain. */
  readonly isLocal: boolean;
}

/** The pace for a chain; `pollSec` is the setting for it. */
export async function paceOf(provider: Blocks, chainId: number, pollSec: number | undefined): Promise<Pace> {
  const given = pollSec === undefined ? undefined : pollSec * 1_000;
  if (isLocalChain(chainId)) {
    const followMs = given ?? LOCAL_EVERY_MS;
    return { blockMs: 0, followMs, outboxMs: LOCAL_EVERY_MS, isLocal: true };
  }
  const blockMs = 1_000 * (await blockSecOf(provider));
  const usualMs = blockMs >= SLOW_SEC * 1_000 ? blockMs : FAST_EVERY_MS;
  const followMs = given ?? (blockMs < RAPID_MS && (await hasFewStates(provider)) ? SHORT_EVERY_MS : usualMs);
  return { blockMs, followMs, outboxMs: Math.max(blockMs, SLOW_SEC * 1_000), isLocal: false };
}

/** Whether the node keeps only the newest states. Such a node is usually one's own, and has no quota. */
async function hasFewStates(provider: Blocks): Promise<boolean> {
  try {
    const last = await readBlock(provider);
    await provider.getBalance?.(ZeroAddress, Math.max(0, last.number - STATE_COUNT));
    return false;
  } catch (error) {
    return isStateMissing(error);
  }
}

/** The mean time between two of the newest blocks. If the chain does not answer now, a usual time. */
async function blockSecOf(provider: Blocks): Promise<number> {
  try {
    const last = await readBlock(provider);
    const before = await provider.getBlock(Math.max(0, last.number - MEASURED_COUNT));
    if (before === null || last.number === before.number) return USUAL_SEC;
    return (last.timestamp - before.timestamp) / (last.number - before.number);
  } catch {
    return USUAL_SEC;
  }
}
