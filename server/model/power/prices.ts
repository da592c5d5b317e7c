import { describeCurrency, findCurrency } from "../../protocol/currencyNames.ts";
import { Records, someOf } from "../../protocol/files/records.ts";
import { FileFault } from "../../protocol/files/text.ts";
import { oneUnit, pricesPer } from "../../protocol/files/units.ts";
import { HOUR_SEC } from "../../protocol/seconds.ts";
import { TableCurrencies } from "../../protocol/tableCurrencies.ts";
import type { PricedHour } from "./dispatch.ts";

// Reads the table of prices that the dispatch helper works from (docs/guide/power.md).

export const MAX_PRICES_BYTES = 2 * 1024 * 1024;
/** The hours of a leap year. */
const MAX_HOUR_COUNT = 8784;
/** Those hours in steps of five minutes, with a total for each. */
const MAX_ROW_COUNT = 13 * MAX_HOUR_COUNT;
/** No market has a price beyond this; such a number is a mistake. */
const MAX_USD = 1_000_000;
const HOUR_MS = HOUR_SEC * 1000;
/** Markets trade hours, or equal parts of them. */
const STEPS_MS = [5, 10, 15, 20, 30].map((minutes) => minutes * 60_000);

const COLUMNS = {
  hour: ["time", "start", "interval start", "hour beginning", "timestamp", "date time", "mtu"],
  hour_ending: ["he", "end", "interval end", "interval ending"],
  date: ["day", "delivery date"],
  power: ["power price", "power cost"],
  compute: ["compute price", "gpu hour price"],
  mining: ["mining price"],
  demand_response: ["demand response price"],
  day_ahead: ["day ahead price"],
  real_time: ["real time price"],
  allocated: ["allocated gpus"],
} as const;
type Column = keyof typeof COLUMNS;

/** An hour, and the places of the table's rows that make it up. */
interface Hour {
  readonly epoch: number;
  readonly rows: number[];
}

/**
 * Reads the hours in a table of prices, for a site with `gpuCount` GPUs. Refuses a table whose hours are not
 * consecutive. `note` is told what was not used.
 */
export function readPrices(bytes: Uint8Array, gpuCount: number, note?: (text: string) => void): PricedHour[] {
  if (bytes.length > MAX_PRICES_BYTES)
    throw new FileFault(`the file has ${bytes.length} bytes; a table of prices may have ${MAX_PRICES_BYTES}`);
  const table = new Records<Column>(bytes, COLUMNS, MAX_ROW_COUNT);
  const hours = hoursIn(table);
  if (hours.length > MAX_HOUR_COUNT)
    throw new FileFault(`the table has ${hours.length} hours; split it into files of at most ${MAX_HOUR_COUNT}`);
  const currencies = listNamedCurrencies(table, new TableCurrencies(bytes, COLUMNS));
  const optional = (name: Column) => (table.has(name) ? numbersIn(table, name, currencies) : []);
  const power = numbersIn(table, "power", currencies);
  const [compute, mining, response] = [optional("compute"), optional("mining"), optional("demand_response")];
  const [dayAhead, realTime, allocated] = [optional("day_ahead"), optional("real_time"), optional("allocated")];
  if ([compute, mining, response, dayAhead, realTime].every((column) => column.length === 0))
    throw new FileFault(
      `no mode has a price; add a column compute, mining, demand_response, day_ahead or real_time (${table.notes().join("; ") || "there is no other column"})`,
    );
  const codes = resolveDollarSign(currencies);
  if (codes.length > 1) throw new FileFault(`the prices are in ${someOf(codes)}; give all in one currency`);
  for (const currency of codes)
    if (currency !== "USD") table.note(`all prices count as ${currency}, and so do the results and --switch-cost`);

  let before: number | undefined;
  for (const at of hours.flatMap(({ rows }) => rows)) {
    const fault = (message: string) => new FileFault(message, table.lines[at]);
    const count = allocated[at] ?? 0;
    if (power[at] === undefined) throw fault("power is empty; enter what the site pays for a MWh");
    if (dayAhead.length > 0 && dayAhead[at] === undefined)
      throw fault("day_ahead is empty; enter it for every hour, or delete the column");
    if (before !== undefined && realTime[at] !== undefined && realTime[before] === undefined)
      throw fault("the hour before has no real_time price; only the hours at the end may lack it");
    if (!Number.isInteger(count) || count < 0 || count > gpuCount)
      throw fault(`allocated is ${count}; it must be a whole number of GPUs from 0 to ${gpuCount}`);
    before = at;
  }

  const partLines = new Set<number>();
  const priced = hours.map(({ epoch, rows }) => {
    /** The site keeps a mode for a whole hour, so a price for a part of it is none. */
    const meanOf = (column: readonly (number | undefined)[]) => {
      const given = rows.filter((at) => column[at] !== undefined);
      if (given.length === rows.length) return given.reduce((sum, at) => sum + column[at]!, 0) / rows.length;
      for (const at of given) partLines.add(table.lines[at]!);
      return undefined;
    };
    return {
      epoch,
      allocatedGpuCount: Math.max(...rows.map((at) => allocated[at] ?? 0)),
      powerUsdPerMWh: meanOf(power)!,
      computeUsdPerGpuHour: meanOf(compute),
      miningUsdPerMWh: meanOf(mining),
      demandResponseUsdPerMWh: meanOf(response),
      dayAheadUsdPerMWh: meanOf(dayAhead),
      realTimeUsdPerMWh: meanOf(realTime),
    };
  });
  if (partLines.size > 0) table.note(`prices for only a part of an hour are not used: line ${someOf([...partLines])}`);
  for (const text of table.notes()) note?.(text);
  return priced;
}

/** The codes of the currencies that a heading or a column of their own names. A bare `$` stays as it is. */
function listNamedCurrencies(table: Records<Column>, named: TableCurrencies): Set<string> {
  table.markUsed(named.places);
  const usual = ["USD", "EUR", "GBP", "JPY"].map(describeCurrency);
  const texts = new Set(table.lines.flatMap((line) => named.listAt(line).map(({ text }) => text)));
  const codeOf = (text: string) => usual.find((one) => one.isNamedBy(text))?.symbol ?? findCurrency(text) ?? text;
  return new Set([...texts].map((text) => (text === "$" ? text : codeOf(text))));
}

/** A bare `$` is the one dollar that the table names, or else the US dollar. */
function resolveDollarSign(currencies: ReadonlySet<string>): string[] {
  const named = [...currencies].filter((one) => one !== "$");
  if (named.length === 1 && describeCurrency(named[0]!).isNamedBy("$")) return named;
  return [...new Set([...currencies].map((one) => (one === "$" ? "USD" : one)))];
}

/** The whole hours of the table, in order. Its rows may be in any order, and may be named by their end. */
function hoursIn(table: Records<Column>): Hour[] {
  const name = table.has("hour") || !table.has("hour_ending") ? "hour" : "hour_ending";
  const texts = table.texts(name);
  const hasOwnDays = table.has("date") && texts.every((text) => /^\d\d?(?::|$)/.test(text));
  const fault = (at: number, why: string) => new FileFault(`"${texts[at]!.slice(0, 40)}" ${why}`, table.lines[at]);
  // In a range such as "23:00 - 24:00", only the start counts.
  const endOfDay = texts.findIndex((text) => /^24$|(?:^|[\sT])24:00/.test(text.split(/\s[-–]\s/)[0]!.trimEnd()));
  if (name === "hour" && endOfDay !== -1)
    throw fault(endOfDay, "starts no hour; if these times are the ends of hours, name the column hour_ending");
  const noStart = "is not the start of a UTC hour; write it as 2026-08-17 21:00, or as 2026-08-17 16:00-05:00";
  const times = table.moments(name, hasOwnDays ? "date" : undefined).map((moment, at) => {
    if (moment === undefined || moment.ms < 0) throw fault(at, noStart);
    return moment.ms;
  });
  const order = [...times.keys()].sort((a, b) => times[a]! - times[b]!);
  const stepMs = STEPS_MS.find((ms) => ms === times[order[1] ?? 0]! - times[order[0]!]!) ?? HOUR_MS;
  const hours: Hour[] = [];
  for (const [place, at] of order.entries()) {
    const [ms, before] = [times[at]!, order[place - 1]];
    if (ms % stepMs !== 0) throw fault(at, noStart);
    if (before !== undefined && ms !== times[before]! + stepMs) {
      const what = ms === times[before] ? "is also the time of" : "leaves a gap after";
      throw fault(at, `${what} line ${table.lines[before]!}; give every hour once, and local times with their zone`);
    }
    const epoch = Math.floor((name === "hour" ? ms : ms - stepMs) / HOUR_MS);
    if (hours.at(-1)?.epoch !== epoch) hours.push({ epoch, rows: [] });
    hours.at(-1)!.rows.push(at);
  }
  const isWhole = ({ rows }: Hour) => rows.length * stepMs === HOUR_MS;
  const cutLines = hours.filter((hour) => !isWhole(hour)).flatMap(({ rows }) => rows.map((at) => table.lines[at]!));
  if (!hours.some(isWhole)) throw new FileFault("the rows make up no whole hour; give the prices of a UTC hour");
  if (cutLines.length > 0) table.note(`an hour that is not whole is not used: line ${someOf(cutLines)}`);
  return hours.filter(isWhole);
}

/** The numbers of a column; undefined where a field is empty. */
function numbersIn(table: Records<Column>, name: Column, currencies: Set<string>): (number | undefined)[] {
  const texts = table.texts(name);
  const per = name === "compute" ? "GPU-hour" : "MWh";
  const units = name === "allocated" ? oneUnit("GPUs", /^gpus?$/i) : pricesPer(per, currencies);
  const factorOf = (unit: string) => {
    if (name === "allocated" || !unit.startsWith("$")) return units.factorOf(unit);
    currencies.add("$");
    return pricesPer(per).factorOf(unit);
  };
  return table.numbers(name, { ...units, factorOf }).map((number, at) => {
    if (texts[at] === "") return undefined;
    if (Math.abs(number) <= MAX_USD) return number;
    const remedy = `enter a number up to ${MAX_USD}, in ${units.usual}`;
    throw new FileFault(`${name} is "${texts[at]!.slice(0, 40)}"; ${remedy}`, table.lines[at]);
  });
}
