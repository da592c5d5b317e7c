import { Type, type Static } from "typebox";
import { Address, Bps, Count, Hash, U64, UnixTime, oneOf, orNull, strict, unknownOf } from "../protocol/schemaTypes.ts";
import { EfficiencySchema } from "./efficiency.ts";

// The newest report for any number of lots, in an answer of bounded size.

/** What the hour added to meters. `gpuCount` includes the GPUs that did not report. */
const HourUseSchema = Type.Object(
  {
    gpuCount: Count,
    newGpuCount: Type.Optional(
      Type.Integer({ minimum: 1, description: "those of them whose lot no report has named yet; left out if 0" }),
    ),
    reportingCount: Count,
    allocatedGpuSec: U64,
    smActiveGpuSec: U64,
    gpuEnergyWh: U64,
    facilityEnergyWh: U64,
    ...EfficiencySchema.properties,
  },
  strict,
);

const LotUseSchema = Type.Object(
  {
    lotId: U64,
    modelName: Type.String(),
    ...HourUseSchema.properties,
    isSealed: Type.Boolean({ description: "true if any of its hosts is sealed" }),
    doubt: orNull(oneOf(["Frozen", "Disputed", "Unattested"])),
  },
  strict,
);

export const LastHourQuerySchema = Type.Object(
  {
    facility: Type.Optional(Address),
    operator: Type.Optional(Address),
    isRunning: Type.Optional(Type.String({ pattern: "^true$", description: "only lots that the report names" })),
    pageIndex: Type.Optional(U64),
  },
  strict,
);

export const LastHourSchema = Type.Object(
  {
    chainTimeAt: UnixTime,
    report: orNull(
      Type.Object(
        {
          epoch: U64,
          reportHash: Hash,
          state: oneOf(["Submitted", "Final", "Halted"]),
          signerCount: Count,
          unknownFields: unknownOf(["signerCount"]),
        },
        {
          ...strict,
          description: "the newest that was not rolled back; signerCount counts the signatures stored here",
        },
      ),
    ),
    total: HourUseSchema,
    trendBps: Type.Array(orNull(Bps), {
      description:
        "allocated time over all time of these GPUs from each lot's first report on, for 48 hours up to the report; null without a reading",
    }),
    idle: orNull(
      Type.Object(
        {
          gpuCount: Count,
          facilityEnergyWh: Type.String({ ...U64, description: "their part of their lots' site energy" }),
          openEnergyWh: Type.String({ ...U64, description: "the site energy of all lots that are not wholly sealed" }),
        },
        {
          ...strict,
          description: "GPUs measured as neither allocated nor active; null if the readings were not examined",
        },
      ),
    ),
    lotCount: Type.Integer({ ...Count, description: "the lots in `total`: those that count, as in /v1/lots" }),
    pageCount: Count,
    lots: Type.Array(LotUseSchema, {
      description: "24 a page; those with a doubt or a silent GPU first, then by id, and last those that do not count",
    }),
  },
  strict,
);

export type HourUse = Static<typeof HourUseSchema>;
export type LotUse = Static<typeof LotUseSchema>;
export type LastHour = Static<typeof LastHourSchema>;
