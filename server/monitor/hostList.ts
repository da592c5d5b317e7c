import { stringify } from "csv-stringify/sync";

import { readAtMost } from "../base/boundedFile.ts";
import { Failure, messageOf } from "../base/failure.ts";
import { MARKETS, type CurrencyCode } from "../model/deal/markets.ts";
import { describeCurrency } from "../protocol/currencyNames.ts";
import { withoutFormulas } from "../protocol/files/cellText.ts";
import { serialOf } from "../protocol/files/readings.ts";
import { Records, someOf, type Units } from "../protocol/files/records.ts";
import { plainName, readTable } from "../protocol/files/table.ts";
import { FileFault, TABLE_FORMAT, decodeText } from "../protocol/files/text.ts";
import { WATTS } from "../protocol/files/units.ts";
import { isBoardName, wattsOf } from "../protocol/hardware/gpuModels.ts";
import { printable } from "../protocol/printable.ts";
import { TableCurrencies } from "../protocol/tableCurrencies.ts";
import { notationOf } from "../wording/amountNotation.ts";
import { dayOf, declarationsOf, hostsAt, loansAt, type Declarations, type Entry } from "./declarations.ts";
import { clockAt, fleetOf, pathIn, writeJson, type Host } from "./folder.ts";
import { findLoan, loanText } from "./loans.ts";
import { moneyText } from "./news.ts";

// hosts.csv, in which the user says what Prometheus cannot know. A row is found by its id. Its host is never read, because
// spreadsheets turn names into numbers and dates.

const OPTIONAL = { site: [], serial: ["serial number"], lender: [] };
const COLUMNS = {
  id: [],
  host: [],
  model: [],
  gpus: [],
  watts: [],
  cost_per_gpu: [],
  commissioned: [],
  pledged: [],
  ...OPTIONAL,
};
const YES = /^(?:yes|y|x|1|true|wahr|vrai|ja|oui|はい)$/i;
const NO = /^(?:no|n|0|false|falsch|faux|nein|non|いいえ|)$/i;
const MAX_BYTES = 32 << 20;
const MAX_TEXT_LENGTH = 100;
export const MAX_WATTS = 10_000;
export const MAX_COST = 1e11;
/** The costs that get no warning. A cheap GPU with a zero too many must lie above them, as must a whole server. */
const DOLLARS_A_WATT = { least: 5, most: 150 };
/** A GPU may draw a little more than its design power, but not for a whole day. */
const WATTS_TOLERANCE = 1.2;

/** Values for the cells that are empty. */
export interface Filling {
  readonly costPerGpu?: number | undefined;
  readonly commissioned?: string | undefined;
  readonly watts?: number | undefined;
}

/** Calls `read` with the folder's list, and adds the file and line to its errors. */
export function withHostList<T>(folder: string, read: (bytes: Uint8Array) => T): T {
  const file = pathIn(folder, "hostList");
  try {
    return read(readAtMost(file, MAX_BYTES));
  } catch (error) {
    const fault = error instanceof FileFault ? error.in(file) : `${file}: ${messageOf(error)}`;
    throw new Failure("Config_HostList", `complete or correct the list of hosts: ${fault}`, { cause: error });
  }
}

/** A warning if the folder's list is no text that can be read. The hosts that are recorded do not need the list. */
export function checkListEncoding(folder: string): string[] {
  const file = pathIn(folder, "hostList");
  try {
    decodeText(readAtMost(file, MAX_BYTES), TABLE_FORMAT);
    return [];
  } catch (error) {
    if (!(error instanceof FileFault)) return [];
    return [`The recorded hosts are still measured, but none can be added or corrected: ${error.in(file)}.`];
  }
}

/** The entries of the folder's list, whose days are remembered. */
export function readEntries(folder: string, declared = declarationsOf(folder)) {
  const fleet = fleetOf(folder);
  const list = withHostList(folder, (bytes) => entriesIn(bytes, fleet, declared));
  const days = new Map(list.entries.map(({ id, commissioned }) => [id, { commissioned }]));
  for (const host of fleet) Object.assign(host, days.get(host.id));
  writeJson(pathIn(folder, "fleet"), fleet);
  return list;
}

/** A currency by its code, name or sign. Shift JIS has the yen sign in the place of the backslash. */
function unitsOf(currency: string): Units {
  const format = new Intl.NumberFormat("en", { style: "currency", currency, currencyDisplay: "narrowSymbol" });
  const signs = [currency, format.formatToParts(1)[0]!.value.toUpperCase()];
  const factorOf = (unit: string) => {
    const named = notationOf(`1 ${unit.replace("\\", "¥")}`);
    return signs.includes(unit.toUpperCase()) || (named.currency === currency && named.power === 0) ? 1 : undefined;
  };
  return { usual: currency, least: 100, factorOf };
}

/** The entries of all rows, and warnings about them. Refuses the list unless each row is complete. */
export function entriesIn(bytes: Uint8Array, fleet: readonly Host[], declared: Declarations) {
  const table = new Records(bytes, COLUMNS);
  const unlisted = new Map(fleet.map((host) => [host.id, host]));
  const loans = loansAt(declared);
  const known = hostsAt(declared);
  const ids = table.texts("id");
  const powers = table.numbers("watts", WATTS);
  const costs: Record<string, number[]> = {};
  const named = new TableCurrencies(bytes, COLUMNS);
  const owns = loans.map(({ currency }) => describeCurrency(currency));
  const formerMs = ids.map((id) => Date.parse(unlisted.get(id.toLowerCase())?.commissioned ?? ""));
  const [days, pledges] = [table.days("commissioned", { formerMs }), table.texts("pledged")];
  const doubts: { name: string; text: string }[] = [];
  const modelWatts = new Map<string, number>();
  const entries = ids.flatMap((id, row): Entry[] => {
    const cell = (column: keyof typeof COLUMNS) =>
      table.has(column) ? printable(table.texts(column)[row]!.replace(/\s+/g, " ")).normalize() : "";
    const wrong = (column: keyof typeof COLUMNS, rule: string) => {
      const text = cell(column).slice(0, 40);
      return new FileFault(
        `${column} is ${text === "" ? "empty" : JSON.stringify(text)}; it must be ${rule}`,
        table.lines[row],
      );
    };
    const host = unlisted.get(id.toLowerCase());
    if (host === undefined) throw wrong("id", "one that monitor init wrote, and be in one row only");
    unlisted.delete(host.id);
    if (host.uuids.length === 0) return []; // its GPUs have replaced others
    const { hostname: name, uuids } = host;
    const isPledged = YES.test(pledges[row]!);
    if (!isPledged && !NO.test(pledges[row]!)) throw wrong("pledged", "yes or no");
    const present = loans.filter(({ loanId }) => loanId === known.get(host.id)?.loanId);
    const loan = findLoan(present, cell("lender")) ?? findLoan(loans, cell("lender"));
    if (isPledged && loan === undefined)
      throw wrong("lender", `${loans.map(loanText).join(" or ")}; monitor init --add-lender adds another`);
    const fits = (_: unknown, at: number) => named.findOther(table.lines[row]!, owns[at]!, owns) === undefined;
    const { currency, loanId } = loan ?? loans.find(fits) ?? loans[0]!;
    const own = owns.find(({ symbol }) => symbol === currency)!;
    named.requireOwn(table.lines[row]!, own, `give the cost in ${currency}, the loan's --currency`, owns);
    const cost = (costs[currency] ??= table.numbers("cost_per_gpu", unitsOf(currency)))[row]!;
    const watts = Math.round(powers[row]!);
    const dayAt = days[row]!;
    if (!(watts >= 1 && watts <= MAX_WATTS && watts * WATTS_TOLERANCE >= host.seenWatts))
      throw wrong("watts", `the design power of one ${host.model}, which drew ${host.seenWatts} W here`);
    if ((modelWatts.get(host.model) ?? watts) !== watts) throw wrong("watts", `the same in all rows of ${host.model}`);
    modelWatts.set(host.model, watts);
    if (!(cost >= 1 && cost <= MAX_COST))
      throw wrong("cost_per_gpu", `the price of one GPU in ${currency}, the loan's --currency`);
    if (!(dayAt > 0 && dayAt <= clockAt()))
      throw wrong(
        "commissioned",
        "the first day of service with a year of four digits, such as 2026-03-01 or 1-Mar-2026, and not after today in UTC",
      );
    for (const column of ["model", "site", "serial"] as const)
      if (cell(column).length > MAX_TEXT_LENGTH) throw wrong(column, `at most ${MAX_TEXT_LENGTH} characters long`);
    const site = cell("site");
    let serial;
    try {
      serial = serialOf(cell("serial"));
    } catch (error) {
      throw new FileFault(messageOf(error), table.lines[row]);
    }

    const model = modelOf(host, cell("model"));
    const gpuCostCents = String(Math.round(cost * 100));
    const doubt = (text: string) => doubts.push({ name, text });
    // Other currencies have no rate here, so their costs are not checked.
    const dollarsAWatt =
      cost / watts / (currency in MARKETS ? Number(MARKETS[currency as CurrencyCode].perDollar) : NaN);
    if (dollarsAWatt < DOLLARS_A_WATT.least || dollarsAWatt > DOLLARS_A_WATT.most)
      doubt(
        `${moneyText(gpuCostCents, currency)} is an unusual cost for one ${model}; check its zeros and its currency, and that it is not a whole server's`,
      );
    if (cell("gpus") !== "" && Number.parseInt(cell("gpus").normalize("NFKC")) !== uuids.length)
      doubt(
        `gpus is ${cell("gpus")}, but all ${uuids.length} count; take single GPUs out with rackbond monitor exclude`,
      );
    if (cell("model") !== "" && plainName(cell("model")) !== plainName(model))
      doubt(`the model stays ${model}, as the exporter names it`);
    const optional = { ...(site && { site }), ...(serial && { serial }), ...(isPledged && { loanId }) };
    return [{ id: host.id, name, model, uuids, watts, gpuCostCents, commissioned: dayOf(dayAt), ...optional }];
  });
  const warnings = [...Map.groupBy(doubts, ({ text }) => text)].map(
    ([text, own]) => `${someOf(own.map(({ name }) => name))}: ${text}`,
  );
  return { entries, warnings };
}

/** The user may name a model only if the exporter's name is unknown, as AMD's part numbers are, or is the board's. */
function modelOf({ model }: Host, typed = ""): string {
  const isKnown = wattsOf(model) !== undefined && !isBoardName(model);
  return typed === "" || isKnown || plainName(typed) === plainName(model) ? model : typed;
}

/** The list with rows for new hosts, and the ids in it. The user's cells, columns, title and separator stay. */
export function updatedList(
  bytes: Uint8Array | undefined,
  fleet: readonly Host[],
  added: readonly Host[],
  filling: Filling,
) {
  const before = bytes ?? Buffer.from(Object.keys(COLUMNS).join());
  const read: { cells: string[]; line: number; titles: readonly string[] }[] = [];
  const delimiter = readTable(before, COLUMNS, (cells, line, titles = []) => read.push({ cells, line, titles }) > 0);
  const { cells: names = [], line = 1, titles = [] } = read.shift() ?? {};
  if (!names.includes("id")) throw new FileFault("it has no column id; put that back, or delete the file");
  const lacking = Object.keys(OPTIONAL).filter((name) => !names.includes(name));
  const header = [...titles, ...lacking];
  const idOf = (cells: readonly string[]) => cells[names.indexOf("id")]?.toLowerCase();
  const newRow = ({ id }: Host) => names.map((name) => (name === "id" ? id : name === "pledged" ? "yes" : ""));
  const listedIds = new Set(read.map(({ cells }) => idOf(cells)));
  const rows = [...read.map(({ cells }) => cells), ...added.filter(({ id }) => !listedIds.has(id)).map(newRow)];
  const hosts = new Map<string | undefined, Host>(fleet.map((host) => [host.id, host]));
  const cost = filling.costPerGpu?.toFixed(2).replace(".00", "");
  for (const cells of rows) {
    while (cells.length < header.length) cells.push("");
    const host = hosts.get(idOf(cells));
    if (host === undefined) continue;
    const found = { host: host.hostname };
    const usual = {
      model: host.model,
      gpus: host.uuids.length,
      watts: wattsOf(modelOf(host, cells[names.indexOf("model")])) ?? filling.watts,
      cost_per_gpu: delimiter === ";" ? cost?.replace(".", ",") : cost,
      commissioned: filling.commissioned,
    };
    for (const [name, value = ""] of Object.entries({ ...found, ...usual })) {
      const place = names.indexOf(name);
      if (place !== -1 && (name in found || !cells[place])) cells[place] = withoutFormulas(String(value));
    }
  }
  const title = decodeText(before).split(/\r\n|\r|\n/, line - 1);
  const table = stringify([header, ...rows], { delimiter, record_delimiter: "\r\n", quoted_match: /[;\t\r\n]/ });
  return { text: `\uFEFF${[...title, table].join("\r\n")}`, ids: new Set(rows.map(idOf)) };
}
