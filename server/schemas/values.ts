import { Type, type Static } from "typebox";
import {
  Address,
  Amount,
  Bps,
  Count,
  Hash,
  oneOf,
  orNull,
  strict,
  U64,
  UnixTime,
  Wad,
} from "../protocol/schemaTypes.ts";
import { AllocatedPerMWh, EfficiencySchema } from "./efficiency.ts";

// The REST API's answers about the value of a facility and the telemetry of its lots.

// Value

export const HeldUntilAt = Type.Union([UnixTime, Type.Null()], {
  description:
    "only on contracts from before version 0.3.0: the time until which a value that jumped may not be acted on",
});

/**
 * The value of a class: the exit value for those who sell, the entry value for those who buy. Prices are per share, yields per
 * year.
 */
const ClassValueSchema = Type.Object(
  {
    classIndex: Count,
    token: Address,
    symbol: Type.String(),
    totalShares: Amount,
    exitAssets: Amount,
    entryAssets: Amount,
    exitPriceWad: orNull(Wad),
    entryPriceWad: orNull(Wad),
    isUsable: Type.Boolean({
      description:
        "false if the facility's value is not usable, or if this class depends on something of unknown value",
    }),
    owedAssets: Amount,
    accruedAssets: Amount,
    runningYieldBps: Type.Union([Bps, Type.Null()], {
      description: "yearly coupon and margin, as part of the entry price",
    }),
    scheduledYieldBps: Type.Union([Bps, Type.Null()], {
      description: "yearly return (XIRR) for a buyer at the entry price, if all payments follow the schedule",
    }),
    unknownCause: Type.Union([oneOf(["RentInDoubt", "NoHardwarePrice", "DrawsOpen"]), Type.Null()], {
      description: "why the class has no price although its facility is appraised",
    }),
  },
  strict,
);

/**
 * The net asset value with its parts. Exit = escrow + reserve + the four parts whose names have "Exit" − moved. Entry =
 * escrow + reserve + collections + trapped + the two parts whose names have "Entry". `isUsable`: contracts may act on
 * the value.
 */
export const FacilityValueSchema = Type.Object(
  {
    address: Address,
    asOfAt: UnixTime,
    computedAt: Type.Union([UnixTime, Type.Null()], {
      description: "time of the oldest input; null if there is no valid value",
    }),
    maxAgeSec: Count,
    expiresAt: orNull(UnixTime),
    heldUntilAt: HeldUntilAt,
    isUsable: Type.Boolean(),
    exitAssets: Amount,
    entryAssets: Amount,
    parts: Type.Object(
      {
        escrowAssets: Amount,
        collectionsAssets: Amount,
        reserveAssets: Amount,
        trappedAssets: Amount,
        collectionsExitAssets: Type.String({ ...Amount, description: "part of the collections that counts on exit" }),
        trappedExitAssets: Type.String({
          ...Amount,
          description: "0; on contracts from before version 0.3.0 all trapped cash",
        }),
        receivableExitAssets: Amount,
        receivableEntryAssets: Amount,
        uncollectedAssets: Type.String({
          ...Amount,
          description: "paid by lessees and waiting in the lease contract; `receivableEntryAssets` includes it",
        }),
        lotExitAssets: Type.String({ ...Amount, description: "from version 0.4.0 on, net of senior fees" }),
        lotEntryAssets: Amount,
        hardwareAssets: Type.String({ ...Amount, description: "value of the lots' hardware without leases" }),
        contractedAssets: Type.String({ ...Amount, description: "value of the lots' contracted future rent" }),
        movedAssets: Type.String({
          ...Amount,
          description: "part of that rent, and of the debts, that has turned into cash since the appraisal",
        }),
      },
      strict,
    ),
    seniorOwedAssets: Amount,
    ltvBps: orNull(Bps),
    classes: Type.Array(ClassValueSchema),
  },
  strict,
);

/** A pledged lot as an appraisal would value it now, without the debts of its lessees and before the facility's fixed fees. */
export const LotValueSchema = Type.Object(
  {
    lotId: U64,
    isKnown: Type.Boolean({
      description: "false if its model has no curve, the index is below its range, or `rentDoubt` has a cause",
    }),
    bookAssets: Type.String({ ...Amount, description: "cost × curve × newest index" }),
    workingShareBps: Type.Integer({ ...Bps, description: "min(1, available ÷ (required × 95 %)), rounded down" }),
    observation: Type.Union(
      [Type.Object({ dayAt: UnixTime, availableGpuSec: U64, requiredGpuSec: U64 }, strict), Type.Null()],
      { description: "the GPU time of the 28 days up to the last midnight that was observed; null if there was none" },
    ),
    valuedEvidenceClass: Count,
    evidenceHaircutBps: Bps,
    auctionPriceAssets: Type.Union([Amount, Type.Null()], {
      description: "in enforcement and in a purchase: the price of its auction, which limits all figures below",
    }),
    hardwareAssets: Type.String({ ...Amount, description: "book value × working share × (1 − evidence haircut)" }),
    contractedAssets: Type.String({ ...Amount, description: "future rent in the exit value" }),
    exitAssets: Amount,
    entryAssets: Amount,
    rentDoubt: Type.Union([oneOf(["NoEvidence", "Outage", "RatingExpired", "Overdue"]), Type.Null()], {
      description:
        "the first of these causes that puts its rent in doubt, so that only its hardware counts on exit; from contracts of 0.5.0 on, the first two also apply to a listed lot without a lease",
    }),
    followsIndex: Type.Boolean({ description: "false if its model's curve ignores the GPU price index" }),
  },
  strict,
);

/** What an appraisal would take off the exit value now for senior fees. Valuations from before 0.4.0 take nothing. */
export const SeniorFeesSchema = Type.Object(
  {
    rentBps: Type.Integer({
      ...Bps,
      description: "the fees' share of the rent; each lot's value is already net of it",
    }),
    fixedAssets: Type.String({
      ...Amount,
      description: "what comes off the sum of the lots' values for fixed fees until a sale",
    }),
  },
  strict,
);

/** The value of a facility and its classes at one appraisal; null if the chain can no longer tell. */
export const AppraisalSchema = Type.Object(
  {
    blockNumber: U64,
    at: UnixTime,
    computedAt: UnixTime,
    heldUntilAt: HeldUntilAt,
    lotExitAssets: Amount,
    lotEntryAssets: Amount,
    hardwareAssets: Amount,
    contractedAssets: Amount,
    exitAssets: orNull(Amount),
    entryAssets: orNull(Amount),
    classes: Type.Array(
      Type.Object({ classIndex: Count, token: Address, exitPriceWad: orNull(Wad), entryPriceWad: orNull(Wad) }, strict),
    ),
    transactionHash: Hash,
  },
  strict,
);

// Telemetry of the pledged lots

export const FacilityTelemetryQuerySchema = Type.Object(
  {
    from: U64,
    to: U64,
    step: Type.Unsafe<"hour" | "day" | "range">({
      type: "string",
      pattern: "^(hour|day|range)$",
      default: "hour",
      description: "range gives one item for the whole range",
    }),
    limit: Type.String({
      pattern: "^([1-9]|[1-9][0-9]{1,2}|1000)$",
      default: "168",
      description: "items per page, 1 to 1000",
    }),
  },
  strict,
);

/** The telemetry of the lots from one epoch to another, both included. Ratios are 0 if the denominator is 0. */
export const FacilityTelemetrySchema = Type.Object(
  {
    fromEpoch: U64,
    toEpoch: U64,
    isFinal: Type.Boolean(),
    gpuCount: U64,
    reportingCount: Type.String({ ...U64, description: "GPUs that reported in the last epoch" }),
    availableGpuSec: U64,
    allocatedGpuSec: U64,
    smActiveGpuSec: U64,
    curtailedGpuSec: U64,
    gpuEnergyWh: U64,
    itEnergyWh: U64,
    facilityEnergyWh: U64,
    cfeMatchedWh: U64,
    emissionsGCO2e: U64,
    waterMl: U64,
    averagePowerW: Type.String({
      ...U64,
      description: "average power of the whole facility in the hours that were reported",
    }),
    allocationBps: Bps,
    smActiveBps: Bps,
    coverageBps: Type.Integer({ ...Bps, description: "the share of the GPUs that reported in the last epoch" }),
    pueE4: Count,
    cfeBps: Bps,
    gCO2ePerKWh: U64,
    gpuHoursPerMWh: AllocatedPerMWh,
    ...EfficiencySchema.properties,
    owedGpuSec: Type.String({
      ...U64,
      description: "GPU time from each lot's first report on, without skipped hours and curtailed time",
    }),
    availabilityBps: Type.Union([Bps, Type.Null()], {
      description: "available time divided by owed time, by the rules of LotFeed; null if none was owed",
    }),
  },
  strict,
);

export type FacilityValue = Static<typeof FacilityValueSchema>;
export type ClassValue = Static<typeof ClassValueSchema>;
export type LotValue = Static<typeof LotValueSchema>;
export type SeniorFees = Static<typeof SeniorFeesSchema>;
export type Appraisal = Static<typeof AppraisalSchema>;
export type FacilityTelemetry = Static<typeof FacilityTelemetrySchema>;
