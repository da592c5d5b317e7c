import { Type, type Static } from "typebox";
import { Amount, Count, PageLimit, U64, UnixTime, orNull, strict } from "../../protocol/schemaTypes.ts";
import { ModelName } from "./series.ts";

// The REST API's answers about the prices of a GPU model over all its series.

/** The spot purchases that were made in an hour or a day. The mean is weighted by GPU-hours. */
export const SpotPriceSchema = Type.Object(
  {
    fromAt: UnixTime,
    purchaseCount: Count,
    soldUnits: U64,
    meanAssets: Amount,
    lowestAssets: Amount,
    highestAssets: Amount,
  },
  strict,
);

/** At a price: the GPUs that are for sale in an hour, and the GPUs that standing orders would buy. */
export const CurvePointSchema = Type.Object(
  { hourAt: UnixTime, priceAssets: Amount, supplyGpuCount: Count, demandGpuCount: Count },
  strict,
);

/** The auctions of one window. Prices are means, weighted by GPUs. */
export const ForwardPointSchema = Type.Object(
  {
    fromAt: UnixTime,
    untilAt: UnixTime,
    seriesCount: Count,
    offeredGpuCount: Count,
    soldGpuCount: Count,
    clearedAssets: orNull(Amount),
    bidGpuCount: Type.Integer({ ...Count, description: "GPUs that the open auctions would sell now" }),
    bidAssets: orNull(Amount),
  },
  strict,
);

export const SpotPricesQuerySchema = Type.Object(
  {
    model: ModelName,
    step: Type.Unsafe<"hour" | "day">({ type: "string", pattern: "^(hour|day)$", default: "hour" }),
    limit: PageLimit,
    before: Type.Optional(UnixTime),
  },
  strict,
);
export const CurvesQuerySchema = Type.Object(
  { model: ModelName, hourAt: Type.Optional(UnixTime), limit: PageLimit, after: Type.Optional(U64) },
  strict,
);
export const ForwardsQuerySchema = Type.Object(
  { model: ModelName, limit: PageLimit, after: Type.Optional(U64) },
  strict,
);

export type SpotPrice = Static<typeof SpotPriceSchema>;
export type CurvePoint = Static<typeof CurvePointSchema>;
export type ForwardPoint = Static<typeof ForwardPointSchema>;
