import { closeSync, openSync, rmSync, writeFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";

import { Value } from "typebox/value";

import { columnsOf, csvOf, valueAt } from "../../api/csv.ts";
import type { OnDifference } from "../../audit/auditHistory.ts";
import { apiAt } from "../../base/apiClient.ts";
import { Failure, codeOf, messageOf } from "../../base/failure.ts";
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
];

export interface Table {
  readonly record: LotRecord;
  readonly rows: readonly RecordRow[];
}

/** A server's record, all of one day. Undefined if the server has no such route. */
export async function fetchRecord(portal: string, lotId: bigint): Promise<Table | undefined> {
  const api = apiAt(portal);
  const path = `v1/lots/${lotId}/record`;
  try {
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
  } catch (error) {
    if (codeOf(error) === "Route_Unknown") return undefined;
    throw error;
  }
  throw new Failure("Audit_RecordMoves", "the server is still adding months to this record; try again later");
}

/** Reports the months first, because they say most exactly where a record is false. */
export function compareRecords(own: Table, served: Table, onDifference: OnDifference): void {
  const { lotId, total } = served.record;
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
  const isCompared = (name: string) => isWhole || !FROM_LISTS.includes(name);
  const columns = columnsOf(RecordRowSchema).filter(([name]) => isCompared(name!));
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
  compare(
    "summary",
    columnsOf(RecordSchema).filter(([name]) => isCompared(name!)),
    own.record,
    served.record,
  );
}

/** What an audit did with a lot's record. */
export interface RecordResult {
  readonly rowCount: number;
  readonly toEpoch: string | null;
  readonly unknownHourCount: number;
  /** How far the server's record goes, and what it lacks. Null without a server that has one. */
  readonly served: { readonly toEpoch: string | null; readonly unknownHourCount: number } | null;
}

export function describeExtent({ toEpoch, total }: LotRecord) {
  return { toEpoch, unknownHourCount: total.unknownHourCount };
}

export function recordLines(result: RecordResult | null | undefined): string[] {
  if (result === undefined) return [];
  if (result === null)
    return ["service record: not saved, because the audit found differences in the chain or its files"];
  const describe = ({ toEpoch, unknownHourCount }: NonNullable<RecordResult["served"]>) =>
    toEpoch === null ? "no Final day" : `up to epoch ${toEpoch}, ${unknownHourCount} hours unknown`;
  return [
    `service record: saved ${result.rowCount} rows (${describe(result)})`,
    result.served === null
      ? "it was compared with no server's record; for that, give --api a portal that has one"
      : `it was compared with the hours that the server's record has (${describe(result.served)})`,
    ...(result.served !== null && result.served.unknownHourCount > 0
      ? ["because of its unknown hours, the server's hosts and replacements were not compared"]
      : []),
  ];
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
