import type { View } from "../../chain/events.ts";
import { finality, skippedEpochs } from "./epochs.ts";
import {
  metersIn,
  observedIn,
  reportedSpans,
  reportsUpTo,
  type ObservedLot,
  type Span,
  type TelemetryRange,
} from "./telemetry.ts";

// The days of some lots. A day is the difference between the reports of two midnights, as in `LotFeed`.

export interface Day extends Span {
  readonly isFinal: boolean;
  /** The lots that the day's last report names. */
  readonly lots: ReadonlyMap<string, ObservedLot>;
}

/** The UTC days of some lots, or of all, in a range up to the newest epoch on-chain. The first and the last one may be incomplete. */
export async function daysOf(
  view: View,
  lotIds: ReadonlySet<string> | undefined,
  range: Omit<TelemetryRange, "step">,
): Promise<Day[]> {
  const spans = await reportedSpans(view, { ...range, step: "day" });
  if (spans.length === 0) return [];
  const [fromEpoch, toEpoch] = [spans[0]!.fromEpoch, spans.at(-1)!.toEpoch];
  const skipped = await skippedEpochs(view, fromEpoch, toEpoch);
  const isFinal = await finality(view);
  // One report at a time: with 2,000 lots each has half a megabyte, and other requests must get their turn.
  const at = async (mark: bigint) => {
    const report = (await reportsUpTo(view, [mark]))[0]!;
    const { epoch, submittedAt } = report;
    const meters = metersIn(report, lotIds);
    if (epoch !== mark) for (const [lotId, meter] of meters) meters.set(lotId, { ...meter, reportingCount: 0n });
    return { meters, isFinal: submittedAt !== null && isFinal({ epoch: mark, submittedAt }) };
  };
  const days: Day[] = [];
  let opening = (await at(fromEpoch - 1n)).meters;
  for (const span of spans) {
    const closing = await at(span.toEpoch);
    const lots = await observedIn(view, span, opening, closing.meters, skipped);
    days.push({ ...span, isFinal: closing.isFinal, lots });
    opening = closing.meters;
  }
  return days;
}
