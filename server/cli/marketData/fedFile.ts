import { dayText } from "../../model/risk/figureWords.ts";
import { jsonOf } from "../../protocol/files/json.ts";
import { Records, someOf } from "../../protocol/files/records.ts";
import { MAX_ROW_BYTES, plainName } from "../../protocol/files/table.ts";
import { decodeText, FileFault, TABLE_FORMAT } from "../../protocol/files/text.ts";
import { oneUnit } from "../../protocol/files/units.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";

// Reads the reference rates of the Federal Reserve Bank of New York, as its Markets API gives them in CSV or JSON. A file
// can mix several rates (SOFR, EFFR, OBFR, TGCR, BGCR). The averages of SOFR are in rows of the type SOFRAI.

export const MAX_FED_BYTES = 16 * 1024 * 1024;
export const AVERAGE_DAYS = ["30", "90", "180"] as const;
export type Average = (typeof AVERAGE_DAYS)[number];

/** A rate appears on the next business day, so the newest is five days old after a long weekend. */
const MAX_AGE_DAYS = 7;
const PERCENT = oneUnit("percent", /^(?:%|percent)$/i);

interface Row {
  readonly type: string;
  /** NaN if the row has no date. */
  readonly dayAt: number;
  /** NaN if the row has no rate. */
  readonly percent: number;
  readonly line?: number | undefined;
}

/** The average that an index stands for: that of its name, or else the given one. Refuses one that contradicts the name. */
export function averageOf(index: string, given?: Average): Average | undefined {
  // Term SOFR looks forward, so no average of past days can stand in for it.
  if (!index.includes("SOFR") || /TERM|CME|TSOFR/.test(index)) {
    if (given !== undefined) throw new FileFault(`it has no averages of ${index}`);
    return undefined;
  }
  const [, count, months] = /(\d+)[ _-]?(M)?/.exec(index) ?? [];
  // A name in months, such as SOFR 3M, usually means Term SOFR, so it chooses nothing by itself.
  if (given === undefined) return months === undefined ? AVERAGE_DAYS.find((days) => days === count) : undefined;
  const isOvernight = /^(?:USD.)?SOFR$|OVERNIGHT|\bO\/?N\b/.test(index);
  if (isOvernight || (count !== undefined && Number(count) * (months === undefined ? 1 : 30) !== Number(given)))
    throw new FileFault(
      `its ${given}-day average is not ${index}; leave out --average, or name the index "SOFR ${given}D"`,
    );
  return given;
}

/** The newest rate of an index in the file. Refuses a file that is out of date. */
export function newestFedRate(bytes: Uint8Array, index: string, nowAt: number, givenAverage?: Average) {
  const average = averageOf(index, givenAverage);
  const all = /^\s*[{[]/.test(decodeText(bytes, TABLE_FORMAT)) ? jsonRows(bytes, average) : tableRows(bytes, average);
  const type = average === undefined ? index : "SOFRAI";
  const untyped = all.find((row) => row.type === "");
  if (untyped !== undefined) throw new FileFault("a row has no rate type; download the file again", untyped.line);
  const rows = all.filter((row) => plainName(row.type) === plainName(type));
  if (rows.length === 0) {
    const types = someOf([...new Set(all.map((row) => row.type))]) || "none";
    const hint = /SOFR.*AV|AV.*SOFR/.test(type) ? "; choose an average with --average" : "";
    throw new FileFault(`it has no rate of the type ${type}; its types are: ${types}${hint}`);
  }
  const undated = rows.find((row) => Number.isNaN(row.dayAt));
  if (undated !== undefined) throw new FileFault("a row has no effective date; download the file again", undated.line);
  const { dayAt, percent, line } = rows.reduce((newest, row) => (row.dayAt > newest.dayAt ? row : newest));
  const refusal = (what: string) =>
    new FileFault(`its newest ${type}, of ${dayText(dayAt)}, ${what}; download the file again`, line);
  if (!(Math.abs(percent) < 100)) throw refusal("is not a percentage");
  if (rows.some((row) => row.dayAt === dayAt && row.percent !== percent)) throw refusal("has two different rates");
  if (dayAt > nowAt) throw refusal("is in the future");
  if (nowAt - dayAt >= (MAX_AGE_DAYS + 1) * DAY_SEC) throw refusal("is more than a week old");
  return { dayAt, rateE7: BigInt(Math.round(percent * 1e5)) };
}

function tableRows(bytes: Uint8Array, average: Average | undefined): Row[] {
  if (!plainName(decodeText(bytes).slice(0, MAX_ROW_BYTES)).includes("effectivedate"))
    throw new FileFault("it has no column Effective Date, so it is not the New York Fed's file");
  const rate = average === undefined ? "Rate" : `${average}-Day Average SOFR`;
  const table = new Records<string>(bytes, { "Effective Date": [], "Rate Type": [], [rate]: [] });
  const days = table.days("Effective Date", { isMonthFirst: true });
  const percents = table.numbers(rate, PERCENT);
  return table.texts("Rate Type").map((type, row) => ({
    type,
    dayAt: days[row]!,
    percent: percents[row]!,
    line: table.lines[row],
  }));
}

function jsonRows(bytes: Uint8Array, average: Average | undefined): Row[] {
  const { refRates } = jsonOf(bytes) as { refRates?: unknown };
  if (!Array.isArray(refRates)) throw new FileFault("it has no list refRates; is it the New York Fed's file?");
  return refRates.map((item: Record<string, unknown> | null) => {
    const textOf = (name: string) => {
      const value = item?.[name];
      return typeof value === "string" || typeof value === "number" ? String(value).trim() : "";
    };
    const [day, rate] = [
      textOf("effectiveDate"),
      textOf(average === undefined ? "percentRate" : `average${average}day`),
    ];
    return {
      type: textOf("type"),
      dayAt: /^\d{4}-\d\d-\d\d$/.test(day) ? Date.parse(day) / 1000 : Number.NaN,
      percent: rate === "" ? Number.NaN : Number(rate),
    };
  });
}
