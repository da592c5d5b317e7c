import { utcDayText } from "../../protocol/calendar.ts";
import type { Formula } from "../../protocol/files/formula.ts";
import { demand } from "../../protocol/refusal.ts";

// Working papers as tables. The CSV files, the workbook and the PDF all show these, so they cannot disagree.

/** What a cell has. An amount is in base units of the facility's token; a text stays text whatever it looks like. */
export type PaperCell =
  | string
  | { readonly assets: bigint }
  | { readonly count: bigint | number; readonly digitCount?: number }
  | { readonly dayAt: bigint }
  | { readonly timeAt: bigint }
  | null;

export interface PaperColumn {
  readonly title: string;
  /** Its share of the page's width. The PDF leaves out a column without one. */
  readonly width?: number | undefined;
}

export interface PaperRow {
  readonly cells: readonly PaperCell[];
  /** What computes some of its amounts in a workbook, by column. */
  readonly formulas?: Readonly<Record<number, Formula | undefined>>;
  /** The row is the sum of those above it. */
  readonly isTotal?: boolean;
}

export interface PaperTable {
  /** The name of its file and its sheet. */
  readonly name: string;
  readonly title: string;
  /** What the table shows, and where its figures come from. */
  readonly lead: string;
  readonly columns: readonly PaperColumn[];
  readonly rows: readonly PaperRow[];
}

/** The working papers of a facility for a period. */
export interface Papers {
  readonly facility: string;
  readonly name: string;
  /** The first and the last day, as YYYY-MM-DD. */
  readonly fromDay: string;
  readonly toDay: string;
  readonly assetSymbol: string;
  readonly assetDecimalCount: number;
  /** The newest block that the papers were made from. */
  readonly block: { readonly number: bigint; readonly hash: string; readonly time: bigint };
  /** The arrears at the end of the period, as a sentence; undefined if there are none. */
  readonly arrearsText?: string | undefined;
  /** How many checks failed. Arrears are no failed check: the books can be right about them. */
  readonly exceptionCount: number;
  /** The node lacked the state of the last day, so the balances were not checked against the contract's. */
  readonly areBalancesUncompared?: true;
  readonly tables: readonly PaperTable[];
  /** Proofs and the texts of statements, by their paths. */
  readonly attachments: ReadonlyMap<string, string>;
}

/** A part of the papers, with the number of its checks that failed. */
export interface Checked {
  readonly table: PaperTable;
  readonly exceptionCount: number;
}

/** The seconds that papers are about: `untilAt` is the first one after them. */
export interface PaperPeriod {
  readonly fromAt: bigint;
  readonly untilAt: bigint;
}

/** Columns from their titles and widths; a width of 0 leaves the column out of the PDF. */
export function columnsOf(widths: Readonly<Record<string, number>>): PaperColumn[] {
  return Object.entries(widths).map(([title, width]) => (width === 0 ? { title } : { title, width }));
}

/** The row that adds up the amounts of these rows. Its other cells are the given ones, or empty. */
export function totalOf(rows: readonly PaperRow[], ...first: PaperCell[]): PaperRow {
  const width = Math.max(first.length, rows[0]?.cells.length ?? 0);
  const cells = Array.from({ length: width }, (_, place): PaperCell => {
    const amounts = rows.flatMap((row) => assetsIn(row.cells[place] ?? null) ?? []);
    if (place < first.length || amounts.length === 0) return first[place] ?? null;
    return { assets: amounts.reduce((sum, assets) => sum + assets) };
  });
  return { cells, isTotal: true };
}

/** A cell's amount; undefined if it has something else. */
export function assetsIn(cell: PaperCell): bigint | undefined {
  return typeof cell === "object" && cell !== null && "assets" in cell ? cell.assets : undefined;
}

/** A day in UTC as YYYY-MM-DD. */
export function dayText(timeAt: bigint): string {
  return utcDayText(timeAt);
}

/** The first second of such a day. Refuses one that the calendar lacks. */
export function dayStartAt(day: string): bigint {
  const startMs = Date.parse(`${day}T00:00:00Z`);
  const isDay = !Number.isNaN(startMs) && dayText(BigInt(startMs / 1000)) === day;
  demand(isDay, "Papers_NoDay", { day, remedy: "name a day of the calendar, as 2026-01-31" });
  return BigInt(startMs / 1000);
}
