import type { TSchema, Static } from "typebox";
import { Compile } from "typebox/compile";

import { formatAssets, parseAssets } from "../protocol/units.ts";

/**
 * Where a figure of a deal or scenario comes from: V read in a primary or well-sourced text, V2 secondary source,
 * G general knowledge, unchecked, D arithmetic from others, A an assumption of this project.
 */
export const MARKS = ["V", "V2", "G", "D", "A"] as const;

export interface Figure {
  /** The place in the file, such as `/classes/0/couponBps`. */
  path: string;
  value: unknown;
  mark: (typeof MARKS)[number];
  source: string;
}

/** The content of a deal's or scenario's file without the marks, and the marks. */
export interface Marked<T> {
  content: T;
  figures: Figure[];
}

/** The settlement token's decimals: an amount of a deal has at most six. */
const DECIMALS = 6;

/** A decimal number of dollars in base units of the settlement token. */
export function assetsOf(dollars: string): bigint {
  return parseAssets(dollars, DECIMALS);
}

/** The inverse of `assetsOf`. */
export function decimalOf(assets: bigint): string {
  return formatAssets(assets, DECIMALS);
}

/** An amount with six decimals as a text with commas between its thousands. */
export function groupedOf(assets: bigint): string {
  return decimalOf(assets)
    .replace(/\.\d$/, "$&0")
    .replace(/^\d+/, (whole) => BigInt(whole).toLocaleString("en-US"));
}

/** An amount in dollars and cents, rounded down. */
export function centsOf(assets: bigint): string {
  const [whole = "0", fraction = ""] = formatAssets(assets, DECIMALS).split(".");
  return `${whole}.${fraction.padEnd(2, "0").slice(0, 2)}`;
}

/** A fault at one place of a file: its path, its value and the broken rule. */
export function faultText(path: string, value: unknown, rule: string): string {
  const shown = value === undefined ? "missing" : JSON.stringify(value).slice(0, 120);
  return `${path === "" ? "/" : path} is ${shown}: ${rule}`;
}

export function refuse(file: string, path: string, value: unknown, rule: string): Error {
  return new Error(`${file}: ${faultText(path, value, rule)}`);
}

export const MARK_RULE = `a figure with a source must have the form { value, mark, source }, where mark is one of ${MARKS.join(", ")}; only the mark A needs no source`;

export function isMarked(json: unknown): json is { value: unknown; mark: unknown } {
  return typeof json === "object" && json !== null && "mark" in json && "value" in json;
}

/** The figure of a marked value; undefined if it breaks `MARK_RULE`. */
export function figureOf(path: string, json: object): Figure | undefined {
  const { value, mark: written, source: named, ...others } = json as Record<string, unknown>;
  const source = named ?? (written === "A" ? "Assumed by the file's author" : undefined);
  const mark = MARKS.find((known) => known === written);
  const isSound = mark !== undefined && typeof source === "string" && source !== "" && Object.keys(others).length === 0;
  return isSound ? { path, value, mark, source } : undefined;
}

/** Removes the marks and checks the rest against the schema. Throws an error with the path, the value and the rule. */
export function parseMarked<S extends TSchema>(schema: S, file: string, json: unknown): Marked<Static<S>> {
  const figures: Figure[] = [];
  const content = unmark(file, "", json, figures);
  const validator = Compile(schema);
  if (validator.Check(content)) return { content, figures };
  // The error at the deepest path says most. The others are about the objects around it.
  const [first] = validator.Errors(content).sort((a, b) => b.instancePath.length - a.instancePath.length);
  const { instancePath: path = "", message = "does not have the right form", params = {} } = first ?? {};
  const { requiredProperties, allowedValues } = params as { requiredProperties?: string[]; allowedValues?: string[] };
  if (requiredProperties !== undefined) {
    throw refuse(file, `${path}/${requiredProperties[0] ?? ""}`, undefined, "is required");
  }
  const rule = message === "schema is false" ? "is not a known field" : message;
  throw refuse(file, path, at(content, path), [rule, ...(allowedValues ?? [])].join(" "));
}

function at(content: unknown, path: string): unknown {
  let value = content;
  for (const key of path.split("/").slice(1)) value = (value as Record<string, unknown> | undefined)?.[key];
  return value;
}

/** Replaces each `{ value, mark, source }` by its value, at any depth, and collects the marks. */
function unmark(file: string, path: string, json: unknown, figures: Figure[]): unknown {
  if (Array.isArray(json)) return json.map((item, index) => unmark(file, `${path}/${index}`, item, figures));
  if (typeof json !== "object" || json === null) return json;
  if (isMarked(json)) {
    const figure = figureOf(path, json);
    if (figure === undefined) throw refuse(file, path, json, MARK_RULE);
    figures.push(figure);
    return figure.value;
  }
  return Object.fromEntries(
    Object.entries(json).map(([key, value]) => [key, unmark(file, `${path}/${key}`, value, figures)]),
  );
}
