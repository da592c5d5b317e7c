import type { FACILITY_STATES } from "./deal.ts";
import { utcText } from "./calendar.ts";
import type { Refusal } from "./refusal.ts";

// Reasons why something that is due has not happened yet: kinds with their figures, and the sentence that people read.

/** Why the rent of a lease's period is missing. */
export type RentCause =
  | { readonly kind: "HourNotReported"; readonly epoch: bigint }
  | { readonly kind: "HourNotFinal"; readonly epoch: bigint; readonly untilAt: bigint }
  | { readonly kind: "TelemetryHalted"; readonly epoch: bigint }
  | { readonly kind: "IndexNotFixed"; readonly untilAt: bigint }
  | { readonly kind: "NotSettled" }
  | { readonly kind: "NotPaid"; readonly untilAt: bigint }
  | { readonly kind: "HoursNotSettled"; readonly untilAt: bigint }
  | { readonly kind: "Refused"; readonly code: string };

/** Why a payment date is not run, apart from missing rent. */
export type DateCause =
  | { readonly kind: "NotPaying"; readonly state: (typeof FACILITY_STATES)[number] }
  | { readonly kind: "DateToCome"; readonly untilAt: bigint };

/** Why an appraisal or the payment of a loan waits. */
type CapitalCause = { readonly kind: "InputOld" | "InvoiceOpen" | "LoanHeld" | "LotsDown"; readonly untilAt: bigint };

/** Why the keeper's work in the compute market waits. */
type MarketCause =
  | { readonly kind: "DayIndexNotFixed" | "NotBacked" | "TooEarly" | "ErrandsUsedUp"; readonly untilAt: bigint }
  | { readonly kind: "ProviderDown" | "ProviderUnchecked" | "PayeeBlocklisted" };

/** Why the keeper holds a call back, or cannot declare a default. */
type KeeperCause =
  | { readonly kind: "FailedInBlock" | "SilenceAhead" | "AfterOutage"; readonly untilAt: bigint }
  | { readonly kind: "PriceHeld" | "Searching" }
  /** `isHalted`: the invoice may wait for the end of a halt, which it does only on contracts up to 0.9.0. */
  | { readonly kind: "RentStalled"; readonly lotIds: readonly bigint[]; readonly isHalted: boolean };

/** What waits for the security agent, or for the administrator's review of its calls. */
type AgentCause =
  | { readonly kind: "AuctionEnding" | "OfferScheduled"; readonly untilAt: bigint }
  | { readonly kind: "CallScheduled"; readonly operationId: string; readonly untilAt: bigint }
  | { readonly kind: "CallToCancel"; readonly operationId: string; readonly verdict: string }
  | { readonly kind: "CallStock"; readonly count: number };

/** The kinds of reasons for which a payment date waits. */
export const PAYMENT_WAITS = [
  "NotPaying",
  "DateToCome",
  "HourNotReported",
  "HourNotFinal",
  "TelemetryHalted",
  "IndexNotFixed",
  "NotSettled",
  "NotPaid",
  "HoursNotSettled",
  "Refused",
] as const satisfies readonly (DateCause | RentCause)["kind"][];

export type Cause = RentCause | DateCause | CapitalCause | MarketCause | KeeperCause | AgentCause;

/** Whether somebody loses money unless a person acts. */
export function isAlert({ kind }: Cause): boolean {
  return ["RentStalled", "PriceHeld", "SilenceAhead", "AuctionEnding", "CallToCancel", "CallStock"].includes(kind);
}

/** Something that waits, and the reason. */
export interface Wait {
  /** The payment date that waits. */
  readonly payment?: { readonly facility: string; readonly paymentIndex: bigint };
  /** The rent that is missing. */
  readonly rent?: { readonly leaseId: bigint; readonly periodIndex: bigint };
  /** Anything else that waits, in words. */
  readonly subject?: string;
  readonly cause: Cause;
}

/** The reason for the wait that follows from a contract's refusal. */
export function causeOf({ code, facts }: Pick<Refusal, "code" | "facts">): RentCause {
  if (code === "Lease_IndexNotFixed") return { kind: "IndexNotFixed", untilAt: BigInt(facts["floorFromAt"] ?? 0) };
  if (code === "Telemetry_Halted") return { kind: "TelemetryHalted", epoch: BigInt(facts["fromEpoch"] ?? 0) };
  const reason = code === "Error" ? String(facts["argument0"]) : "";
  return { kind: "Refused", code: TOKEN_STOPS.find(({ words }) => words.test(reason))?.code ?? code };
}

/** Our contracts revert with no strings, so these words come from a stablecoin. */
const TOKEN_STOPS = [
  {
    code: "Token_Paused",
    words: /\bpaused/i,
    text: "the token's issuer has paused it; it goes on when the pause ends",
  },
  {
    code: "Token_Blocklisted",
    words: /blacklisted|\bblocked|\bfrozen/i,
    text: "the token's issuer has blocklisted the payer or the payee; it goes on when the issuer lifts that",
  },
];

/** Why held money is not paid out. */
const LOAN_STOPS: Readonly<Record<string, string>> = {
  ClassPrice_Blocklisted:
    "its shares have no price, because the token's issuer has blocklisted the facility or the lease contract",
  ClassPrice_NoLoans: "its facility is not performing, or has no lot",
  Market_BorrowingPaused: "the guardian has paused borrowing in its market",
  Market_MayNotSend: "the borrower may not send its shares now",
  Market_Unhealthy: "the debt is above 60 % of the shares' lending price",
  Market_WindingUp: "its market winds up",
};

/** The wait as one line of text: the subject, then the reason. */
export function waitText({ payment, rent, subject, cause }: Wait): string {
  return [
    ...(payment === undefined ? [] : [`payment ${payment.paymentIndex} of ${payment.facility}`]),
    ...(rent === undefined ? [] : [`lease ${rent.leaseId}, period ${rent.periodIndex}`]),
    ...(subject === undefined ? [] : [subject]),
    causeText(cause),
  ].join(": ");
}

function causeText(cause: Cause): string {
  switch (cause.kind) {
    case "HourNotReported":
      return `the report of hour ${cause.epoch} is not on the chain yet`;
    case "HourNotFinal":
      return `the report of hour ${cause.epoch} can still be challenged; it is final at ${minuteText(cause.untilAt)}`;
    case "TelemetryHalted":
      return `telemetry is halted from hour ${cause.epoch} on, until the halt is resolved`;
    case "IndexNotFixed":
      return `the compute rate of its first day is not set yet; without one, the lease's lowest rate applies from ${minuteText(cause.untilAt)}`;
    case "NotSettled":
      return "its invoice is not made yet; anyone can make it, and the keeper does";
    case "NotPaid":
      return `the lessee has not paid the invoice; the payment date waits for it until ${minuteText(cause.untilAt)}`;
    case "HoursNotSettled":
      return `days that were sold on the compute market are not settled yet; anyone can settle them, and the payment date waits until ${minuteText(cause.untilAt)}`;
    case "Refused":
      return `${TOKEN_STOPS.find(({ code }) => code === cause.code)?.text ?? LOAN_STOPS[cause.code] ?? "a contract refuses it"} (${cause.code})`;
    case "NotPaying":
      return `the facility makes no payments in the state ${cause.state}`;
    case "DateToCome":
      return `it is due at ${minuteText(cause.untilAt)}`;
    case "InputOld":
      return cause.untilAt === 0n
        ? "there is no current value, because an input is missing or too old"
        : `the value cannot be renewed: its oldest input is valid only until ${utcText(cause.untilAt)}, and a newer one is needed`;
    case "InvoiceOpen":
      return `it expires at ${minuteText(cause.untilAt)}, when an open invoice is due; it is renewed after the payment or that time`;
    case "LoanHeld":
      return `its money is held until final reports show that the GPUs worked after the loan, which is at ${minuteText(cause.untilAt)} at the earliest`;
    case "LotsDown":
      return `no final report since the loan shows 90 % of the pledged GPUs available; unless one does by ${minuteText(cause.untilAt)}, the held money repays the debt`;
    case "DayIndexNotFixed":
      return `its refunds need the compute rate of the day, which is not set yet; without one, the week before counts from ${minuteText(cause.untilAt)}`;
    case "NotBacked":
      return `its lot lacks the evidence that the series promises; unless it is attested again, the hours to come are voided at ${minuteText(cause.untilAt)}`;
    case "TooEarly":
      return `the market lets the keeper do this from ${minuteText(cause.untilAt)} on`;
    case "ProviderDown":
      return "the seller's provider or one of its hosts is down, so the buyer would not be let in";
    case "ProviderUnchecked":
      return 'the keeper cannot check the provider, for which it needs ssh and a bastion with a public address; the buyer can use "compute fill"';
    case "PayeeBlocklisted":
      return "the token's issuer has blocklisted the wallet that it pays, and could destroy the money there; it stays in the market until the issuer lifts that";
    case "FailedInBlock":
      return `it failed in its block; the keeper tries again at ${minuteText(cause.untilAt)}, and anyone else can send it`;
    case "AfterOutage":
      return `the chain made no blocks for hours, so the keeper leaves time to catch up until ${minuteText(cause.untilAt)}; anyone else can send it`;
    case "Searching":
      return "the keeper is still searching the chain's events, and its log shows how far it is; anyone else can send these calls";
    case "SilenceAhead":
      return `its prepaid rent cannot be invoiced without reports; unless the oracles file again, the keeper declares their silence at ${minuteText(cause.untilAt)} and invoices the reported hours, and the hourly rent of unreported hours is lost in every deal; restore the oracles`;
    case "PriceHeld":
      return 'only a purchase price that the leases hold prevents it; if "rackbond deploy verify" names a planted lease, that price returns to its payer, who may do this again, so enforce under the legal documents';
    case "RentStalled":
      return `only stalled rent prevents it: the escrow for ${lotsText(cause.lotIds)} counts as cash until the overdue invoice is made; ${cause.isHalted ? "telemetry is halted, so ask the risk manager to resolve the halt" : 'send it with "rackbond exit settle --lease", which says what it lacks'}`;
    case "AuctionEnding":
      return `it is at its floor from ${minuteText(cause.untilAt)}, and a further one can fall lower; to hold the price, the security agent must run "rackbond workout offer" seven days before`;
    case "OfferScheduled":
      return `the security agent has scheduled an offer for ${minuteText(cause.untilAt)}, which a start would undercut for good; anyone else can send it`;
    case "CallScheduled":
      return `the security agent can execute it from ${minuteText(cause.untilAt)}; "rackbond govern show ${cause.operationId}" says what it does`;
    case "CallToCancel":
      return `it is scheduled, but is not known to be a call for these days (${cause.verdict}); have the administrator run "rackbond govern cancel ${cause.operationId}"`;
    case "CallStock":
      return `${cause.count} more are scheduled than an honest agent needs; have the administrator run "rackbond deadlines --role admin", which says what to cancel`;
    case "ErrandsUsedUp":
      return `the keeper has paid for as many of these as it may in a day, and goes on at ${minuteText(cause.untilAt)}; anyone else can send it, or raise --errands`;
  }
}

function lotsText(lotIds: readonly bigint[]): string {
  return lotIds.map((lotId) => `lot ${lotId}`).join(", ");
}

/** A time as text, rounded up to the minute. */
function minuteText(at: bigint): string {
  return utcText(at + 59n);
}
