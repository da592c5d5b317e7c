import { min } from "../../protocol/bigints.ts";
import { answerOr, type Contracts } from "../../protocol/contracts.ts";
import { PRICINGS } from "../../protocol/lease.ts";
import { meteredUntilAt } from "../../protocol/leasing/missingMeters.ts";

/**
 * The periods of a lease that have ended and are not invoiced, the oldest first. `meterTimesAt` has the times at which
 * an invoice reads its lot's meter: the ends of the metered part, then those of the announced maintenance.
 */
export async function* duePeriods(
  { leases, telemetry, maintenance }: Contracts,
  leaseId: bigint,
  { terms, status }: Awaited<ReturnType<Contracts["leases"]["lease"]>>,
  nowAt: bigint,
) {
  for (let period = status.settledCount; period < status.endCount; period++) {
    const { fromAt, untilAt } = await leases.periodAt(leaseId, period);
    if (untilAt > nowAt) return;
    // The whole period is metered, unless the oracles are away. Older contracts wait for all meters.
    const filedUntilAt = await answerOr(telemetry.filedUntilAt(), untilAt);
    const lastMeterAt = meteredUntilAt(PRICINGS[Number(terms.pricing)] === "TakeOrPay", untilAt, nowAt, filedUntilAt);
    const windows = (await maintenance?.windowsOf(leaseId, period)) ?? [];
    // A lease that ends early may end before a window, or inside it.
    const edges = [...windows].flatMap((window) => [window.fromAt, window.untilAt]).filter((at) => at < lastMeterAt);
    const meterTimesAt = [...new Set([min(fromAt, lastMeterAt), lastMeterAt, ...edges])];
    yield { period, fromAt, untilAt, lastMeterAt, meterTimesAt };
  }
}
