import type { View } from "../../chain/events.ts";
import { emptyMeter, subtractMeter, type Meter } from "../../protocol/telemetry/meter.ts";
import { finality, skippedEpochs } from "./epochs.ts";
import { metersIn, reportedSpans, reportsUpTo, type Span, type TelemetryRange } from "./telemetry.ts";

// The days of some lots. A day is the difference between the reports of two midnights, as in `LotFeed`.

export interface LotDay {
  /** The meter at the day's end. */
  readonly meter: Meter;
  readonly growth: Meter;
  /** The day's hours without those that were skipped, or that came before the lot's first report. */
  readonly observedHourCount: number;
}

export interface Day extends Span {
  readonly isFinal: boolean;
  /** The lots that the day's last report names. */
  readonly lots: ReadonlyMap<string, LotDay>;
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
    const firstEpochs = new Map([...opening.keys()].map((lotId) => [lotId, span.fromEpoch]));
    const hasNewLot = () => [...closing.meters.keys()].some((lotId) => !firstEpochs.has(lotId));
    for (let epoch = span.fromEpoch; epoch <= span.toEpoch && hasNewLot(); epoch++)
      for (const lotId of (await at(epoch)).meters.keys()) if (!firstEpochs.has(lotId)) firstEpochs.set(lotId, epoch);
    const lots = [...closing.meters].map(([lotId, meter]): [string, LotDay] => {
      const first = firstEpochs.get(lotId)!;
      const skippedCount = skipped.filter((epoch) => first <= epoch && epoch <= span.toEpoch).length;
      const growth = subtractMeter(meter, opening.get(lotId) ?? emptyMeter(meter.gpuCount));
      return [lotId, { meter, growth, observedHourCount: Number(span.toEpoch + 1n - first) - skippedCount }];
    });
    days.push({ ...span, isFinal: closing.isFinal, lots: new Map(lots) });
    opening = closing.meters;
  }
  return days;
}
