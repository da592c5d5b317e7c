import { max, min } from "../../protocol/bigints.ts";
import type { EventArgs, NamedEvent } from "../../protocol/eventJson.ts";
import type { Meter } from "../../protocol/telemetry/meter.ts";
import type { PublishedProspectus } from "../../schemas/prospectus.ts";

// What a month's budget and meters are compared from. The API reads it from its database, and an auditor from a node.

export const LOT_EXITS = ["Released", "LotPurchased", "LotSold", "LotRedeemed"] as const;
export const FACILITY_EVENTS = ["Pledged", ...LOT_EXITS, "StepPaid"] as const;
/** The events of a lease, whose first topic is its id. */
export const LEASE_EVENTS = [
  "Opened",
  "RentStepped",
  "Invoiced",
  "Renewed",
  "Terminated",
  "Defaulted",
  "Purchased",
  "SubordinateEnded",
] as const;
/** The income of hours and power, whose first topic is the lot. */
export const INCOME_EVENTS = ["Remitted", "RentCapped"] as const;

export type EnergyEvent = { readonly at: bigint } & (
  | NamedEvent<"facility", (typeof FACILITY_EVENTS)[number]>
  | NamedEvent<"leases", (typeof LEASE_EVENTS | typeof INCOME_EVENTS)[number]>
  | NamedEvent<"registry", "LotRegistered">
);

export interface EnergyFacts {
  readonly address: string;
  readonly settings: Pick<EventArgs<"facilities", "FacilityCreated">["settings"], "asset" | "fees">;
  /** The table of payment dates; null if they are monthly. */
  readonly datesAt: readonly string[] | null;
  /** The newest first. */
  readonly prospectuses: readonly Pick<PublishedProspectus, "prospectus" | "digest" | "receivedAt">[];
  /** Those of the facility, of the lots that were ever pledged to it and of their leases, each in the chain's order. */
  readonly events: readonly EnergyEvent[];
  /** The end of the newest hour that was reported or skipped. */
  readonly filedUntilAt: bigint;
  /** The meters of the newest report up to an epoch that was not rolled back; none before the first report. */
  meterWordsAt(epoch: bigint): Promise<readonly string[]>;
}

export interface Span {
  readonly fromAt: bigint;
  readonly untilAt: bigint;
}

export interface LotSpan extends Span {
  readonly lotId: string;
}

/** What a lot's meter counted in a span of whole hours. */
export type GrowthOf = (span: LotSpan) => Promise<Meter>;

export function lengthOf({ fromAt, untilAt }: Span): bigint {
  return untilAt - fromAt;
}

/** The part of a span that lies within another one, as a list of one or none. */
export function within<T extends Span>(span: T, other: Span): T[] {
  const part = { ...span, fromAt: max(span.fromAt, other.fromAt), untilAt: min(span.untilAt, other.untilAt) };
  return lengthOf(part) > 0n ? [part] : [];
}

/** The parts of a span before and after another one. */
export function outside<T extends Span>(span: T, other: Span): T[] {
  return [...within(span, { ...span, untilAt: other.fromAt }), ...within(span, { ...span, fromAt: other.untilAt })];
}
