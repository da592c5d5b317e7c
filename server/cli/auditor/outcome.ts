import { InvalidArgumentError } from "commander";

import { printable } from "../../base/apiClient.ts";
import { Failure } from "../../base/failure.ts";
import { explainRevert } from "../../protocol/contracts.ts";
import { EPOCH_SEC } from "../../protocol/units.ts";
import type { CommandContext, SendingOptions } from "../commandContext.ts";
import type { Call } from "../sender.ts";

// What the verbs of `rackbond auditor` have in common: how they end, send, and read an hour.

/** The result of a verb, for programs and for people. */
export interface Outcome {
  readonly result: object;
  readonly lines: readonly string[];
  /** Something differs or is not proven: the exit code is 1. */
  readonly isAmiss?: boolean;
}

export function printOutcome(outcome: object, isJson: boolean): void {
  const { result, lines, isAmiss } = outcome as Outcome;
  const json = () => JSON.stringify(result, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value));
  // Names and findings are other people's texts, and must not steer the terminal.
  process.stdout.write(`${isJson ? json() : lines.map(printable).join("\n")}\n`);
  if (isAmiss === true) process.exitCode = 1;
}

/** Sends a call and returns its transaction. A dry run asks the chain whether it would accept it, and returns null. */
export async function sendOrTry(
  { provider, signer, sender }: CommandContext,
  { dryRun }: SendingOptions,
  call: Call,
): Promise<string | null> {
  await provider.call({ ...call, from: signer.address }).catch((error: unknown) => {
    const refusal = explainRevert(error);
    if (refusal === undefined || !/^(AccessManagedUnauthorized|AuditStatements_NotAuditor)$/.test(refusal.code))
      throw refusal ?? error;
    const remedy = "use the key of the auditor, or ask the deployment's administrator for the role";
    throw new Failure("Auditor_NotAllowed", `${signer.address} may not do this as an auditor; ${remedy}`);
  });
  if (dryRun === true) return null;
  const opened = sender();
  await opened.resume();
  return (await opened.send(call)).hash;
}

export function sentText(txHash: string | null): string {
  return txHash === null ? "dry run: the chain would accept it; nothing was sent" : `sent in ${txHash}`;
}

/** The epoch of an hour in UTC, such as 2026-01-31T13:00, or of its number. */
export function hourIn(text: string): bigint {
  if (/^[1-9][0-9]{5}$/.test(text)) return BigInt(text);
  const hour = /^(2\d{3}-\d\d-\d\d)[T ](\d\d)(?::00){0,2}Z?$/.exec(text);
  const startMs = hour === null ? NaN : Date.parse(`${hour[1]}T${hour[2]}:00:00Z`);
  if (Number.isNaN(startMs) || !new Date(startMs).toISOString().startsWith(hour![1]!))
    throw new InvalidArgumentError("name a whole hour in UTC, as 2026-01-31T13:00, or the number of its epoch");
  return BigInt(startMs / 1000) / EPOCH_SEC;
}
