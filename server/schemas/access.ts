import { Type, type Static } from "typebox";
import {
  Address,
  Count,
  Flag,
  Hash,
  PageLimit,
  U64,
  UnixTime,
  oneOf,
  orNull,
  strict,
} from "../protocol/schemaTypes.ts";

import { OPINIONS } from "../protocol/auditStatement.ts";

// The REST API's answers about roles and permissions, and about auditors' statements.

const MemberSchema = Type.Object(
  {
    account: Address,
    name: orNull(Type.String({ description: "name of the contract, if the account is a contract of this system" })),
    delaySec: Count,
    sinceAt: UnixTime,
  },
  strict,
);

/** One restricted function of one contract: who may call it, and after which delay. */
export const AccessSchema = Type.Object(
  {
    contract: Type.String({ description: "type of the contract" }),
    target: Address,
    signature: Type.String({ description: "signature of the function" }),
    selector: Type.String({ pattern: "^0x[0-9a-f]{8}$" }),
    roleId: U64,
    role: Type.String(),
    isTargetClosed: Type.Boolean({ description: "true if nobody may call the contract's restricted functions" }),
    members: Type.Array(MemberSchema),
  },
  strict,
);
export const AccessQuerySchema = Type.Object(
  {
    limit: PageLimit,
    after: Type.Optional(U64),
    target: Type.Optional(Address),
    role: Type.Optional(Type.String({ pattern: "^[0-9A-Za-z_ ]{1,32}$" })),
    account: Type.Optional(Address),
  },
  strict,
);

export const RoleSchema = Type.Object(
  {
    roleId: U64,
    role: Type.String(),
    adminRoleId: U64,
    guardianRoleId: U64,
    grantDelaySec: Count,
    functionCount: Count,
    members: Type.Array(MemberSchema),
  },
  strict,
);
export const RolesQuerySchema = Type.Object({ limit: PageLimit, after: Type.Optional(U64) }, strict);

/** A call that its caller scheduled, and its state. */
export const OperationSchema = Type.Object(
  {
    eventId: U64,
    operationId: Hash,
    state: oneOf(["Waiting", "Ready", "Expired", "Executed", "Cancelled"]),
    caller: Address,
    target: Address,
    contract: orNull(Type.String()),
    signature: orNull(Type.String()),
    callData: Type.String({
      pattern: "^0x[0-9a-f]*$",
      description: "a call of the security agent is cut after two words, because a facility ignores further bytes",
    }),
    scheduledAt: UnixTime,
    readyAt: UnixTime,
    expiresAt: UnixTime,
  },
  strict,
);
/** A page of events by eventId, the newest first. */
export const EventsQuerySchema = Type.Object({ limit: PageLimit, before: Type.Optional(U64) }, strict);

export const OperationsQuerySchema = Type.Object(
  {
    ...EventsQuerySchema.properties,
    isOfAgent: Type.Optional({ ...Flag, description: "whether it is `offerLot`, `accelerate` or `releaseLost`" }),
  },
  strict,
);

/** An auditor's statement about some hours of a contract's history. */
export const StatementSchema = Type.Object(
  {
    eventId: U64,
    statementHash: Hash,
    auditor: Address,
    subject: Address,
    subjectName: orNull(Type.String()),
    fromEpoch: U64,
    toEpoch: U64,
    headHash: Hash,
    isHeadOnChain: Type.Boolean({ description: "true if headHash is the chain's report for the last of these hours" }),
    findingsHash: Hash,
    opinion: oneOf(OPINIONS),
    signedAt: UnixTime,
    recordedAt: UnixTime,
    withdrawnAt: orNull(UnixTime),
    reasonHash: orNull(Hash),
    transactionHash: Hash,
    findings: orNull(Type.String({ description: "the text that has findingsHash, if it was handed to this server" })),
  },
  strict,
);
export const StatementsQuerySchema = Type.Object(
  {
    limit: PageLimit,
    before: Type.Optional(U64),
    auditor: Type.Optional(Address),
    subject: Type.Optional(Address),
  },
  strict,
);

export type Access = Static<typeof AccessSchema>;
export type Role = Static<typeof RoleSchema>;
export type Operation = Static<typeof OperationSchema>;
export type Statement = Static<typeof StatementSchema>;
