import type { Command } from "commander";

import { jsonSchemaOf, operationsOf, type Description, type Schema } from "../packages/operations.ts";

// Describes a version's public interface as lines that can be compared with another version's.

/** One element of the public interface, such as a flag, a field or a function. */
export interface Part {
  readonly name: string;
  /** The words by which a page names it. */
  readonly terms: readonly string[];
  /** The name of the part that it belongs to, and goes with. */
  readonly parent?: string | undefined;
  /** Whether its parent cannot be used without it. */
  readonly isNeeded?: boolean;
}

export interface Break {
  readonly text: string;
  readonly terms: readonly string[];
}

/** The changes that break users of the older version: a part was removed, or an existing part requires a new one. */
export function breaks(older: readonly Part[], today: readonly Part[]): Break[] {
  const before = new Map(older.map((part) => [part.name, part]));
  const now = new Set(today.map(({ name }) => name));
  const gone = [...before.values()].filter(
    ({ name, parent }) => !now.has(name) && (parent === undefined || now.has(parent)),
  );
  const demanded = today.filter(
    ({ name, parent = "", isNeeded }) => isNeeded === true && before.has(parent) && before.get(name)?.isNeeded !== true,
  );
  return [
    ...gone.map(({ name, terms }) => ({ text: `gone: ${name}`, terms })),
    // No older page can name a new part, so its parent stands for it.
    ...demanded.map(({ name, parent }) => ({ text: `now required: ${name}`, terms: before.get(parent!)!.terms })),
  ];
}

export function commandParts(command: Command, name = command.name(), parent?: string): Part[] {
  const terms = [name.replace(/^\S+ /, "")];
  const flags = command.options.map(({ long, flags, required, mandatory, defaultValue }) => ({
    name: `${name} ${long ?? flags}${required ? " VALUE" : ""}`,
    terms: [...terms, long ?? flags],
    parent: name,
    isNeeded: mandatory && defaultValue === undefined,
  }));
  const operands = command.registeredArguments.map(({ required }, index) => ({
    name: `${name} argument ${index + 1}`,
    terms,
    parent: name,
    isNeeded: required,
  }));
  const below = command.commands.flatMap((one) =>
    [one.name(), ...one.aliases()].flatMap((word) => commandParts(one, `${name} ${word}`, name)),
  );
  return [{ name, terms, parent }, ...flags, ...operands, ...below];
}

interface AbiValue {
  readonly type: string;
  readonly indexed?: boolean | null;
  readonly components?: readonly AbiValue[];
}

export interface AbiItem {
  readonly type: string;
  readonly name?: string;
  readonly inputs?: readonly AbiValue[];
  readonly outputs?: readonly AbiValue[];
  readonly stateMutability?: string;
}

/** Functions and events as they are encoded. A result may get more values at its end: older callers do not read them. */
export function abiParts(contract: string, abi: readonly AbiItem[]): Part[] {
  const members = abi.flatMap(({ type, name = "", inputs = [], outputs = [], stateMutability }) => {
    if (type !== "function" && type !== "event") return [];
    const item = `${type} ${contract}.${name}(${inputs.map(abiType).join()})`;
    const struct = outputs.length === 1 && outputs[0]!.type === "tuple" ? outputs[0] : undefined;
    // A struct with a value of any length stands behind an offset, which moves all its values.
    const place = struct !== undefined && /\[\]|\b(?:bytes|string)\b/.test(abiType(struct)) ? "field" : "value";
    const results = (struct?.components ?? outputs).map(
      (one, at) => `${item} returns ${abiType(one)} as ${place} ${at}`,
    );
    const reads = stateMutability === "view" || stateMutability === "pure" ? [`${item} only reads`] : [];
    const details = [...results, ...reads].map((line) => ({ name: line, terms: [name], parent: item }));
    return [{ name: item, terms: [name], parent: contract }, ...details];
  });
  return [{ name: contract, terms: [contract] }, ...members];
}

function abiType({ type, indexed, components = [] }: AbiValue): string {
  return type.replace("tuple", `(${components.map(abiType).join()})`) + (indexed === true ? " indexed" : "");
}

export function routeParts(description: Description): Part[] {
  return operationsOf(description).flatMap(({ method, path, operationId, parameters, requestBody, responses }) => {
    const route = `${method} ${path}`;
    const own = { terms: [path], parent: route };
    const answers = Object.entries(responses).filter(([status]) => status.startsWith("2"));
    const forms = [["body", requestBody] as const, ...answers].flatMap(([place, body]) =>
      Object.keys(body?.content ?? {}).map((media) => ({ ...own, name: `${route} ${place} as ${media}` })),
    );
    // A client can do without a field that it never got, but not without one that it always got.
    const answered = answers
      .flatMap(([status, answer]) => fieldParts({ ...own, name: `${route} ${status}` }, jsonSchemaOf(answer)))
      .flatMap(({ isNeeded, ...part }) => [
        part,
        ...(isNeeded ? [{ ...part, name: `${part.name} always`, parent: part.name }] : []),
      ]);
    return [
      { name: route, terms: [path] },
      { name: `${route} is ${operationId}`, terms: [operationId], parent: route },
      ...parameters.map(({ name, required }) => ({
        name: `${route} ${name}=`,
        terms: [name],
        parent: route,
        isNeeded: required,
      })),
      ...forms,
      ...fieldParts({ ...own, name: `${route} body` }, jsonSchemaOf(requestBody)),
      ...answered,
    ];
  });
}

function fieldParts(part: Part, schema: Schema | undefined): Part[] {
  if (schema === undefined) return [];
  const { name: parent, terms } = part;
  const { type, anyOf = [], items = [], properties = {}, required = [] } = schema;
  const kinds =
    schema.enum?.map((value) => ({ name: `${parent}: ${String(value)}`, terms: [String(value)], parent })) ??
    (type === undefined ? [] : [{ name: `${parent}: ${type}`, terms, parent }]);
  return [
    part,
    ...kinds,
    ...anyOf.flatMap((one) => fieldParts(part, one)),
    ...[items].flat().flatMap((item) => fieldParts({ name: `${parent}[]`, terms, parent }, item)),
    ...Object.entries(properties).flatMap(([key, inner]) =>
      fieldParts({ name: `${parent}.${key}`, terms: [key], parent, isNeeded: required.includes(key) }, inner),
    ),
  ];
}
