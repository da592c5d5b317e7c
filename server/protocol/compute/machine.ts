import { fieldsIn } from "./ssh.ts";

// What a seller states about each host of a series. The market has no field for it, so it is JSON in the comment of the
// bastion's host key, which older clients ignore. Nobody verifies it.

const SIZE = /^\d[\d.,x× ]{0,11}[GTP]i?B[\w ,.+()-]{0,20}$/i;
const VERSION = /^\d{1,4}(\.\d{1,4}){0,3}$/;
const FORMS = {
  cpu: /^[\p{L}\d][\p{L}\d ,.+()@/×®™-]{0,63}$/u,
  memory: SIZE,
  disk: SIZE,
  driver: VERSION,
  cuda: VERSION,
};
const MARK = " rackbond:";

export type MachinePart = keyof typeof FORMS;
/** Null where the seller states nothing. */
export type Machine = Record<MachinePart, string | null>;

export const MACHINE_PARTS = Object.keys(FORMS) as MachinePart[];

export function byPart<Value>(valueOf: (part: MachinePart) => Value): Record<MachinePart, Value> {
  return Object.fromEntries(MACHINE_PARTS.map((part) => [part, valueOf(part)])) as Record<MachinePart, Value>;
}

export function isStatement(part: MachinePart, text: unknown): text is string {
  return typeof text === "string" && FORMS[part].test(text);
}

/** A host key with the seller's statement, if there is one, as the market stores it. */
export function withMachine(hostKey: string, machine: Machine): string {
  if (MACHINE_PARTS.every((part) => machine[part] === null)) return hostKey;
  return hostKey + MARK + JSON.stringify(byPart((part) => machine[part] ?? undefined));
}

/** The statement in a stored host key, without its malformed parts. */
export function machineIn(hostKey: string): Machine {
  const stated = fieldsIn(hostKey.split(MARK)[1] ?? "");
  return byPart((part) => (isStatement(part, stated[part]) ? stated[part] : null));
}
