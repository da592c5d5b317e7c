// Sets the table of call prices in the text of a deal file, and leaves every other character as it is.

/** Replaces a part of a text. Both ends lie outside the text's strings. */
export interface TextEdit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

const NAMES = ["callPricesBps", "callPrices"];
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],]/g;

/**
 * The edits that set the table in valid JSON, the last in the text first. A new table follows `callableMonth`, in its
 * layout. There are none if the text has neither field.
 */
export function planTableEdits(json: string, table: readonly number[]): TextEdit[] {
  const fields = listFields(json);
  const write = (colon: string) => `"callPricesBps"${colon}[${table.join(colon.endsWith(":") ? "," : ", ")}]`;
  const tables = fields.filter(({ name }) => NAMES.includes(name));
  if (tables.length > 0) return tables.map(({ start, end, colon }) => ({ start, end, text: write(colon) })).reverse();
  const last = fields.findLast(({ name }) => name === "callableMonth");
  return last === undefined ? [] : [{ start: last.end, end: last.end, text: `,${last.indent}${write(last.colon)}` }];
}

export function writeTableInto(json: string, table: readonly number[]): string {
  return planTableEdits(json, table).reduce(
    (edited, { start, end, text }) => edited.slice(0, start) + text + edited.slice(end),
    json,
  );
}

/** The fields of the outermost object, each from its name to the end of its value. */
function listFields(json: string) {
  const fields: { name: string; start: number; end: number; indent: string; colon: string }[] = [];
  let [depth, fromIndex] = [0, 0];
  for (const { 0: token, index } of json.matchAll(TOKEN)) {
    if (depth === 1 && (token === "," || token === "}")) {
      const written = json.slice(fromIndex, index).trimEnd();
      const [, indent = "", name, colon = ""] = /^(\s*)("[^"\\]*(?:\\.[^"\\]*)*")(\s*:\s*)/.exec(written) ?? [];
      const [start, end] = [fromIndex + indent.length, fromIndex + written.length];
      if (name !== undefined) fields.push({ name: JSON.parse(name) as string, start, end, indent, colon });
      fromIndex = index + 1;
    }
    if ((token === "{" || token === "[") && ++depth === 1) fromIndex = index + 1;
    if (token === "}" || token === "]") depth--;
  }
  return fields;
}
