import type { RightFacts, SeriesFacts } from "../../../server/actions/compute/book.ts";
import type { HeldRight } from "../../../server/schemas/compute/holdings.ts";
import type { Series } from "../../../server/schemas/compute/series.ts";

// The API's answers as the inputs of the market's actions.

export function seriesFacts(series: Series): SeriesFacts {
  const { seriesId, lotId, grade, floor } = series;
  return {
    seriesId,
    lotId,
    modelName: grade.modelName,
    country: grade.country,
    fromAt: BigInt(series.fromAt),
    untilAt: BigInt(series.untilAt),
    endAt: BigInt(series.endAt),
    closesAt: BigInt(series.auction?.closesAt ?? 0),
    capAssets: BigInt(series.pricing.capAssets),
    floor: { minAssets: BigInt(floor.minAssets), centsPerMWh: floor.centsPerMWh.map(BigInt) },
    leftWindowCount: BigInt(series.service.maintenanceCount - series.maintenance.length),
  };
}

export function hoursFacts({ fromAt, untilAt, gpuCount }: Pick<HeldRight, "fromAt" | "untilAt" | "gpuCount">) {
  return { fromAt: BigInt(fromAt), untilAt: BigInt(untilAt), gpuCount: BigInt(gpuCount) };
}

export function rightFacts(right: Omit<HeldRight, "receiptId">): RightFacts {
  const { rightId, endAt, priceAssets } = right;
  return { ...hoursFacts(right), rightId: BigInt(rightId), endAt: BigInt(endAt), priceAssets: BigInt(priceAssets) };
}
