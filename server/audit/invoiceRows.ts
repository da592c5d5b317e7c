import type { OwnCurrency } from "../protocol/currencyNames.ts";
import { plainName, readTable, type ColumnNames } from "../protocol/files/table.ts";
import { decodeText, FileFault } from "../protocol/files/text.ts";
import { findCurrencyBeside, listCurrenciesIn, TableCurrencies } from "../protocol/tableCurrencies.ts";
import type { InvoiceRow } from "./repeatedInvoices.ts";

// Exports of accounting programs say beside an amount what it is: its currency, its scale, or that the document is void or
// a credit note. Such a row must not count at its face value, and nothing here converts it.

/** A cell beside an amount. */
interface Cell {
  /** Its column's title, as `plainName` writes it. */
  readonly title: string;
  readonly titleCurrencies: readonly string[];
  readonly text: string;
  readonly isNegative: boolean;
}

interface Rule {
  /** The columns whose every cell is judged. */
  readonly titles?: RegExp;
  readonly allows?: (text: string) => boolean;
  /** Whether a cell of any column breaks the rule. */
  readonly isBroken?: (cell: Cell) => boolean;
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

function makeRules(own: OwnCurrency, converting: string): Rule[] {
  const isForeign = (text: string | undefined) => text !== undefined && !own.isNamedBy(text);
  return [
    {
      titles: /^(?:exchange|fx|currency|conversion)rate$|^(?:wechsel)?kurs$|為替/,
      allows: (text) => ONE.test(text),
      remedy: `${converting}, and then empty this cell`,
    },
    {
      titles: /^(?:scale|multiplier|factor)$/,
      allows: (text) => ONE.test(text),
      isBroken: ({ title, text }) =>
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
      isBroken: ({ title, text }) =>
        VOID.test(plainName(text)) || (VOID.test(title.replace(/^is/, "")) && YES.test(plainName(text))),
      remedy: "delete the row, because only a valid invoice supports a cost",
    },
    {
      isBroken({ title, text, isNegative }) {
        const word = plainName(text);
        const isCredit = KIND_TITLE.test(title) && (CREDIT.test(word) || /^(?:c|cr|credit|return)$/.test(word));
        const isNamed = word.replace(CREDIT, "") === "" && word !== "";
        return !isNegative && (isCredit || isNamed || (CREDIT.test(title) && YES.test(word)));
      },
      remedy: "give a credit note as a negative amount",
    },
    {
      // A tax or a net amount in another currency shows that the invoice is in it.
      isBroken: ({ text, titleCurrencies }) =>
        isForeign(findCurrencyBeside(text)) ||
        (/^[^\p{L}]*[1-9][^\p{L}]*$/u.test(text) && titleCurrencies.some(isForeign)),
      remedy: `${converting}, and then empty this cell`,
    },
  ];
}

/**
 * Throws a `FileFault` for the first row that is not a plain amount of the token. Of the table's rows, only `rows` count.
 * Returns the places of the columns whose every cell was judged.
 */
export function requirePlainAmounts(
  bytes: Uint8Array,
  columns: ColumnNames,
  rows: readonly InvoiceRow[],
  currency: OwnCurrency,
): number[] {
  const converting = `give the amount in ${currency.symbol || "the settlement token"}`;
  const rules = makeRules(currency, converting);
  const named = new TableCurrencies(bytes, columns);
  const amounts = new Map(rows.map(({ line, assets }) => [line, assets]));
  let others: { place: number; shown: string; title: string; titleCurrencies: string[]; own: Rule | undefined }[] = [];
  readTable(bytes, columns, (cells, line, titles) => {
    if (titles !== undefined) {
      const odd = decodeText(bytes)
        .split(/\r\n?|\n/, line - 1)
        .findIndex((heading) => SCALE.test(heading));
      if (odd !== -1)
        throw new FileFault(`this heading names a scale; ${converting} in each row, and delete the heading`, odd + 1);
      others = titles.flatMap((shown, place) => {
        const title = plainName(shown);
        const own = rules.find((rule) => rule.titles?.test(title));
        if (Object.hasOwn(columns, cells[place]!)) return [];
        return {
          place,
          shown: shown || `#${place + 1}`,
          title,
          titleCurrencies: listCurrenciesIn(shown.toUpperCase()),
          own,
        };
      });
    }
    const assets = amounts.get(line);
    if (assets === undefined) return true;
    named.requireOwn(line, currency, converting);
    for (const { place, shown, title, titleCurrencies, own } of others) {
      const text = (cells[place] ?? "").normalize("NFKC");
      if (text === "") continue;
      const cell = { title, titleCurrencies, text, isNegative: assets <= 0n };
      const broken = own?.allows?.(text) === false ? own : rules.find((rule) => rule.isBroken?.(cell));
      if (broken === undefined) continue;
      const found = `the column ${shown.slice(0, 40)} has ${JSON.stringify(text.slice(0, 40))}`;
      throw new FileFault(
        `${found}, so this row is not a plain amount of the settlement token; ${broken.remedy}`,
        line,
      );
    }
    return true;
  });
  return [...named.places, ...others.flatMap(({ place, own }) => (own === undefined ? [] : place))];
}
