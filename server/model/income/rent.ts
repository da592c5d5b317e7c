import { max, min, minus, sum } from "../../protocol/bigints.ts";
import { addMonths } from "../../protocol/calendar.ts";
import type { ListedToken } from "../../protocol/currencies.ts";
import type { Addresses } from "../../protocol/deployment.ts";
import { EFFICIENCY_METRICS, PRICINGS } from "../../protocol/lease.ts";
import { steppedRent } from "../../protocol/leasing/rentSteps.ts";
import type { ArgsOf } from "../../protocol/plainEvent.ts";
import { HOUR_SEC } from "../../protocol/units.ts";
import type { Hours } from "../compute/power.ts";
import {
  FREE_CURTAILED_SEC,
  invoice,
  maintenanceGpuSec,
  measures,
  type InvoicedTerms,
  type Measures,
} from "../invoice.ts";
import { damages, terminationFee, type Course } from "../lease.ts";
import { openCurrencies } from "./currencies.ts";
import type { Facts, Findings, IncomeEvent } from "./facts.ts";

// Replays the leases, and makes every invoice again: rents, termination fees and damages.

type Terms = ArgsOf<"leases", "Opened">["terms"];

interface Lease {
  readonly terms: Terms;
  steps?: ArgsOf<"leases", "RentStepped">["steps"];
  /** The time of its early end. */
  endAt: bigint | undefined;
  /** With renewed periods, and without those that an early end cut. */
  periodCount: number;
  readonly maintenance: Hours[];
  /** The termination fee or the damages of its newest early end. */
  feeAssets: bigint;
  /** The hours of curtailment in each period that its lessee has agreed to. */
  curtailedHourCount: bigint;
  /** The end of the meters, if the next invoice goes without some. */
  meteredUntilAt: bigint | undefined;
}

/** The rules in which versions of the leases differ. */
export interface RentRules {
  /** The time between two full hours that no invoice requires, because the oracles did not report it. */
  skippedSec(facts: Facts, fromAt: bigint, untilAt: bigint): bigint;
  /** The longest curtailed time of a period that is no downtime; undefined if there is no limit. */
  mostCurtailedSec(consentedSec: bigint): bigint | undefined;
  damagesAssets(lease: Course, nowAt: bigint): bigint;
}

export const RENT_RULES: RentRules = {
  skippedSec(facts, fromAt, untilAt) {
    let sec = 0n;
    for (let at = fromAt; at < untilAt; at += HOUR_SEC) if (!facts.isReported(at)) sec += HOUR_SEC;
    return sec;
  },
  mostCurtailedSec: (consentedSec) => FREE_CURTAILED_SEC + consentedSec,
  damagesAssets: damages,
};

/** An invoice, as it was recomputed. */
export interface Rent {
  readonly lotId: bigint;
  readonly payee: string;
  readonly assets: bigint;
  /** Its token, if that is not the settlement token. */
  readonly token: ListedToken | undefined;
  readonly measures: Measures;
}

/** The settlement token, one whole token of it, and the deployment's index. */
export type Money = Pick<Addresses, "asset" | "computeIndex"> & { readonly oneAssets: bigint };

/**
 * Returns a function that takes the next event, and returns the rent that it invoices. Invoices in a token that is not
 * listed are left out. If a lease follows an index other than the deployment's, converted or not, the index
 * is taken from the invoice.
 */
export function rentAuditor(
  facts: Facts,
  findings: Findings,
  money: Money,
  rules = RENT_RULES,
): (event: IncomeEvent) => Rent | undefined {
  const leases = new Map<bigint, Lease>();
  const currencies = openCurrencies();
  const powerEvents = new Map<bigint, Hours>();
  const commitments = new Map<bigint, Hours & { readonly lotId: bigint }>();
  const isSame = (one: string, other: string) => one.toLowerCase() === other.toLowerCase();

  const committedSec = (lotId: bigint, fromAt: bigint, untilAt: bigint) =>
    sum(
      [...commitments.values()]
        .filter((one) => one.lotId === lotId)
        .map((one) => minus(min(one.untilAt, untilAt), max(one.fromAt, fromAt))),
    );

  const notePower = ({ contract, name, args }: IncomeEvent): void => {
    if (contract !== "power") return;
    if (name === "EventAnnounced") powerEvents.set(args.eventId, args.terms);
    else if (name === "LotCommitted")
      commitments.set(args.commitmentId, { ...powerEvents.get(args.eventId)!, lotId: args.lotId });
    else if (name === "LotUncommitted") commitments.delete(args.commitmentId);
  };

  const invoiced = (lease: Lease, args: ArgsOf<"leases", "Invoiced">): Rent | undefined => {
    const { terms, endAt: earlyAt, maintenance } = lease;
    const { leaseId, periodIndex, payee, statement } = args;
    const { lotId, startAt } = terms;
    const [fromAt, untilAt] = [addMonths(startAt, Number(periodIndex)), addMonths(startAt, Number(periodIndex) + 1)];
    const endAt = min(untilAt, earlyAt ?? untilAt);
    const meteredAt = lease.meteredUntilAt ?? endAt;
    lease.meteredUntilAt = undefined;
    const meterAt = (at: bigint) => facts.meterAt(lotId, min(at, meteredAt));
    const skippedSecOf = (from: bigint, until: bigint) => rules.skippedSec(facts, from, until);
    const isSettlement = isSame(terms.asset, money.asset);
    const token = isSettlement ? undefined : currencies.listed(terms.asset);
    if (!isSettlement && token === undefined) return undefined;
    const { source } = terms.index;
    const indexWad = isSame(currencies.sourceOf(source), money.computeIndex)
      ? currencies.convertedWad(source, facts.indexWad(facts.lot(lotId).modelId, fromAt), fromAt)
      : statement.indexWad;
    const period = {
      fromAt,
      untilAt,
      endAt,
      isRenewed: periodIndex >= terms.periodCount,
      indexWad: indexWad === 0n ? undefined : indexWad,
      maintenanceGpuSec: maintenanceGpuSec(maintenance, { fromAt, endAt: meteredAt }, meterAt, skippedSecOf),
      skippedSec: skippedSecOf(fromAt, meteredAt) + endAt - max(fromAt, meteredAt),
      mostCurtailedSec: rules.mostCurtailedSec(
        lease.curtailedHourCount * HOUR_SEC + committedSec(lotId, fromAt, endAt),
      ),
    };
    const baseRentAssets = steppedRent(terms.baseRentAssets, lease.steps, Number(periodIndex));
    const oneAssets = token === undefined ? money.oneAssets : 10n ** BigInt(token.decimalCount);
    const stepped = invoicedTerms({ ...terms, baseRentAssets }, oneAssets);
    const [from, to] = [meterAt(fromAt), meterAt(endAt)];
    const expected = invoice(stepped, period, from, to);
    const { slaCreditAssets, bonusAssets, excessCreditAssets: efficiencyCreditAssets, dueAssets } = statement;
    const rentAssets = statement.baseAssets + statement.meteredAssets;
    const found = { rentAssets, slaCreditAssets, bonusAssets, efficiencyCreditAssets, dueAssets };
    findings.compare(`lease ${leaseId}, period ${periodIndex}`, expected, found);
    return { lotId, payee, assets: expected.dueAssets, token, measures: measures(stepped, period, from, to) };
  };

  return (event) => {
    notePower(event);
    currencies.add(event);
    if (event.contract === "maintenance") {
      const lease = leases.get(event.args.leaseId);
      if (event.name === "Announced") lease?.maintenance.push(event.args);
      else if (event.name === "CurtailmentAgreed" && lease !== undefined)
        lease.curtailedHourCount = event.args.hourCount;
    }
    if (event.contract !== "leases" || !("leaseId" in event.args)) return undefined;
    const { name, args } = event;
    if (name === "Opened")
      leases.set(args.leaseId, {
        terms: args.terms,
        endAt: undefined,
        periodCount: Number(args.terms.periodCount),
        maintenance: [],
        feeAssets: 0n,
        curtailedHourCount: 0n,
        meteredUntilAt: undefined,
      });
    const lease = leases.get(event.args.leaseId);
    if (lease === undefined) return undefined;
    if (name === "RentStepped") lease.steps = args.steps;
    if (name === "MetersMissed") lease.meteredUntilAt = args.meteredUntilAt;
    if (name === "Renewed") lease.periodCount = Number(args.periodCount);
    if (name === "Terminated") lease.feeAssets = terminationFee(courseOf(lease), args.endAt);
    if (name === "Defaulted") lease.feeAssets = rules.damagesAssets(courseOf(lease), event.blockAt);
    if (name === "Terminated" || name === "Defaulted" || name === "Purchased" || name === "SubordinateEnded") {
      lease.endAt = args.endAt || undefined;
      lease.periodCount = Number(args.endCount);
    }
    if (name === "FeeInvoiced")
      findings.compare(`lease ${args.leaseId}, early end`, { dueAssets: lease.feeAssets }, args);
    return name === "Invoiced" ? invoiced(lease, args) : undefined;
  };
}

function courseOf({ terms, steps, periodCount, endAt }: Lease): Course {
  const { startAt, baseRentAssets } = terms;
  const exit = {
    ...terms.exit,
    minPeriodCount: Number(terms.exit.minPeriodCount),
    renewalPeriodCount: Number(terms.exit.renewalPeriodCount),
  };
  return {
    terms: { startAt, periodCount: Number(terms.periodCount), baseRentAssets, steps, exit },
    periodCount,
    endAt,
  };
}

function invoicedTerms(terms: Terms, dollarAssets: bigint): InvoicedTerms {
  const { efficiency } = terms;
  return {
    ...terms,
    dollarAssets,
    pricing: PRICINGS[Number(terms.pricing)]!,
    efficiency: {
      ...efficiency,
      metric: EFFICIENCY_METRICS[Number(efficiency.metric)]!,
      target: efficiency.targetUnits,
    },
  };
}
