import { Type, type Static, type TSchema } from "typebox";
import { NO_ROOM } from "../protocol/telemetry/lotList.ts";
import { FILE_KINDS, type FileKind } from "../protocol/telemetry/publication.ts";
import { AllocatedPerMWh, EfficiencySchema } from "./efficiency.ts";
import type { FacilitySchema } from "./facilities.ts";
import {
  strict,
  Amount,
  U64,
  UnixTime,
  Address,
  Hash,
  Count,
  Bps,
  CountryCode,
  PageLimit,
  orNull,
  oneOf,
  unknownOf,
} from "../protocol/schemaTypes.ts";

// The requests and answers of the REST API. Ids, epochs, times, amounts and counters are decimal strings, since they do
// not fit a JSON number; amounts are base units of their token. Counts and indices below 2^32 are integers. Addresses
// are written with their EIP-55 checksum, hashes in lower case.

// Problems

/** An error at one place of a request. */
const FaultSchema = Type.Object({ at: Type.String(), rule: Type.String() }, strict);

/** A problem by RFC 9457. `code` is stable; `facts` has the numbers and names in `detail`. */
export const ProblemSchema = Type.Object(
  {
    type: Type.String({ description: "urn:rackbond:problem: followed by the code" }),
    title: Type.String(),
    status: Type.Integer({ minimum: 400, maximum: 599 }),
    detail: Type.String(),
    code: Type.String({ pattern: "^[A-Z][A-Za-z]*_[A-Z][A-Za-z0-9]*$" }),
    requestId: Type.String(),
    facts: Type.Optional(Type.Record(Type.String(), Type.String())),
    faults: Type.Optional(Type.Array(FaultSchema)),
  },
  strict,
);

// Parameters. They are text, so numbers are checked by a pattern.

const limit = PageLimit;

/** A page of a list that begins with the lowest id. */
export const AfterQuerySchema = Type.Object({ limit, after: Type.Optional(U64) }, strict);
/** A page of a list that begins with the newest item. */
export const BeforeQuerySchema = Type.Object({ limit, before: Type.Optional(U64) }, strict);
/** A page of facilities. */
export const FacilitiesQuerySchema = Type.Object({ limit, after: Type.Optional(Address) }, strict);
/** A page of epochs between `from` and `to`, both included. */
const step = Type.Unsafe<"hour" | "day">({ type: "string", pattern: "^(hour|day)$", default: "hour" });
export const MetersQuerySchema = Type.Object({ limit, from: U64, to: U64, step }, strict);
export const NoQuerySchema = Type.Object({}, strict);

export const FacilityParamsSchema = Type.Object({ address: Address }, strict);
export const LotParamsSchema = Type.Object({ lotId: U64 }, strict);
export const EpochParamsSchema = Type.Object({ epoch: U64 }, strict);
export const DeviceParamsSchema = Type.Object({ epoch: U64, deviceId: Hash }, strict);
export const LotEpochParamsSchema = Type.Object({ epoch: U64, lotId: U64 }, strict);
export const LotDeviceParamsSchema = Type.Object(
  { epoch: U64, lotId: U64, deviceIndex: Type.String({ pattern: "^(0|[1-9][0-9]{0,9})$" }) },
  strict,
);
const FileKindText = Type.Unsafe<FileKind>({ type: "string", pattern: `^(${FILE_KINDS.join("|")})$` });
export const IdentityParamsSchema = Type.Object({ identityRoot: Hash }, strict);
export const HandedSchema = Type.Object(
  { identityRoot: Hash, outcome: Type.Union([Type.Literal("kept"), Type.Literal("known")]) },
  strict,
);
export const FileParamsSchema = Type.Object({ kind: FileKindText, hash: Hash }, strict);

/** A page of a list. To get the following page, pass `next` as `after` or `before`; it is null on the last page. */
export const pageOf = <T extends TSchema>(item: T) =>
  Type.Object({ items: Type.Array(item), next: orNull(Type.String()) }, strict);

// Service

export const HealthSchema = Type.Object({ status: Type.Literal("ok") }, strict);

export const ReadySchema = Type.Object(
  { status: Type.Literal("ready"), blockCount: U64, lastEpoch: orNull(U64), chainId: U64 },
  strict,
);

/** Where the money that was received is now: `received` is the sum of the other fields. */
const CashSchema = Type.Object(
  {
    received: Amount,
    fees: Amount,
    claimable: Amount,
    claimed: Amount,
    reserve: Amount,
    collections: Amount,
  },
  strict,
);

const ModuleStateSchema = oneOf(["open", "limited", "closed"]);

export const SummarySchema = Type.Object(
  {
    months: Type.Integer({ minimum: 0, description: "payment dates that were run" }),
    cash: CashSchema,
    chainId: U64,
    blockCount: U64,
    chainTimeAt: UnixTime,
    asset: Address,
    assetDecimalCount: Type.Integer({ minimum: 0, maximum: 18 }),
    gpuCount: Type.String({ ...U64, description: "of all lots that an auditor has ever attested" }),
    lastEpoch: orNull(U64),
    finalEpoch: orNull(U64),
    modules: Type.Object(
      {
        unsafeFacilities: ModuleStateSchema,
        lending: ModuleStateSchema,
        spot: ModuleStateSchema,
        auctions: ModuleStateSchema,
        power: ModuleStateSchema,
      },
      {
        ...strict,
        description:
          "what takes new business; limited: only from admitted accounts; all are closed on a deployment of 0.10.0 or earlier",
      },
    ),
    usedModules: Type.Array(oneOf(["lending", "power", "spot"]), {
      description: "those that were ever used, and so may hold money; spot includes auctions",
    }),
  },
  strict,
);

// Lots and leases

export const LotSchema = Type.Object(
  {
    lotId: U64,
    siteId: U64,
    operator: Address,
    country: CountryCode,
    modelId: Hash,
    modelName: Type.String(),
    gpuCount: Count,
    tdpW: Count,
    costAssets: Amount,
    commissionedAt: UnixTime,
    identityRoot: Hash,
    evidenceClass: Type.Integer({ minimum: 0, maximum: 4 }),
    levels: Type.Array(Type.Object({ level: Type.Integer({ minimum: 1, maximum: 4 }), expiresAt: UnixTime }, strict)),
    isFrozen: Type.Boolean(),
    isRetired: Type.Boolean(),
    lienHolder: orNull(Address),
    leaseId: orNull(U64),
    valuedEvidenceClass: Type.Optional(
      Type.Integer({
        minimum: 0,
        maximum: 4,
        description: "the class in values: a level counts for 14 days after a swap or a move voided it",
      }),
    ),
    sealedHostCount: Type.Optional(
      Type.Integer({
        minimum: 1,
        description:
          "only under /v1/lots: sealed hosts in the newest report; missing if there is none, or its file is not here",
      }),
    ),
    noRoom: Type.Optional({
      ...oneOf(NO_ROOM),
      description:
        "only under /v1/lots and /v1/fleet: why the reports cannot take this lot, which the newest one lacks. ReportsFull: it must wait for a place; TooManyGpus: it never gets one",
    }),
  },
  strict,
);

const REPORT_STATES = ["Submitted", "Final", "Skipped"] as const;

const MeterSchema = Type.Object(
  {
    gpuCount: Count,
    reportingCount: Count,
    availableGpuSec: U64,
    allocatedGpuSec: U64,
    smActiveGpuSec: U64,
    gpuEnergyWh: U64,
    itEnergyWh: U64,
    facilityEnergyWh: U64,
    cfeMatchedWh: U64,
    waterMl: U64,
    emissionsGCO2e: U64,
    curtailedGpuSec: U64,
    workUnits: U64,
  },
  strict,
);

/** Ratios over what one epoch or day added to a meter; 0 if the denominator is 0. */
const RatiosSchema = Type.Object(
  {
    allocationBps: Bps,
    smActiveBps: Bps,
    pueE4: Count,
    gpuHoursPerMWh: AllocatedPerMWh,
    cfeBps: Bps,
    gCO2ePerKWh: U64,
    coverageBps: Bps,
  },
  strict,
);

const FiguresSchema = Type.Object(
  {
    observedHourCount: Type.Integer({
      minimum: 0,
      description:
        "whole hours of the lot's GPU time that were neither skipped nor curtailed, from its first report on",
    }),
    availabilityBps: orNull(Bps),
    allocationBps: orNull(Bps),
    smActiveBps: orNull(Bps),
    pueE4: orNull(Count),
    gCO2ePerKWh: orNull(U64),
    facilityEnergyWh: orNull(U64),
    ...EfficiencySchema.properties,
  },
  {
    ...strict,
    description:
      "the hour or day by the rules of LotFeed: a whole UTC day equals its `latest`, with null for an unknown figure",
  },
);

/** A lot's cumulative meter at the end of an epoch. */
export const LotMeterSchema = Type.Object(
  { epoch: U64, state: oneOf(REPORT_STATES), meter: MeterSchema, ratios: RatiosSchema, figures: FiguresSchema },
  strict,
);

/**
 * SM activity of a lot's boards in one epoch, from the published readings. Meters do not say which part of it is
 * engine-busy time, so this answer does.
 */
export const LotHourSchema = Type.Object(
  {
    lotId: U64,
    epoch: U64,
    reportingCount: Count,
    smActiveGpuSec: U64,
    engineBusyCount: Type.Integer({
      minimum: 0,
      description: "boards with engine-busy time in place of SM-active time, which their exporter does not measure",
    }),
    engineBusyGpuSec: Type.String({
      ...U64,
      description: "part of smActiveGpuSec that comes from these boards, except sealed ones",
    }),
    siteId: Type.Optional(Type.String({ ...U64, description: "where the lot was at the end of the hour" })),
    sealed: Type.Optional(
      Type.Object(
        { boardCount: Count, engineBusyCount: Count },
        { ...strict, description: "the sealed boards, if there are any; smActiveGpuSec has their published total" },
      ),
    ),
  },
  strict,
);

// Epochs

export const EpochSchema = Type.Object(
  {
    epoch: U64,
    state: oneOf(REPORT_STATES),
    reportHash: Hash,
    submittedAt: UnixTime,
    transactionHash: Hash,
    devicesRegisteredCount: U64,
    devicesReportingCount: U64,
  },
  strict,
);

const SignedLotMeterSchema = Type.Object(
  { lotId: U64, tdpW: Count, timeWord: Hash, energyWord: Hash, resourceWord: Hash },
  strict,
);

/** Telemetry.Report as it was signed. */
const ReportSchema = Type.Object(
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
    meters: Type.Array(SignedLotMeterSchema),
  },
  strict,
);

/** A report with its signatures, and its published readings if this server has them. A skipped epoch has no report. */
export const EpochDetailSchema = Type.Object(
  {
    ...EpochSchema.properties,
    report: orNull(ReportSchema),
    signatures: Type.Array(
      Type.Object({ signer: Address, signature: Type.String({ pattern: "^0x[0-9a-f]{128}$" }) }, strict),
    ),
    readings: orNull(
      Type.Object({ path: Type.String({ description: "path of the published file" }), storedByteCount: U64 }, strict),
    ),
    unknownFields: unknownOf(["signatures"]),
  },
  strict,
);

export const ReceiptSchema = Type.Object(
  { outcome: oneOf(["inserted", "duplicate"]), epoch: U64, nodeId: U64, readingHash: Hash },
  strict,
);

export type Problem = Static<typeof ProblemSchema>;
export type Ready = Static<typeof ReadySchema>;
export type Summary = Static<typeof SummarySchema>;
export type Facility = Static<typeof FacilitySchema>;
export type LotDetail = Static<typeof LotSchema>;
export type LotMeterRecord = Static<typeof LotMeterSchema>;
export type LotHour = Static<typeof LotHourSchema>;
export type Epoch = Static<typeof EpochSchema>;
export type EpochDetail = Static<typeof EpochDetailSchema>;
