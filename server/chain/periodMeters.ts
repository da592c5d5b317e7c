import type { Contracts } from "../protocol/contracts.ts";

/**
 * The times at which the invoice of a lease's period reads its lot's meter: the period's ends, then those of its
 * announced maintenance.
 */
export async function meterTimesOf(
  { maintenance }: Pick<Contracts, "maintenance">,
  { leaseId, periodIndex }: { readonly leaseId: bigint; readonly periodIndex: bigint },
  { fromAt, untilAt }: { readonly fromAt: bigint; readonly untilAt: bigint },
): Promise<bigint[]> {
  const windows = (await maintenance?.windowsOf(leaseId, periodIndex)) ?? [];
  // A lease that ends early may end before a window, or inside it.
  const edges = [...windows].flatMap((window) => [window.fromAt, window.untilAt]).filter((at) => at < untilAt);
  return [...new Set([fromAt, untilAt, ...edges])];
}
