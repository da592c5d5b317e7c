import { findCurrency, isClearCurrency, isLikelyCurrency, isPlainCurrency, type OwnCurrency } from "./currencyNames.ts";
import { readTable, unitInTitle, type ColumnNames, type TakeRow } from "./files/table.ts";
import { decodeText, FileFault } from "./files/text.ts";

// Exports often give the currency apart from the amounts: in a heading above the table, or in a column of its own. Every
// reader of money asks here, so that none of them passes over such a place.

/** The word for a currency in many languages, and the abbreviations of SAP and DATEV. */
const CURRENCY_WORD =
  "(?<!con)currenc(?:y|ies)|ccy|crcy|w(?:ä|ae)hrung|whrg|wkz|waers|hwaer|devise|monnaie|moneda|divisa|moeda|valuta|valuutta|waluta|měna|pénznem|deviza|para birimi|mata uang|tiền tệ|валюта|通貨|幣[種別]|币[种别]|货币|貨幣|통화|화폐";
const CURRENCY_TITLE = new RegExp(
  `${CURRENCY_WORD}|(?<!\\p{L})(?:l?curr?y?|währ)\\P{L}*(?:key|code|id|iso)?\\P{L}*$`,
  "iu",
);
/** A column such as "Amount in local currency" or "Currency rate" has numbers that are no currency's number. */
const FIGURE_TITLE = /amount|amt|total|value|price|cost|rate|betrag|kurs|montant|importe|金額|レート/i;
/** A column such as "Currency type" or "Exchange rate date" has neither currencies nor rates. */
export const SETTING_TITLE = /(?:type?|date|datum|precision|source)\W*$/i;
/** Under these titles, a code is a place's: PHP is an airport. */
const PLACE_TITLE = /^(?:site|location|region)$/i;
const NOTHING = /^(?:[^\p{L}\p{Sc}1-9]*|n\/?a|no|none|null|false)$/iu;
const NUMBER = /^[-−(]*\d[\d.,'’ ]*|[-−]?\d[\d.,'’ ]*\)?$/;
const LABELLED = new RegExp(`(?:${CURRENCY_WORD})\\p{L}*(?: code| key)?"?\\s*[:=,;\\t][\\s",;]*([^",;\\t)]+)`, "giu");
const INTRODUCTION = new RegExp(`(?<!\\S)(?:in|en|em|are|${CURRENCY_WORD})(?!\\S)`, "iu");
const PHRASE_END = /[",;\t()[\]:|/、。]| [-–] /;
/** In free text, a code counts unless it begins a name or a number, as in "NOK Corporation" and "SAR-200". */
const CODE_IN_TEXT = /(?<![\p{L}\d])[A-Z]{3}(?![\p{L}\d]| \p{L}|-[\p{L}\d])/gu;
/** What a price is for, as in "EUR/MWh". */
const PER_UNIT = / ?(?:\/| per ) ?(?:[km]wh|gpu.{0,5}|h|hr|hour)$/i;
/** More different values than this are no currencies. */
const MAX_VALUE_COUNT = 200;

/** A place that names a currency. */
export interface NamedCurrency {
  readonly text: string;
  readonly line: number;
  /** The title of its column; undefined in a heading. */
  readonly title?: string;
}

/** The currencies after a word such as "in", and with `isHeading` those that end a phrase. */
function listPhrasedCurrencies(text: string, isHeading: boolean): string[] {
  return text.split(PHRASE_END).flatMap((phrase) => {
    if (!isHeading && !INTRODUCTION.test(phrase)) return [];
    const words = phrase.match(/[^\s_\p{sc=Hiragana}]+/gu)?.map((word) => word.replace(/\.$/, "")) ?? [];
    const namesAt = (at: number) => [3, 2, 1].map((count) => words.slice(at, at + count).join(" "));
    const introduced = words.flatMap((word, at) =>
      INTRODUCTION.test(word)
        ? ([...namesAt(at + 1), ...(isHeading ? namesAt(at + 2) : [])].find(isLikelyCurrency) ?? [])
        : [],
    );
    const last = isHeading ? [3, 2, 1].map((count) => words.slice(-count).join(" ")).find(isClearCurrency) : undefined;
    return last === undefined ? introduced : [...introduced, last];
  });
}

/** The currencies in a heading or a title, such as "Amounts in euros", "Currency: Ft" and "Net (HUF)". */
export function listCurrenciesIn(heading: string): string[] {
  // "AmountEUR" has two words, and 建 means "denominated in".
  const text = heading
    .normalize("NFKC")
    .replace(/(?<=[a-z]{2})(?=[A-Z]{3})/g, " ")
    .replace(/建て?/g, ",");
  const words = text.match(/[a-z]{0,3}\p{Sc}|[a-z]+/giu) ?? [];
  const labelled = [...text.matchAll(LABELLED)]
    .map(([, name]) => name!.trim().replace(/(?<=^[A-Z]{3,4}) .*| {2}.*| [-|] .*/, ""))
    // "All" is a report's filter.
    .filter((name) => !NOTHING.test(name) && name !== "All")
    .map((name) => name.replace(PER_UNIT, ""));
  // A bracket introduces a currency as "in" does.
  const phrased = listPhrasedCurrencies(text.replace(/[([]/g, "(in "), true);
  return [...words.filter(isPlainCurrency), ...labelled, ...phrased];
}

/** A cell such as "1,200 HUF" without its number, if the rest is a currency. */
export function findCurrencyBeside(cell: string): string | undefined {
  const rest = cell.replace(NUMBER, "").trim();
  return rest !== cell && rest !== "" && isLikelyCurrency(rest) ? rest : undefined;
}

/** The currencies in a cell such as "1,200 HUF", "Accounts Payable - JPY" and "Billed in euros". */
export function listCurrenciesInCell(cell: string): string[] {
  if (!/[\p{L}\p{Sc}]/u.test(cell)) return [];
  const beside = findCurrencyBeside(cell);
  if (beside !== undefined) return [beside];
  // A code alone is judged with its whole column.
  if (!/[^\p{L}]/u.test(cell)) return [];
  return [...(cell.match(CODE_IN_TEXT) ?? []).filter(isPlainCurrency), ...listPhrasedCurrencies(cell, false)];
}

/** What a title with a word for currency announces: the currencies themselves, or figures in one. */
export function classifyTitle(title: string): "currencies" | "figures" | undefined {
  const text = title.normalize("NFKC").replace(/(?<=[a-z])(?=Cur)/, " ");
  if (!CURRENCY_TITLE.test(text) || SETTING_TITLE.test(text)) return undefined;
  return FIGURE_TITLE.test(text) ? "figures" : "currencies";
}

/** Collects the cells of one column that name a currency. */
function openColumn(title: string) {
  const kind = classifyTitle(title);
  const isPlace = PLACE_TITLE.test(title);
  const found: NamedCurrency[] = [];
  const [currencies, others] = [new Set<string>(), new Set<string>()];
  let hasFigures = kind === "figures";
  return {
    isTitled: kind !== undefined,
    /** Whether each cell was empty or counted as a currency. */
    isJudged: () => kind !== undefined && !hasFigures,
    add(cell: string, line: number): void {
      if (isPlace || NOTHING.test(cell)) return;
      const text = cell.replace(PER_UNIT, "");
      if (kind !== undefined) {
        const beside = findCurrencyBeside(text);
        const isNamed = /[\p{L}\p{Sc}]/u.test(text) || (kind === "currencies" && /^\d{1,3}$/.test(text));
        if (isNamed) found.push({ text: beside ?? text, line, title });
        hasFigures ||= !isNamed || beside !== undefined;
      } else if (currencies.has(text) || (!others.has(text) && mayBeCurrency(text, others.size))) {
        currencies.add(text);
        found.push({ text, line, title });
      } else if (others.size < MAX_VALUE_COUNT) others.add(text);
    },
    /** Under any title, a column names currencies if most of its values can and one clearly does. */
    list(): NamedCurrency[] {
      const isWhole = kind !== undefined || (currencies.size > others.size && [...currencies].some(isClearCurrency));
      return isWhole ? found : found.filter(({ text }) => isPlainCurrency(text));
    },
  };
}

/** Among very many other values, only a plain code or sign can count. */
function mayBeCurrency(text: string, otherCount: number): boolean {
  if (otherCount >= MAX_VALUE_COUNT) return isPlainCurrency(text);
  return isClearCurrency(text) || (text.length <= 40 && findCurrency(text) !== undefined);
}

/** What a table says of its currencies outside the cells and units that its reader uses. */
export class TableCurrencies {
  /** The places of the columns that are titled as currencies and have nothing else. */
  readonly places: readonly number[];
  readonly #headings: NamedCurrency[] = [];
  readonly #byLine: ReadonlyMap<number, readonly NamedCurrency[]>;

  /** `see` is shown every row, which spares its reader another pass over the file. */
  constructor(bytes: Uint8Array, names: ColumnNames, see?: (...row: Parameters<TakeRow>) => void) {
    let columns: ({ place: number } & ReturnType<typeof openColumn>)[] = [];
    readTable(bytes, names, (cells, line, titles) => {
      see?.(cells, line, titles);
      if (titles === undefined) {
        for (const column of columns) column.add((cells[column.place] ?? "").normalize("NFKC"), line);
        return true;
      }
      const above = line === 1 ? [] : decodeText(bytes).split(/\r\n?|\n/, line - 1);
      for (const [at, heading] of above.entries())
        for (const text of listCurrenciesIn(heading)) this.#headings.push({ text, line: at + 1 });
      // A sign is not compared in a title, so "Amount €" is a reader's column. What stands in brackets is its unit.
      for (const title of titles.filter((_, place) => Object.hasOwn(names, cells[place]!)))
        for (const text of listCurrenciesIn(title.normalize("NFKC").replace(unitInTitle(title), "").toUpperCase()))
          this.#headings.push({ text, line });
      columns = titles
        .map((title, place) => ({ place, ...openColumn(title || `#${place + 1}`) }))
        .filter(({ place, isTitled }) => isTitled || !Object.hasOwn(names, cells[place]!));
      return columns.length > 0 || see !== undefined;
    });
    this.places = columns.flatMap(({ place, isJudged }) => (isJudged() ? place : []));
    this.#byLine = Map.groupBy(
      columns.flatMap((column) => column.list()),
      ({ line }) => line,
    );
  }

  /** The currencies that the headings and this row name. */
  listAt(line: number): NamedCurrency[] {
    return [...this.#headings, ...(this.#byLine.get(line) ?? [])];
  }

  /**
   * The first place in the headings or this row that names another currency. If other rows are in the currencies
   * `besides`, the headings may name those along with `own`.
   */
  findOther(line: number, own: OwnCurrency, besides: readonly OwnCurrency[] = []): NamedCurrency | undefined {
    const headed = this.#headings.some(({ text }) => own.isNamedBy(text)) ? besides : [];
    return this.listAt(line).find(
      ({ text, title }) => !own.isNamedBy(text) && (title !== undefined || !headed.some((one) => one.isNamedBy(text))),
    );
  }

  /** Throws a `FileFault` for what `findOther` finds. `remedy` says what the row must have. */
  requireOwn(line: number, own: OwnCurrency, remedy: string, besides?: readonly OwnCurrency[]): void {
    const other = this.findOther(line, own, besides);
    if (other === undefined) return;
    const shown = JSON.stringify(other.text.slice(0, 40));
    throw new FileFault(
      other.title === undefined
        ? `this heading names the currency ${shown}; ${remedy}, and then correct the heading`
        : `the column ${other.title.slice(0, 40)} has ${shown}, so this row is not in ${own.symbol || "the right currency"}; ${remedy}, and then correct or empty this cell`,
      other.line,
    );
  }
}
