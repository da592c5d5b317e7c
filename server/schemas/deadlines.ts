import { Type, type Static } from "typebox";
import { AUTHORITY_ROLES, OWN_ROLES } from "../protocol/roles.ts";
import {
  Address,
  Flag,
  oneOf,
  orNull,
  PageLimit,
  queryChoice,
  strict,
  U64,
  UnixTime,
} from "../protocol/schemaTypes.ts";

// The list of deadlines (docs/guide/running/notices.md).

export const DEADLINE_KINDS = [
  "InvoiceDue",
  "LeaseDefault",
  "LeaseEnding",
  "HandOver",
  "RatingExpiring",
  "RatingMissing",
  "CurveExpiring",
  "CurveMissing",
  "IndexStale",
  "FixingDue",
  "OracleSetExpiring",
  "ProposalReady",
  "ProposalLapsed",
  "EvidenceExpiring",
  "Dispute",
  "BondUnlocked",
  "RaiseEnding",
  "FundingEnding",
  "PaymentDate",
  "PaymentStuck",
  "CurePeriod",
  "LowDscr",
  "PaymentMissed",
  "StandstillEnding",
  "CallDate",
  "AnticipatedRepayment",
  "Maturity",
  "CredentialExpiring",
  "CredentialRequests",
  "RentStalled",
  "OracleSilence",
  "TelemetryHalted",
  "FaultSearch",
  "LotRelease",
  "PauseBorrowing",
  "LoanHeld",
  "IncomeUnswept",
  "OracleBondShort",
  "ListedLeaseEnd",
  "Acceleration",
  "AuctionEnding",
  "Casualty",
  "CallScheduled",
  "CallToCancel",
] as const;

export const DEADLINE_ROLES = [...OWN_ROLES, "investor", "provider", "anyone", ...AUTHORITY_ROLES] as const;

/** The roles that a list can be asked for. `staff` means all offices except the auditor. */
export const ROLE_FILTERS = ["staff", ...DEADLINE_ROLES] as const;

const text = (description: string) => Type.Object({ en: Type.String(), ja: Type.String() }, { ...strict, description });
const time = (description: string) => Type.String({ ...UnixTime, description });

export const DeadlineSchema = Type.Object(
  {
    deadlineId: Type.String({ description: "stays the same when the date moves" }),
    kind: oneOf(DEADLINE_KINDS),
    severity: Type.Union([oneOf(["critical", "warning", "notice"]), Type.Null()], {
      description: "null until its first reminder",
    }),
    actByAt: time("`dueAt` less the delay of the office that must act; for an invoice, its due date"),
    dueAt: time("when the consequence follows"),
    isOverdue: Type.Boolean({ description: "whether `actByAt` has passed; never for a choice" }),
    isChoice: Type.Boolean({ description: "whether doing nothing is a normal decision, as with an option to renew" }),
    remindersAt: Type.Array(UnixTime, { description: "the times at which the severity rises" }),
    role: oneOf(DEADLINE_ROLES),
    accounts: Type.Array(Address, { description: "who must act; empty if anyone can, or if the office is vacant" }),
    parties: Type.Array(Address, { description: "other accounts that it concerns" }),
    facilities: Type.Array(Address),
    lotId: orNull(U64),
    leaseId: orNull(U64),
    target: orNull(Type.String({ description: "the lessee, model, index, invoice, dispute or proposal" })),
    what: text("what to do"),
    otherwise: text("what happens otherwise"),
    command: orNull(
      Type.Array(Type.String(), { description: "the arguments of `rackbond`, without key, node and deployment" }),
    ),
    blanks: Type.Array(Type.String(), { description: "the arguments that a person must replace, such as FILE" }),
    page: Type.String({ description: "the portal's page, relative to its address" }),
  },
  strict,
);

const FILTERS = {
  account: Type.Optional(Type.String({ ...Address, description: "one of `accounts` or `parties`" })),
  role: Type.Optional(queryChoice(ROLE_FILTERS)),
  facility: Type.Optional(Address),
  kind: Type.Optional(queryChoice(DEADLINE_KINDS)),
  isNear: Type.Optional(Flag),
};

export const DeadlinesQuerySchema = Type.Object({ limit: PageLimit, after: Type.Optional(U64), ...FILTERS }, strict);
export const DeadlineFeedQuerySchema = Type.Object(
  { ...FILTERS, language: Type.Optional(queryChoice(["en", "ja"])) },
  strict,
);

export type Deadline = Static<typeof DeadlineSchema>;
export type DeadlineFeedQuery = Static<typeof DeadlineFeedQuerySchema>;
export type RoleFilter = (typeof ROLE_FILTERS)[number];

export function isOfRole({ role }: Pick<Deadline, "role">, filter: RoleFilter): boolean {
  return filter === "staff" ? role !== "auditor" && AUTHORITY_ROLES.some((one) => one === role) : role === filter;
}
