import { isPlainCurrency, type OwnCurrency } from "../protocol/currencyNames.ts";
import { decimalReadings } from "../protocol/files/readings.ts";
import { plainName, type ColumnNames } from "../protocol/files/table.ts";
import { decodeText, FileFault } from "../protocol/files/text.ts";
import {
  classifyTitle,
  findCurrencyBeside,
  listCurrenciesIn,
  listCurrenciesInCell,
  SETTING_TITLE,
  TableCurrencies,
} from "../protocol/tableCurrencies.ts";
import { parseScaled } from "../protocol/units.ts";
import type { InvoiceRow } from "./repeatedInvoices.ts";

// Exports of accounting programs say beside an amount what it is: its currency, its scale, or that the document is void or
// a credit note. Such a row must not count at its face value, and nothing here converts it.

interface Column {
  readonly place: number;
  /** As the file has it. */
  readonly shown: string;
  /** As `plainName` writes it. */
  readonly title: string;
  readonly titleCurrencies: readonly string[];
  readonly kind: ReturnType<typeof classifyTitle>;
  /** Whether the amounts, the lots, the numbers or the sellers are read from it. */
  readonly isRead: boolean;
  /** The rule that judges its every cell. */
  readonly own: Rule | undefined;
}

/** A cell beside an amount. */
interface Cell {
  readonly text: string;
  /** The text as `plainName` writes it. */
  readonly word: string;
  /** The row's amount. */
  readonly assets: bigint;
}

interface Rule {
  /** The columns whose every cell is judged. */
  readonly titles?: RegExp;
  readonly allows?: (text: string) => boolean;
  /** Whether a cell of any column breaks the rule. */
  readonly isBroken?: (column: Column, cell: Cell) => boolean;
  readonly remedy: string;
}

const SCALE = /\b(?:cents?|thousands?|millions?|tausend|000s)\b|['’]000\b|千円|万円|千ドル/i;
const VOID =
  /^(?:void(?:ed)?|cancel(?:l?ed)?|deleted|draft|reversed|rejected|refunded|duplicate|quot(?:e|ation)|estimate|proforma(?:invoice)?|purchaseorder|storniert|entwurf|angebot|取消済?み?|無効|下書き|見積書?)$/;
const CREDIT =
  /credit(?:note|memo)|(?:vendor|supplier|bill)credit|^(?:in|out|vendor)?refund$|^acc(?:pay|rec)credit$|^gutschrift$|^返品$|^返金$/;
const KIND_TITLE = /type$|kind$|^(?:dc|drcr|debitcredit|sign|side|document|transaction|belegart|種別|区分)$/;
const YES = /^(?:y|yes|true|x|1|ja|はい)$/;
const ZERO = /^(?:[^\p{L}1-9]*|no?|false|none)$/iu;
const ONE = /^1(?:[.,]0+)?$/;
const RATE_TITLE = /(?:exch(?:ange)?|^ex|fx|curr(?:ency)?|conv(?:ersion)?)rate|kursf?$|為替|(?:^|換算)レート|汇率/;
const CONVERTED_TITLE = /equivalent|converted|foreignamount|gegenwert|換算/;

/** Whether a cell has a number that is not the row's amount in any reading. */
function isOtherAmount({ text, assets }: Cell, decimalCount: number): boolean {
  const number = text.replace(findCurrencyBeside(text) ?? "", "").replace(/^\((.*)\)$|^(.*)-$/, "-$1$2");
  const { first, second } = decimalReadings(number);
  const readings = [first, second].filter((one) => one !== undefined);
  return readings.length > 0 && readings.every((one) => parseScaled(one, decimalCount) !== assets);
}

function makeRules(isForeign: (text: string) => boolean, converting: string, decimalCount: number): Rule[] {
  return [
    {
      titles: RATE_TITLE,
      allows: (text) => ONE.test(text),
      remedy: `${converting}, and then empty this cell`,
    },
    {
      titles: /^(?:scale|multiplier|factor)$/,
      allows: (text) => ONE.test(text),
      isBroken: ({ title }, { text }) =>
        /units?$|^amountsin$|単位/.test(title) && (SCALE.test(text) || /^10{2,}$|^[km]$/i.test(text)),
      remedy: "write the amount out in whole units, and then empty this cell",
    },
    {
      titles: /^(?:lot)?(?:share|allocation|portion)(?:oflot|percent)?$/,
      allows: (text) => /\p{L}/u.test(text) || ONE.test(text) || /^100(?:[.,]0+)?\s*%?$/.test(text),
      remedy: "give the lot's own part as the amount, and then empty this cell",
    },
    {
      titles: /^(?:amount)?(?:credit(?:ed|s)?|refund(?:ed|s)?)(?:amount)?$/,
      allows: (text) => ZERO.test(text),
      remedy: "give what was credited as a negative amount in a row of its own, and then empty this cell",
    },
    {
      isBroken: ({ title }, { word }) => VOID.test(word) || (YES.test(word) && VOID.test(title.replace(/^is/, ""))),
      remedy: "delete the row, because only a valid invoice supports a cost",
    },
    {
      isBroken({ title }, { word, assets }) {
        const isCredit = KIND_TITLE.test(title) && (CREDIT.test(word) || /^(?:c|cr|credit|return)$/.test(word));
        const isNamed = word.replace(CREDIT, "") === "" && word !== "";
        return assets > 0n && (isCredit || isNamed || (CREDIT.test(title) && YES.test(word)));
      },
      remedy: "give a credit note as a negative amount",
    },
    {
      // A tax or a net amount in another currency shows that the invoice is in it.
      isBroken: ({ titleCurrencies }, { text }) =>
        titleCurrencies.some(isForeign) && /^[^\p{L}]*[1-9][^\p{L}]*$/u.test(text),
      remedy: `${converting}, and then empty this cell`,
    },
    {
      isBroken({ title, kind, own }, cell) {
        if (own !== undefined || (kind === undefined && !CONVERTED_TITLE.test(title))) return false;
        // A currency's number in ISO 4217 is no amount.
        return !(kind === "currencies" && /^\d{1,3}$/.test(cell.text)) && isOtherAmount(cell, decimalCount);
      },
      remedy: `it differs from the amount, so ${converting}, and then empty this cell`,
    },
  ];
}

/**
 * Throws a `FileFault` for a row that is not a plain amount of the token. `rows` are those that count; the others, such
 * as totals, must only name no other currency. Returns the places of the columns whose every cell was judged.
 */
export function requirePlainAmounts(
  bytes: Uint8Array,
  names: ColumnNames,
  rows: readonly InvoiceRow[],
  currency: OwnCurrency,
  decimalCount: number,
): number[] {
  const converting = `give the amount in ${currency.symbol || "the settlement token"}`;
  const isForeign = (text: string) => !currency.isNamedBy(text);
  const rules = makeRules(isForeign, converting, decimalCount);
  const amounts = new Map(rows.map(({ line, assets }) => [line, assets]));

  function findRemedy(column: Column, text: string, assets: bigint | undefined): string | undefined {
    const currencies = assets === undefined && isPlainCurrency(text) ? [text] : listCurrenciesInCell(text);
    if (currencies.some(isForeign)) return `${converting}, and then take the currency out of this cell`;
    if (assets === undefined || column.isRead) return undefined;
    if (column.own?.allows?.(text) === false) return column.own.remedy;
    const cell = { text, word: plainName(text), assets };
    return rules.find((rule) => rule.isBroken?.(column, cell))?.remedy;
  }

  let columns: Column[] = [];
  const named = new TableCurrencies(bytes, names, (cells, line, titles) => {
    if (titles !== undefined) {
      const odd = decodeText(bytes)
        .split(/\r\n?|\n/, line - 1)
        .findIndex((heading) => SCALE.test(heading));
      if (odd !== -1)
        throw new FileFault(`this heading names a scale; ${converting} in each row, and delete the heading`, odd + 1);
      columns = titles.flatMap((shown, place) => {
        // Letters in an invoice's number are no currency.
        if (cells[place] === "invoice") return [];
        const title = plainName(shown);
        return {
          place,
          shown: shown || `#${place + 1}`,
          title,
          titleCurrencies: [shown, shown.toUpperCase()].flatMap(listCurrenciesIn),
          kind: classifyTitle(shown),
          isRead: Object.hasOwn(names, cells[place]!),
          own: SETTING_TITLE.test(title) ? undefined : rules.find((rule) => rule.titles?.test(title)),
        };
      });
      return;
    }
    for (const column of columns) {
      const text = (cells[column.place] ?? "").normalize("NFKC");
      const remedy = text === "" ? undefined : findRemedy(column, text, amounts.get(line));
      if (remedy === undefined) continue;
      const found = `the column ${column.shown.slice(0, 40)} has ${JSON.stringify(text.slice(0, 40))}`;
      throw new FileFault(`${found}, so this row is not a plain amount of the settlement token; ${remedy}`, line);
    }
  });
  for (const { line } of rows) named.requireOwn(line, currency, converting);
  return [...named.places, ...columns.flatMap(({ place, own }) => (own === undefined ? [] : place))];
}
