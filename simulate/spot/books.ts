import { HOUR_SEC } from "../../server/protocol/seconds.ts";
import { demandContract } from "../../server/protocol/systemContracts.ts";
import type { MarketResult } from "./result.ts";
import type { MarketStage } from "./stage.ts";

type Books = Pick<MarketResult["market"], "gpuHours" | "missedGpuHours" | "money" | "revenue">;

const sumOf = <T>(things: readonly T[], pick: (thing: T) => bigint) => things.reduce((sum, one) => sum + pick(one), 0n);

/** Adds up the hours and the money of a settled series from the chain's events. */
export async function readBooks({ parties, as }: MarketStage, seriesId: bigint): Promise<Books> {
  const contracts = as(parties.keeper);
  const [market, { leases }] = [demandContract(contracts, "compute"), contracts];
  const { supply } = await market.statusOf(seriesId);
  const sales = await market.queryFilter(market.filters.HoursBought());
  const misses = await market.queryFilter(market.filters.HoursMissed());
  const refunds = await market.queryFilter(market.filters.RightRefunded());
  const incomeAssets = sumOf(await leases.queryFilter(leases.filters.Remitted()), ({ args }) => args.assets);
  const collectedAssets = sumOf(await leases.queryFilter(leases.filters.Collected()), ({ args }) => args.assets);

  const unitsOf = ({ args }: (typeof sales)[number]) =>
    (args.gpuCount * (args.untilAt - args.fromAt)) / BigInt(HOUR_SEC);
  const missedOf = (cause: "undelivered" | "curtailed" | "maintenance" | "unmetered") => {
    const soldSec = sumOf(misses, ({ args }) => args.missed[`${cause}GpuSec`]);
    return Number((Number(soldSec) / HOUR_SEC).toFixed(2));
  };
  const bondAssets = sumOf(refunds, ({ args }) => args.refund.indexAssets + args.refund.penaltyAssets);
  const [spotAssets, leaseAssets] = [incomeAssets - bondAssets, collectedAssets - incomeAssets];
  return {
    gpuHours: {
      issued: Number(supply.issuedUnits),
      sold: Number(sumOf(sales, unitsOf)),
      used: Number(supply.usedUnits),
      lapsed: Number(supply.lapsedUnits),
    },
    missedGpuHours: {
      undelivered: missedOf("undelivered"),
      curtailed: missedOf("curtailed"),
      maintenance: missedOf("maintenance"),
      unmetered: missedOf("unmetered"),
    },
    money: {
      paid: String(sumOf(sales, (sale) => unitsOf(sale) * sale.args.priceAssets)),
      income: String(incomeAssets),
      refunded: String(sumOf(refunds, ({ args }) => args.refund.paidAssets)),
      fromBond: String(bondAssets),
    },
    revenue: {
      spot: String(spotAssets),
      lease: String(leaseAssets),
      spotPerLease: Number((Number(spotAssets) / Number(leaseAssets)).toFixed(4)),
    },
  };
}
