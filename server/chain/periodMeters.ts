import { answerOr, type Contracts } from "../protocol/contracts.ts";
import { PRICINGS } from "../protocol/lease.ts";
import { meteredUntilAt } from "../protocol/leasing/missingMeters.ts";

interface Period {
  readonly fromAt: bigint;
  readonly untilAt: bigint;
}

/** The part of an ended period that its invoice reads meters for: all of it, unless the oracles are away. */
export async function meteredPartOf(
  { telemetry }: Pick<Contracts, "telemetry">,
  { pricing }: { readonly pricing: bigint },
  { fromAt, untilAt }: Period,
  nowAt: bigint,
): Promise<Period> {
  // Older contracts wait for all meters.
  const filedUntilAt = await answerOr(telemetry.filedUntilAt(), untilAt);
  const endAt = meteredUntilAt(PRICINGS[Number(pricing)] === "TakeOrPay", untilAt, nowAt, filedUntilAt);
  return { fromAt: fromAt < endAt ? fromAt : endAt, untilAt: endAt };
}

/**
 * The times at which the invoice of a lease's period reads its lot's meter: the period's ends, then those of its
 * announced maintenance.
 */
export async function meterTimesOf(
  { maintenance }: Pick<Contracts, "maintenance">,
  { leaseId, periodIndex }: { readonly leaseId: bigint; readonly periodIndex: bigint },
  { fromAt, untilAt }: Period,
): Promise<bigint[]> {
  const windows = (await maintenance?.windowsOf(leaseId, periodIndex)) ?? [];
  // A lease that ends early may end before a window, or inside it.
  const edges = [...windows].flatMap((window) => [window.fromAt, window.untilAt]).filter((at) => at < untilAt);
  return [...new Set([fromAt, untilAt, ...edges])];
}
