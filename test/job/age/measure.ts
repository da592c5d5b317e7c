import { rowOf, type Row } from "../../../scripts/bench/rows.ts";
import { openClosing } from "../../../server/base/closing.ts";
import { MAX_REPORTED_LOTS } from "../../../server/protocol/telemetry/lotList.ts";
import { CUT_COUNT } from "./meter.ts";
import { setStage } from "./stage.ts";
import { tell, type Counted } from "./story.ts";

// `npm run bench -- --only age`: the calls that jobs make to the user's node after a month and after five years, on a chain
// with blocks of 0.2 s.

const DAY_COUNTS = { month: 30, years: 1_826 };
const MOST_COUNT = 1_000;
const MOST_GROWTH = 1.1;

export interface AgeOptions {
  readonly lots?: number | undefined;
  /** Only the jobs whose names contain one of these texts are counted. */
  readonly rows?: readonly string[] | undefined;
}

type Log = (line: string) => void;

export async function ageRows(log: Log, options: AgeOptions): Promise<Row[]> {
  const month = await measure(DAY_COUNTS.month, options, log);
  const years = await measure(DAY_COUNTS.years, options, log);
  return [...years.values()].map((counted) => compare(counted, month.get(counted.name)!));
}

function compare(old: Counted, young: Counted): Row {
  const { name, kind, callCount, refusal } = old;
  const row = rowOf({
    name: kind === "own search" ? `${name}, a day later` : name,
    unit: "calls",
    value: callCount,
    peer: { name: "a month", value: young.callCount },
    target: kind === "plain" ? Math.min(MOST_COUNT, Math.floor(MOST_GROWTH * young.callCount)) : MOST_COUNT,
  });
  // A form gives up a search of five years at once, so only the month shows that it has one.
  if (row.met && young.callCount <= MOST_COUNT)
    return refusal === undefined ? row : { ...row, note: `refused with ${refusal}` };
  const dearer = young.callCount > callCount ? young : old;
  return { ...row, met: false, note: `${dearer.callCount === CUT_COUNT ? "cut off after " : ""}${dearer.kinds}` };
}

async function measure(dayCount: number, { lots = MAX_REPORTED_LOTS, rows }: AgeOptions, log: Log) {
  const closing = openClosing();
  try {
    log(`${dayCount} days with ${lots} lots`);
    const stage = await setStage(dayCount, lots - 1, closing);
    const counts = new Map<string, Counted>();
    await tell({
      stage,
      isWanted: (name) => rows?.some((text) => name.includes(text)) ?? true,
      onCounted(counted) {
        counts.set(counted.name, counted);
        log(
          `${process.uptime().toFixed(0).padStart(4)} s ${String(counted.callCount).padStart(5)}  ${counted.name}: ${counted.kinds}`,
        );
      },
    });
    return counts;
  } finally {
    await closing.close();
  }
}
