import { Type, type Static } from "typebox";
import { FACILITY_STATES, OWNERSHIPS } from "../protocol/deal.ts";
import { MAINTENANCE_REASONS } from "../protocol/leasing/maintenance.ts";
import { NO_ROOM } from "../protocol/telemetry/lotList.ts";
import {
  Address,
  Amount,
  Bps,
  Count,
  CountryCode,
  Hash,
  U64,
  UnixTime,
  oneOf,
  orNull,
  strict,
} from "../protocol/schemaTypes.ts";
import { BASES } from "../protocol/telemetry/basis.ts";
import { EfficiencySchema } from "./efficiency.ts";

// The REST API's answers for operators: financing, waiting rent, maintenance, comparisons, and the names of hosts.

// Financing

/** What keeps a facility from drawing on a lot. */
export const DRAW_OBSTACLES = [
  "Retired",
  "Frozen",
  "OtherLien",
  "StillRaising",
  "FundingOver",
  "Paused",
  "NoMoney",
  "Full",
  "WeakEvidence",
  "AllDrawn",
  "HoursIssued",
  "Bought",
  "RentElsewhere",
  "RentInOther",
  "RentTooLow",
  "OptionTooLow",
  "LeaseTooLong",
  "UnpaidTooLong",
  "NotListed",
  "ListedLeaseEnded",
  "ListedLeaseOwes",
  "NotBonded",
  "StaleRate",
] as const;

/** What the contracts allow at a draw, although it breaks a covenant or leaves the lot without value afterwards. */
export const COVENANT_OBSTACLES = [
  "OtherCountry",
  "NeverReported",
  "FewReporting",
  "CoverTooLow",
  "ValueTooLow",
] as const;

/** What keeps a facility from releasing a lot. */
export const RELEASE_OBSTACLES = [
  "NotPaying",
  "SeniorsOwed",
  "ResidualOwed",
  "Leased",
  "HoursUnsettled",
  "Sold",
] as const;

const obstacleOf = <const T extends readonly string[]>(codes: T) =>
  Type.Object(
    {
      code: oneOf(codes),
      found: orNull(Type.String({ ...Amount, description: "the amount, class, time or count that there is" })),
      needed: orNull(Type.String({ ...Amount, description: "the limit that `found` misses" })),
      noRoom: Type.Optional({ ...oneOf(NO_ROOM), description: "only with NeverReported: the lot's `noRoom`" }),
    },
    strict,
  );

/** What one facility would advance on one lot, and how far the two are. */
export const AdvanceSchema = Type.Object(
  {
    facility: Address,
    name: Type.String(),
    state: oneOf(FACILITY_STATES),
    sponsor: Address,
    ownership: orNull(oneOf(OWNERSHIPS)),
    borrower: orNull(Address),
    asset: Address,
    stage: oneOf(["Open", "Offered", "Pledged"]),
    costAssets: Type.String({ ...Amount, description: "the lot's cost in the facility's token, at the newest rate" }),
    advanceBps: Bps,
    limitAssets: Type.String({
      ...Amount,
      description: "the most that may be drawn on the lot: cost × advanceBps, and no more than bookAssets",
    }),
    bookAssets: orNull(
      Type.String({
        ...Amount,
        description: "the lot's book value if it is the limit, less a margin for its fall until the draw",
      }),
    ),
    drawnAssets: Amount,
    escrowAssets: Type.String({ ...Amount, description: "the facility's money that is not drawn yet" }),
    keptAssets: Type.String({ ...Amount, description: "what draws must leave in the escrow, for the reserve" }),
    advanceAssets: Type.String({
      ...Amount,
      description:
        "the rest of the limit, as far as the escrow has it beyond keptAssets; it can be drawn if there is no obstacle",
    }),
    minEvidenceClass: Count,
    obstacles: Type.Array(obstacleOf(DRAW_OBSTACLES)),
    covenantObstacles: Type.Array(obstacleOf(COVENANT_OBSTACLES), {
      description: "why the lot should not be drawn on, although the contracts allow it; empty once it is pledged",
    }),
    allowedCountries: Type.Array(CountryCode, {
      description: "a lot elsewhere can be drawn on, but breaks a covenant; empty if all countries are allowed",
    }),
    releaseObstacles: Type.Array(obstacleOf(RELEASE_OBSTACLES), { description: "empty unless the lot is pledged" }),
  },
  strict,
);

export const FINANCING_EVENTS = ["Offered", "OfferWithdrawn", "Pledged", "Drawn", "Released"] as const;

/** The financing of a lot. */
export const FinancingSchema = Type.Object(
  {
    lotId: U64,
    offeredTo: orNull(Address),
    advances: Type.Array(AdvanceSchema, {
      description: "the facility that has or was offered the lien, then at most 20 that raise money or fund lots",
    }),
    events: Type.Array(
      Type.Object(
        {
          kind: oneOf(FINANCING_EVENTS),
          facility: orNull(Address),
          assets: orNull(Amount),
          at: UnixTime,
          transactionHash: Hash,
        },
        strict,
      ),
      { description: "the newest 100, the newest first" },
    ),
  },
  strict,
);

export const PayeeParamsSchema = Type.Object({ address: Address }, strict);

/** What waits for a payee in the lease contract, in the settlement token. */
export const WaitingRentSchema = Type.Object({ payee: Address, asset: Address, collectableAssets: Amount }, strict);

// Maintenance

/** The announced maintenance of a lease. */
export const MaintenanceSchema = Type.Object(
  {
    leaseId: U64,
    isPossible: Type.Boolean({ description: "false if the deployment has no contract for maintenance" }),
    agreedHourCount: Type.Integer({ minimum: 0, description: "in each year of the lease" }),
    windows: Type.Array(
      Type.Object(
        {
          periodIndex: Count,
          fromAt: UnixTime,
          untilAt: UnixTime,
          reason: oneOf(MAINTENANCE_REASONS),
          announcedAt: UnixTime,
        },
        strict,
      ),
    ),
    excused: Type.Array(Type.Object({ periodIndex: Count, gpuSec: U64 }, strict), {
      description:
        "for each invoiced period with windows: the part of the invoice's curtailedGpuSec that is maintenance",
    }),
  },
  strict,
);

// Comparison

export const ComparisonQuerySchema = Type.Object(
  { dayCount: Type.String({ pattern: "^(1|7|30|90)$", default: "30", description: "1, 7, 30 or 90 days" }) },
  strict,
);

const ComparedLotSchema = Type.Object(
  {
    lotId: U64,
    operator: Address,
    country: CountryCode,
    gpuCount: Count,
    hourCount: Type.Integer({ minimum: 1, description: "hours of the span in which reports named the lot" }),
    unobservedCount: Type.Optional(
      Type.Integer({
        minimum: 0,
        description: "those of these hours that were skipped or have no reading of any GPU; they are no downtime",
      }),
    ),
    basis: Type.Optional(
      Type.Object(
        {
          availabilityBps: oneOf(BASES),
          allocationBps: oneOf(BASES),
          smActiveBps: oneOf(BASES),
          pueE4: oneOf(BASES),
          whPerGpuHour: oneOf(BASES),
        },
        { ...strict, description: "what each figure rests on; one that is absent is given as 0 or null" },
      ),
    ),
    availabilityBps: Bps,
    allocationBps: Bps,
    smActiveBps: Bps,
    pueE4: Count,
    whPerGpuHour: orNull(
      Type.String({
        ...U64,
        description: "site energy for each allocated GPU-hour; a light load takes little, so it is no efficiency",
      }),
    ),
    gpuHourAssets: orNull(
      Type.String({
        ...Amount,
        description:
          "earnings for each installed GPU-hour: the newest invoice that ended in the span or the 31 days before it, and other income in the span",
      }),
    ),
    ...EfficiencySchema.properties,
  },
  strict,
);

/** Lots of one model over the same hours. */
export const ComparisonSchema = Type.Object(
  {
    lotId: U64,
    modelName: Type.String(),
    fromEpoch: orNull(U64),
    toEpoch: orNull(U64),
    lots: Type.Array(ComparedLotSchema, { description: "the live lots of the model that reports name, by id" }),
  },
  strict,
);

// Hosts

/** The most hosts in one request. */
export const MAX_HOST_COUNT = 200;

const HostSchema = Type.Object(
  { nodeId: U64, hostname: Type.String({ pattern: "^[0-9a-z]([0-9a-z.-]{0,251}[0-9a-z])?$" }) },
  strict,
);
export const HostsSchema = Type.Object({ hosts: Type.Array(HostSchema, { maxItems: MAX_HOST_COUNT }) }, strict);
export const HostsQuerySchema = Type.Object(
  {
    nodeIds: Type.String({
      pattern: `^[0-9]{1,18}(,[0-9]{1,18}){0,${MAX_HOST_COUNT - 1}}$`,
      description: `at most ${MAX_HOST_COUNT} ids, separated by commas`,
    }),
  },
  strict,
);

export type Advance = Static<typeof AdvanceSchema>;
export type Financing = Static<typeof FinancingSchema>;
export type WaitingRent = Static<typeof WaitingRentSchema>;
export type Maintenance = Static<typeof MaintenanceSchema>;
export type Comparison = Static<typeof ComparisonSchema>;
export type ComparedLot = Static<typeof ComparedLotSchema>;
export type Hosts = Static<typeof HostsSchema>;
export type Host = Static<typeof HostSchema>;

export const WaitingRentQuerySchema = Type.Object(
  {
    asset: Type.Optional(Type.String({ ...Address, description: "token of the rent; default: the settlement token" })),
  },
  strict,
);
