import { minus } from "../../protocol/bigints.ts";
import { PRICINGS } from "../../protocol/lease.ts";
import type { ArgsOf } from "../../protocol/plainEvent.ts";
import { emptyMeter } from "../../protocol/telemetry/meter.ts";
import type { BasisEvent, BasisInvoice, PaymentBasis } from "../../schemas/paymentBasis.ts";
import { openFacts, type Facts, type Findings, type IncomeEvent } from "../income/facts.ts";
import { rentAuditor, type Money, type RentRules } from "../income/rent.ts";
import { reduceReceivable, type Receivable } from "../lease.ts";
import type { ComparedFigure } from "../replay.ts";

// Makes the invoices of a payment date again, with the audit's own code, and books their payments as the model does.

type Terms = ArgsOf<"leases", "Opened">["terms"];
type Event = IncomeEvent & { readonly eventId: string };
type InvoiceEvent = Extract<Event, { name: "Invoiced" | "FeeInvoiced" }>;

/** A lot whose registration is missing has no index and no hours. */
const UNKNOWN_LOT = { gpuCount: 0n, tdpW: 0n, modelId: "", operator: "" };

/** An invoice that brought money for a payment date. */
export interface CheckedInvoice {
  readonly leaseId: bigint;
  readonly periodIndex: number;
  readonly terms: Terms;
  readonly kind: "rent" | "fee" | "damages";
  /** The period and the figures of a rent, as the chain has them. */
  readonly rent: Pick<ArgsOf<"leases", "Invoiced">, "fromAt" | "untilAt" | "statement"> | undefined;
  /** The GPUs of its lot then, and the lot's first operator. */
  readonly gpuCount: bigint;
  readonly operator: string | undefined;
  readonly dueAssets: bigint;
  /** The figures of the invoice beside the recomputed ones. It is empty if something that they need is missing. */
  readonly figures: readonly ComparedFigure[];
  /** What this date got, with late fees. The modelled amount is what the invoice leaves after its other payments. */
  readonly received: ComparedFigure;
  readonly lateFeeAssets: bigint;
  /** What was paid for earlier dates, and what was still unpaid afterwards. */
  readonly earlierAssets: bigint;
  readonly leftAssets: bigint;
  /** A payment of this date came after the invoice was due. */
  readonly isLate: boolean;
}

/** The invoices of a basis. One whose events are not all there is left out. */
export function checkInvoices(
  basis: PaymentBasis,
  money: Omit<Money, "computeIndex">,
  rules?: RentRules,
): CheckedInvoice[] {
  const events = basis.events.map(eventOf);
  const known = openFacts([], money.oneAssets);
  const registered = new Set(events.flatMap(({ name, args }) => (name === "LotRegistered" ? args.lotId : [])));
  /** The invoice that is being made, and what was learnt about it. */
  let now = begin(undefined);
  const facts: Facts = {
    ...known,
    lot: (lotId) => (registered.has(lotId) ? known.lot(lotId) : UNKNOWN_LOT),
    meterAt(_, at) {
      const meter = now.given?.meters.find((one) => BigInt(one.at) === at);
      now.lacksMeter ||= meter === undefined;
      return { ...emptyMeter(0n), ...(withBigints(meter ?? {}) as object) };
    },
    isReported: (at) => now.given!.unreported.every((gap) => at < BigInt(gap.fromAt) || at >= BigInt(gap.untilAt)),
    indexWad(modelId, dayAt) {
      const indexWad = known.indexWad(modelId, dayAt);
      now.hasIndex = indexWad > 0n;
      return indexWad;
    },
  };
  const compare = (expected: object, found: object) => {
    for (const [name, modelled] of Object.entries(expected) as [string, bigint | undefined][])
      if (modelled !== undefined)
        now.figures.push({ name, modelled, onChain: (found as Record<string, bigint>)[name]! });
  };
  const findings: Findings = { compare: (_, expected, found) => compare(expected, found), earn: () => undefined };
  const rentOf = rentAuditor(facts, findings, { ...money, computeIndex: basis.computeIndex }, rules);

  const terms = new Map<bigint, Terms>();
  const defaulted = new Set<bigint>();
  const checked: CheckedInvoice[] = [];
  for (const event of events) {
    known.add(event);
    if (event.contract === "leases" && event.name === "Opened") terms.set(event.args.leaseId, event.args.terms);
    if (event.name === "Defaulted") defaulted.add(event.args.leaseId);
    if (event.name !== "Invoiced" && event.name !== "FeeInvoiced") {
      rentOf(event);
      continue;
    }
    const { leaseId, periodIndex } = event.args;
    const [given, own] = [basis.invoices.find(({ eventId }) => eventId === event.eventId), terms.get(leaseId)];
    if (given === undefined || own === undefined) continue;
    now = begin(given);
    const rent = event.name === "Invoiced" ? event.args : undefined;
    compare(rentOf(event)?.measures ?? {}, rent?.statement ?? {});
    // The audit takes the rate of an index that it does not follow from the invoice itself, which checks nothing.
    const isLinked = PRICINGS[Number(own.pricing)] === "IndexLinked";
    const lacksIndex = isLinked && rent !== undefined && rent.statement.indexWad > 0n && !now.hasIndex;
    const figures = now.lacksMeter || lacksIndex ? [] : now.figures;
    const dueAssets = event.name === "Invoiced" ? event.args.statement.dueAssets : event.args.dueAssets;
    const modelledAssets = figures.find(({ name }) => name === "dueAssets")?.modelled ?? dueAssets;
    const paid = paymentsOf(event, events, given, own, modelledAssets);
    if (paid === undefined) continue;
    const lot = facts.lot(own.lotId);
    checked.push({
      leaseId,
      periodIndex: Number(periodIndex),
      terms: own,
      kind: rent !== undefined ? "rent" : defaulted.has(leaseId) ? "damages" : "fee",
      rent,
      gpuCount: (rent?.statement.gpuCount ?? 0n) > 0n ? rent!.statement.gpuCount : lot.gpuCount,
      operator: lot.operator === "" ? undefined : lot.operator,
      dueAssets,
      figures: figures.toSorted((a, b) => Number(b.name === "dueAssets") - Number(a.name === "dueAssets")),
      ...paid,
    });
  }
  return checked;
}

function begin(given: BasisInvoice | undefined) {
  return { given, figures: [] as ComparedFigure[], lacksMeter: false, hasIndex: false };
}

/** Books an invoice's payments up to the last of this date. Undefined if one of that date's is not among the events. */
function paymentsOf(
  invoice: InvoiceEvent,
  events: readonly Event[],
  { receiptIds }: BasisInvoice,
  terms: Terms,
  dueAssets: bigint,
) {
  const { leaseId, periodIndex, payee, payment } = invoice.args;
  const later = events.flatMap((event) => {
    if (event.contract !== "leases" || (event.name !== "Paid" && event.name !== "PaidFromEscrow")) return [];
    const isOwn = event.args.leaseId === leaseId && event.args.periodIndex === periodIndex;
    return isOwn ? { ...event.args.reduction, eventId: event.eventId, at: event.blockAt } : [];
  });
  const all = [{ ...payment, lateFeeAssets: 0n, eventId: invoice.eventId, at: invoice.blockAt }, ...later];
  const payments = all.slice(0, all.findLastIndex(({ eventId }) => receiptIds.includes(eventId)) + 1);
  if (payments.filter(({ eventId }) => receiptIds.includes(eventId)).length < Math.max(1, receiptIds.length))
    return undefined;
  // The escrow's payment at the issue has no due time before it.
  const dueAt = payment.leftAssets === 0n ? invoice.blockAt : payment.dueAt;
  const receivable: Receivable = { payee, leftAssets: dueAssets, dueAt, lateFeeAssets: 0n, countedAt: dueAt };
  const sums = { onChain: 0n, modelled: 0n, lateFeeAssets: 0n, earlierAssets: 0n };
  for (const { eventId, at, paidAssets, lateFeeAssets } of payments) {
    const takenAssets = reduceReceivable({ terms }, receivable, at, paidAssets + lateFeeAssets);
    if (receiptIds.includes(eventId)) {
      sums.onChain += paidAssets + lateFeeAssets;
      sums.modelled += takenAssets;
      sums.lateFeeAssets += lateFeeAssets;
    } else sums.earlierAssets += paidAssets;
  }
  const { leftAssets, at } = payments.at(-1)!;
  const { onChain, modelled, ...parts } = sums;
  const expected = minus(modelled + receivable.leftAssets, leftAssets);
  return {
    ...parts,
    received: { name: "receivedAssets", modelled: expected, onChain },
    leftAssets,
    isLate: at > dueAt,
  };
}

function eventOf({ eventId, blockAt, transactionHash, contract, name, args }: BasisEvent): Event {
  return {
    eventId,
    contract,
    name,
    args: withBigints(args),
    blockAt: BigInt(blockAt),
    txHash: transactionHash,
  } as Event;
}

/** Stored arguments as they were decoded. These events have no texts, so all decimal strings are integers. */
function withBigints(value: unknown): unknown {
  if (typeof value === "string") return /^-?\d+$/.test(value) ? BigInt(value) : value;
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(withBigints);
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, withBigints(inner)]));
}
