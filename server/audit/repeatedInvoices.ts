import { FileFault } from "../protocol/files/text.ts";
import { firmKey, partyKey } from "../protocol/partyNames.ts";

// Finds an invoice that a list has twice for one lot, however its number and its seller are spelled. Numbers that are only
// similar count as one if the amounts are equal too, so that 117-A and 117 stay two invoices if their amounts differ.

export interface InvoiceRow {
  readonly line: number;
  readonly lot: string;
  readonly number: string;
  readonly seller: string;
  readonly assets: bigint;
}

/** The words that people put before a number. */
const LABEL = /^(?:INVOICE|INV|BILL|RECHNUNGS?|FACTURE|NUMBER|NUMMER|NO|NR|請求書?|番号|第|号)+$/;
const CENTURY = /\b20(?=\d\d\b)/g;
/** A row is compared with this many similar ones, which keeps a long list fast. */
const MAX_SIMILAR_COUNT = 100;
/** An addition to a number, such as a date, has at most this many groups of digits. */
const MAX_ADDED_COUNT = 3;

function parseRow(row: InvoiceRow, firm: string) {
  // Japanese keyboards give the mark of a long vowel for a dash, and spreadsheets give a number decimals.
  const text = row.number
    .normalize("NFKC")
    .replaceAll("ー", "-")
    .replace(/\p{Cf}|(?<=^\d+)[.,]00?$/gu, "");
  const runs = (text.match(/\p{N}+|[\p{L}\p{M}]+/gu) ?? []).map(partyKey).filter((run) => !LABEL.test(run));
  const digits = runs.filter((run) => /^\d/.test(run));
  const withoutZeros = (run: string) => run.replace(/^0+/, "");
  const groups = digits.map(withoutZeros);
  return {
    line: row.line,
    lot: row.lot,
    number: row.number,
    assets: row.assets,
    key: runs.map((run) => (/^\d/.test(run) ? `(${withoutZeros(run)})` : run)).join("") || text.toUpperCase(),
    letters: runs.filter((run) => !/^\d/.test(run)).join(""),
    groups,
    listed: `,${groups.join()}`,
    packed: groups.join(""),
    joined: withoutZeros(digits.join("")),
    firm,
  };
}

type Parsed = ReturnType<typeof parseRow>;

/** Whether one number may be the other with a prefix, a suffix, a year before it, or other separators. */
function areNumbersSimilar(one: Parsed, other: Parsed): boolean {
  if (one.key === other.key) return true;
  const hasLetters = one.letters.includes(other.letters) || other.letters.includes(one.letters);
  if (!hasLetters || one.joined === "") return false;
  if (one.groups.length === other.groups.length) return one.listed === other.listed;
  const [fewer, more] = one.groups.length < other.groups.length ? [one, other] : [other, one];
  const isEnd = fewer.packed.length >= 3 && more.listed.endsWith(fewer.listed);
  return isEnd || one.joined === other.joined || one.packed === other.packed;
}

/** The rows of one amount whose numbers differ in an addition or in a year's century, as instalments' numbers can too. */
function listLookalikes(rows: readonly Parsed[]): string[] {
  const keyOf = ({ lot, assets, groups }: Parsed, count = groups.length) =>
    `${lot} ${assets} ${count > 1 ? groups.slice(0, count).join().replace(CENTURY, "") : (groups[0] ?? "")}`;
  const firsts = new Map(rows.toReversed().map((row) => [keyOf(row), row]));
  return rows.flatMap((row) => {
    for (let count = row.groups.length; count > 0 && count >= row.groups.length - MAX_ADDED_COUNT; count--) {
      const other = firsts.get(keyOf(row, count));
      if (other !== undefined && other.listed !== row.listed)
        return `${Math.min(other.line, row.line)} and ${Math.max(other.line, row.line)}`;
    }
    return [];
  });
}

/**
 * Throws a `FileFault` for the first row that repeats an invoice. Returns the lines, as "2 and 3", of rows that count but
 * need a look: `twins` differ only in the seller, and two sellers can use one number; `lookalikes` may be instalments.
 */
export function refuseRepeats(rows: readonly InvoiceRow[]): { twins: string[]; lookalikes: string[] } {
  const firms = new Map([...new Set(rows.map(({ seller }) => seller))].map((seller) => [seller, firmKey(seller)]));
  const parsed = rows.map((row) => parseRow(row, firms.get(row.seller)!));
  const firsts = new Map<string, Parsed>();
  const similar = new Map<string, Parsed[]>();
  const listAt = (place: string) => similar.get(place) ?? similar.set(place, []).get(place)!;
  const twins: string[] = [];
  for (const row of parsed) {
    // A credit note may have the number of its invoice.
    const numberKey = `${row.lot},${row.assets < 0n},${row.key}`;
    const key = `${numberKey},${row.firm}`;
    const ends = new Set([row.joined || row.key, row.packed || row.key, row.groups.at(-1) || row.key]);
    const lists = [...ends].map((end) => listAt(`${row.lot},${row.assets},${end}`));
    const alike = lists.flatMap((list) => list.filter((other) => areNumbersSimilar(row, other)));
    const equal = listAt(numberKey);
    const first =
      firsts.get(key) ?? [...equal, ...alike].find(({ firm }) => firm.includes(row.firm) || row.firm.includes(firm));
    if (first !== undefined) {
      const spelling = first.number === row.number ? "" : `, as ${JSON.stringify(first.number.slice(0, 40))}`;
      throw new FileFault(
        `line ${first.line} has this invoice for lot ${row.lot} too${spelling}; keep one row, with the amount that the invoice itself shows for the lot. If they are two invoices, tell them apart by a column seller, or by a date after each number`,
        row.line,
      );
    }
    if (alike[0] !== undefined) twins.push(`${alike[0].line} and ${row.line}`);
    firsts.set(key, row);
    for (const list of [equal, ...lists]) if (list.length < MAX_SIMILAR_COUNT) list.push(row);
  }
  return { twins, lookalikes: listLookalikes(parsed) };
}
