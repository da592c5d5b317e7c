import { max, min } from "../../protocol/bigints.ts";
import { addMonths } from "../../protocol/calendar.ts";
import type { EventArgs } from "../../protocol/eventJson.ts";
import { PRICINGS } from "../../protocol/lease.ts";
import { steppedRent, type AnyRentStep } from "../../protocol/leasing/rentSteps.ts";
import { BPS, HOUR_SEC } from "../../protocol/units.ts";
import {
  lengthOf,
  within,
  type EnergyEvent,
  type EnergyFacts,
  type GrowthOf,
  type LotSpan,
  type Span,
} from "./facts.ts";

// The rent that some hours earned. It reaches a payment date weeks or months later, so cash cannot be set against
// the energy of those hours.

/** A lease from its start to its end, as far as the events know it. */
export interface LeaseSpan extends LotSpan {
  untilAt: bigint;
  steps: AnyRentStep[];
  readonly openedAt: bigint;
  readonly terms: EventArgs<"leases", "Opened">["terms"];
  /** By period. */
  readonly invoices: EventArgs<"leases", "Invoiced">[];
}

export function leasesIn(events: readonly EnergyEvent[]): LeaseSpan[] {
  const leases = new Map<string, LeaseSpan>();
  for (const { name, args, at } of events) {
    if (name === "Opened") {
      const { leaseId, lotId, terms } = args;
      const fromAt = BigInt(terms.startAt);
      const untilAt = addMonths(fromAt, Number(terms.periodCount));
      leases.set(leaseId, { lotId, fromAt, untilAt, openedAt: at, terms, steps: [], invoices: [] });
    }
    const lease = "leaseId" in args ? leases.get(args.leaseId) : undefined;
    if (lease === undefined) continue;
    if (name === "RentStepped")
      lease.steps = args.steps.map((step) => ({
        fromPeriodIndex: Number(step.fromPeriodIndex),
        rentBps: Number(step.rentBps),
      }));
    if (name === "Invoiced") lease.invoices[Number(args.periodIndex)] = args;
    if (name === "Renewed") lease.untilAt = addMonths(lease.fromAt, Number(args.periodCount));
    if ("endAt" in args && args.endAt !== "0") lease.untilAt = min(lease.untilAt, BigInt(args.endAt));
  }
  return [...leases.values()].filter((lease) => lengthOf(lease) > 0n);
}

/** The facility's rent for the spans of a month in which it held its lots. */
export async function earnedRentOf(
  facts: EnergyFacts,
  month: Span,
  held: readonly LotSpan[],
  growthOf: GrowthOf,
): Promise<{ rentAssets: bigint; isInvoiced: boolean }> {
  const leases = leasesIn(facts.events).filter(({ terms }) => terms.asset === facts.settings.asset);
  const parts = held.flatMap((span) =>
    leases.filter(({ lotId }) => lotId === span.lotId).flatMap((lease) => periodsOf(lease, span)),
  );
  let rentAssets = incomeOf(facts, held);
  for (const { lease, periodIndex, ...span } of parts) {
    const priceAssets = priceOf(lease, periodIndex);
    // Dividing by the calendar month gives it exactly one rent, on whichever day the lease's periods begin.
    const grossAssets = isTakeOrPay(lease)
      ? (priceAssets * lengthOf(span)) / lengthOf(month)
      : (priceAssets * (await growthOf(span)).allocatedGpuSec) / HOUR_SEC;
    const invoice = lease.invoices[periodIndex];
    if (invoice === undefined) rentAssets += grossAssets;
    else if (invoice.payee === facts.address) {
      const { dueAssets, baseAssets, meteredAssets } = invoice.statement;
      rentAssets += (grossAssets * BigInt(dueAssets)) / max(1n, BigInt(baseAssets) + BigInt(meteredAssets));
    }
  }
  return { rentAssets, isInvoiced: parts.every(({ lease, periodIndex }) => periodIndex in lease.invoices) };
}

/** The parts of a lease's periods that lie in a span. */
function periodsOf(lease: LeaseSpan, span: LotSpan) {
  const parts: (LotSpan & { lease: LeaseSpan; periodIndex: number })[] = [];
  const startOf = (periodIndex: number) => addMonths(lease.fromAt, periodIndex);
  for (const leased of within(span, lease))
    for (let periodIndex = 0; startOf(periodIndex) < leased.untilAt; periodIndex++)
      parts.push(
        ...within(
          { ...leased, lease, periodIndex },
          { fromAt: startOf(periodIndex), untilAt: startOf(periodIndex + 1) },
        ),
      );
  return parts;
}

function isTakeOrPay({ terms }: LeaseSpan): boolean {
  return PRICINGS[Number(terms.pricing)] === "TakeOrPay";
}

/** The rent of a month or of a GPU-hour. Until its invoice, a rate that follows an index is the last one, or the floor. */
function priceOf(lease: LeaseSpan, periodIndex: number): bigint {
  const { terms, steps, invoices } = lease;
  const partBps = periodIndex < Number(terms.periodCount) ? BPS : BigInt(terms.exit.renewalRentBps);
  if (isTakeOrPay(lease)) return (steppedRent(BigInt(terms.baseRentAssets), steps, periodIndex) * partBps) / BPS;
  if (PRICINGS[Number(terms.pricing)] === "Metered") return (BigInt(terms.gpuHourRateAssets) * partBps) / BPS;
  return BigInt((invoices[periodIndex] ?? invoices.at(-1))?.statement.rateAssets ?? terms.index.floorAssets);
}

/** The income of hours and power, as far as it counts as rent. It counts on the day of its settlement. */
function incomeOf({ events, address, settings }: EnergyFacts, held: readonly LotSpan[]): bigint {
  let assets = 0n;
  for (const [index, { name, args }] of events.entries()) {
    if (name !== "Remitted" || args.payee !== address || args.asset !== settings.asset) continue;
    const dayAt = BigInt(args.dayAt);
    if (!held.some(({ lotId, fromAt, untilAt }) => lotId === args.lotId && fromAt <= dayAt && dayAt < untilAt))
      continue;
    const before = events[index - 1];
    assets += BigInt(args.assets) - (before?.name === "RentCapped" ? BigInt(before.args.assets) : 0n);
  }
  return assets;
}
