import type { TypedContractEvent } from "../../types/common.ts";
import type { ContractName, Contracts } from "../protocol/contracts.ts";

// Types of stored events, out of the contracts' ABI. A name that a contract does not have does not compile, in
// TypeScript and in SQL.

type ContractOf<Name extends ContractName> = Contracts[Name] extends (address: string) => infer Contract
  ? Contract
  : NonNullable<Contracts[Name]>;
type EventsOf<Name extends ContractName> =
  ContractOf<Name> extends { readonly filters: infer Filters } ? Filters : never;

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

/** The fields of stored arguments. A field of a struct follows the struct's name and a dot. */
type PathOf<Args> = {
  [Key in keyof Args & string]: Args[Key] extends string | boolean | readonly unknown[]
    ? Key
    : Key | `${Key}.${PathOf<Args[Key]>}`;
}[keyof Args & string];

/** Events in an SQL query, in which their table `events` has the name `row`. */
export interface EventSql<Args> {
  /** The condition that a row is one of these events. */
  readonly is: string;
  /** A field as text, to be cast where a number is needed. */
  text(path: PathOf<Args>): string;
  /** A field as JSON: a struct or a list. */
  json(path: PathOf<Args>): string;
}

/** Names an event and its fields in an SQL query; or several events, and the fields that all of them have. */
export function eventSql<Name extends ContractName, Event extends EventName<Name>>(
  contract: Name,
  event: Event | readonly Event[],
  row: string,
): EventSql<NamedEvent<Name, Event>["args"]> {
  const path = (fields: string, last: "->" | "->>") => {
    const names = fields.split(".");
    const steps = names.map((name, index) => `${index === names.length - 1 ? last : "->"} '${name}'`);
    return `(${row}.args ${steps.join(" ")})`;
  };
  const name = typeof event === "string" ? `= '${event}'` : `in (${event.map((each) => `'${each}'`).join(", ")})`;
  return {
    is: `${row}.contract = '${contract}' and ${row}.name ${name}`,
    text: (fields) => path(fields, "->>"),
    json: (fields) => path(fields, "->"),
  };
}
