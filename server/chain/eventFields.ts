import type { ContractName } from "../protocol/contracts.ts";
import type { EventArgs, EventName, NamedEvent } from "../protocol/eventJson.ts";

// Stored events in SQL. A name that a contract's ABI does not have does not compile.

export type { EventArgs, EventName, NamedEvent };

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
