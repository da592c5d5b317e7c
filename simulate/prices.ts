import { amountOf, rentOf, type Deal, type DealLease } from "../server/model/dealFile.ts";
import { BPS, formatAssets } from "../server/protocol/units.ts";
import { MONTH_HOURS } from "../world/catalogue.ts";

// What rents are in a deal's token, and how a run's story spells amounts.

const SIGNS = { USD: "$", EUR: "€", JPY: "¥" };
const UNITS = { USD: "dollars", EUR: "euros", JPY: "yen" };

/** The average take-or-pay rent of a lease's months from `fromMonth` on. */
export function averageRentAssets(deal: Deal, lease: DealLease, fromMonth = 0): bigint {
  let sum = 0n;
  for (let month = fromMonth; month < lease.months; month++) sum += rentOf(deal, lease, month);
  return sum / BigInt(lease.months - fromMonth);
}

/** The price of a GPU-hour at which an average month costs the average rent. */
export function hourlyAssets(deal: Deal, lease: DealLease): bigint {
  if (lease.gpuHourRate !== undefined) return amountOf(deal, lease.gpuHourRate);
  const gpus = BigInt(deal.lots[lease.lot]!.gpuCount) * BigInt(deal.operation.allocatedBps);
  return (averageRentAssets(deal, lease) * BPS) / (gpus * MONTH_HOURS);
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

/** An amount with two decimals, rounded down. */
export function hundredthsOf({ currency }: Deal, assets: bigint): string {
  const [whole = "0", fraction = ""] = formatAssets(assets, currency?.decimals ?? 6).split(".");
  return `${whole}.${fraction.padEnd(2, "0").slice(0, 2)}`;
}

/** Such as "$5.25". */
export function withSign(deal: Deal, assets: bigint): string {
  return SIGNS[deal.currency?.code ?? "USD"] + hundredthsOf(deal, assets);
}

/** Such as "5 dollars". */
export function withUnit(deal: Deal, assets: bigint): string {
  return `${assets / amountOf(deal, "1")} ${UNITS[deal.currency?.code ?? "USD"]}`;
}
