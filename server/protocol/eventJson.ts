import { AbiCoder, getBytes, ParamType } from "ethers";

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

/**
 * The arguments of a log. A contract takes any bytes as a string, and ethers refuses those that are not UTF-8. They get
 * replacement characters, so that no caller can write an event that cannot be read.
 */
export function jsonOfLog(
  params: readonly ParamType[],
  values: readonly unknown[],
  data: string,
): Record<string, Json> {
  try {
    return jsonFields(params, values);
  } catch {
    const inData = params.filter(({ indexed }) => indexed !== true);
    const asBytes = inData.map((param) => ParamType.from(param.format().replace(/\bstring\b/g, "bytes")));
    const decoded = AbiCoder.defaultAbiCoder().decode(asBytes, data);
    const valueOf = (param: ParamType, index: number): unknown =>
      param.indexed === true ? values[index] : withTexts(param, decoded[inData.indexOf(param)]);
    return jsonFields(params, params.map(valueOf));
  }
}

function withTexts(param: ParamType, value: unknown): unknown {
  if (param.isTuple()) return param.components.map((part, index) => withTexts(part, (value as unknown[])[index]));
  if (param.isArray()) return [...(value as unknown[])].map((entry) => withTexts(param.arrayChildren, entry));
  return param.type === "string" ? new TextDecoder().decode(getBytes(value as string)) : value;
}

function jsonOf(param: ParamType, value: unknown): Json {
  if (param.isTuple()) return jsonFields(param.components, value as readonly unknown[]);
  if (param.isArray()) return (value as readonly unknown[]).map((entry) => jsonOf(param.arrayChildren, entry));
  if (typeof value === "boolean") return value;
  return String(value).replaceAll("\0", "\ufffd"); // PostgreSQL's JSON cannot store a zero character
}
