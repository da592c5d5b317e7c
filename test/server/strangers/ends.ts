import { hexlify, toUtf8Bytes, type ParamType } from "ethers";

// Pushes the arguments of a call to the ends of their ABI types, or to the furthest values that a contract accepts.

/** `odd` is for what lies between the ends: far years, texts that are no UTF-8, and the accounts and ids of others. */
export const ENDS = ["high", "low", "odd"] as const;
export type End = (typeof ENDS)[number];

/** Numbers are bigints, texts are hex, and tuples are arrays. */
export type Value = bigint | boolean | string | readonly Value[];
export type Values = readonly Value[];

/** A value in the arguments, or the length of a list. */
export interface Field {
  readonly name: string;
  readonly type: ParamType;
  readonly path: readonly number[];
}

export interface Pushing {
  readonly accepts: (values: Values) => Promise<boolean>;
  /** Accounts and tokens that are not the caller's. */
  readonly addresses: readonly string[];
  /** The items in an order that the seed decides. */
  readonly shuffled: <Item>(items: readonly Item[]) => Item[];
  /** By field and end: the furthest number that was accepted last. It saves the next search. */
  readonly furthest: Map<string, bigint>;
}

const YEAR_SEC = 31_556_952n;
/** Beyond four digits, just within JavaScript's dates, and beyond them and PostgreSQL's. */
const FAR_TIMES_AT = [10_001n, 275_000n, 500_000n].map((year) => (year - 1970n) * YEAR_SEC);
const TEXT_BYTE_COUNTS = [4096, 1024, 256, 255, 128, 96];
const ODD_TEXTS = ["0xeda080ff", ...["\0\u202e\r\n\u001b[2J", '=1+1,"<b>\\', "\u{1f4a5}".repeat(8)].map(hexOfText)];
const LIST_LENGTHS = [64, 16, 8];
/** A bound is found to this many bits. */
const PRECISION_COUNT = 26;

function hexOfText(text: string): string {
  return hexlify(toUtf8Bytes(text));
}

/** Arguments as a program writes them, in the form of `Value`. */
export function toValue(type: ParamType, given: unknown): Value {
  if (type.isArray()) return (given as unknown[]).map((item) => toValue(type.arrayChildren, item));
  if (type.isTuple())
    return type.components.map((part) => toValue(part, (given as Record<string, unknown>)[part.name]));
  if (/^u?int/.test(type.type)) return BigInt(given as bigint | number | string);
  return type.type === "string" ? hexOfText(given as string) : (given as Value);
}

/** The reverse of `toValue`, for what is signed. */
export function fromValue(type: ParamType, value: Value): unknown {
  const parts = value as Values;
  if (type.isArray()) return parts.map((item) => fromValue(type.arrayChildren, item));
  if (!type.isTuple()) return value;
  return Object.fromEntries(type.components.map((part, place) => [part.name, fromValue(part, parts[place]!)]));
}

/** A value with every field at one end, and one item in every list. */
export function blindValue(type: ParamType, end: "high" | "low"): Value {
  if (type.isArray())
    return Array.from({ length: Math.max(type.arrayLength, 1) }, () => blindValue(type.arrayChildren, end));
  if (type.isTuple()) return type.components.map((part) => blindValue(part, end));
  if (/^u?int/.test(type.type)) return limitOf(type, end);
  return type.type === "bool" ? end === "high" : filled(type, end);
}

/** The fields of some arguments. The first item of a list stands for all. */
export function listFields(types: readonly ParamType[], values: Values, path: number[] = [], prefix = ""): Field[] {
  return types.slice(0, values.length).flatMap((type, place) => {
    const field = { name: prefix + type.name, type, path: [...path, place] };
    const parts = values[place] as Values;
    if (type.isTuple()) return listFields(type.components, parts, field.path, `${field.name}.`);
    if (!type.isArray()) return [field];
    return [...listFields([type.arrayChildren], parts, field.path, `${field.name}[]`), field];
  });
}

/** Pushes one field after the other, as far as the call stays accepted. Lists come last, and repeat their first item. */
export async function push(values: Values, fields: readonly Field[], end: End, pushing: Pushing): Promise<Values> {
  const mixed = pushing.shuffled(fields);
  let pushed = values;
  for (const field of [...mixed.filter(({ type }) => !type.isArray()), ...mixed.filter(({ type }) => type.isArray())]) {
    const before = pushed;
    const now = field.path.reduce<Value | undefined>((value, place) => (value as Values | undefined)?.[place], before);
    if (now === undefined) continue; // its list is empty by now
    const attempt = async (value: Value) => {
      const changed = replaced(before, field.path, value);
      const isAccepted = value === now || (await pushing.accepts(changed));
      if (isAccepted) pushed = changed;
      return isAccepted;
    };
    let isMoved = false;
    for (const value of candidatesOf(field, now, end, pushing)) isMoved ||= await attempt(value);
    // Between the ends, an id is just another row.
    if (isMoved || end === "odd" || typeof now !== "bigint" || isId(field)) continue;
    const key = `${field.name} ${end}`;
    const known = pushing.furthest.get(key);
    if (known !== undefined && (await attempt(known))) continue;
    pushing.furthest.set(key, await search(now, limitOf(field.type, end), stepOf(field, now), attempt));
  }
  return pushed;
}

const isId = ({ name }: Field) => /(Id|Ids\[\])$/.test(name);

/** Contracts take some times only on the hour or at midnight. */
function stepOf({ name }: Field, now: bigint): bigint {
  return name.endsWith("At") ? ([86_400n, 3_600n].find((step) => now % step === 0n) ?? 1n) : 1n;
}

function candidatesOf(field: Field, now: Value, end: End, { addresses, shuffled }: Pushing): Value[] {
  const { type, name } = field;
  if (type.isArray()) {
    const [first] = now as Values;
    const lengths = type.arrayLength > 0 ? [type.arrayLength] : { high: LIST_LENGTHS, low: [0], odd: [2] }[end];
    return first === undefined ? [] : lengths.map((length) => Array<Value>(length).fill(first));
  }
  if (typeof now === "boolean") return [end === "odd" ? !now : end === "high"];
  if (typeof now === "bigint") {
    if (end !== "odd") return end === "low" && !isId(field) ? [limitOf(type, end), 1n] : [limitOf(type, end)];
    return isId(field) ? [1n] : name.endsWith("At") ? shuffled(FAR_TIMES_AT) : [];
  }
  if (type.type === "address" && end === "odd") return shuffled(addresses);
  if (type.type !== "string") return end === "odd" ? [] : [filled(type, end)];
  if (end === "odd") return shuffled(ODD_TEXTS);
  return end === "low" ? ["0x", "0x00"] : TEXT_BYTE_COUNTS.map((count) => `0x${"57".repeat(count)}`);
}

function limitOf({ type }: ParamType, end: "high" | "low"): bigint {
  const bitCount = BigInt(/\d+/.exec(type)![0]);
  if (type.startsWith("uint")) return end === "high" ? 2n ** bitCount - 1n : 0n;
  return end === "high" ? 2n ** (bitCount - 1n) - 1n : -(2n ** (bitCount - 1n));
}

function filled({ type }: ParamType, end: "high" | "low"): string {
  const byteCount = type === "address" ? 20 : Number(/\d+/.exec(type)?.[0] ?? (end === "high" ? 1024 : 0));
  return `0x${(end === "high" ? "ff" : "00").repeat(byteCount)}`;
}

/** The furthest accepted number between an accepted and a refused one: first its magnitude, and then its digits. */
async function search(from: bigint, limit: bigint, step: bigint, attempt: (value: bigint) => Promise<boolean>) {
  const stride = limit < from ? -step : step;
  let [good, bad] = [0n, (limit - from) / stride + 1n];
  const narrow = async (count: bigint) => {
    if (await attempt(from + count * stride)) good = count;
    else bad = count;
  };
  const bitsOf = (count: bigint) => BigInt(count.toString(2).length);
  if (bad > 1n) await narrow(1n);
  while (bad > 1n && bitsOf(bad) - bitsOf(good) > 2n) await narrow(1n << ((bitsOf(good) + bitsOf(bad)) / 2n - 1n));
  // Many bounds are those of a smaller type.
  const wholes = [0n, 1n, 2n].map((more) => 2n ** (bitsOf(from + good * stride) + more) - 1n - from);
  for (const count of stride === 1n ? wholes : []) if (good < count && count < bad) await narrow(count);
  if (bad - good > 1n) await narrow(good + 1n);
  for (let count = 0; count < PRECISION_COUNT && bad - good > 1n; count++) await narrow((good + bad) / 2n);
  return from + good * stride;
}

function replaced(values: Values, [place, ...rest]: readonly number[], value: Value): Values {
  return values.with(place!, rest.length === 0 ? value : replaced(values[place!] as Values, rest, value));
}
