import { Type, type Static } from "typebox";
import { byPart } from "../../protocol/compute/machine.ts";
import { INTERCONNECTS } from "../../protocol/compute/names.ts";
import { MAINTENANCE_REASONS } from "../../protocol/leasing/maintenance.ts";
import {
  Address,
  Amount,
  Bps,
  Count,
  CountryCode,
  Flag,
  Hash,
  PageLimit,
  U64,
  UnixTime,
  oneOf,
  orNull,
  strict,
} from "../../protocol/schemaTypes.ts";

// The REST API's answers about the series of the compute market (docs/rules/compute.md). A price is for one GPU and one
// hour, and a unit is one GPU-hour.

export const RightId = Type.String({ pattern: "^(0|[1-9][0-9]{0,77})$", description: "ERC-1155 id, in decimal" });
export const ModelName = Type.String({ pattern: "^[ -~]{1,66}$", description: "name or id of the GPU model" });

export const SERIES_STATES = ["Auction", "Upcoming", "Selling", "Suspended", "Ended", "Settled"] as const;

/** What other answers say about the series that they belong to. */
export const SeriesNameSchema = Type.Object(
  { seriesId: RightId, lotId: U64, modelName: Type.String(), country: CountryCode },
  strict,
);

const MeasuredSchema = Type.Object(
  {
    hourCount: Type.Integer({ ...Count, description: "the reported hours since the lot was first attested" }),
    availabilityBps: Type.Union([Bps, Type.Null()], {
      description:
        "the part of these hours in which the lot's GPUs were available and not curtailed; null if there is no such hour",
    }),
  },
  strict,
);

/** How a lot has delivered, over all its series. */
export const LotRecordSchema = Type.Object(
  {
    isSilent: Type.Boolean({ description: "the newest report has no reading of the lot" }),
    week: MeasuredSchema,
    fourWeeks: MeasuredSchema,
    complaintCount: Count,
    burnedAssets: Type.String({
      ...Amount,
      description: "the fees that its buyers burned with their complaints",
    }),
  },
  strict,
);

/** How the buyers of a series get onto its hosts. */
export const HostingSchema = Type.Object(
  {
    hostGpuCount: Type.Integer({ ...Count, description: "rights are sold and moved in multiples of this" }),
    bastion: Type.Union([Type.Object({ endpoint: Type.String(), hostKey: Type.String() }, strict), Type.Null()], {
      description: "its address as user@host:port, and its SSH host key; null if the seller's texts are malformed",
    }),
    machine: Type.Object(
      byPart(() => orNull(Type.String())),
      { ...strict, description: "what the seller states about each host; nobody verifies it" },
    ),
    daemon: Type.String({ ...Address, description: "the account that may pause sales and waive fees" }),
    isPaused: Type.Boolean(),
    hasBuyerList: Type.Boolean(),
  },
  strict,
);

const PROVIDER_STATES = ["Ready", "NotReady", "Down", "NoSignals", "Unchecked", "Busy", "NotHosted"] as const;

/** Whether a buyer of a series would be let in, by its bastion's own word. */
export const ProviderCheckSchema = Type.Object(
  { state: oneOf(PROVIDER_STATES) },
  {
    ...strict,
    description:
      "NotReady: a host has not passed its check. Down: the provider or the bastion does not answer. NoSignals: the " +
      "host is the demo's simulated one. Unchecked: the bastion is in a private network, the series has no " +
      "hours in the next week, or this server lacks ssh. Busy: too many checks are running; ask again",
  },
);

/** A bid of an auction. Before the clearing, `wonGpuCount` is what it would win now. */
export const BidSchema = Type.Object(
  { eventId: U64, placedAt: UnixTime, gpuCount: Count, priceAssets: Amount, wonGpuCount: Count },
  strict,
);

const AuctionSchema = Type.Object(
  {
    gpuCount: Count,
    closesAt: UnixTime,
    isOpen: Type.Boolean({ description: "true until it is cleared" }),
    wonGpuCount: Count,
    priceAssets: Type.Union([Amount, Type.Null()], { description: "the lowest winning bid; null if none wins" }),
    bids: Type.Array(BidSchema, { description: "the book, the best bid first" }),
  },
  strict,
);

export const SeriesSchema = Type.Object(
  {
    seriesId: RightId,
    eventId: U64,
    issuedAt: UnixTime,
    state: oneOf(SERIES_STATES),
    suspendedBy: orNull(Type.String({ description: "the error with which the contract refuses a purchase" })),
    lotId: U64,
    siteId: U64,
    seller: Address,
    asset: Address,
    firstDeviceIndex: Count,
    gpuCount: Count,
    fromAt: UnixTime,
    untilAt: UnixTime,
    endAt: Type.String({ ...UnixTime, description: "the window's end, or the hour from which it was ended early" }),
    settledUntilAt: UnixTime,
    doubtedAt: Type.Union([UnixTime, Type.Null()], {
      description: "only on contracts from before version 0.4.0: when its backing was put in doubt",
    }),
    grade: Type.Object(
      {
        modelId: Hash,
        modelName: Type.String(),
        country: CountryCode,
        minEvidenceClass: Count,
        interconnect: oneOf(INTERCONNECTS),
        gpuHourWh: Type.String({ ...U64, description: "energy at the wall; an estimate until a day is settled" }),
      },
      strict,
    ),
    service: Type.Object(
      {
        availabilityBps: Bps,
        flexibilityBps: Bps,
        refundCapBps: Bps,
        penaltyBps: Bps,
        noticeSec: Count,
        maintenanceCount: Count,
        maintenanceSec: Count,
      },
      strict,
    ),
    pricing: Type.Object(
      { startAssets: Amount, postedAssets: Amount, capAssets: Amount, targetBps: Bps, stepBps: Bps },
      strict,
    ),
    floor: Type.Object(
      {
        minAssets: Amount,
        centsPerMWh: Type.Array(Count, { description: "the site's power price in each hour of a UTC day" }),
        dayAssets: Type.String({ ...Amount, description: "the floor of a purchase of whole days, and of a bid" }),
      },
      strict,
    ),
    spot: Type.Union(
      [Type.Object({ hourAt: UnixTime, priceAssets: Amount, freeGpuCount: Count }, strict), Type.Null()],
      { description: "the first hour that is for sale" },
    ),
    supply: Type.Object(
      {
        issuedUnits: Count,
        freeUnits: Count,
        heldUnits: Count,
        usedUnits: Count,
        retiredUnits: Count,
        lapsedUnits: Count,
      },
      { ...strict, description: "issued is the sum of the others" },
    ),
    funds: Type.Object(
      {
        escrowAssets: Amount,
        refundAssets: Amount,
        bondAssets: Amount,
        lockedAssets: Amount,
        sellableAssets: Type.Union([Amount, Type.Null()], {
          description: "the further sales that the bond covers; null if spot sales need no bond",
        }),
      },
      strict,
    ),
    auction: orNull(AuctionSchema),
    maintenance: Type.Array(
      Type.Object({ fromAt: UnixTime, untilAt: UnixTime, reason: oneOf(MAINTENANCE_REASONS) }, strict),
    ),
    lotRecord: LotRecordSchema,
    hosting: orNull(HostingSchema),
  },
  strict,
);

export const SeriesHourSchema = Type.Object(
  {
    hourAt: UnixTime,
    soldGpuCount: Count,
    usedGpuCount: Count,
    freeGpuCount: Count,
    postedAssets: Type.Union([Amount, Type.Null()], {
      description: "the posted price during the hour; null unless a transaction stored it",
    }),
  },
  strict,
);

/**
 * A settled day. `refundAssets` includes proven time. The missing time is what the meters show of the sold time; on an
 * older market it is that of the whole lot in sold hours. Fees of stops are remitted at once; only older markets include
 * them in `spotAssets`.
 */
export const SeriesDaySchema = Type.Object(
  {
    dayAt: UnixTime,
    settledAt: UnixTime,
    soldUnits: Count,
    spotAssets: Amount,
    forwardAssets: Amount,
    refundAssets: Amount,
    unmeteredGpuSec: U64,
    maintenanceGpuSec: U64,
    curtailedGpuSec: U64,
    undeliveredGpuSec: U64,
    isPenalised: Type.Boolean(),
    gpuHourWh: U64,
    transactionHash: Hash,
  },
  strict,
);

export const SeriesParamsSchema = Type.Object({ seriesId: RightId }, strict);
export const SeriesQuerySchema = Type.Object(
  {
    limit: PageLimit,
    before: Type.Optional(U64),
    model: Type.Optional(ModelName),
    lotId: Type.Optional(U64),
    seller: Type.Optional(Address),
    isOpen: Type.Optional(Flag),
  },
  strict,
);
export const SeriesHoursQuerySchema = Type.Object(
  {
    limit: Type.String({
      pattern: "^([1-9]|[1-9][0-9]{1,2}|1000)$",
      default: "744",
      description: "items per page, 1 to 1000",
    }),
    after: Type.Optional(U64),
  },
  strict,
);

export type SeriesName = Static<typeof SeriesNameSchema>;
export type LotRecord = Static<typeof LotRecordSchema>;
export type Hosting = Static<typeof HostingSchema>;
export type ProviderCheck = Static<typeof ProviderCheckSchema>;
export type ProviderState = ProviderCheck["state"];
export type Bid = Static<typeof BidSchema>;
export type Series = Static<typeof SeriesSchema>;
export type SeriesHour = Static<typeof SeriesHourSchema>;
export type SeriesDay = Static<typeof SeriesDaySchema>;
