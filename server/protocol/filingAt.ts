import type { Provider } from "ethers";

import type { Telemetry } from "../../types/telemetry/Telemetry.ts";
import { ZERO_BYTES32, type Hex } from "./bytes.ts";
import { answerOr } from "./contracts.ts";
import { Refusal } from "./refusal.ts";
import { metersOfWords, type Filing } from "./telemetry/report.ts";
import { epochEndAt } from "./units.ts";

// Finds the filing of an epoch in the chain's events. The contract stores only a hash of it. An epoch is filed soon after
// its end, so the search begins there: some services return the events of only ten blocks at a time.

/**
 * The filing of an epoch that is on-chain: its report; for a skipped epoch, the skip with the meters of the report
 * before it; an empty one before the first epoch. If an epoch was rolled back and filed again, it is the newest filing.
 * An epoch that is not on-chain, or no longer, is refused.
 */
export async function filingAt(telemetry: Telemetry, epoch: bigint): Promise<Filing> {
  const lastEpoch = await telemetry.lastEpoch();
  if (epoch > lastEpoch) throw new Refusal("Telemetry_NotFiled", { epoch, lastEpoch });
  return await standingFiling(telemetry, epoch);
}

/** The first range of blocks that is searched; the next ones are twice as long each. */
const FIRST_COUNT = 64;

async function standingFiling(telemetry: Telemetry, epoch: bigint): Promise<Filing> {
  const none: Filing = { reportHash: ZERO_BYTES32, submittedAt: 0n, meters: [] };
  if (epoch < (await answerOr(telemetry.startEpoch(), 0n))) return none;
  const provider = telemetry.runner!.provider!;
  // Without a rollback each epoch is filed once. An older deployment does not report its rollbacks.
  const isOnce = (await answerOr(telemetry.rollbackCount(), undefined)) === 0n;
  const head = await provider.getBlockNumber();
  let from = isOnce ? await firstBlockSince(provider, Number(epochEndAt(epoch)), head) : 0;
  for (let count = isOnce ? FIRST_COUNT : head + 1; from <= head; count *= 2) {
    const to = Math.min(from + count - 1, head);
    const submitted = (await telemetry.queryFilter(telemetry.filters.Submitted(epoch), from, to)).at(-1);
    const skipped = (await telemetry.queryFilter(telemetry.filters.Skipped(epoch), from, to)).at(-1);
    if (submitted !== undefined && !isBefore(submitted, skipped)) {
      const { reportHash, submittedAt, report } = submitted.args;
      return { reportHash: reportHash as Hex, submittedAt, meters: metersOfWords(report.meterWords) };
    }
    if (skipped !== undefined) {
      const { skipHash, submittedAt } = skipped.args;
      const { meters } = await standingFiling(telemetry, epoch - 1n);
      return { reportHash: skipHash as Hex, submittedAt, meters };
    }
    from = to + 1;
  }
  return none;
}

/** The first block at or after a time. Blocks come at about the same intervals, so few have to be looked at. */
async function firstBlockSince(provider: Provider, at: number, head: number): Promise<number> {
  const timeOf = async (number: number) => (await provider.getBlock(number))?.timestamp ?? Infinity;
  let [low, high] = [0, head]; // the block is after `low` and not after `high`
  let [lowAt, highAt] = [await timeOf(low), await timeOf(high)];
  if (lowAt >= at) return low;
  for (let turn = 0; high - low > 1; turn++) {
    // Every third guess is the midpoint, in case the intervals between blocks vary a lot.
    const share = turn % 3 === 2 ? 0.5 : (at - lowAt) / (highAt - lowAt);
    const guess = Math.min(high - 1, Math.max(low + 1, low + Math.round((high - low) * share)));
    const guessAt = await timeOf(guess);
    if (guessAt >= at) [high, highAt] = [guess, guessAt];
    else [low, lowAt] = [guess, guessAt];
  }
  return high;
}

interface Placed {
  readonly blockNumber: number;
  readonly index: number;
}

function isBefore(one: Placed, other: Placed | undefined): boolean {
  if (other === undefined) return false;
  return one.blockNumber < other.blockNumber || (one.blockNumber === other.blockNumber && one.index < other.index);
}
