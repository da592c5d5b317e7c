import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { HOUR_SEC } from "../../protocol/seconds.ts";
import { isDarkBetween, unpackMeter } from "../../protocol/telemetry/meter.ts";
import { metersOfWords } from "../../protocol/telemetry/report.ts";
import { isStanding, type ReportArgs } from "../telemetry/epochs.ts";

/** Six hourly reports span five hours, and the seventh comes an hour later, give or take its filing. */
const PATIENCE_SEC = 5.5 * HOUR_SEC;

/** A report's cumulative meters, and when it came on the chain. */
export interface FiledMeters {
  readonly submittedAt: number;
  readonly meterWords: ReportArgs["meterWords"];
}

const report = eventSql("telemetry", "Submitted", "e");
const EPOCH = `${report.text("epoch")}::int8`;
const SUBMITTED_AT = `${report.text("submittedAt")}::float8`;
const REPORTS = `from events e where ${report.is} and ${isStanding("e")}`;
const METERS = `select ${SUBMITTED_AT} "submittedAt", ${report.json("report.meterWords")} "meterWords" ${REPORTS}`;

/** A lot that had less than half of its GPUs up in each of the two newest reports. */
export interface DarkLot {
  readonly lotId: string;
  /**
   * Whether that has lasted for more than six hours. Time counts from the filing of a report, so neither absent oracles
   * nor the backlog that they file on their return make it last.
   */
  readonly isLasting: boolean;
}

export async function darkLotsOf({ db }: View, lotIds: readonly string[]): Promise<DarkLot[]> {
  if (lotIds.length === 0) return [];
  // Meters are cumulative, so two hours take three reports.
  const newest = (await db.query<FiledMeters>(`${METERS} order by ${EPOCH} desc limit 3`)).rows;
  const suspects = newest.length < 3 ? [] : darkThroughout(newest, lotIds);
  if (suspects.length === 0) return [];
  const sinceAt = newest[0]!.submittedAt - PATIENCE_SEC;
  const { rows } = await db.query<FiledMeters>(
    `${METERS} and ${EPOCH} >= (select ${EPOCH} ${REPORTS} and ${SUBMITTED_AT} <= $1 order by ${EPOCH} desc offset 1 limit 1)
     order by ${EPOCH} desc`,
    [sinceAt],
  );
  const lasting = darkThroughout(rows, suspects);
  return suspects.map((lotId) => ({ lotId, isLasting: lasting.includes(lotId) }));
}

/** The lots that are dark in each of these reports but the oldest, which comes last. */
function darkThroughout(reports: readonly FiledMeters[], lotIds: readonly string[]): string[] {
  if (reports.length < 2) return [];
  const byLot = reports.map(({ meterWords }) => new Map(metersOfWords(meterWords).map((one) => [`${one.lotId}`, one])));
  return lotIds.filter((lotId) => {
    const words = byLot.map((meters) => meters.get(lotId));
    if (!words.every((one) => one !== undefined)) return false;
    const meters = words.map(unpackMeter);
    return meters.slice(1).every((before, index) => isDarkBetween(before, meters[index]!));
  });
}
