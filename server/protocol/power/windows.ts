import { Type } from "typebox";
import { Value } from "typebox/value";

import { FileFault } from "../files/text.ts";
import { EPOCH_SEC, epochStartAt } from "../units.ts";

// The file that tells agents and gateways in which hours a lot is committed to use less power
// (docs/guide/running/agent.md).

/** Whole hours in which a lot is committed. `endEpoch` is the first hour after them. */
export interface CommittedWindow {
  readonly lotId: bigint;
  readonly startEpoch: bigint;
  readonly endEpoch: bigint;
  /** The first and the last device of each series that has sold one of these hours without flexibility. */
  readonly firmDevices?: readonly (readonly [number, number])[] | undefined;
}

const MAX_WINDOW_COUNT = 10_000;
/** No event of a power programme is longer. */
const MAX_WINDOW_HOURS = 24n;

const strict = { additionalProperties: false };
const Hour = Type.String({ pattern: "^2\\d{3}-\\d\\d-\\d\\dT\\d\\d:00:00Z$" });
const WindowsFile = Type.Object(
  {
    version: Type.Literal(1),
    windows: Type.Array(
      Type.Object({ lotId: Type.String({ pattern: "^\\d{1,19}$" }), from: Hour, until: Hour }, strict),
      {
        maxItems: MAX_WINDOW_COUNT,
      },
    ),
  },
  strict,
);
const REMEDY = "write the file anew with rackbond power windows";

/**
 * Agents of 0.3.0 refuse unknown fields, but skip the rows of other lots. So a range of firm devices is a row with its
 * window's hours, and an id that no lot has: 9, then the lot, the first device and the number of devices.
 */
const FIRM_ID = /^9(\d{7})(\d{7})(\d{4})$/;

function firmIdOf(lotId: bigint, [first, last]: readonly [number, number]): string {
  const digits = (value: bigint | number, count: number) => String(value).padStart(count, "0");
  return `9${digits(lotId, 7)}${digits(first, 7)}${digits(last - first + 1, 4)}`;
}

/** The windows in the JSON of such a file. */
export function parseWindows(json: unknown): CommittedWindow[] {
  if (!Value.Check(WindowsFile, json)) {
    const [first] = Value.Errors(WindowsFile, json);
    throw new FileFault(`not a list of committed hours (${first?.instancePath || "/"} ${first?.message}); ${REMEDY}`);
  }
  const firm = new Map<string, [number, number][]>();
  for (const { lotId, from, until } of json.windows) {
    const [, lot, first = 0, count = 0] = FIRM_ID.exec(lotId)?.map(Number) ?? [];
    if (lot === undefined) continue;
    const key = `${lot} ${from} ${until}`;
    firm.set(key, [...(firm.get(key) ?? []), [first, first + count - 1]]);
  }
  const rows = json.windows.filter(({ lotId }) => !FIRM_ID.test(lotId));
  return rows.map(({ lotId, from, until }) => {
    const [startEpoch, endEpoch] = [epochIn(from), epochIn(until)];
    if (endEpoch <= startEpoch || endEpoch - startEpoch > MAX_WINDOW_HOURS)
      throw new FileFault(`the window from ${from} must last 1 to ${MAX_WINDOW_HOURS} hours; ${REMEDY}`);
    const firmDevices = firm.get(`${lotId} ${from} ${until}`);
    return { lotId: BigInt(lotId), startEpoch, endEpoch, ...(firmDevices && { firmDevices }) };
  });
}

/** The text of such a file. Beyond the file's limit, the oldest windows are left out. */
export function windowsText(all: readonly CommittedWindow[]): string {
  const windows = all
    .toSorted((a, b) => Number(a.startEpoch - b.startEpoch || a.lotId - b.lotId))
    .flatMap(({ lotId, startEpoch, endEpoch, firmDevices = [] }) => {
      const ids = [String(lotId), ...firmDevices.map((range) => firmIdOf(lotId, range))];
      return ids.map((id) => ({ lotId: id, from: hourText(startEpoch), until: hourText(endEpoch) }));
    })
    .slice(-MAX_WINDOW_COUNT);
  return `${JSON.stringify({ version: 1, windows }, null, 2)}\n`;
}

/** The start of an hour, as 2026-08-17T21:00:00Z. */
export function hourText(epoch: bigint): string {
  return new Date(Number(epochStartAt(epoch)) * 1000).toISOString().replace(".000", "");
}

function epochIn(text: string): bigint {
  const ms = Date.parse(text);
  if (Number.isNaN(ms)) throw new FileFault(`${text} is not a time of the calendar; ${REMEDY}`);
  return BigInt(ms / 1000) / EPOCH_SEC;
}
