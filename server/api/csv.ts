import { stringify } from "csv-stringify/sync";
import type { TSchema } from "typebox";

import { withoutFormulas } from "../protocol/files/cellText.ts";

// Lists as CSV (RFC 4180). The columns are the schema's fields; nested names are joined by a dot, arrays are JSON. A
// cell that a spreadsheet would run as a formula begins with an apostrophe; numbers, also negative ones, do not.

const NUMBER = /^-?\d+(\.\d+)?$/;

interface Shape {
  readonly properties?: Readonly<Record<string, TSchema>>;
  readonly anyOf?: readonly TSchema[];
}

/** The columns of a list of such items, in the schema's order. */
export function columnsOf(schema: TSchema, path: readonly string[] = []): string[][] {
  const { properties, anyOf } = schema as Shape;
  if (properties !== undefined)
    return Object.entries(properties).flatMap(([name, field]) => columnsOf(field, [...path, name]));
  const columns = (anyOf ?? [])
    .flatMap((branch) => columnsOf(branch, path))
    .filter(({ length }) => length > path.length);
  if (columns.length === 0) return [[...path]];
  return columns.filter((column, place) => columns.findIndex((other) => sameColumn(other, column)) === place);
}

function sameColumn(a: readonly string[], b: readonly string[]): boolean {
  return a.join(".") === b.join(".");
}

/** A list as CSV, with a header line. */
export function csvOf(schema: TSchema, items: readonly unknown[]): string {
  return csvOfRows([columnsOf(schema).map((column) => column.join("."))]) + writeCsvRows(schema, items);
}

/** Items as lines of CSV, without a header line. */
export function writeCsvRows(schema: TSchema, items: readonly unknown[]): string {
  const columns = columnsOf(schema);
  const rows = items.map((item) => columns.map((column) => cellOf(valueAt(item, column))));
  return stringify(rows, { record_delimiter: "\r\n" });
}

/** Rows of texts as CSV. */
export function csvOfRows(rows: readonly (readonly string[])[]): string {
  return stringify(
    rows.map((row) => row.map(cellOf)),
    { record_delimiter: "\r\n" },
  );
}

/** The value at a path in an item; undefined if there is none. */
export function valueAt(item: unknown, path: readonly string[]): unknown {
  return path.reduce<unknown>((value, name) => {
    if (typeof value !== "object" || value === null) return undefined;
    return (value as Record<string, unknown>)[name];
  }, item);
}

function cellOf(value: unknown): string {
  if (value === undefined || value === null) return "";
  const text = typeof value === "string" || typeof value === "bigint" ? String(value) : JSON.stringify(value);
  return NUMBER.test(text) ? text : withoutFormulas(text);
}
