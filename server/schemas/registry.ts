import { Type, type Static } from "typebox";
import {
  Address,
  Amount,
  Count,
  CountryCode,
  Flag,
  Hash,
  PageLimit,
  U64,
  UnixTime,
  Wad,
  oneOf,
  orNull,
  strict,
  queryChoice,
  unknownOf,
} from "../protocol/schemaTypes.ts";

// The REST API's answers about sites, nodes, models, identities, bonds, disputes and alerts.

export const SiteSchema = Type.Object(
  {
    siteId: U64,
    operator: Address,
    country: CountryCode,
    gridZone: Type.String(),
    registeredAt: UnixTime,
    nodeCount: Count,
    lotCount: Count,
    gpuCount: U64,
  },
  strict,
);
const OfCountedSites = Type.Optional({
  ...queryChoice(["true"]),
  description: "leaves out the sites that never had an attested lot",
});
export const SitesQuerySchema = Type.Object(
  { limit: PageLimit, after: Type.Optional(U64), operator: Type.Optional(Address), isCounted: OfCountedSites },
  strict,
);

/**
 * A node, and its newest reading on this server. `isMissing`: it sent no reading for the newest hour that was reported.
 * `isSilent` says the same, and includes the nodes of lots that are in no report, such as new ones. A server without
 * an oracle knows only the readings that were published. The filter `isUnknown` selects the nodes whose `isSilent` is
 * among the unknown fields.
 */
export const NodeSchema = Type.Object(
  {
    nodeId: U64,
    siteId: U64,
    operator: Address,
    publicX: Hash,
    publicY: Hash,
    nodeKeyHash: Hash,
    isRevoked: Type.Boolean(),
    registeredAt: UnixTime,
    lotId: orNull(U64),
    deviceCount: Count,
    lastEpoch: orNull(U64),
    lastReceivedAt: orNull(UnixTime),
    isMissing: Type.Boolean(),
    isSilent: Type.Boolean(),
    unknownFields: unknownOf(["lastEpoch", "lastReceivedAt", "isMissing", "isSilent"]),
  },
  strict,
);
export const NodesQuerySchema = Type.Object(
  {
    limit: PageLimit,
    after: Type.Optional(U64),
    operator: Type.Optional(Address),
    siteId: Type.Optional(U64),
    lotId: Type.Optional(U64),
    isMissing: Type.Optional(Flag),
    isSilent: Type.Optional(Flag),
    isUnknown: Type.Optional(Flag),
    isCounted: OfCountedSites,
  },
  strict,
);

/** A GPU model with its attested lots, and the newest rate that was fixed for an hour of it. */
export const ModelSchema = Type.Object(
  {
    modelId: Hash,
    name: Type.String(),
    tdpW: Count,
    lotCount: Count,
    gpuCount: U64,
    rateWad: orNull(Wad),
    rateDayAt: orNull(UnixTime),
    isIndexLive: Type.Boolean({ description: "one of the last five days is fixed, and enough publishers are listed" }),
    followsIndex: Type.Boolean({ description: "false if the model has no curve, or its curve ignores the index" }),
  },
  strict,
);
export const ModelsQuerySchema = Type.Object({ limit: PageLimit, after: Type.Optional(Hash) }, strict);

/** A page of lots by id. It can be limited to one operator, site, model or facility, or to frozen lots. */
export const LotsQuerySchema = Type.Object(
  {
    limit: PageLimit,
    after: Type.Optional(U64),
    operator: Type.Optional(Address),
    siteId: Type.Optional(U64),
    modelId: Type.Optional(Hash),
    facility: Type.Optional(Address),
    offeredTo: Type.Optional(
      Type.String({ ...Address, description: "only lots whose lien is offered to this facility" }),
    ),
    isFrozen: Type.Optional(Flag),
    isRetired: Type.Optional(Flag),
    isCounted: Type.Optional({
      ...Flag,
      description: "whether it counts in totals: an auditor has attested it once, or it is at a site of `operator`",
    }),
    evidenceClass: Type.Optional(
      Type.String({ pattern: "^[0-4]$", description: "only lots with at least this evidence class" }),
    ),
  },
  strict,
);

export const IDENTITY_STATES = ["Live", "Swapped", "Retired"] as const;

/** A board in a lot. `registeredName` is the name that the identity root commits to, and `anchor` is its anchor. */
const PlaceFields = {
  lotId: U64,
  deviceIndex: Count,
  nodeKeyHash: Hash,
  nodeId: orNull(U64),
  identityRoot: Hash,
  state: oneOf(IDENTITY_STATES),
  fromAt: UnixTime,
  untilAt: orNull(UnixTime),
  operator: Address,
  evidenceClass: Type.Integer({ minimum: 0, maximum: 4 }),
  isFrozen: Type.Boolean(),
  lienHolder: orNull(Address),
  anchor: Hash,
  registeredName: Type.String(),
  uuid: orNull(Type.String()),
  serial: orNull(Type.String()),
  ueid: orNull(Type.String()),
};

/**
 * The lots that an identity anchor is or was in, with the proven duplicates and the liens of these lots. `claims` are the
 * lots that have the board under another name, by the word of an operator.
 */
export const IdentitySearchSchema = Type.Object(
  {
    anchor: Hash,
    places: Type.Array(Type.Object(PlaceFields, strict)),
    claims: Type.Array(
      Type.Object(
        {
          ...PlaceFields,
          sharedAnchor: Type.String({ ...Hash, description: "anchor of the name that links this board to the search" }),
          saidByLotIds: Type.Array(U64, {
            description: "lots whose operators published the names that make this the same board",
          }),
        },
        strict,
      ),
      {
        description:
          "boards that are the searched one only by the names that operators published. The chain cannot prove this, and it may be false",
      },
    ),
    duplicates: Type.Array(
      Type.Object(
        {
          lotId: U64,
          injuredLotId: U64,
          provenAt: UnixTime,
          bountyTo: Address,
          lienHolder: Address,
          transactionHash: Hash,
          anchor: Hash,
        },
        strict,
      ),
    ),
    liens: Type.Array(
      Type.Object(
        {
          lotId: U64,
          event: oneOf(["Offered", "Taken", "Released", "Passed"]),
          account: Address,
          at: UnixTime,
          transactionHash: Hash,
        },
        strict,
      ),
    ),
    omittedLienCount: Type.Optional(
      Type.Integer({ minimum: 1, description: "older events that liens lacks; it has ten of each kind for each lot" }),
    ),
    unknownRoots: Type.Array(Hash, {
      description:
        "lots whose devices could not be searched, because their identities are not published here, or not indexed yet, or too many lots that were never attested have this device; by identity root",
    }),
    unnamedRoots: Type.Array(Hash, {
      description:
        "lots that were searched only by the names under which boards are registered, because their other names are not published here; by identity root",
    }),
  },
  strict,
);
export const AnchorParamsSchema = Type.Object({ anchor: Hash }, strict);

/** The bond of a lot's operator or of an oracle. */
export const BondSchema = Type.Object(
  {
    bondId: Hash,
    kind: oneOf(["lot", "oracle"]),
    lotId: orNull(U64),
    operator: orNull(Address),
    signer: orNull(Address),
    assets: Amount,
    unbondingAssets: Amount,
    requiredAssets: Amount,
    isMet: Type.Boolean(),
    coverAssets: Type.Optional(
      Type.String({
        ...Amount,
        description:
          "sum of the covers that have not expired, whomever they pay. Only a lot of a deployment of 0.10.0 or earlier that had a cover or an unmet loss has this, `unmetAssets` and `covers`",
      }),
    ),
    slashedAssets: Amount,
    unmetAssets: Type.Optional(
      Type.String({ ...Amount, description: "losses that neither the bond nor the covers have paid yet" }),
    ),
    covers: Type.Optional(
      Type.Array(
        Type.Object({ coverIndex: U64, assets: Amount, expiresAt: UnixTime, creditor: orNull(Address) }, strict),
        {
          description:
            "the 100 largest of these covers. Each pays only its creditor; with the zero address, only a party that a ruling finds injured. On contracts of version 0.1.0 the creditor is null, and the lien's holder is paid",
        },
      ),
    ),
  },
  strict,
);
export const BondsQuerySchema = Type.Object(
  {
    limit: PageLimit,
    after: Type.Optional(Hash),
    operator: Type.Optional(Address),
    lotId: Type.Optional(U64),
    kind: Type.Optional(queryChoice(["lot", "oracle"])),
    facility: Type.Optional(
      Type.String({ ...Address, description: "only the present bonds of the lots that this facility lists or holds" }),
    ),
    isMet: Type.Optional(Flag),
    isCounted: Type.Optional({
      ...queryChoice(["true"]),
      description: "leaves out the empty bonds of lots that count in no total, as in /v1/lots",
    }),
  },
  strict,
);

export const DISPUTE_STATES = ["Open", "Answered", "DisputerWon", "OperatorWon", "Undecided"] as const;

export const DisputeSchema = Type.Object(
  {
    disputeId: U64,
    lotId: U64,
    epoch: U64,
    state: oneOf(DISPUTE_STATES),
    disputer: Address,
    operator: Address,
    evidenceHash: Hash,
    answerHash: orNull(Hash),
    disputedAt: UnixTime,
    deadlineAt: orNull(UnixTime),
    isDue: Type.Boolean({ description: "true if the deadline is over; anyone can then close the dispute" }),
    winner: orNull(Address),
    loserAssets: Amount,
    transactionHash: Hash,
  },
  strict,
);
export const DisputesQuerySchema = Type.Object(
  {
    limit: PageLimit,
    before: Type.Optional(U64),
    lotId: Type.Optional(U64),
    operator: Type.Optional(Address),
    state: Type.Optional(queryChoice(["open", "all"])),
  },
  strict,
);

export const ALERT_KINDS = [
  "Duplicate",
  "Frozen",
  "Dispute",
  "MissingNode",
  "BondShort",
  "EvidenceExpiring",
  "Halted",
] as const;

/** Something that needs attention now. The most severe alerts come first, then the newest. */
export const AlertSchema = Type.Object(
  {
    alertId: Type.String({ description: "stays the same as long as the cause does" }),
    kind: oneOf(ALERT_KINDS),
    severity: oneOf(["critical", "warning", "notice"]),
    sinceAt: orNull(UnixTime),
    deadlineAt: orNull(UnixTime),
    operator: orNull(Address),
    lotId: orNull(U64),
    nodeId: orNull(U64),
    disputeId: orNull(U64),
    epoch: orNull(U64),
    assets: orNull(Amount),
    level: orNull(Count),
  },
  strict,
);
export const AlertsQuerySchema = Type.Object(
  {
    limit: PageLimit,
    after: Type.Optional(U64),
    operator: Type.Optional(Address),
    kind: Type.Optional(queryChoice(ALERT_KINDS)),
  },
  strict,
);

export type Site = Static<typeof SiteSchema>;
export type NodeRecord = Static<typeof NodeSchema>;
export type Model = Static<typeof ModelSchema>;
export type IdentitySearch = Static<typeof IdentitySearchSchema>;
export type Bond = Static<typeof BondSchema>;
export type Dispute = Static<typeof DisputeSchema>;
export type Alert = Static<typeof AlertSchema>;
