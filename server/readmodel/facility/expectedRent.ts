import { dayOf } from "../../model/facility.ts";
import { invoice } from "../../model/invoice.ts";
import { RENT_WAIT_SEC } from "../../model/lease.ts";
import { ceilDiv } from "../../model/schedule.ts";
import { max, min, minus } from "../../protocol/bigints.ts";
import { addMonths } from "../../protocol/calendar.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import { emptyMeter, subtractMeter } from "../../protocol/telemetry/meter.ts";
import { DAY_SEC, EPOCH_SEC } from "../../protocol/units.ts";
import type { Facility } from "../../schemas/api.ts";
import type { Lease, Receivable } from "../../schemas/leases.ts";
import type { PastMeters } from "../telemetry/pastMeters.ts";

// The rent that a lease will still bring to the next payment date, if its lessee pays on time (docs/rules/deal.md §4).

/** With more time to pay, even late rent belongs to the end of its period. */
const AWAITED_DUE_SEC = 11n * DAY_SEC;
/** The use and the energy of this much time stand for the hours that are not reported yet. */
const RECENT_SEC = 30n * DAY_SEC;

export interface RentFacts {
  readonly contracts: Contracts;
  readonly facility: Facility;
  readonly unpaid: readonly Receivable[];
  readonly meters: PastMeters;
  readonly nowAt: bigint;
}

/** The time whose day is the last one that gives its rent to the next date. */
export function rentCutOffAt({ nextPaymentAt, cutOffDayCount = 0 }: Facility): bigint {
  return BigInt(nextPaymentAt!) - BigInt(cutOffDayCount) * DAY_SEC;
}

export async function expectedRentOf(facts: RentFacts, lease: Lease) {
  const { facility, nowAt } = facts;
  const dueSec = BigInt(lease.payment.dueSec);
  const lastDay = dayOf(rentCutOffAt(facility));
  const waitSec = facility.lotIds.includes(lease.lotId) ? RENT_WAIT_SEC : 0n;
  /** Whether rent that is paid at this time belongs to the date, and comes before the date can be run. */
  const isInTime = (endAt: bigint, paidAt: bigint) => {
    const isOfPeriod = paidAt < endAt + RENT_WAIT_SEC || dueSec > AWAITED_DUE_SEC;
    const day = isOfPeriod ? ceilDiv(endAt, DAY_SEC) : dayOf(paidAt);
    return day <= lastDay && paidAt < max(BigInt(facility.nextPaymentAt!), endAt + waitSec);
  };

  let [invoicedAssets, estimatedAssets] = [0n, 0n];
  for (const { leaseId, kind, state, periodIndex, dueAt, leftAssets } of facts.unpaid) {
    if (leaseId !== lease.leaseId || kind !== "Rent" || state !== "Open") continue;
    if (isInTime(periodOf(lease, periodIndex).endAt, BigInt(dueAt))) invoicedAssets += BigInt(leftAssets);
  }
  let escrowAssets = minus(BigInt(lease.prepaidAssets), BigInt(lease.owedAssets));
  for (let index = lease.settledCount; lease.payee === facility.address && index < lease.endCount; index++) {
    const { endAt } = periodOf(lease, index);
    if (dayOf(endAt) > lastDay) break;
    const [assets, invoicedAt] = [await estimateOf(facts, lease, index), max(endAt, nowAt)];
    const prepaidAssets = min(assets, escrowAssets);
    escrowAssets -= prepaidAssets;
    if (isInTime(endAt, invoicedAt)) estimatedAssets += prepaidAssets;
    if (!lease.isInDefault && isInTime(endAt, invoicedAt + dueSec)) estimatedAssets += assets - prepaidAssets;
  }
  return { invoicedAssets, estimatedAssets };
}

/** A period of a lease. `endAt` is before `untilAt` if the lease ends early in it. */
export function periodOf({ startAt, endAt }: Lease, index: number) {
  const [fromAt, untilAt] = [addMonths(BigInt(startAt), index), addMonths(BigInt(startAt), index + 1)];
  return { fromAt, untilAt, endAt: endAt === null ? untilAt : min(untilAt, BigInt(endAt)) };
}

/** A period's invoice by the meters so far, if the lot has no more downtime and is used as it was recently. */
export async function estimateOf(
  { contracts, facility, meters }: RentFacts,
  lease: Lease,
  index: number,
): Promise<bigint> {
  const period = periodOf(lease, index);
  const lotId = BigInt(lease.lotId);
  const knownAt = max(period.fromAt, min(period.endAt, meters.untilAt));
  const recentAt = max(BigInt(lease.startAt), meters.untilAt - RECENT_SEC);
  const between = async (fromAt: bigint, untilAt: bigint) => {
    const last = fromAt < untilAt ? await meters.at(lotId, untilAt) : emptyMeter(0n);
    return last.gpuCount === 0n ? last : subtractMeter(last, await meters.at(lotId, fromAt));
  };
  const skippedUntil = async (at: bigint) =>
    knownAt > period.fromAt ? (await contracts.telemetry.skippedCount(at / EPOCH_SEC - 1n)) * EPOCH_SEC : 0n;
  const [{ terms }, baseRentAssets, { gpuCount }, known, recent, skippedBeforeSec, skippedSec] = await Promise.all([
    contracts.leases.lease(lease.leaseId),
    contracts.leases.rentAt(lease.leaseId, index),
    contracts.registry.lot(lotId),
    between(period.fromAt, knownAt),
    between(recentAt, meters.untilAt),
    skippedUntil(period.fromAt),
    skippedUntil(knownAt),
  ]);
  const restSec = period.endAt - knownAt;
  const whole = { ...known, gpuCount, availableGpuSec: known.availableGpuSec + gpuCount * restSec };
  for (const counter of ["allocatedGpuSec", "itEnergyWh", "facilityEnergyWh"] as const)
    whole[counter] += (recent[counter] * restSec) / max(1n, meters.untilAt - recentAt);
  const { targetUnits, kWhRateAssets, sharedBps, maxBps } = terms.efficiency;
  const invoiced = {
    pricing: lease.pricing,
    baseRentAssets,
    gpuHourRateAssets: terms.gpuHourRateAssets,
    dollarAssets: 10n ** BigInt(facility.assetDecimalCount),
    index: terms.index,
    sla: terms.sla,
    efficiency: { metric: lease.efficiency.metric, target: targetUnits, kWhRateAssets, sharedBps, maxBps },
    exit: terms.exit,
  };
  // `rentAt` has applied a renewal to the base rent already.
  const isRenewed = lease.pricing !== "TakeOrPay" && index >= terms.periodCount;
  const measured = { ...period, isRenewed, indexWad: undefined, skippedSec: skippedSec - skippedBeforeSec };
  return invoice(invoiced, measured, emptyMeter(0n), whole).dueAssets;
}
