import { figureOf, isMarked, MARK_RULE } from "../dealFigures.ts";
import { Reading } from "./reading.ts";
import { repeatedName } from "./repeats.ts";

// Objects and lists of a deal file. One description of them reads the file, and gives its JSON Schema and its reference.

/** A kind of value. After a fault `read` returns a stand-in, so that the rest of the file can still be checked. */
export interface Kind<T> {
  /** Completes "must be …". */
  readonly allowed: string;
  readonly schema: object;
  /** The fields of an object, or of the objects in a list. */
  readonly fields?: Fields | undefined;
  readonly read: (json: unknown, path: string, reading: Reading) => T;
}

interface Naming {
  /** Other names of the field. */
  readonly also?: readonly string[];
  /** Whether a value is this field's, where a later field has the same name. */
  readonly claims?: (json: unknown) => boolean;
}

export interface Field<T = unknown, IsOptional extends boolean = boolean> extends Naming {
  readonly kind: Kind<T>;
  readonly about: string;
  /** Whether the field can still be absent after reading. */
  readonly isOptional: IsOptional;
  /** The default, as a file would have it. */
  readonly preset?: unknown;
  /** The default in words, if it follows from other fields. */
  readonly otherwise?: string;
}

export type Fields = Readonly<Record<string, Field>>;
export type ValueOf<K extends Kind<unknown>> = ReturnType<K["read"]>;
type Values<F extends Fields> = {
  -readonly [K in keyof F as F[K]["isOptional"] extends true ? never : K]: ValueOf<F[K]["kind"]>;
} & { -readonly [K in keyof F as F[K]["isOptional"] extends true ? K : never]?: ValueOf<F[K]["kind"]> };

const MAX_FIELD_COUNT = 60;

export function required<T>(kind: Kind<T>, about: string, naming?: Naming): Field<T, false> {
  return { kind, about, isOptional: false, ...naming };
}

export function preset<T>(kind: Kind<T>, about: string, value: unknown, naming?: Naming): Field<T, false> {
  return { kind, about, isOptional: false, preset: value, ...naming };
}

export function optional<T>(kind: Kind<T>, about: string, otherwise = "none", naming?: Naming): Field<T, true> {
  return { kind, about, isOptional: true, otherwise, ...naming };
}

export function isRequired(field: Field): boolean {
  return !field.isOptional && field.preset === undefined;
}

/** All names of a field. A rate can be named without its "Bps". */
export function namesOf(key: string, { also = [] }: Field): string[] {
  return [...new Set([key, ...also].flatMap((name) => [name, name.replace("Bps", "")]))];
}

/** Reads a value that may have a mark of its source. */
export function readValue<T>(kind: Kind<T>, json: unknown, path: string, name: string, reading: Reading): T {
  reading.see(path, name, json);
  if (!isMarked(json)) return kind.read(json, path, reading);
  const figure = figureOf(reading.writtenPath(path), json);
  if (figure === undefined) reading.refuse(path, MARK_RULE);
  else reading.figures.push(figure);
  if (figure?.mark === "A") reading.guesses.push(path);
  reading.see(path, name, json.value);
  return kind.read(json.value, path, reading);
}

export function listOf<T>(item: Kind<T>, minItems: number, maxItems: number): Kind<T[]> {
  const allowed = `a list of ${minItems} to ${maxItems} entries`;
  return {
    allowed,
    schema: { type: "array", minItems, maxItems, items: orMarked([item.schema]) },
    fields: item.fields,
    read: (json, path, reading) => {
      const isSound = Array.isArray(json) && json.length >= minItems && json.length <= maxItems;
      if (!isSound) reading.refuse(path, `must be ${allowed}, each ${item.allowed}`);
      const items: unknown[] = isSound ? json : Array.from({ length: minItems });
      return items.map((one, index) => readValue(item, one, `${path}/${index}`, String(index), reading));
    },
  };
}

/** An object. With `shortKey`, a text stands for the object that has only this field. */
export function objectOf<F extends Fields>(fields: F, shortKey?: keyof F & string): Kind<Values<F>> {
  const short = shortKey === undefined ? undefined : fields[shortKey]!.kind;
  const allowed = short === undefined ? "an object" : `${short.allowed}, or an object`;
  return {
    allowed,
    schema: short === undefined ? schemaOf(fields) : { anyOf: [short.schema, schemaOf(fields)] },
    fields,
    read: (json, path, reading) => {
      const isShort = short !== undefined && typeof json === "string";
      const whole = isShort ? { [shortKey!]: short.read(json, path, reading) } : json;
      const isObject = typeof whole === "object" && whole !== null && !Array.isArray(whole);
      const isSound = isObject && Object.keys(whole).length <= MAX_FIELD_COUNT;
      if (!isSound) reading.refuse(path, `must be ${allowed} with fields out of ${Object.keys(fields).join(", ")}`);
      return readFields(fields, isSound ? whole : {}, path, reading) as Values<F>;
    },
  };
}

function readFields(fields: Fields, json: object, path: string, reading: Reading): Record<string, unknown> {
  const values: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(json) as [string, unknown][]) {
    if (value === undefined) continue;
    const [key, field] = fieldNamed(fields, name, json, value) ?? [];
    if (key !== undefined && !(key in values)) {
      values[key] = readValue(field!.kind, value, `${path}/${key}`, name, reading);
      continue;
    }
    const repeated = repeatedName(name);
    const shown = (repeated ?? name).slice(0, 60).replace(/[\p{C}/]/gu, "?");
    const strayPath = `${path}/?${shown}`;
    reading.see(strayPath, shown, value);
    if (repeated !== undefined) reading.refuse(strayPath, "is written twice; keep one of them");
    else if (key === undefined) reading.refuse(strayPath, `is not a known field; ${adviceOn(shown, fields)}`);
    else reading.refuse(strayPath, `is another name of ${reading.writtenPath(`${path}/${key}`)}; keep one of them`);
  }
  for (const [key, field] of Object.entries(fields)) {
    if (key in values || field.isOptional) continue;
    const [at, { kind, about }] = [`${path}/${key}`, field];
    if (isRequired(field)) reading.refuse(at, `is required (${about}), and must be ${kind.allowed}`);
    // A default says nothing about the file's decimal mark, so it is read apart.
    values[key] = kind.read(field.preset, at, kind.fields ? reading : new Reading());
    if (kind.fields === undefined && field.preset !== "") reading.assume(at, values[key]);
  }
  return values;
}

/** The field of a name. Of two with this name, it is the one that the object lacks, or else the one that fits the value. */
export function fieldNamed(fields: Fields, name: string, json: object, value: unknown): [string, Field] | undefined {
  const named = Object.entries(fields).filter(([key, field]) => namesOf(key, field).includes(name));
  const lacking = named.filter(([key, field]) => !namesOf(key, field).some((other) => other !== name && other in json));
  return (
    lacking.find(([, { claims }]) => claims?.(isMarked(value) ? value.value : value)) ?? lacking.at(-1) ?? named[0]
  );
}

/** Names the field that was probably meant, or else all. Two names are near if they agree once each loses a letter. */
function adviceOn(name: string, fields: Fields): string {
  const variantsOf = (word: string) => {
    const plain = word.toLowerCase().replace(/[ _-]/g, "");
    return Array.from({ length: plain.length + 1 }, (_, at) => plain.slice(0, at) + plain.slice(at + 1));
  };
  const variants = new Set(variantsOf(name));
  const names = Object.entries(fields).flatMap(([key, field]) => namesOf(key, field));
  const near = names.find((known) => variantsOf(known).some((variant) => variants.has(variant)));
  return near === undefined ? `the fields here are ${Object.keys(fields).join(", ")}` : `did you mean ${near}?`;
}

function orMarked(schemas: object[]): object {
  return { anyOf: [...schemas, { $ref: "#/definitions/marked" }] };
}

function schemaOf(fields: Fields): object {
  const all = Object.entries(fields).map(([key, field]) => ({ ...field, names: namesOf(key, field) }));
  const propertyOf = (name: string) => {
    const named = all.filter(({ names }) => names.includes(name));
    const { about, kind, preset: value, otherwise } = named[0]!;
    return {
      description: `${about}: ${kind.allowed}${otherwise === undefined ? "" : `. Default: ${otherwise}`}`,
      ...(value !== undefined && { default: value }),
      ...orMarked(named.map((field) => field.kind.schema)),
    };
  };
  const allOf = all.filter(isRequired).map(({ names }) => ({ anyOf: names.map((name) => ({ required: [name] })) }));
  return {
    type: "object",
    properties: Object.fromEntries(all.flatMap(({ names }) => names.map((name) => [name, propertyOf(name)]))),
    additionalProperties: false,
    ...(allOf.length > 0 && { allOf }),
  };
}
