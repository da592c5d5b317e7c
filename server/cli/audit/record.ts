import { closeSync, openSync, rmSync, writeFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";

import { Value } from "typebox/value";

import { columnsOf, csvOf, valueAt } from "../../api/csv.ts";
import type { OnDifference } from "../../audit/auditHistory.ts";
import { apiAt } from "../../base/apiClient.ts";
import { Failure, messageOf } from "../../base/failure.ts";
import { printable } from "../../protocol/printable.ts";
import {
  RecordRowSchema,
  RecordRowsSchema,
  RecordSchema,
  type LotRecord,
  type RecordRow,
  type RecordRows,
} from "../../schemas/record.ts";

// What `rackbond audit --record` asks of a server, how it compares the answers, and what it writes.

const ATTEMPT_COUNT = 3;
/** More pages than the largest record has. */
const MAX_PAGE_COUNT = 50_000;

/** The fields that depend on which of a lot's lists a server has. */
const FROM_LISTS = [
  "deviceIndex",
  "nodeId",
  "fromAt",
  "untilAt",
  "isReplacement",
  "unknownHourCount",
  "fromEpoch",
  "gpuCount",
  "replacedCount",
  "hostCount",
  "hosts",
  "formerHosts",
  "absentHourCount",
  "absences",
];

/** The fields, at any depth, that a month of 0.9.0 has otherwise or not at all. */
const FROM_DETAILS = [
  "longestOutage",
  "waitingSec",
  "formerHosts",
  "absentHourCount",
  "absences",
  "downtime",
  "hostCount",
  "hosts",
  "unlisted",
  "unassigned",
];

export interface Table {
  readonly record: LotRecord;
  readonly rows: readonly RecordRow[];
}

/** A server's record, all of one day. */
export async function fetchRecord(portal: string, lotId: bigint): Promise<Table> {
  const api = apiAt(portal);
  const path = `v1/lots/${lotId}/record`;
  for (let attempt = 0; attempt < ATTEMPT_COUNT; attempt++) {
    const record = await api.request<LotRecord>("GET", path);
    const rows: RecordRow[] = [];
    let after: string | null = "0";
    for (let count = 0; after !== null && count < MAX_PAGE_COUNT; count++) {
      const query = new URLSearchParams({ hasMonths: "true", sort: "index", limit: "200", after });
      const page: RecordRows = await api.request("GET", `${path}/gpus?${query.toString()}`);
      if (!Value.Check(RecordSchema, record) || !Value.Check(RecordRowsSchema, page))
        throw new Failure(
          "Audit_BadAnswer",
          "the server's record has another form; use the server's version of rackbond",
        );
      rows.push(...page.items);
      after = page.next;
    }
    if (isDeepStrictEqual(record, await api.request("GET", path))) return { record, rows };
  }
  throw new Failure("Audit_RecordMoves", "the server is still adding months to this record; try again later");
}

/** Reports the months first, because they say most exactly where a record is false. */
export function compareRecords(own: Table, served: Table, onDifference: OnDifference): void {
  const { lotId, total, olderMonths = [] } = served.record;
  const differs = (subject: string, expected: unknown, found: unknown) => {
    const [one, other] = [expected, found].map((value) =>
      printable(JSON.stringify(value ?? null).replaceAll('"', "")).slice(0, 200),
    );
    const where = `the server's record of lot ${lotId}`;
    onDifference({ epoch: undefined, subject: printable(subject), expected: one!, found: other!, where });
  };
  const compare = (subject: string, columns: readonly string[][], expected: object, found: object) => {
    const column = columns.find((path) => !isDeepStrictEqual(valueAt(expected, path), valueAt(found, path)));
    if (column !== undefined)
      differs(`${subject}: ${column.join(".")}`, valueAt(expected, column), valueAt(found, column));
  };
  // A server without the lists of its unknown hours cannot know which GPUs the lot had then.
  const isWhole = total.unknownHourCount === 0;
  const isCompared = (path: readonly string[]) =>
    !["olderMonths", "isFull", "continuedFromEpoch"].includes(path[0]!) &&
    (isWhole || !FROM_LISTS.includes(path[0]!)) &&
    (olderMonths.length === 0 || !path.some((name) => FROM_DETAILS.includes(name)));
  const columns = columnsOf(RecordRowSchema).filter(isCompared);
  const known = ({ rows }: Table) => rows.filter(({ service }) => isWhole || service !== null);
  const nameRow = ({ name, month }: RecordRow) => `GPU ${name.slice(0, 80)}, ${month ?? "all months"}`;
  const found = Map.groupBy(known(served), nameRow);
  for (const row of known(own).sort((a, b) => Number(a.month === null) - Number(b.month === null))) {
    const same = found.get(nameRow(row)) ?? [];
    found.delete(nameRow(row));
    if (same.length === 1) compare(nameRow(row), columns, row, same[0]!);
    else differs(nameRow(row), "1 row", `${same.length} rows`);
  }
  for (const name of found.keys()) differs(name, "no row", "a row");
  compare("summary", columnsOf(RecordSchema).filter(isCompared), own.record, served.record);
}

/** How far a record goes, and what it lacks. */
interface Extent {
  readonly toEpoch: string | null;
  readonly unknownHourCount: number;
  /** The downtime that the lot's meter shows in the unknown hours. */
  readonly unassignedDownSec?: string;
  /** The hours that were counted by another list than their own. */
  readonly unlistedHourCount?: number;
  readonly olderMonthCount?: number;
  /** The hour before which a wait ends an outage, if the record has earlier ones. */
  readonly continuedFromEpoch?: string;
}

/** What an audit did with a lot's record. */
export interface RecordResult extends Extent {
  readonly rowCount: number;
  /** Null without a server that has a record. */
  readonly served: Extent | null;
}

export function describeExtent(record: LotRecord): Extent {
  const { toEpoch, total, unassigned, unlisted, olderMonths, continuedFromEpoch = "0" } = record;
  const unlistedHourCount = unlisted?.reduce(
    (sum, one) => sum + Math.max(0, Number(one.toEpoch) + 1 - Number(one.fromEpoch)),
    0,
  );
  return {
    toEpoch,
    unknownHourCount: total.unknownHourCount,
    ...(unassigned && { unassignedDownSec: unassigned.downSec }),
    ...(unlistedHourCount !== undefined && { unlistedHourCount }),
    ...(olderMonths && { olderMonthCount: olderMonths.length }),
    ...(continuedFromEpoch !== "0" && { continuedFromEpoch }),
  };
}

export function recordLines(result: RecordResult | null | undefined): string[] {
  if (result === undefined) return [];
  if (result === null)
    return ["service record: not saved, because the audit found differences in the chain or its files"];
  const describe = ({ toEpoch, unknownHourCount, unlistedHourCount }: Extent) => {
    const unlisted = unlistedHourCount === undefined ? "" : `, ${unlistedHourCount} counted by the last published list`;
    return toEpoch === null ? "no Final day" : `up to epoch ${toEpoch}, ${unknownHourCount} hours unknown${unlisted}`;
  };
  const { served, unassignedDownSec = "0" } = result;
  return [
    `service record: saved ${result.rowCount} rows (${describe(result)})`,
    unassignedDownSec !== "0" &&
      `in the unknown hours, the lot's meter shows ${unassignedDownSec} GPU-seconds of downtime that no row has`,
    served === null
      ? "it was compared with no server's record; for that, give --api a portal that has one"
      : `it was compared with the hours that the server's record has (${describe(served)})`,
    served?.continuedFromEpoch !== undefined &&
      `before epoch ${served.continuedFromEpoch}, the server ends an outage at a wait, as 0.10.0 did; the saved rows continue it`,
  ].filter((line) => line !== false);
}

/** The parts of a record in which downtime could be hidden, or moved to other GPUs. */
export function describeUnchecked(result: RecordResult | null): string[] {
  if (result === null) return [];
  const { unknownHourCount, unlistedHourCount = 0, served } = result;
  return [
    unknownHourCount > 0 && `${unknownHourCount} hours of the service record, whose list no source has`,
    (served?.unknownHourCount ?? 0) > 0 &&
      `${served!.unknownHourCount} hours that the server calls unknown, and so its hosts and replacements`,
    (served?.unlistedHourCount ?? 0) > unlistedHourCount &&
      `${served!.unlistedHourCount! - unlistedHourCount} hours that the server counts by another list than their own`,
    (served?.olderMonthCount ?? 0) > 0 &&
      "the server's outages, waits, hosts and absences, because it has months of version 0.9.0",
  ].filter((line) => line !== false);
}

/** Makes the file before `work`, which takes long. The file is removed unless `work` saves rows in it. */
export async function writingRecord<T>(
  file: string,
  work: (save: (rows: readonly RecordRow[]) => void) => Promise<T>,
): Promise<T> {
  let handle: number;
  try {
    handle = openSync(file, "wx");
  } catch (error) {
    const message = `--record: ${messageOf(error)}; name a new file in a folder that you can write to`;
    throw new Failure("Config_Record", message, { cause: error });
  }
  let isSaved = false as boolean;
  try {
    return await work((rows) => {
      writeFileSync(handle, csvOf(RecordRowSchema, rows));
      isSaved = true;
    });
  } finally {
    closeSync(handle);
    if (!isSaved) rmSync(file);
  }
}
