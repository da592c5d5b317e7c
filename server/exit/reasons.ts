import { printable } from "../protocol/printable.ts";
import type { Refusal, RefusalFacts } from "../protocol/refusal.ts";
import { explanationOf } from "../wording/refusals/explain.ts";

/** How a depositor refuses a low value. */
export const TAKING_BACK =
  'you can take your request back with "exit redeem --cancel", or "take back" on the page, if your credential is valid';

/** What the refusals that a holder meets on its way out mean, and what helps. */
const REASONS: Readonly<Record<string, (facts: RefusalFacts) => string>> = {
  Compute_IndexNotFixed: ({ untilAt }) =>
    `it waits for the day's compute rate, until ${dateText(untilAt)} at the latest`,
  Compute_TooEarly: ({ earliestAt }) => `try again after ${dateText(earliestAt)}`,
  ClassPrice_Blocklisted: ({ account }) =>
    `the shares have no price while the token blocklists ${account}; repay needs none`,
  ERC7943CannotReceive: () => "the account needs a valid credential to receive shares",
  ERC7943CannotSend: () => "the account is frozen",
  Facility_NoConsent: ({ lotId, operator }) =>
    `the operator of lot ${lotId}, ${operator}, has to agree first, with \`rackbond exit allow-move\``,
  Facility_NoTerms: () => "a purchase cannot refinance a facility without terms; create the successor as a loan",
  Facility_NotCallable: ({ callableAt }) =>
    Number(callableAt) === 0 ? "its terms allow no redemption" : `its terms allow it from ${dateText(callableAt)} on`,
  Facility_OverAdvance: () => "the successor's advance rate does not reach the price; it needs other terms",
  Facility_RentAwaited: ({ untilAt }) => `it waits for rent, until ${dateText(untilAt)} at the latest`,
  Facility_StaleValue: () => "the lots have no fresh value; that needs recent reports and prices",
  Telemetry_Halted: () => "the telemetry is halted until risk governance resolves that",
  Telemetry_NotFinal: ({ finalAt }) => `the report can still be challenged; try again after ${dateText(finalAt)}`,
  Telemetry_NotSilent: ({ silentFromAt }) => `they may still come back; try again after ${dateText(silentFromAt)}`,
  Valuation_RentInDoubt: () => "the tranche has no price while its rent or a lot is in doubt; repay needs none",
  Valuation_Stale: () => "that needs a fresh price while you have a loan; repay needs none, and uses this income",
  Vault_BatchOpen: ({ fillableAt }) => `requests are still collected; try again after ${dateText(fillableAt)}`,
  Vault_ExitTooLow: ({ nextStepAt }) =>
    `its exit value is too far below its entry value; each run after ${dateText(nextStepAt)} allows one per cent more, once a day; meanwhile ${TAKING_BACK}`,
  Vault_NotDrawn: ({ classToken }) => `it holds ${classToken} at par; try again when that facility has ended its draws`,
  Vault_NotEnoughCash: () => "the vault has no cash left; try again after the next payment date",
  Vault_StaleValue: () =>
    "a tranche in the vault has no fresh value; without oracles, wind its facility up first; overdue rent has to be paid or in default first, and a dark or unattested lot restored or sold",
  Vault_Suspended: ({ untilAt }) => `the guardian has suspended redemptions; try again after ${dateText(untilAt)}`,
};

/** A contract's refusal in plain words, with its code. */
export function reasonOf({ code, facts, message }: Refusal): string {
  const reason = REASONS[code]?.(facts);
  if (reason !== undefined) return `${reason} (${code})`;
  if ("en" in facts) return `${printable(String(facts["en"]))} (${code})`;
  const explanation = explanationOf({ code, facts });
  return explanation === undefined ? plainText(message) : `${plainText(message)}. ${plainText(explanation)}`;
}

/** Unix seconds as a date and time. */
export function dateText(timeAt: RefusalFacts[string] | undefined): string {
  const date = new Date(Number(timeAt) * 1000);
  return Number.isNaN(date.getTime()) ? "the far future" : `${date.toISOString().slice(0, 19).replace("T", " ")} UTC`;
}

/** Text from the chain, without the characters that control a terminal or the direction of writing. */
export function plainText(text: string): string {
  return text.replace(/\p{C}/gu, " ").slice(0, 300);
}
