import { Wallet, id } from "ethers";

// Changes one field of an answer or a file. This file has no test.

export const STRANGER = new Wallet(id("stranger"));

/** A text with one field changed. */
export interface Variant {
  /** The path of the field, such as ".items.0.terms.lessee". */
  readonly field: string;
  readonly change: string;
  readonly text: string;
}

/** Further values to try in a field. */
export type Others = (value: unknown, field: string) => readonly unknown[];

/** Later items of a list are read by the same code. */
const ITEM_COUNT = 2;
const WORDS: Readonly<Record<string, string>> = { JP: "SG", Professional: "Institutional", sell: "buy", buy: "sell" };

/** Another value of the same form, so near that it passes as many checks as possible. */
function pickOther(value: unknown): unknown {
  if (typeof value === "boolean") return !value;
  if (typeof value === "number") return value + 1;
  if (typeof value !== "string") return "1";
  if (/^0x[0-9a-f]{40}$/i.test(value)) return STRANGER.address;
  if (/^\d+$/.test(value)) return String(BigInt(value) > 1000n ? BigInt(value) - 60n : BigInt(value) + 1n);
  if (/^(0x[0-9a-f]+|[\d.-]+)$/i.test(value)) return value.slice(0, -1) + (value.endsWith("1") ? "2" : "1");
  return WORDS[value] ?? (value.includes("\n") ? `x${value}` : `${value}x`);
}

function* varyValue(
  value: unknown,
  field: string,
  more: Others,
): Generator<[field: string, other: unknown, whole: unknown]> {
  const isList = Array.isArray(value);
  const isNested = typeof value === "object" && value !== null;
  const others = isNested ? [] : [pickOther(value), ...more(value, field)];
  // A portal can also lie by silence.
  if (isList ? value.length > 0 : value !== null && field !== "")
    others.push(isList ? [] : isNested ? undefined : null);
  for (const other of others) yield [field, other, other];
  if (!isNested) return;
  for (const [key, inner] of Object.entries(value).slice(0, isList ? ITEM_COUNT : undefined))
    for (const [changed, other, whole] of varyValue(inner, `${field}.${key}`, more)) {
      const copy = Object.assign(isList ? [...(value as unknown[])] : { ...value }, { [key]: whole });
      yield [changed, other, isList && whole === undefined ? (value as unknown[]).toSpliced(Number(key), 1) : copy];
    }
}

function parseOrSkip(text: string): object | undefined {
  try {
    return /^\s*[[{]/.test(text) ? (JSON.parse(text) as object) : undefined;
  } catch {
    return undefined;
  }
}

/** Varies JSON, lines of JSON, a table with titles, or the words of calldata. */
export function listVariants(text: string, more: Others = () => []): Variant[] {
  const vary = (value: unknown, write: (whole: never) => string) =>
    [...varyValue(value, "", more)].map(([field, other, whole]) => ({
      field,
      change: other === undefined ? "left out" : JSON.stringify(other).slice(0, 70),
      text: write(whole as never),
    }));
  const json = parseOrSkip(text);
  if (json !== undefined) return vary(json, (whole) => JSON.stringify(whole));
  const lines = text.trimEnd().split("\n");
  const joined = (all: string[]) => `${all.join("\n")}\n`;
  if (parseOrSkip(lines[0]!) !== undefined)
    return vary(lines.map(parseOrSkip), (all: unknown[]) => joined(all.map((line) => JSON.stringify(line))));
  if (text.startsWith("0x")) {
    const words = [...text.slice(10).matchAll(/.{64}/g)].map(([word], at) => [at, `0x${word}`] as const);
    const write = (all: Record<string, string | null>) => Object.values(all).map((word) => word?.slice(2) ?? "");
    return vary(Object.fromEntries(words), (all) => text.slice(0, 10) + write(all).join(""));
  }
  const titles = lines[0]!.split(",");
  const rows = lines.slice(1).map((line) => Object.fromEntries(line.split(",").map((cell, at) => [titles[at]!, cell])));
  return vary(rows, (all: object[]) => joined([lines[0]!, ...all.map((row) => Object.values(row).join())]));
}

/** Returns parsed JSON that adds the path of each field to `read` when the field is read. */
export function watchReads(value: unknown, read: Set<string>, field = ""): unknown {
  if (typeof value !== "object" || value === null) return value;
  for (const [key, inner] of Object.entries(value)) {
    let held = watchReads(inner, read, `${field}.${key}`);
    Object.defineProperty(value, key, {
      get: () => (read.add(`${field}.${key}`), held),
      set: (other: unknown) => void (held = other),
    });
  }
  return value;
}
