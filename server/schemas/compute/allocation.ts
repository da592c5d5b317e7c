import { Type, type Static } from "typebox";
import { PathSchema } from "../../protocol/telemetry/proof.ts";
import { Amount, Hash, U64, UnixTime, oneOf, orNull, strict } from "../../protocol/schemaTypes.ts";
import { AllocationSchema } from "./holdings.ts";
import { HostingSchema } from "./series.ts";

// The REST API's answers about one allocation: how to reach it, what its devices did, and how to prove that.

export const AllocationDetailSchema = Type.Object(
  {
    ...AllocationSchema.properties,
    hosting: orNull(HostingSchema),
    stopNow: Type.Union([Type.Object({ refundAssets: Amount, feeAssets: Amount }, strict), Type.Null()], {
      description: "what a stop would return and cost now, extensions included; null if it cannot be stopped",
    }),
  },
  strict,
);

/** `Waiting`: for its report. `Skipped`: by the oracles. `Unpublished`: this server lacks the report's readings. */
export const HOUR_STATES = ["Waiting", "Skipped", "Unpublished", "Measured"] as const;

/** An hour of the allocation's own devices. */
export const AllocationHourSchema = Type.Object(
  {
    hourAt: UnixTime,
    state: oneOf(HOUR_STATES),
    availableGpuSec: orNull(U64),
    missingGpuSec: orNull(U64),
    provenGpuSec: U64,
    canProve: Type.Boolean({ description: "some missing time is not proven, and the hour's day is not settled" }),
  },
  strict,
);

/** `header` and `leaves` are the arguments of `ComputeMarket.prove`. */
export const HourProofSchema = Type.Object(
  {
    hourAt: UnixTime,
    missingGpuSec: U64,
    header: Type.Object(
      {
        configDigest: Hash,
        epoch: U64,
        periodStartAt: UnixTime,
        periodEndAt: UnixTime,
        readingsRoot: Hash,
        prevReportHash: Hash,
        dataHash: Hash,
        methodologyHash: Hash,
        devicesRegisteredCount: U64,
        devicesReportingCount: U64,
        metersHash: Hash,
        submittedAt: UnixTime,
      },
      strict,
    ),
    leaves: Type.Array(
      Type.Object({ words: Type.Array(Hash, { minItems: 4, maxItems: 4 }), proof: PathSchema }, strict),
      {
        description: "those with missing time and the neighbours of absent devices, in the order of the tree",
      },
    ),
  },
  strict,
);

export const AllocationParamsSchema = Type.Object({ allocationId: U64 }, strict);
export const AllocationHourParamsSchema = Type.Object({ allocationId: U64, hourAt: UnixTime }, strict);

export type AllocationDetail = Static<typeof AllocationDetailSchema>;
export type AllocationHour = Static<typeof AllocationHourSchema>;
export type HourProof = Static<typeof HourProofSchema>;
