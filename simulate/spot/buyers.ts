import { HOUR_SEC } from "../../server/protocol/seconds.ts";
import { demandContract } from "../../server/protocol/systemContracts.ts";
import { expectedRefusal } from "../caller.ts";
import { wantedGpus } from "./demand.ts";
import type { MarketInputs } from "./inputs.ts";
import type { HourResult, MarketResult } from "./result.ts";
import { DAY_HOUR_COUNT, HOUR_COUNT, powerAssets, timeOf } from "./scenario.ts";
import { LET_LOT, offerOf, type MarketStage } from "./stage.ts";

/** The buyers of hours, including those who try to buy more than there is. */
export interface Buyers {
  /** Half an hour ahead, buys and allocates what is wanted from an hour on. Returns the prices of that moment. */
  buyFrom(hour: number): Promise<Omit<HourResult, "soldGpuCount">>;
  /** Tries to buy a GPU that is not free, and to issue a device of the series, or of the let lot, again. */
  overreach(hour: number): Promise<void>;
  attempts: MarketResult["market"]["overCapacityAttempts"];
}

export function buyersOf(stage: MarketStage, seriesId: bigint, { demand, rents }: MarketInputs): Buyers {
  const { scenario, chain, parties, as } = stage;
  const market = demandContract(as(parties.buyer), "compute");
  const seller = demandContract(as(parties.operator), "compute");
  const { terms, floor } = offerOf(stage);
  const attempts = { made: 0, refused: 0 };
  // The fraction of a GPU that was wanted and not bought.
  let carriedCount = 0;

  // The floor is computed here from the rules, so that the quoted price is checked independently.
  const floorOf = (gpuHourWh: bigint) => {
    const assets = powerAssets(scenario, gpuHourWh);
    return assets > floor.minAssets ? assets : floor.minAssets;
  };

  const attempt = async (sent: Promise<unknown>, reasons: readonly string[]) => {
    ++attempts.made;
    if ((await expectedRefusal(sent, reasons)) !== undefined) ++attempts.refused;
  };

  return {
    attempts,
    async buyFrom(hour) {
      const [fromAt, untilAt] = [timeOf(hour), timeOf(Math.min(HOUR_COUNT, hour + scenario.demand.hourCount))];
      await chain.mineAt(fromAt - HOUR_SEC / 2);
      const [{ priceAssets, freeGpuCount }, { postedAssets, gpuHourWh }] = await Promise.all([
        market.quote(seriesId, fromAt, untilAt),
        market.statusOf(seriesId),
      ]);
      const rentAssets = rents.dayAssets[Math.floor(hour / DAY_HOUR_COUNT)]!;
      const wantedCount =
        carriedCount + wantedGpus(scenario, demand.loads[hour]!, Number(rentAssets) / Number(priceAssets));
      carriedCount = wantedCount % 1 || 0;
      const gpuCount = Math.min(Math.floor(wantedCount), Number(freeGpuCount));
      if (gpuCount > 0) {
        const purchase = { seriesId, fromAt, untilAt, gpuCount, maxPriceAssets: priceAssets };
        const { logs } = await chain.send(() => market.buy([purchase]));
        const bought = logs.map((log) => market.interface.parseLog(log)).find((event) => event?.name === "HoursBought");
        await chain.send(() => market.allocate(bought!.args["rightId"] as bigint, gpuCount, ""));
      }
      return {
        at: new Date(fromAt * 1000).toISOString(),
        price: String(priceAssets),
        posted: String(postedAssets),
        floor: String(floorOf(gpuHourWh)),
        rent: String(rentAssets),
      };
    },
    async overreach(hour) {
      const [fromAt, untilAt] = [timeOf(hour), timeOf(hour + 1)];
      const { priceAssets, freeGpuCount } = await market.quote(seriesId, fromAt, untilAt);
      const purchase = { seriesId, fromAt, untilAt, gpuCount: freeGpuCount + 1n, maxPriceAssets: priceAssets };
      const device = { ...terms, firstDeviceIndex: hour % terms.gpuCount, gpuCount: 1 };
      await attempt(market.buy.staticCall([purchase]), ["Compute_SoldOut", "Compute_BadGpuCount"]);
      await attempt(seller.issue.staticCall(device, floor, 0), ["Compute_HoursIssued"]);
      await attempt(seller.issue.staticCall({ ...device, lotId: LET_LOT }, floor, 0), ["Compute_LotLeased"]);
    },
  };
}
