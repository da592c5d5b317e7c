import { Type, type Static } from "typebox";
import { INTERCONNECTS } from "../../protocol/compute/names.ts";
import {
  Address,
  Amount,
  Count,
  CountryCode,
  Flag,
  U64,
  UnixTime,
  oneOf,
  strict,
  queryChoice,
} from "../../protocol/schemaTypes.ts";
import { LotRecordSchema, ModelName, RightId } from "./series.ts";

// A request for GPU-hours, and the purchases that meet it.

export const MatchQuerySchema = Type.Object(
  {
    model: ModelName,
    gpuCount: Type.String({ pattern: "^[1-9][0-9]{0,4}$", description: "GPUs in every hour, 1 to 99999" }),
    hourCount: Type.String({ pattern: "^[1-9][0-9]{0,2}$", description: "hours in a row, within the next 168" }),
    fromAt: Type.Optional(Type.String({ ...UnixTime, description: "the first hour; by default the next one" })),
    countries: Type.Optional(
      Type.String({ pattern: "^[A-Z]{2}(,[A-Z]{2}){0,63}$", description: "the region as country codes: US,CA" }),
    ),
    minInterconnect: Type.Optional(queryChoice(INTERCONNECTS)),
    minEvidenceClass: Type.Optional(Type.String({ pattern: "^[1-4]$" })),
    maxPriceAssets: Type.Optional(Type.String({ ...Amount, description: "the most to pay for any one GPU-hour" })),
    minGpuHoursPerMWh: Type.Optional(
      Type.String({ ...U64, description: "the fewest available GPU-hours for each MWh of site energy" }),
    ),
    isOneSite: Type.Optional(Type.Unsafe<"true" | "false">({ ...Flag, description: "all GPUs are at one site" })),
    isUnbroken: Type.Optional(
      Type.Unsafe<"true" | "false">({ ...Flag, description: "every purchase has all hours, so no job has to move" }),
    ),
    allowsSilent: Type.Optional(
      Type.Unsafe<"true" | "false">({ ...Flag, description: "also lots of which the newest report has no reading" }),
    ),
    minAvailabilityBps: Type.Optional(
      Type.String({
        pattern: "^(0|[1-9][0-9]{0,3}|10000)$",
        description: "the least measured over 7 and over 28 days",
      }),
    ),
    isHosted: Type.Optional(Type.Unsafe<"true" | "false">({ ...Flag, description: "only series with a bastion" })),
    buyer: Type.Optional(Type.String({ ...Address, description: "also series whose list of buyers has this account" })),
  },
  strict,
);

/** The first five fields are a `Purchase` of `ComputeMarket.buy`. Its limit is the price at the answer's block. */
const PurchaseSchema = Type.Object(
  {
    seriesId: RightId,
    fromAt: UnixTime,
    untilAt: UnixTime,
    gpuCount: Count,
    maxPriceAssets: Amount,
    lotId: U64,
    siteId: U64,
    country: CountryCode,
    assets: Amount,
    lotRecord: LotRecordSchema,
    hostGpuCount: Count,
    hasBastion: Type.Boolean(),
  },
  strict,
);

export const MatchSchema = Type.Object(
  {
    fromAt: UnixTime,
    untilAt: UnixTime,
    isMatched: Type.Boolean(),
    totalAssets: Amount,
    method: oneOf(["solver", "greedy"]),
    isOptimal: Type.Boolean({
      description: "it is proven that no set is cheaper or, without a match, that none exists",
    }),
    seriesCount: Type.Integer({ ...Count, description: "series of this grade that sell some of these hours" }),
    mostGpuCount: Type.Integer({ ...Count, description: "GPUs that these series have free in the tightest hour" }),
    purchases: Type.Array(PurchaseSchema),
    silentSeriesCount: Type.Integer({
      ...Count,
      description: "series that were left out because their lots are silent",
    }),
    hostGpuCounts: Type.Array(Count, {
      description: "the sizes of the hosts, of the series that sell only whole ones",
    }),
  },
  strict,
);

export type Match = Static<typeof MatchSchema>;
