import { INTERFACES } from "../../protocol/contracts.ts";
import { accessOf, isAuthority, type Governance, type OfficeCall } from "./authority.ts";

// What an office does at one time is one transaction. So it happens as a whole, and a node can simulate it as a whole.

const AUTHORITY = INTERFACES.authority;

/** A call in a transaction, and what the transaction does with it. */
export interface Act extends OfficeCall {
  readonly verb: "call" | "propose" | "cancel";
  /** The earliest time that a proposal asks for; 0 for the end of its delay. */
  readonly wishedAt?: number;
  /** The account whose proposal is cancelled. */
  readonly proposer?: string;
}

/** The calls that a transaction needs beside its own, and what stays unsafe with them. */
export interface Additions {
  readonly calls: readonly OfficeCall[];
  readonly warnings: readonly string[];
}

export function proposing(governance: Governance, { to, data }: OfficeCall, wishedAt = 0): OfficeCall {
  return toAuthority(governance, AUTHORITY.encodeFunctionData("schedule", [to, data, wishedAt]));
}

export async function madeOrProposed(governance: Governance, from: string, call: OfficeCall): Promise<OfficeCall> {
  return (await accessOf(governance, from, call)).delaySec === 0 ? call : proposing(governance, call);
}

export function cancelling(governance: Governance, proposer: string, { to, data }: OfficeCall): OfficeCall {
  return toAuthority(governance, AUTHORITY.encodeFunctionData("cancel", [proposer, to, data]));
}

/** A call by way of the access manager. The contract then sees the access manager as its caller. */
export function relaying(governance: Governance, { to, data }: OfficeCall): OfficeCall {
  return toAuthority(governance, AUTHORITY.encodeFunctionData("execute", [to, data]));
}

export function toAuthority({ deployment }: Governance, data: string): OfficeCall {
  return { to: deployment.addresses.authority, data };
}

/** One transaction that makes all the calls, in their order. */
export function together(governance: Governance, calls: readonly OfficeCall[]): OfficeCall {
  if (calls.length === 1) return { to: calls[0]!.to, data: calls[0]!.data };
  const parts = calls.map((call) => (isAuthority(governance, call.to) ? call : relaying(governance, call)).data);
  return toAuthority(governance, AUTHORITY.encodeFunctionData("multicall", [parts]));
}

/** Takes a transaction apart again, whoever made it. */
export function actsOf(governance: Governance, { to, data }: OfficeCall): Act[] {
  const { name, values = [] } = authorityCallOf(governance, { to, data }) ?? {};
  if (name === "multicall") return [...(values[0] as string[])].flatMap((one) => actsOf(governance, { to, data: one }));
  const [first, second, third] = values.map(String) as [string, string, string];
  if (name === "execute") return actsOf(governance, { to: first, data: second });
  if (name === "schedule") return [{ verb: "propose", to: first, data: second, wishedAt: Number(third) }];
  if (name === "cancel") return [{ verb: "cancel", proposer: first, to: second, data: third }];
  return [{ verb: "call", to, data }];
}

/** The function and the arguments of a call to the access manager; undefined for any other call. */
export function authorityCallOf(
  governance: Governance,
  { to, data }: OfficeCall,
): { name: string; values: unknown[] } | undefined {
  try {
    const parsed = isAuthority(governance, to) ? AUTHORITY.parseTransaction({ data }) : null;
    return parsed === null ? undefined : { name: parsed.name, values: parsed.args.toArray(true) };
  } catch {
    return undefined;
  }
}
