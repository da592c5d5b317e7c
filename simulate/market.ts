import { BPS } from "../server/protocol/units.ts";
import { MONTH_HOURS } from "../world/catalogue.ts";
import type { Deal, DealLease } from "../server/model/dealFile.ts";
import { assetsOf } from "../server/model/dealFigures.ts";

/** The price of a GPU-hour at which an average month costs the agreed rent. */
export function hourlyAssets(deal: Deal, lease: DealLease): bigint {
  if (lease.gpuHourRate !== undefined) return assetsOf(lease.gpuHourRate);
  const gpus = BigInt(deal.lots[lease.lot]!.gpuCount) * BigInt(deal.operation.allocatedBps);
  return (assetsOf(lease.rent ?? "0") * BPS) / (gpus * MONTH_HOURS);
}

/**
 * Today's price of a model: the price of its most expensive lease. The other leases follow it with a lower
 * participation.
 */
export function todaysAssets(deal: Deal, model: string): bigint {
  const own = deal.leases
    .filter(({ lot }) => deal.lots[lot]!.model === model)
    .map((lease) => hourlyAssets(deal, lease));
  return own.reduce((most, rate) => (rate > most ? rate : most), 0n);
}
