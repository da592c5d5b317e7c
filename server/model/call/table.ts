import { WAD } from "../../protocol/units.ts";
import { ceilDiv } from "../schedule.ts";

// The arithmetic of a table of call prices. Entry k applies once k payment dates have been run, and the last one for good.

/** The price of lots on which so much was drawn, rounded up; 0 if the table is empty. */
export function computeTableAssets(pricesWad: readonly bigint[], paymentCount: number, drawnAssets: bigint): bigint {
  return ceilDiv(drawnAssets * (pricesWad[Math.min(paymentCount, pricesWad.length - 1)] ?? 0n), WAD);
}

/** The time in which an entry is the least price. The last entry has no end. */
export interface TablePeriod {
  readonly index: number;
  readonly fromAt: bigint;
  readonly untilAt: bigint | undefined;
}

/** The periods of the entries that apply from a time on. `dateAt` gives the payment dates. */
export function listTablePeriods(
  entryCount: number,
  dateAt: (index: number) => bigint,
  sinceAt: bigint,
): TablePeriod[] {
  const periods: TablePeriod[] = [];
  for (let index = 0; index < entryCount; index++) {
    const untilAt = index === entryCount - 1 ? undefined : dateAt(index);
    if (untilAt === undefined || untilAt > sinceAt)
      periods.push({ index, fromAt: periods.at(-1)?.untilAt ?? sinceAt, untilAt });
  }
  return periods;
}

/** Joins periods that follow each other. */
export function joinPeriods(periods: readonly TablePeriod[]): TablePeriod[] {
  const joined: TablePeriod[] = [];
  for (const period of periods) {
    const last = joined.at(-1);
    if (last?.untilAt === period.fromAt) joined[joined.length - 1] = { ...last, untilAt: period.untilAt };
    else joined.push(period);
  }
  return joined;
}
