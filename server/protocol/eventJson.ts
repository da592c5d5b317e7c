import type { ParamType } from "ethers";

// A decoded event as JSON: arguments by name, integers as decimal strings, structs as objects. The read model stores
// events in this form, and a browser that reads logs from its own node makes the same.

export type Json = string | boolean | Json[] | { [name: string]: Json };

/** The arguments of an event by their names. */
export function jsonFields(params: readonly ParamType[], values: readonly unknown[]): Record<string, Json> {
  return Object.fromEntries(params.map((param, index) => [param.name, jsonOf(param, valueAt(param, values, index))]));
}

/** One decoded value. Anyone can send bytes that are not UTF-8 as a text; ethers throws for these, here they are empty. */
export function valueAt(param: ParamType, values: readonly unknown[], index: number): unknown {
  try {
    return values[index];
  } catch (error) {
    if (param.type === "string") return "";
    throw error;
  }
}

function jsonOf(param: ParamType, value: unknown): Json {
  if (param.isTuple()) return jsonFields(param.components, value as readonly unknown[]);
  if (param.isArray()) return (value as readonly unknown[]).map((entry) => jsonOf(param.arrayChildren, entry));
  if (typeof value === "boolean") return value;
  return String(value).replaceAll("\0", "\ufffd"); // PostgreSQL's JSON cannot store a zero character
}
