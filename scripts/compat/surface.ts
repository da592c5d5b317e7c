import type { Command } from "commander";

import { jsonSchemaOf, operationsOf, type Description, type Schema } from "../packages/operations.ts";

// Describes a version's public interface as lines that can be compared with another version's.

/** One element of the public interface, such as a flag, a field or a function. */
export interface Part {
  readonly name: string;
  /** The name of the part that cannot be used without this one. */
  readonly neededBy?: string;
}

/** The changes that break users of the older version: a part was removed, or an existing part requires a new one. */
export function breaks(older: readonly Part[], today: readonly Part[]): string[] {
  const before = new Map(older.map(({ name, neededBy }) => [name, neededBy]));
  const now = new Set(today.map(({ name }) => name));
  const demanded = today.filter(
    ({ name, neededBy }) => neededBy !== undefined && before.has(neededBy) && before.get(name) === undefined,
  );
  return [
    ...[...before.keys()].filter((name) => !now.has(name)).map((name) => `gone: ${name}`),
    ...demanded.map(({ name }) => `now required: ${name}`),
  ];
}

export function commandParts(command: Command, name = command.name()): Part[] {
  const flags = command.options.map((option) => {
    const flag = `${name} ${option.long ?? option.flags}${option.required ? " VALUE" : ""}`;
    const isNeeded = option.mandatory && option.defaultValue === undefined;
    return { name: flag, neededBy: isNeeded ? name : undefined };
  });
  const operands = command.registeredArguments.map(({ required }, index) => ({
    name: `${name} argument ${index + 1}`,
    neededBy: required ? name : undefined,
  }));
  const below = command.commands.flatMap((one) =>
    [one.name(), ...one.aliases()].flatMap((word) => commandParts(one, `${name} ${word}`)),
  );
  return [{ name }, ...flags, ...operands, ...below];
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
  return abi.flatMap(({ type, name = "", inputs = [], outputs = [], stateMutability }) => {
    if (type !== "function" && type !== "event") return [];
    const item = `${type} ${contract}.${name}(${inputs.map(abiType).join()})`;
    const struct = outputs.length === 1 && outputs[0]!.type === "tuple" ? outputs[0] : undefined;
    // A struct with a value of any length stands behind an offset, which moves all its values.
    const place = struct !== undefined && /\[\]|\b(?:bytes|string)\b/.test(abiType(struct)) ? "field" : "value";
    const results = (struct?.components ?? outputs).map(
      (one, at) => `${item} returns ${abiType(one)} as ${place} ${at}`,
    );
    const reads = stateMutability === "view" || stateMutability === "pure" ? [`${item} only reads`] : [];
    return [item, ...results, ...reads].map((line) => ({ name: line }));
  });
}

function abiType({ type, indexed, components = [] }: AbiValue): string {
  return type.replace("tuple", `(${components.map(abiType).join()})`) + (indexed === true ? " indexed" : "");
}

export function routeParts(description: Description): Part[] {
  return operationsOf(description).flatMap(({ method, path, operationId, parameters, requestBody, responses }) => {
    const route = `${method} ${path}`;
    const answers = Object.entries(responses).filter(([status]) => status.startsWith("2"));
    const forms = [["body", requestBody] as const, ...answers].flatMap(([place, body]) =>
      Object.keys(body?.content ?? {}).map((media) => ({ name: `${route} ${place} as ${media}` })),
    );
    const answered = answers
      .flatMap(([status, answer]) => fieldParts(`${route} ${status}`, jsonSchemaOf(answer)))
      .flatMap(({ name, neededBy }) => (neededBy === undefined ? [{ name }] : [{ name }, { name: `${name} always` }]));
    return [
      { name: route },
      { name: `${route} is ${operationId}` },
      ...parameters.map(({ name, required }) => ({
        name: `${route} ${name}=`,
        neededBy: required ? route : undefined,
      })),
      ...forms,
      ...fieldParts(`${route} body`, jsonSchemaOf(requestBody)),
      ...answered,
    ];
  });
}

function fieldParts(name: string, schema: Schema | undefined, neededBy?: string): Part[] {
  if (schema === undefined) return [];
  const { type, anyOf = [], items = [], properties = {}, required = [] } = schema;
  const kinds = schema.enum?.map(String) ?? (type === undefined ? [] : [type]);
  return [
    { name, neededBy },
    ...kinds.map((kind) => ({ name: `${name}: ${kind}` })),
    ...anyOf.flatMap((one) => fieldParts(name, one, neededBy)),
    ...[items].flat().flatMap((item) => fieldParts(`${name}[]`, item)),
    ...Object.entries(properties).flatMap(([key, inner]) =>
      fieldParts(`${name}.${key}`, inner, required.includes(key) ? name : undefined),
    ),
  ];
}
