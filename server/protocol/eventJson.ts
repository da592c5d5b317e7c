import type { ParamType } from "ethers";

import type { TypedContractEvent } from "../../types/common.ts";
import type { ContractName, Contracts } from "./contracts.ts";
import type { ReleasedHandles } from "./released.ts";

// A decoded event as JSON: arguments by name, integers as decimal strings, structs as objects. The read model stores
// events in this form, and a browser that reads logs from its own node makes the same.

export type Json = string | boolean | Json[] | { [name: string]: Json };

type ContractOf<Name extends ContractName> = Contracts[Name] extends (address: string) => infer Contract
  ? Contract
  : NonNullable<Contracts[Name]>;
type FiltersOf<Contract> = Contract extends { readonly filters: infer Filters } ? Filters : never;
/** The events of a contract: today's, and those that only a stored chain of an older version has. */
export type EventsOf<Name extends ContractName> = FiltersOf<ContractOf<Name>> &
  Omit<FiltersOf<ReleasedHandles[Name]>, keyof FiltersOf<ContractOf<Name>>>;

/** The events of a contract by name. */
export type EventName<Name extends ContractName> = Exclude<keyof EventsOf<Name> & string, `${string}(${string}`>;

/** A value as it is stored in JSON: integers are decimal strings, and structs are objects. */
type Stored<T> = T extends bigint
  ? string
  : T extends string | boolean
    ? T
    : T extends readonly unknown[]
      ? number extends T["length"]
        ? Stored<T[number]>[]
        : { [Key in Exclude<keyof T, keyof unknown[] | `${number}`>]: Stored<T[Key]> }
      : { [Key in keyof T]: Stored<T[Key]> };

/** The arguments of an event as they are stored. */
export type EventArgs<Name extends ContractName, Event extends EventName<Name>> =
  EventsOf<Name>[Event] extends TypedContractEvent<never[], never[], infer Args> ? Stored<Args> : never;

/** A stored event of a contract. Its name says which arguments it has. */
export type NamedEvent<Name extends ContractName, Event extends EventName<Name> = EventName<Name>> = {
  [Key in Event]: { readonly contract: Name; readonly name: Key; readonly args: EventArgs<Name, Key> };
}[Event];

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
