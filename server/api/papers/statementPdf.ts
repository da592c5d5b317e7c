import { exactText } from "../../audit/exactAmounts.ts";
import { pdfFile } from "../../base/pdfFile.ts";
import { utcText } from "../../protocol/calendar.ts";
import type { Balance } from "../../readmodel/account/accountBooks.ts";
import type { ClosingLoan } from "../../readmodel/account/closingLoans.ts";
import { yearOf, type Entry } from "../../readmodel/account/entries.ts";
import type { Wealth } from "../../schemas/money.ts";
import type { BookletTable } from "../../wording/papers/booklet.ts";
import { INVOICE_WORDS } from "../../wording/papers/invoiceWords.ts";
import { nameActivity, STATEMENT_WORDS } from "../../wording/papers/statementWords.ts";
import { NET_VALUE_WORDS, taxNotesOf, taxSumsOf, UNKNOWN } from "../../wording/portfolioFigures.ts";
import type { TaxBooks } from "../tables/taxFile.ts";

type Language = keyof typeof STATEMENT_WORDS;

interface StatementBooks extends TaxBooks {
  readonly asOfAt: bigint;
  /** At the end of the year, or now if that is earlier. */
  readonly balances: readonly Balance[];
  readonly loans: readonly ClosingLoan[];
  /** Empty if the year is over, because the prices and the cash of a past day are not kept. */
  readonly wealth: readonly Wealth[];
  /** Only an older deployment has one. */
  readonly hasVault: boolean;
}

/** Anyone can send an account any number of small transfers, and give a token any symbol. */
const [MAX_ENTRY_COUNT, MAX_SYMBOL_LENGTH, MAX_NAME_LENGTH] = [1_000, 20, 60];
const NARROW_WIDTH = 480;

const short = (symbol: string) => symbol.slice(0, MAX_SYMBOL_LENGTH);

/** An account's year as a PDF on A4 across: its totals, holdings and entries, with every digit. */
export async function statementPdf(books: StatementBooks, language: Language): Promise<Buffer> {
  const { sums, entries, balances, loans, wealth, asOfAt, hasVault } = books;
  const words = STATEMENT_WORDS[language];
  const isOver = yearOf(asOfAt) > sums.year;
  const tables: BookletTable[] = [
    ...sums.totals.map((total): BookletTable => ({
      title: words.totals(short(total.assetSymbol)),
      maxWidth: NARROW_WIDTH,
      widths: [1, 1],
      isFigure: (column) => column === 1,
      rows: taxSumsOf(total)
        .filter(({ assets }) => assets !== "0")
        .map(({ title, assets }) => [
          title[language],
          assets === null ? UNKNOWN[language] : exactText(BigInt(assets), total.assetDecimalCount),
        ]),
    })),
    {
      title: hasVault ? words.balancesWithVault : words.balances,
      maxWidth: NARROW_WIDTH,
      widths: [2, 7, 3],
      isFigure: (column) => column === 2,
      heads: [words.holding, words.token, words.shares],
      rows: balances.map(({ token, shareToken, shares }) => [
        short(token.symbol),
        shareToken,
        exactText(shares, token.decimalCount),
      ]),
    },
    {
      title: words.closingLoans,
      widths: [4, 5, 13, 2, 4],
      isFigure: (column) => column === 4,
      heads: [words.loanKind, words.loanName, words.loanPlace, words.currency, words.loanAssets],
      rows: loans.map(({ kind, name, place, coin, assets }) => [
        words.loanKinds[kind],
        name.slice(0, MAX_NAME_LENGTH),
        place,
        short(coin.symbol),
        exactText(assets, coin.decimalCount),
      ]),
    },
    ...wealth.map((one) => wealthTable(one, hasVault, language)),
    entriesTable(entries, language),
    { title: words.notes, widths: [1], rows: taxNotesOf(sums.totals, entries).map((note) => [note[language]]) },
  ];
  return await pdfFile(
    {
      kind: words.statement,
      title: String(sums.year),
      notes: [
        { text: words.account(sums.account) },
        { text: `${words.method}: ${words.methods[sums.method]}` },
        ...(isOver ? [] : [{ text: words.notOver(utcText(asOfAt)) }]),
      ],
      foot: words.foot,
      datedOn: isOver ? `${sums.year}-12-31` : utcText(asOfAt).slice(0, 10),
      parts: [tables.map((table) => (table.rows.length === 0 ? { ...table, rows: [[words.none]] } : table))],
    },
    { language, layout: "landscape", spacing: 2, unprintable: INVOICE_WORDS[language].unprintable },
  );
}

function wealthTable(wealth: Wealth, hasVault: boolean, language: Language): BookletTable {
  const words = NET_VALUE_WORDS[language];
  const rowOf = (title: string, assets: string | null, sign = 1n) => [
    title,
    assets === null ? UNKNOWN[language] : exactText(sign * BigInt(assets), wealth.assetDecimalCount),
  ];
  const rows = [
    rowOf(words.tranches, wealth.classAssets),
    ...(hasVault ? [rowOf(words.vault, wealth.vaultAssets)] : []),
    rowOf(words.lent, wealth.lentAssets),
    ...(wealth.heldAssets === "0" ? [] : [rowOf(words.held, wealth.heldAssets)]),
    rowOf(words.claimable, wealth.claimableAssets),
    rowOf(words.cash, wealth.cashAssets),
    rowOf(words.marketDebt, wealth.debtAssets, -1n),
    rowOf(words.facilityDebt, wealth.facilityDebtAssets, -1n),
    rowOf(words.net, wealth.netValueAssets),
  ];
  return {
    title: STATEMENT_WORDS[language].worth(short(wealth.assetSymbol)),
    lead: words.notCounted,
    maxWidth: NARROW_WIDTH,
    widths: [1, 1],
    isFigure: (column) => column === 1,
    isSubtotal: (row) => row === rows.length - 1,
    rows,
  };
}

function entriesTable(entries: readonly Entry[], language: Language): BookletTable {
  const words = STATEMENT_WORDS[language];
  const { at, holding, kind, currency, shares, assets, accrued, income, cost, gain } = words;
  const rowOf = (entry: Entry) => {
    const figure = (units: bigint, of = entry.coin) => (units === 0n ? "" : exactText(units, of.decimalCount));
    return [
      utcText(entry.at).replace(" UTC", ""),
      short(entry.token.symbol),
      nameActivity(entry, language),
      short(entry.coin.symbol),
      figure(entry.shares, entry.token),
      figure(entry.assets),
      figure(entry.accruedAssets),
      figure(entry.incomeAssets),
      entry.unknownCostShares === undefined ? figure(entry.basisAssets) : UNKNOWN[language],
      entry.uncertainGainAssets === undefined ? figure(entry.gainAssets) : UNKNOWN[language],
    ];
  };
  return {
    title: words.history,
    ...(entries.length > MAX_ENTRY_COUNT && { lead: words.cut(MAX_ENTRY_COUNT) }),
    widths: [9, 5, 12, 4.5, 8, 8, 8.5, 7.5, 8, 7.5],
    isFigure: (column) => column > 3,
    heads: [at, holding, kind, currency, shares, assets, accrued, income, cost, gain],
    rows: entries.slice(0, MAX_ENTRY_COUNT).map(rowOf),
  };
}
