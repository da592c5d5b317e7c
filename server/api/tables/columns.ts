import type { TSchema } from "typebox";
import { Amount, SignedAmount, UnixTime, Wad } from "../../protocol/schemaTypes.ts";

// The columns that people see of a list. What a field measures stands in its name, as ADR 0004 demands; the names that a
// standard gave are known by their schema.

/** What a figure measures. Amounts of a token have its decimals; the others have a fixed number of them. */
export type Measure =
  | { readonly kind: "assets" | "shares" | "time" | "hour" | "percent" | "index" }
  | { readonly kind: "number"; readonly decimalCount: number; readonly unit?: string }
  /** Shares in a market's supply or debt, which have more decimals than the token that is lent. */
  | { readonly kind: "marketShares" };

export interface Column {
  /** Where the value is in an item. */
  readonly path: readonly string[];
  readonly title: string;
  /** Undefined for texts, ids, and answers that are yes or no. */
  readonly measure: Measure | undefined;
}

/** A list in an item whose entries have fields of their own. It becomes a sheet of its own. */
export interface Part {
  readonly path: readonly string[];
  readonly title: string;
  readonly columns: readonly Column[];
}

export interface Columns {
  readonly columns: readonly Column[];
  readonly parts: readonly Part[];
}

interface Shape {
  readonly type?: string;
  readonly properties?: Readonly<Record<string, TSchema>>;
  readonly items?: TSchema;
  readonly anyOf?: readonly TSchema[];
  readonly pattern?: string;
  readonly description?: string;
}

const number = (unit?: string, decimalCount = 0): Measure => ({ kind: "number", unit, decimalCount });

/** What the last words of a name measure, the longest first. */
const MEASURES: readonly (readonly [ending: string, measure: Measure])[] = [
  ["supply shares", { kind: "marketShares" }],
  ["borrow shares", { kind: "marketShares" }],
  ["gpu sec", number("GPU seconds")],
  ["assets", { kind: "assets" }],
  ["shares", { kind: "shares" }],
  ["at", { kind: "time" }],
  ["epoch", { kind: "hour" }],
  ["bps", { kind: "percent" }],
  ["wad", number(undefined, 18)],
  ["ray", number(undefined, 27)],
  ["scaled", number(undefined, 36)],
  ["e4", number(undefined, 4)],
  ["sec", number("seconds")],
  ["wh", number("Wh")],
  ["w", number("W")],
  ["ml", number("ml")],
  ["g co2e per kwh", number("g CO2e per kWh")],
  ["gco2e", number("g CO2e")],
  ["count", number()],
  ["units", number()],
  ["index", { kind: "index" }],
  ["per mwh", number()],
  ["per kwh", number()],
];
/** Endings that are also part of what the title says. */
const SAID = new Set([
  "shares",
  "supply shares",
  "borrow shares",
  "epoch",
  "count",
  "units",
  "index",
  "per mwh",
  "per kwh",
]);

/** What the fields measure whose name does not say it, by the description of their schema. */
const DESCRIBED = new Map<string, Measure>(
  (
    [
      [Wad, number(undefined, 18)],
      [UnixTime, { kind: "time" }],
      [Amount, { kind: "assets" }],
      [SignedAmount, { kind: "assets" }],
    ] as const
  ).map(([schema, measure]) => [(schema as Shape).description!, measure]),
);

/** Words that a title spells in another way than in lower case. */
const SPELLED: Readonly<Record<string, string>> = {
  epoch: "hour",
  ...Object.fromEntries(
    "ID IDs GPU SM SLA DSCR LTV LLTV IRM PUE CFE TDP XIRR IT kWh MWh CO2e"
      .split(" ")
      .map((word) => [word.toLowerCase(), word]),
  ),
};

/** The columns of a list with such items. */
export function shownColumns(schema: TSchema, path: readonly string[] = []): Columns {
  const shape = presentShape(schema);
  const { properties, items } = shape;
  if (properties !== undefined) {
    const inside = Object.entries(properties).map(([name, field]) => shownColumns(field, [...path, name]));
    return { columns: inside.flatMap(({ columns }) => columns), parts: inside.flatMap(({ parts }) => parts) };
  }
  const entry = items === undefined ? undefined : shownColumns(items);
  if (entry !== undefined && presentShape(items!).properties !== undefined)
    return { columns: [], parts: [{ path, title: titleOf(path, undefined), columns: entry.columns }] };
  const measure = measureOf(path.at(-1) ?? "", shape);
  return { columns: [{ path, title: titleOf(path, measure), measure }], parts: [] };
}

/** The schema of a value that is there: without the `null` of values that can be missing. */
function presentShape(schema: TSchema): Shape {
  const shape = schema as Shape;
  const present = shape.anyOf?.find((branch) => (branch as Shape).type !== "null");
  return present === undefined ? shape : presentShape(present);
}

/** What a field measures; undefined if it is no figure, or an id. */
function measureOf(name: string, { type, pattern = "", description }: Shape): Measure | undefined {
  const isWhole = type === "integer" || type === "number";
  if (!isWhole && !/^\^\(?(0\||\[0-9\])/.test(pattern)) return undefined;
  const words = wordsOf(name);
  const named = MEASURES.find(([ending]) => ` ${words.join(" ")}`.endsWith(` ${ending}`))?.[1];
  if (named !== undefined) return named;
  if (isWhole) return number();
  if (/nonce$|id$/i.test(name)) return undefined;
  return DESCRIBED.get(description ?? "");
}

/** `interestPaidAssets` in `classes` is "Interest paid"; its unit is added where the token is known. */
function titleOf(path: readonly string[], measure: Measure | undefined): string {
  const [last, ...outer] = path.toReversed().map(wordsOf);
  const ending = measure && MEASURES.find(([, one]) => one === measure)?.[0];
  const text = last?.join(" ") ?? "";
  const isUnit = ending !== undefined && !SAID.has(ending) && ` ${text}`.endsWith(` ${ending}`);
  const said = isUnit ? text.slice(0, -ending.length).trim() : text.replace(/^is /, "");
  const plain = said === "" ? (ALONE[ending ?? ""] ?? text) : said;
  return [...outer.toReversed().map((words) => sentence(words.join(" "))), sentence(plain)].join(": ");
}

/** What a name that is only a unit says. */
const ALONE: Readonly<Record<string, string>> = {
  at: "time",
  assets: "amount",
  "g co2e per kwh": "carbon intensity",
};

/** The words of a name: `gCO2ePerKWh` is g, co2e, per, kwh. */
function wordsOf(name: string): string[] {
  return (name.replace("kWh", "KWh").match(/[A-Z]+[a-z0-9]*|[a-z0-9]+/g) ?? []).map((word) => word.toLowerCase());
}

function sentence(text: string): string {
  const words = text.split(" ").map((word) => SPELLED[word] ?? word);
  const isSpelled = text.split(" ")[0] !== words[0] && words[0] !== "hour";
  return isSpelled ? words.join(" ") : words.join(" ").replace(/^./, (first) => first.toUpperCase());
}
