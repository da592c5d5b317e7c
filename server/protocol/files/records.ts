import { DAY_SEC } from "../seconds.ts";
import { decimalReadings, momentReadings, type Moment, type Readings } from "./readings.ts";
import { readTable, unitInTitle, type ColumnNames, type Separator } from "./table.ts";
import { FileFault } from "./text.ts";

// A table of numbers and times, in memory. Only the columns that its reader uses are kept. What is left out is noted.

/** More than a month of seconds. */
const MAX_ROW_COUNT = 3_000_000;
/** Far more than any number or time needs, so that a remark in place of one is not refused. */
const MAX_CELL_LENGTH = 1000;
const SHOWN = 100;
const SHOWN_COUNT = 10;
/**
 * A spreadsheet's serial date: days since 1900 (since 1904 on old Macs, so it is ambiguous), with the time as a
 * fraction. Five digits cover the days from 1927 on.
 */
const COUNTED_DAY = /^\d{5}(?:[.,]\d+)?$/;
/** Unix time in seconds or milliseconds, for the years 2001 to 2286. */
const UNIX_TIME = /^(\d{10})(?:\.?(\d{3})|\.(\d+))?$/;
const TOTALS = /^(?:(?:grand )?totals?|sum|summe|gesamt|average|mean|合計|平均):?$/i;
/** A number with what stands before and after it. Accountants put a negative one in brackets. */
const WITH_UNIT = /^([^\d.,]*)([.,]?\d(?:[\d.,\s'’_]*\d)?[.,]?(?:e[+-]?\d+)?)(\D*)$/i;
const HAS_ZONE = /:\d\d(?:[.,]\d+)?\s*(?:[ap]m\s*)?(?:z|utc|gmt|[+-]\d\d(?::?\d\d)?)$/i;

/** The units that a column may have. */
export interface Units {
  /** The unit of a bare number, in words. */
  readonly usual: string;
  /** If a text has two readings, such as 30,000, one below this is not meant. */
  readonly least?: number;
  /** What a number of a unit is multiplied by. Null if the unit says nothing of the size; undefined if it is unknown. */
  factorOf(unit: string): number | null | undefined;
}

const BARE: Units = { usual: "bare numbers", factorOf: () => undefined };

interface Column {
  /** As the file has it. */
  readonly title: string;
  /** From the title, or from a row of units; empty if there is none. */
  unit: string;
  readonly places: number[];
  readonly texts: string[];
}

/** The first few of a list, and the number of the others. */
export function someOf(items: readonly (string | number)[]): string {
  const shown = items.slice(0, SHOWN_COUNT).map((item) => String(item).slice(0, 40));
  return shown.join(", ") + (items.length > SHOWN_COUNT ? ` and ${items.length - SHOWN_COUNT} more` : "");
}

/** A table whose columns are read as text, numbers or times. */
export class Records<C extends string> {
  /** The names of the columns. */
  readonly header: readonly string[];
  /** The line of each row in the file. */
  readonly lines: readonly number[];
  readonly #names: ColumnNames<C>;
  readonly #columns = new Map<string, Column>();
  readonly #separator: Separator;
  readonly #titles: readonly string[];
  readonly #usedPlaces = new Set<number>();
  readonly #notes: string[] = [];

  constructor(bytes: Uint8Array, names: ColumnNames<C>, maxRowCount = MAX_ROW_COUNT) {
    let head: { names: string[]; titles: readonly string[] } | undefined;
    const [lines, totals]: [number[], number[]] = [[], []];
    let rowCount = 0;
    this.#separator = readTable(bytes, names, (cells, line, titles = cells) => {
      if (head === undefined) {
        head = { names: cells, titles };
        for (const [place, name] of cells.entries()) if (Object.hasOwn(names, name)) this.#add(name, place, titles);
        return true;
      }
      if (cells.length > head.names.length)
        throw new FileFault(
          `the row has ${cells.length} fields, but the header has ${head.names.length}; put a field with a comma in it in quotation marks`,
          line,
        );
      if (lines.length + totals.length >= maxRowCount)
        throw new FileFault(`the table has more than ${maxRowCount} rows; split or shorten it`, line);
      const columns = [...this.#columns.values()];
      if (TOTALS.test(cells.find((cell) => cell !== "")!)) totals.push(line);
      else if (rowCount++ === 0 && !/\d/.test(cells.join().normalize("NFKC"))) {
        for (const column of columns) column.unit ||= (cells[column.places[0]!] ?? "").replace(/^[([]|[)\]]$/g, "");
      } else {
        lines.push(line);
        for (const column of columns) column.texts.push(cellOf(column, cells, head.titles, line));
      }
      return true;
    });
    if (head === undefined) throw new FileFault("the file is empty");
    if (totals.length > 0) this.note(`rows of totals are not used: line ${someOf(totals)}`);
    this.lines = lines;
    this.#names = names;
    this.header = head.names;
    this.#titles = head.titles;
  }

  #add(name: string, place: number, titles: readonly string[]): void {
    const title = titles[place]!;
    const column = this.#columns.get(name) ?? { title, unit: unitInTitle(title), places: [], texts: [] };
    column.places.push(place);
    this.#columns.set(name, column);
  }

  has(name: C): boolean {
    return this.#columns.has(name);
  }

  /** The title that the file has for a name in `header`. */
  titleOf(name: string): string {
    return this.#titles[this.header.indexOf(name)] ?? name;
  }

  /** Keeps a remark on something that the reader left out or decided. */
  note(text: string): void {
    this.#notes.push(text);
  }

  /** Counts columns as used that the reader has checked in another way. */
  markUsed(places: readonly number[]): void {
    for (const place of places) this.#usedPlaces.add(place);
  }

  /** What a person must know after the table was read: the columns that nobody asked for, and all remarks. */
  notes(): string[] {
    const unused = this.#titles.filter((title, place) => title !== "" && !this.#usedPlaces.has(place));
    return [...(unused.length === 0 ? [] : [`these columns are not used: ${someOf(unused)}`]), ...this.#notes];
  }

  /** The fields of a column. Refuses a table without it, and one without rows. */
  texts(name: C): readonly string[] {
    const column = this.#columns.get(name);
    for (const place of column?.places ?? []) this.#usedPlaces.add(place);
    if (column !== undefined && column.texts.length > 0) return column.texts;
    if (column !== undefined) throw new FileFault("no rows after the header");
    const others = this.#names[name].length === 0 ? "" : ` (or ${this.#names[name].join(", ")})`;
    throw new FileFault(`no column ${name}${others}; the header is: ${this.header.join(", ").slice(0, SHOWN)}`);
  }

  #shortTexts(name: C): readonly string[] {
    const texts = this.texts(name);
    const at = texts.findIndex(({ length }) => length > MAX_CELL_LENGTH);
    if (at === -1) return texts;
    const cell = `the cell of ${this.titleOf(name).slice(0, 40)} has ${texts[at]!.length} characters`;
    throw new FileFault(`${cell}, which is too long for a number or a time; correct it`, this.lines[at]);
  }

  /** The numbers of a column in its usual unit, NaN where there is none. */
  numbers(name: C, units = BARE): number[] {
    return this.#quantities(name, units).map((one) => {
      if (one === undefined) return Number.NaN;
      return one.times === 1 ? Number(one.text) : Number((Number(one.text) * one.times).toPrecision(15));
    });
  }

  /** The numbers of a column as exact texts such as `-1234.5`; undefined where there is none in the usual unit. */
  decimals(name: C, units = BARE): (string | undefined)[] {
    return this.#quantities(name, units).map((one) => (one?.times === 1 ? one.text : undefined));
  }

  /** Each number with the factor of its unit. A cell's own unit goes before the column's. */
  #quantities(name: C, units: Units): ({ text: string; times: number } | undefined)[] {
    const parts = this.#shortTexts(name).map(partsOf);
    const { title, unit } = this.#columns.get(name)!;
    const factor = unit === "" ? null : units.factorOf(unit);
    if (factor === undefined)
      throw new FileFault(`the unit "${unit.slice(0, 40)}" of ${title} is unknown; give the column in ${units.usual}`);
    const texts = parts.map(({ number }) => number);
    const isAmongWhole = texts.some((text) => /^-?\d+$/.test(text));
    const readingsOf = (text: string) => narrowed(decimalReadings(text), (one) => +one >= (units.least ?? -Infinity));
    const numbers = this.#settled(texts, readingsOf, {
      // With commas between the fields, a point is a decimal point, and a comma among whole numbers marks thousands.
      isFirstUsual: (text) => this.#separator === "," && (!text.includes(",") || isAmongWhole),
      shownAs: (number) => number,
      remedy: "write it without marks between thousands, or with another zero at its end",
    });
    return numbers.map((text, at) => {
      const own = parts[at]!.unit === "" ? null : units.factorOf(parts[at]!.unit);
      return text === undefined || own === undefined ? undefined : { text, times: own ?? factor ?? 1 };
    });
  }

  /**
   * The times of a column, undefined where there is none. Of a range such as "… 10:00 - … 10:15", its start counts.
   * With `days`, that column has the day, and this one the time of day or the number of the hour. With
   * `isMonthFirst`, 03/04/2026 is in March unless the other dates of the column say otherwise. `formerMs` has the
   * days that the rows had before a spreadsheet saved them.
   */
  moments(
    name: C,
    days?: C,
    { isMonthFirst = false, formerMs = [] as readonly number[] } = {},
  ): (Moment | undefined)[] {
    const dayTexts = days === undefined ? undefined : this.#shortTexts(days);
    const texts = this.#shortTexts(name).map((range, at) => {
      const text = range.split(/\s[-–]\s/)[0]!.trimEnd();
      return dayTexts === undefined ? text : `${dayTexts[at]!} ${/^\d\d?$/.test(text) ? `${text}:00` : text}`;
    });
    const counted = texts.findIndex((text) => COUNTED_DAY.test(text));
    if (counted !== -1)
      throw new FileFault(
        `${texts[counted]} is a date as a spreadsheet counts its days; give the column a date format and save it again`,
        this.lines[counted],
      );
    const readingsOf = (text: string, at: number) =>
      unixReadings(text) ??
      shortYearReadings(text, formerMs[at]) ??
      narrowed(momentReadings(text), ({ dayMs }) => dayMs === formerMs[at]);
    const moments = this.#settled(texts, readingsOf, {
      isFirstUsual: (text) => isMonthFirst && text.includes("/"),
      shownAs: ({ ms, dayMs = ms }) => new Date(dayMs).toISOString().slice(0, 10),
      remedy: `write dates as 2026-08-22${formerMs.length > 0 ? ", or in a spreadsheet as 22-Aug-2026" : ""}`,
    });
    const { title, unit } = this.#columns.get(name)!;
    const offsetMs = offsetMsOf(unit);
    return moments.map((moment, at) => {
      if (moment === undefined || UNIX_TIME.test(texts[at]!) || HAS_ZONE.test(texts[at]!)) return moment;
      if (offsetMs !== undefined) return { ...moment, ms: moment.ms - offsetMs };
      const remedy = "export the times in UTC, or with their offset";
      throw new FileFault(`the zone "${unit.slice(0, 40)}" of ${title} is unknown; ${remedy}`, this.lines[at]);
    });
  }

  /**
   * The day that each cell of a column names, as its start in UTC in Unix seconds; NaN where there is none. A Unix time
   * names a day only if it is such a start, because it could be the midnight of any zone.
   */
  days(name: C, options?: { isMonthFirst?: boolean; formerMs?: readonly number[] }): number[] {
    return this.moments(name, undefined, options).map((moment) => {
      const dayAt = (moment?.dayMs ?? moment?.ms ?? Number.NaN) / 1000;
      return dayAt % DAY_SEC === 0 ? dayAt : Number.NaN;
    });
  }

  /** What each text means. If a text has two readings, the other texts of the column decide. */
  #settled<T>(
    texts: readonly string[],
    readingsOf: (text: string, at: number) => Readings<T>,
    rules: SettlingRules<T>,
  ) {
    const all = texts.map(readingsOf);
    const isFirstShown = all.some(({ first, second }) => first !== undefined && second === undefined);
    const isSecondShown = all.some(({ first, second }) => first === undefined && second !== undefined);
    return all.map(({ first, second }, at) => {
      if (first === undefined || second === undefined) return first ?? second;
      const [one, two, text] = [rules.shownAs(first), rules.shownAs(second), texts[at]!];
      if (one === two) return first;
      if (isFirstShown !== isSecondShown) return isFirstShown ? first : second;
      if (!isFirstShown && rules.isFirstUsual(text)) return first;
      throw new FileFault(`${text} can mean ${one} or ${two}; ${rules.remedy}`, this.lines[at]);
    });
  }
}

/** Of two readings, the one that alone fits; otherwise both. */
function narrowed<T>(readings: Readings<T>, fits: (value: T) => boolean): Readings<T> {
  const { first, second } = readings;
  if (first === undefined || second === undefined || fits(first) === fits(second)) return readings;
  return fits(first) ? { first } : { second };
}

interface SettlingRules<T> {
  /** Whether the first reading holds if nothing in the column decides. */
  readonly isFirstUsual: (text: string) => boolean;
  readonly shownAs: (value: T) => string;
  readonly remedy: string;
}

/** A row's cell of a column. Two columns of the file may mean the same one, if they say the same. */
function cellOf({ places }: Column, cells: readonly string[], titles: readonly string[], line: number): string {
  const [first, text] = [places[0]!, cells[places[0]!] ?? ""];
  const other = places.find((place) => (cells[place] ?? "") !== text);
  if (other === undefined) return text;
  throw new FileFault(
    `the columns ${titles[first]!} and ${titles[other]!} mean the same, but differ; delete one`,
    line,
  );
}

/** The number of a cell with its sign, and its unit. */
function partsOf(cell: string): { number: string; unit: string } {
  const [, before = "", number, after = ""] = WITH_UNIT.exec(cell.normalize("NFKC")) ?? [];
  if (number === undefined) return { number: "", unit: "" };
  const isBracketed = before.includes("(") && after.includes(")");
  const front = isBracketed ? before.replace("(", "-") : before;
  const unit = front.replace(/[-−▲△+]/, "") + (isBracketed ? after.replace(")", "") : after);
  return { number: /[-−▲△]/.test(front) ? `-${number}` : number, unit: unit.trim() };
}

/** 26/03/01 can have its year first or last, so such a day is read only if it can be the one that its row had. */
function shortYearReadings(text: string, formerMs?: number): Readings<Moment> | undefined {
  if (!/^\d\d?([-/.])\d\d?\1\d\d?$/.test(text)) return undefined;
  const isFormer = (moment?: Moment) => moment !== undefined && moment.dayMs === formerMs;
  return [text.replace(/\d+$/, "20$&"), `20${text}`]
    .map((whole) => narrowed(momentReadings(whole), isFormer))
    .find(({ first, second }) => isFormer(first ?? second));
}

function unixReadings(text: string): Readings<Moment> | undefined {
  const [, sec, thousandths, fraction = "0"] = UNIX_TIME.exec(text) ?? [];
  if (sec === undefined) return undefined;
  const moment = {
    ms: Number(sec) * 1000 + Math.round(Number(`0.${thousandths ?? fraction}`) * 1000),
    hasSeconds: true,
  };
  return { first: moment, second: moment };
}

/** How far the zone in a column's title is ahead of UTC. Undefined for a zone whose offset changes, or is unknown. */
function offsetMsOf(zone: string): number | undefined {
  const match = /^(?:utc|gmt|z)?\s*(?:([+-])(\d\d?):?(\d\d)?)?$/i.exec(zone.toUpperCase() === "JST" ? "+9" : zone);
  if (match === null) return undefined;
  const [, sign, hours = "0", minutes = "0"] = match;
  return (sign === "-" ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}
