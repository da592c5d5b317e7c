import type { Telemetry } from "../../types/telemetry/Telemetry.ts";
import { ZERO_BYTES32, type Hex } from "./bytes.ts";
import { answerOr } from "./contracts.ts";
import { MissingHistory, firstBlockSince } from "./history.ts";
import { Refusal } from "./refusal.ts";
import { metersOfWords, type Filing } from "./telemetry/report.ts";
import { epochEndAt } from "./units.ts";

// Finds the filing of an epoch in the chain's events. The contract stores only a hash of it. An epoch is filed soon after
// its end, so the search begins there: some services return the events of only ten blocks at a time.

/**
 * The filing of an epoch that is on-chain: its report; for a skipped epoch, the skip with the meters of the report
 * before it; an empty one before the first epoch. If an epoch was rolled back and filed again, it is the newest filing.
 * An epoch that is not on-chain, or no longer, is refused. With `slackCount`, the search for events may begin so many
 * blocks early, which saves requests for blocks.
 */
export async function filingAt(telemetry: Telemetry, epoch: bigint, slackCount = 0): Promise<Filing> {
  const lastEpoch = await telemetry.lastEpoch();
  if (epoch > lastEpoch) throw new Refusal("Telemetry_NotFiled", { epoch, lastEpoch });
  return await standingFiling(telemetry, epoch, slackCount);
}

/** The first range of blocks that is searched; the next ones are twice as long each. */
const FIRST_COUNT = 64;

async function standingFiling(telemetry: Telemetry, epoch: bigint, slackCount = 0): Promise<Filing> {
  const none: Filing = { reportHash: ZERO_BYTES32, submittedAt: 0n, meters: [] };
  const provider = telemetry.runner!.provider!;
  const [startEpoch, rollbackCount, head] = await Promise.all([
    answerOr(telemetry.startEpoch(), 0n),
    answerOr(telemetry.rollbackCount(), undefined),
    provider.getBlockNumber(),
  ]);
  if (epoch < startEpoch) return none;
  // Without a rollback each epoch is filed once. An older deployment does not report its rollbacks.
  const isOnce = rollbackCount === 0n;
  let from = await firstBlockSince(provider, Number(epochEndAt(epoch)), [0, head], slackCount);
  for (let count = isOnce ? FIRST_COUNT : head + 1; from <= head; count *= 2) {
    const to = Math.min(from + count - 1, head);
    const [submitted, skipped] = await Promise.all([
      telemetry.queryFilter(telemetry.filters.Submitted(epoch), from, to).then((events) => events.at(-1)),
      telemetry.queryFilter(telemetry.filters.Skipped(epoch), from, to).then((events) => events.at(-1)),
    ]);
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
  throw new MissingHistory(`it does not give the event that filed epoch ${epoch}`);
}

interface Placed {
  readonly blockNumber: number;
  readonly index: number;
}

function isBefore(one: Placed, other: Placed | undefined): boolean {
  if (other === undefined) return false;
  return one.blockNumber < other.blockNumber || (one.blockNumber === other.blockNumber && one.index < other.index);
}
