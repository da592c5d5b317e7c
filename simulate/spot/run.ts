import { assetsOf, type Marked } from "../../server/model/dealFigures.ts";
import { openChain } from "../chain.ts";
import { readBooks } from "./books.ts";
import { buyersOf } from "./buyers.ts";
import type { MarketInputs } from "./inputs.ts";
import { keeperOf } from "./keeper.ts";
import { measurePath } from "./measures.ts";
import type { HourResult, MarketResult } from "./result.ts";
import { DAY_COUNT, DAY_HOUR_COUNT, HOUR_COUNT, timeOf, type MarketScenario } from "./scenario.ts";
import { issueSeries, OPENED_AT, setMarketStage } from "./stage.ts";
import { watchMarket } from "./watch.ts";

/**
 * Sells a lot's hours for four weeks on a chain of its own.
 * @param listener is called after the purchases of each day, with the hours so far
 */
export async function simulateMarket(
  { content: scenario, figures }: Marked<MarketScenario>,
  inputs: MarketInputs,
  listener: (hours: readonly HourResult[]) => void,
): Promise<MarketResult> {
  const startedMs = performance.now();
  const chain = await openChain(OPENED_AT);
  try {
    const unwatched = await setMarketStage(scenario, chain);
    const watch = watchMarket(unwatched);
    const stage = { ...unwatched, chain: watch.chain };
    const seriesId = await issueSeries(stage);
    const keeper = await keeperOf(stage, seriesId, inputs.rents, watch.soldAt);
    const buyers = buyersOf(stage, seriesId, inputs);

    const hours: HourResult[] = [];
    for (let hour = 0; hour < HOUR_COUNT; hour++) {
      const prices = await buyers.buyFrom(hour);
      hours.push({ ...prices, soldGpuCount: watch.soldAt(timeOf(hour)) });
      if (hours.length % DAY_HOUR_COUNT === 0) listener(hours);
      if (hour % DAY_HOUR_COUNT !== 0) continue;
      await buyers.overreach(hour);
      await keeper.keepMidnight(hour / DAY_HOUR_COUNT);
    }
    for (const dayCount of [DAY_COUNT, DAY_COUNT + 1]) await keeper.keepMidnight(dayCount);
    await keeper.finish();

    const { gpuCount, pricing } = scenario;
    const capAssets = assetsOf(pricing.cap);
    const { demand, rents } = inputs;
    return {
      scenario: scenario.name,
      about: scenario.about,
      figures,
      demand: { isReal: demand.isReal, about: demand.about },
      rents: { isReal: rents.isReal, about: rents.about },
      market: {
        ...measurePath(hours, { gpuCount, targetBps: pricing.targetBps, capAssets }),
        ...watch.measures(),
        overCapacityAttempts: buyers.attempts,
        gpuCount,
        cap: String(capAssets),
        ...(await readBooks(stage, seriesId)),
      },
      hours,
      reports: keeper.reportCount(),
      transactions: chain.sentCount(),
      seconds: Math.round((performance.now() - startedMs) / 100) / 10,
    };
  } finally {
    await chain.close();
  }
}
