import { Type, type Static } from "typebox";
import { PRICINGS } from "../protocol/lease.ts";
import {
  Address,
  Amount,
  Bps,
  Count,
  PageLimit,
  U64,
  UnixTime,
  oneOf,
  orNull,
  strict,
} from "../protocol/schemaTypes.ts";
import { LotSchema } from "./api.ts";
import { EfficiencySchema } from "./efficiency.ts";

// An operator's lots, or those of all operators, with their rent and their last 30 days.

/** In the order in which lots are listed. */
export const LOT_STAGES = ["Running", "Starting", "Unattested", "Planned", "Retired"] as const;

export const FleetQuerySchema = Type.Object({ operator: Type.Optional(Address) }, strict);
export const FleetLotsQuerySchema = Type.Object(
  { ...FleetQuerySchema.properties, limit: PageLimit, after: Type.Optional(U64) },
  strict,
);

const Availability = orNull(
  Type.Integer({ ...Bps, description: "available over observed GPU time that was not curtailed, rounded down" }),
);

// A field's place is its column in a CSV file, so later fields of a lot follow those of the fleet.
const { noRoom, ...LotFields } = LotSchema.properties;

export const FleetLotSchema = Type.Object(
  {
    ...LotFields,
    stage: {
      ...oneOf(LOT_STAGES),
      description:
        "Running: reports name it; Starting: attested, but in no report yet; Planned: not attested, and its day of service is ahead",
    },
    hostCount: Count,
    reportingCount: Type.Integer({ ...Count, description: "GPUs in the newest report" }),
    availabilityBps: Availability,
    ...EfficiencySchema.properties,
    lease: orNull(
      Type.Object(
        {
          pricing: oneOf(PRICINGS),
          asset: Address,
          isInDefault: Type.Boolean(),
          hasBegun: Type.Boolean(),
          promisedBps: orNull(Type.Integer({ ...Bps, description: "the availability below which credits begin" })),
          rentAssets: orNull(
            Type.String({
              ...Amount,
              description:
                "of the current period before credits: the fixed rent, or the hours used so far at their price, an index-linked one at its floor",
            }),
          ),
        },
        strict,
      ),
    ),
    isCounted: Type.Optional(Type.Boolean({ description: "whether it counts in the totals of /v1/fleet" })),
    noRoom,
  },
  strict,
);

const RentSchema = Type.Object(
  {
    asset: Address,
    fixedAssets: Amount,
    usedAssets: Type.String({ ...Amount, description: "rent by use, so far" }),
    hasIndex: Type.Boolean({ description: "some of the rent by use is index-linked, and counts at its floor" }),
    period: orNull(
      Type.Object({ fromAt: UnixTime, untilAt: UnixTime }, { ...strict, description: "null if the periods differ" }),
    ),
    directAssets: Type.String({ ...Amount, description: "the part that is paid to the lots' operators" }),
    payees: Type.Array(
      Type.Object(
        {
          payee: Address,
          rentAssets: Amount,
          ownFeeAssets: Type.String({ ...Amount, description: "the facility's fees on it for the lots' operators" }),
          otherFeeAssets: Amount,
        },
        strict,
      ),
      { description: "who gets the rest" },
    ),
  },
  strict,
);

export const FleetSchema = Type.Object(
  {
    operatorCount: Count,
    operator: orNull(Type.String({ ...Address, description: "null unless the lots have one operator" })),
    modelName: orNull(Type.String({ description: "null unless the lots have one model" })),
    gpuCounts: Type.Object({ Running: Count, Starting: Count, Unattested: Count, Planned: Count }, strict),
    silentGpuCount: Type.Optional(
      Type.Integer({
        ...Count,
        description: "of the running GPUs, those without a reading in the newest report; missing if none",
      }),
    ),
    noRoomGpuCount: Type.Optional(
      Type.Integer({ ...Count, description: "of the starting GPUs, those in lots with `noRoom`; missing if none" }),
    ),
    uncountedLotCount: Type.Optional(Type.Integer({ ...Count, description: "live lots that are in no other figure" })),
    rents: Type.Array(RentSchema, { description: "the current periods of the running leases, by token" }),
    liens: Type.Array(Type.Object({ holder: Address, lotCount: Count }, strict)),
    promisedBps: Type.Array(Bps, { description: "the availabilities that running leases promise, rising" }),
    availabilityBps: Availability,
    lostGpuSec: U64,
    lostLotId: orNull(Type.String({ ...U64, description: "the lot that lost all of that time, if one did" })),
    ...EfficiencySchema.properties,
    smActiveGpuSec: Type.String({ ...U64, description: "of the lots that count in the efficiency" }),
    facilityEnergyWh: Type.String({ ...U64, description: "of the lots that count in the efficiency" }),
    days: Type.Array(
      Type.Object(
        {
          dayAt: UnixTime,
          availabilityBps: Availability,
          activeGpuHoursPerMWh: EfficiencySchema.properties.activeGpuHoursPerMWh,
        },
        strict,
      ),
      { description: "up to 30 UTC days, from the first with a running lot to that of the newest hour" },
    ),
  },
  {
    ...strict,
    description:
      "A lot counts once an auditor has attested it, or if it is at a site of the operator that was asked for. Retired lots count in nothing, and only running lots in the ratios.",
  },
);

export type Fleet = Static<typeof FleetSchema>;
export type FleetLot = Static<typeof FleetLotSchema>;
export type FleetRent = Static<typeof RentSchema>;
