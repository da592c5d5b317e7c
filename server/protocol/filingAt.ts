import type { Telemetry } from "../../types/telemetry/Telemetry.ts";
import { ZERO_BYTES32, type Hex } from "./bytes.ts";
import { answerOr } from "./contracts.ts";
import { MissingHistory, firstBlockSince, scanEvents } from "./history.ts";
import { Refusal } from "./refusal.ts";
import { hashFiling, metersOfWords, type Filing } from "./telemetry/report.ts";
import { epochEndAt } from "./units.ts";

// Finds the filing of an epoch in the chain's events. The contract stores only a hash of it. An epoch is filed soon after
// its end, so the search begins there, and it stops at the filing that has this hash.

/**
 * The filing of an epoch that is on-chain: its report; for a skipped epoch, the skip with the meters of the report
 * before it; an empty one before the first epoch. If an epoch was rolled back and filed again, it is the newest filing.
 * An epoch that is not on-chain, or no longer, is refused. With `slackCount`, the search for events may begin so many
 * blocks early, which saves requests for blocks. With `patienceMs`, it gives up on a node that is slow to show the event.
 */
export async function filingAt(
  telemetry: Telemetry,
  epoch: bigint,
  slackCount = 0,
  patienceMs = Infinity,
): Promise<Filing> {
  const [lastEpoch, startEpoch, commitment] = await Promise.all([
    telemetry.lastEpoch(),
    answerOr(telemetry.startEpoch(), 0n),
    telemetry.commitments(epoch),
  ]);
  if (epoch < startEpoch && epoch <= lastEpoch) return { reportHash: ZERO_BYTES32, submittedAt: 0n, meters: [] };
  if (commitment === ZERO_BYTES32) throw new Refusal("Telemetry_NotFiled", { epoch, lastEpoch });
  const provider = telemetry.runner!.provider!;
  const head = await provider.getBlockNumber();
  const first = await firstBlockSince(provider, Number(epochEndAt(epoch)), [0, head], slackCount);
  const read = async (from: number, to: number): Promise<Filing[]> => {
    const [reports, skips] = await Promise.all([
      telemetry.queryFilter(telemetry.filters.Submitted(epoch), from, to),
      telemetry.queryFilter(telemetry.filters.Skipped(epoch), from, to),
    ]);
    const meters = skips.length === 0 ? [] : await metersBefore(telemetry, epoch, startEpoch, patienceMs);
    return [
      ...reports.map(({ args: { reportHash, submittedAt, report } }) => ({
        reportHash: reportHash as Hex,
        submittedAt,
        meters: metersOfWords(report.meterWords),
      })),
      ...skips.map(({ args: { skipHash, submittedAt } }) => ({ reportHash: skipHash as Hex, submittedAt, meters })),
    ];
  };
  for await (const filing of scanEvents([first, head], read, patienceMs))
    if (hashFiling(filing) === commitment) return filing;
  throw new MissingHistory(`it does not give the event that filed epoch ${epoch}`);
}

/** The meters of the last report before an epoch. The contract tells which epochs in between were skipped. */
async function metersBefore(
  telemetry: Telemetry,
  epoch: bigint,
  startEpoch: bigint,
  patienceMs: number,
): Promise<Filing["meters"]> {
  return (await filingAt(telemetry, await findReportedEpoch(telemetry, epoch - 1n, startEpoch), 0, patienceMs)).meters;
}

/** The newest epoch up to this one that was not skipped. It is below `startEpoch` if there is no report. */
async function findReportedEpoch(telemetry: Telemetry, epoch: bigint, startEpoch: bigint): Promise<bigint> {
  let reported = epoch;
  while (reported >= startEpoch && (await telemetry.skipped(reported))) reported--;
  return reported;
}
