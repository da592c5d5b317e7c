import { Type, type Static } from "typebox";
import {
  Address,
  Amount,
  Bps,
  Count,
  Flag,
  oneOf,
  orNull,
  PageLimit,
  strict,
  queryChoice,
  U64,
  UnixTime,
} from "../protocol/schemaTypes.ts";

// Power programmes, their events, and the lots that are committed to them (docs/rules/power.md).

/** In the order of the contract's `ProgrammeKind`. */
export const PROGRAMME_KINDS = ["DemandResponse", "EnergySale", "Mining"] as const;
export type ProgrammeKind = (typeof PROGRAMME_KINDS)[number];
export const POWER_EVENT_STATES = ["Open", "Closed", "Running", "Over"] as const;
export const COMMITMENT_STATES = ["Committed", "Settled", "Lapsed", "Withdrawn"] as const;

const Name = Type.String({ description: "chosen by the payer, and checked by nobody" });

export const ProgrammeSchema = Type.Object(
  {
    programmeId: U64,
    name: Name,
    siteId: U64,
    payer: Address,
    kind: oneOf(PROGRAMME_KINDS),
    isJoined: Type.Boolean(),
    mwhCapAssets: Amount,
    minEvidenceClass: Count,
    toleranceBps: Bps,
    utcOffsetSec: Type.Integer({ minimum: -50_400, maximum: 50_400 }),
    eventCount: Count,
    paidAssets: Amount,
  },
  strict,
);
export type Programme = Static<typeof ProgrammeSchema>;

export const PowerEventSchema = Type.Object(
  {
    eventId: U64,
    name: Name,
    programmeId: U64,
    siteId: U64,
    kind: oneOf(PROGRAMME_KINDS),
    state: Type.Unsafe<(typeof POWER_EVENT_STATES)[number]>({
      ...oneOf(POWER_EVENT_STATES),
      description: "Closed: it has not begun, but is full, was reclaimed, or the site has left its programme",
    }),
    fromAt: UnixTime,
    untilAt: UnixTime,
    mwhPriceAssets: Amount,
    wantedWh: U64,
    openWh: U64,
    escrowAssets: Amount,
    reclaimableAssets: Amount,
    paidAssets: Amount,
    reclaimedAssets: Amount,
  },
  strict,
);
export type PowerEvent = Static<typeof PowerEventSchema>;

/** A lot in an event. Its figures from `sameDayWh` on are null until it is settled, and mining has no baselines. */
export const CommitmentSchema = Type.Object(
  {
    commitmentId: U64,
    eventId: U64,
    programmeId: U64,
    siteId: U64,
    lotId: U64,
    kind: oneOf(PROGRAMME_KINDS),
    state: oneOf(COMMITMENT_STATES),
    fromAt: UnixTime,
    untilAt: UnixTime,
    mwhPriceAssets: Amount,
    offeredWh: U64,
    freeGpuCount: orNull(Count),
    sameDayWh: orNull(U64),
    likeDaysWh: orNull(U64),
    likeDayCount: orNull(Count),
    isFlagged: orNull(Type.Boolean({ description: "the baselines differ by more than the programme's tolerance" })),
    usedWh: orNull(U64),
    deliveredWh: orNull(U64),
    paidWh: orNull(U64),
    paidAssets: orNull(Amount),
  },
  strict,
);
export type Commitment = Static<typeof CommitmentSchema>;

/** The hours for which a lessee still lets its lot be committed. */
export const AllowanceSchema = Type.Object({ leaseId: U64, hourCount: Count }, strict);
export type Allowance = Static<typeof AllowanceSchema>;

const id = Type.Optional(U64);
/** The operator of the site. */
const operator = Type.Optional(Address);

export const ProgrammesQuerySchema = Type.Object(
  { limit: PageLimit, before: id, site: id, operator, payer: Type.Optional(Address), isJoined: Type.Optional(Flag) },
  strict,
);
export const PowerEventsQuerySchema = Type.Object(
  {
    limit: PageLimit,
    before: id,
    site: id,
    operator,
    programme: id,
    state: Type.Optional(queryChoice(POWER_EVENT_STATES)),
  },
  strict,
);
export const CommitmentsQuerySchema = Type.Object(
  {
    limit: PageLimit,
    before: id,
    site: id,
    operator,
    event: id,
    lot: id,
    state: Type.Optional(queryChoice(COMMITMENT_STATES)),
    isFlagged: Type.Optional(Flag),
  },
  strict,
);
export const AllowancesQuerySchema = Type.Object({ limit: PageLimit, before: id, lease: id }, strict);
