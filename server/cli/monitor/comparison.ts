import { rowsIn, summaryLines, type PaperFiles } from "../../base/savedPapers.ts";
import { FIRST_FORMAT, FIRST_TABLES, MONTH_FILES } from "../../monitor/months.ts";
import { contentOf, readPdf, readWorkbook } from "../../monitor/paperContent.ts";
import { STATES } from "../../readmodel/collateral/figures.ts";

// Compares a saved month with its recomputation, which another version may word and lay out differently. The CSV tables
// are compared by their figures. The PDF, the workbook and the summary are compared with those saved tables, whose words
// they share.

type Row = readonly string[];

const AMOUNT = /\d[\d,]*\.\d\d\b|\d+(?:,\d{3})+|0x\w{64}/g;
/** The hash of the first format covers no sentence, so there every number, count of a state and alarm is compared. */
const FIGURE = new RegExp(`\\d(?:[\\w,.:-]*\\w)?(?: (?:${STATES.join("|")}))?|EXCEPTION|FROZEN|^unobserved`, "g");
const SENTENCE = /^(?!.*0x\w{40}\b)(?=.* ).*\b[a-z]{2}/s;
/** The items of the first format's summary and limits. */
const FIRST_ITEM =
  /^(?:Borrower|Lien holder|Period|GPUs|Left out|Value|Availability|Hours|Checks|.+ hash|It .+|The (?:lien|keys))$/;
/** These items of a summary say what its amounts mean, so no version may rename or drop them. */
const VERDICTS = ["Not certified", "Restated", "Value", "Debt", "Deficiency", "Excess"];
const FOREIGN_LETTER = /[^ -\xff]/;
const LINE_REFERENCE = /lines? \d\b(?: and \d\b)?/g;
/** The first format's PDF has so many rows of each table. */
const PRINTED_ROW_COUNT = 100;
const EXCEL_UNIX_DAY = 25_569;

const amountsIn = (cells: Row) => cells.flatMap((cell) => cell.match(AMOUNT) ?? []);
const quoted = (row: Row = []) => `"${row.filter(Boolean).join(" | ")}"`;

/** The differences of a month's files from the recomputed ones. `note` gets what is only worded differently. */
export function differencesOf(saved: PaperFiles, again: PaperFiles, format: number, note: (text: string) => void) {
  const isFirst = format === FIRST_FORMAT;
  const names = Object.keys(saved).filter((name) => name.endsWith(".csv"));
  const tables = new Map(names.map((name) => [name.slice(0, -4), rowsIn(saved[name])]));
  const differenceOf = (name: string, bytes: Uint8Array, other: Uint8Array) => {
    if (name === MONTH_FILES.summary) {
      const isSame = Buffer.from(`${summaryLines(saved).join("\n")}\n`).equals(bytes);
      return isSame ? undefined : "it does not say what summary.csv says";
    }
    if (contentOf(name, bytes) === contentOf(name, other)) return undefined;
    if (name.endsWith(".json")) return "it is another proof";
    const table = name.slice(0, -4);
    if (new Set(tables.get(table)?.[0]).size < (FIRST_TABLES[table] ?? 0)) return "it lacks a column";
    if (name.endsWith(".csv"))
      return tableDifference(rowsIn(bytes), rowsIn(other), isFirst, (text) => note(`${name} ${text}.`));
    note(
      `${name} is not as this version writes it; its figures were compared, but not its layout, charts or formulas.`,
    );
    return name.endsWith(".pdf")
      ? pdfDifference(bytes, other, tables, isFirst)
      : workbookDifference(bytes, tables, isFirst);
  };
  return Object.entries(saved).flatMap(([name, bytes]) => {
    if (name.endsWith(".csv") && !(name in again)) return `${name} is not a table of this report.`;
    const difference = again[name] && differenceOf(name, bytes, again[name]);
    return difference === undefined ? [] : `${name} differs: ${difference}.`;
  });
}

/** Rows may come in any order. Columns are found by their titles, or else by their places. */
function tableDifference(saved: Row[], again: Row[], isFirst: boolean, note: (text: string) => void) {
  const [titles = [], ...rows] = saved;
  const [newTitles = [], ...newRows] = again;
  const places = titles.map((title, place) => (newTitles.includes(title) ? newTitles.indexOf(title) : place));
  const unitsOf = (row: Row) => row.map((title) => /\(\w{3}\)$/.exec(title)?.[0]).join();
  const matched = places.map((place) => newTitles[place] ?? "");
  if (unitsOf(titles) !== unitsOf(matched) || new Set(places).size < places.length)
    return `it has the columns ${quoted(titles)}, but the record gives ${quoted(newTitles)}`;
  if (titles.join() !== newTitles.join()) note(`has the columns ${quoted(titles)}, now ${quoted(newTitles)}`);
  const figuresOf = (row: Row) =>
    row.map((cell, place) => {
      if (!["Item", "Basis"].includes(matched[place]!) && (matched[place] === "Model" || !SENTENCE.test(cell)))
        return cell;
      return (isFirst ? cell.replace(LINE_REFERENCE, "").match(FIGURE) : cell.match(AMOUNT)?.sort())?.join(" ") ?? "";
    });

  // A later version may have more or less to say in a list of items, such as a warning that 0.5.0 did not give.
  const isList = newTitles.length === 2;
  const expected = newRows.map((row) => places.map((place) => row[place] ?? ""));
  const verdictsOf = (all: Row[]) => quoted(VERDICTS.filter((item) => all.some(([first]) => first === item)));
  if (isList && verdictsOf(rows) !== verdictsOf(expected))
    return `it has the items ${verdictsOf(rows)}, but the record gives ${verdictsOf(expected)}`;
  const left = without(expected, rows);
  // The same words with other numbers are no rewording.
  const wordsOf = (one: Row) => one.join().replace(/[\d,.]+/g, "");
  const wordings = new Set(left.map(wordsOf));
  for (const row of without(rows, expected)) {
    const place = left.findIndex((one) => figuresOf(one).join("\n") === figuresOf(row).join("\n"));
    const isDropped = !isFirst && isList && amountsIn(row).every((one) => amountsIn(expected.flat()).includes(one));
    if ((place < 0 && !isDropped) || wordings.has(wordsOf(row)))
      return `it has ${quoted(row)}, but the record gives ${quoted(left.find(([first]) => first === row[0]) ?? left[0])}`;
    note(
      `has the same figures in other words: ${quoted(row)}, now ${quoted(place < 0 ? [] : left.splice(place, 1)[0])}`,
    );
  }
  for (const row of left) {
    if (!isList || (isFirst && FIRST_ITEM.test(row[0]!))) return `it lacks ${quoted(row)}`;
    note(`lacks what this version adds: ${quoted(row)}`);
  }
  return undefined;
}

function without(rows: readonly Row[], others: readonly Row[]): Row[] {
  const open = Map.groupBy(others, (row) => JSON.stringify(row));
  return rows.filter((row) => open.get(JSON.stringify(row))?.pop() === undefined);
}

/** A cell without what differs between a CSV file, a sheet and a page. */
function plain(cell: string): string {
  const text = cell.replace(/^="(.*)"$/, "$1").replace(/[\s']|(?<=\d\d:\d\d):\d\d$/g, "");
  return /^-?\d[\d,]*(?:\.\d+)?$/.test(text) ? Number(text.replaceAll(",", "")).toFixed(4) : text;
}
const plainRow = (row: Row) => row.map(plain).filter(Boolean);

/** A sheet has a time as a number of days, also where the CSV file shows only its day. */
function isSheetRowOf(sheetRow: Row = [], row: Row = []): boolean {
  const cells = row.filter(Boolean);
  const read = sheetRow.map((cell, place) => {
    const time = new Date(Math.round((Number(cell) - EXCEL_UNIX_DAY) * 86_400) * 1000);
    const isTime = /^\d{4}-\d\d-\d\d/.test(cells[place] ?? "") && !Number.isNaN(time.getTime());
    return isTime ? time.toISOString().replace("T", " ").slice(0, cells[place]!.length) : cell;
  });
  return plainRow(read).join() === plainRow(cells).join();
}

function workbookDifference(workbook: Uint8Array, tables: Map<string, Row[]>, isFirst: boolean) {
  const sheets = readWorkbook(workbook);
  for (const name of new Set([...tables.keys(), ...sheets.keys()])) {
    const rows = sheets.get(name) ?? [];
    const table = tables.get(name) ?? [];
    for (let place = 0; place < Math.max(rows.length, table.length); place++)
      if (!isSheetRowOf(rows[place], table[place]))
        return `it has ${quoted(rows[place])} where ${name}.csv has ${quoted(table[place])}`;
  }
  return isFirst && /<f[ >]/.test(contentOf(MONTH_FILES.workbook, workbook)) ? "it has a formula" : undefined;
}

/** Whether a printed row has only cells of a table's row, in their order. A text in an embedded font cannot be read. */
function isPrintOf(printed: Row, row: Row): boolean {
  let count = 0;
  for (const cell of row) if (cell === printed[count] || FOREIGN_LETTER.test(cell)) count++;
  return count >= printed.length;
}

function pdfDifference(pdf: Uint8Array, again: Uint8Array, tables: Map<string, Row[]>, isFirst: boolean) {
  const { texts, rows } = readPdf(pdf);
  const unsigned = (cell: string) => plain(cell.replace(/^[-(]|\)$/g, ""));
  const cells = [...tables.values(), readPdf(again).texts].flat(2);
  const known = new Set([...cells, ...amountsIn(cells)].map(unsigned));
  // The numbers on a chart's axis have no decimals.
  const added = amountsIn(texts).find((amount) => /,.*\./.test(amount) && !known.has(unsigned(amount)));
  if (added !== undefined) return `it shows ${added}, which no table has`;
  const shown = new Set([...rows.flat(), ...amountsIn(texts)].map(unsigned));
  const legible = tables.get("summary")!.filter((row) => !FOREIGN_LETTER.test(row.join()));
  const certified = [...amountsIn(legible.flat()), ...tables.get("certificate")!.flat()];
  const lost = certified.find((cell) => /^-?[\d,.]{4,}$|^0x/.test(cell) && !shown.has(unsigned(cell)));
  if (lost !== undefined) return `it does not show ${lost}`;
  if (!isFirst) return undefined;

  // No hash covers the first format's PDF, but its layout is known: a row leaves out at most half of its cells.
  const printed = rows.filter((row) => row.length > 1);
  const seen = new Set<Row>();
  const plainRows = printed.map(plainRow);
  for (const [name, [, ...table]] of tables) {
    for (const row of name === "days"
      ? []
      : table.filter(([first], at) => at < PRINTED_ROW_COUNT || first === "Total")) {
      const own = plainRow(row);
      const leastCount = name === "certificate" ? own.length : own.length / 2;
      const found = plainRows.find((one) => !seen.has(one) && one.length >= leastCount && isPrintOf(one, own));
      if (found === undefined) return `it does not show ${quoted(row)}`;
      seen.add(found);
    }
  }
  const extra = printed.find((row, place) => !seen.has(plainRows[place]!) && /\d/.test(row.join()));
  return extra && `it shows ${quoted(extra)}, which no table has`;
}
