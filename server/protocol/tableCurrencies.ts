import { findCurrency, isPlainCurrency, type OwnCurrency } from "./currencyNames.ts";
import { readTable, unitInTitle, type ColumnNames } from "./files/table.ts";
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
/** Under these titles, AMD is a maker and MAD is Madrid. */
const NAME_TITLE =
  /maker|manufactur|mfr|brand|make$|vendor|supplier|seller|provider|hersteller|メーカー|gpu|chip|cpu|product|item|model|site|location|region|zone|city|data.?cent|standort|^dc$|name$|owner|approve|by$|tax|vat|type$|category|class|dep(?:t|artment)|project/i;
const NOTHING = /^(?:[^\p{L}\p{Sc}1-9]*|n\/?a|no|none|null|false)$/iu;
const NUMBER = /^[-−(]*\d[\d.,'’ ]*|[-−]?\d[\d.,'’ ]*\)?$/;
const LABELLED = new RegExp(`(?:${CURRENCY_WORD})\\p{L}*(?: code| key)?"?\\s*[:=,;\\t][\\s",;]*([^",;\\t)]+)`, "giu");
const INTRODUCED = new RegExp(
  `(?:(?<!\\p{L})(?:in|en|em) |(?:${CURRENCY_WORD}) |[(\\[:])(?= ?([^",;\\t()\\]:]{1,40}))`,
  "giu",
);
/** More different values than this are no currencies. */
const MAX_VALUE_COUNT = 200;

/** A place that names a currency. */
export interface NamedCurrency {
  readonly text: string;
  readonly line: number;
  /** The title of its column; undefined in a heading. */
  readonly title?: string;
}

/** The currencies in a heading or a title, such as "Amounts in euros", "Currency: Ft" and "Net (HUF)". */
export function listCurrenciesIn(heading: string): string[] {
  const text = heading.normalize("NFKC");
  const words = text.match(/[a-z]{0,3}\p{Sc}|[a-z]+/giu) ?? [];
  const labelled = [...text.matchAll(LABELLED)].map(([, name]) =>
    name!.trim().replace(/(?<=^[A-Z]{3,4}) .*| {2}.*| [-|] .*/, ""),
  );
  const introduced = [...text.matchAll(INTRODUCED)].flatMap(([, phrase]) => {
    const parts = phrase!.trim().split(" ");
    const isName = (name: string) =>
      findCurrency(name) !== undefined &&
      (!/^[a-z]{3}\W*$/i.test(name) ||
        isPlainCurrency(name.toUpperCase()) ||
        /^(?:yen|(?!AMD|MAD|ALL)[A-Z]{3})/.test(name));
    return [3, 2, 1].map((count) => parts.slice(0, count).join(" ")).find(isName) ?? [];
  });
  return [...words.filter(isPlainCurrency), ...labelled.filter((name) => !NOTHING.test(name)), ...introduced];
}

/** The currency beside the number in a cell such as "1,200 HUF". */
export function findCurrencyBeside(cell: string): string | undefined {
  const rest = cell.replace(NUMBER, "").trim();
  return rest !== cell && isPlainCurrency(rest) ? rest : undefined;
}

/** Collects the cells of one column that name a currency. */
function openColumn(title: string) {
  const isTitled = CURRENCY_TITLE.test(title.normalize("NFKC").replace(/(?<=[a-z])(?=Cur)/, " "));
  const hasNumericCodes = !FIGURE_TITLE.test(title);
  const found: NamedCurrency[] = [];
  const [currencies, others] = [new Set<string>(), new Set<string>()];
  return {
    isTitled,
    add(text: string, line: number): void {
      if (NOTHING.test(text)) return;
      if (isTitled) {
        const isNamed = /[\p{L}\p{Sc}]/u.test(text) || (hasNumericCodes && /^\d{1,3}$/.test(text));
        if (isNamed) found.push({ text: findCurrencyBeside(text) ?? text, line, title });
      } else if (currencies.has(text) || (!others.has(text) && text.length <= 40 && findCurrency(text) !== undefined)) {
        currencies.add(text);
        found.push({ text, line, title });
      } else if (others.size < MAX_VALUE_COUNT) others.add(text);
    },
    /** Under any title, a column names currencies if most of its values do. */
    list(): NamedCurrency[] {
      const isWhole = isTitled || (currencies.size > others.size && !NAME_TITLE.test(title));
      return isWhole ? found : found.filter(({ text }) => isPlainCurrency(text));
    },
  };
}

/** What a table says of its currencies outside the cells and units that its reader uses. */
export class TableCurrencies {
  /** The places of the columns that are titled as currencies. */
  readonly places: readonly number[];
  readonly #headings: NamedCurrency[] = [];
  readonly #byLine: ReadonlyMap<number, readonly NamedCurrency[]>;

  constructor(bytes: Uint8Array, names: ColumnNames) {
    let columns: ({ place: number } & ReturnType<typeof openColumn>)[] = [];
    readTable(bytes, names, (cells, line, titles) => {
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
      return columns.length > 0;
    });
    this.places = columns.flatMap(({ place, isTitled }) => (isTitled ? place : []));
    this.#byLine = Map.groupBy(
      columns.flatMap((column) => column.list()),
      ({ line }) => line,
    );
  }

  /** The currencies that the headings and this row name. */
  listAt(line: number): NamedCurrency[] {
    return [...this.#headings, ...(this.#byLine.get(line) ?? [])];
  }

  /** Throws a `FileFault` if a heading or this row names another currency. `remedy` says what the row must have. */
  requireOwn(line: number, own: OwnCurrency, remedy: string): void {
    const other = this.listAt(line).find(({ text }) => !own.isNamedBy(text));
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
