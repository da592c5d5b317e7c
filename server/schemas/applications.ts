import { Type, type Static } from "typebox";
import { Address, Flag, PageLimit, U64, UnixTime, orNull, queryChoice, strict } from "../protocol/schemaTypes.ts";

// A sponsor's application for a facility: its deal file, and the accounts that the file does not name.

export const MAX_DEAL_LENGTH = 65_536;
export const MAX_REASON_LENGTH = 500;
/** The edition of the rules by which a deal file is read. It rises when the same file gives another deal. */
export const DEAL_RULES = 4;
const LISTED = { maxItems: 100 };

export const NewApplicationSchema = Type.Object(
  {
    deal: Type.String({ maxLength: MAX_DEAL_LENGTH, description: "the text of the deal file" }),
    asset: Address,
    operator: Address,
    lessees: Type.Array(Address, { ...LISTED, description: "one for each lease of the deal" }),
    payees: Type.Array(Address, { ...LISTED, description: "one for each fee of the deal" }),
  },
  strict,
);

export const ApplicationLotsSchema = Type.Object({ lotIds: Type.Array(U64, { ...LISTED, uniqueItems: true }) }, strict);
export const ClosingSchema = Type.Object(
  { reason: Type.String({ minLength: 1, maxLength: MAX_REASON_LENGTH }) },
  strict,
);

export const ApplicationHeadSchema = Type.Object(
  {
    applicationId: U64,
    title: Type.String(),
    sponsor: Address,
    operator: Address,
    submittedAt: UnixTime,
    lotIds: Type.Array(U64, { description: "one for each lot of the deal; empty until the operator names them" }),
    /** Who withdrew or declined it, and why. */
    closing: orNull(Type.Object({ by: Address, ...ClosingSchema.properties }, strict)),
    facility: orNull(Address),
  },
  strict,
);

export const ApplicationSchema = Type.Object(
  {
    ...ApplicationHeadSchema.properties,
    ...NewApplicationSchema.properties,
    dealRules: Type.Optional(
      Type.Integer({
        description: "the edition of the rules by which the file is read; absent for those of version 0.3.0",
      }),
    ),
  },
  strict,
);
export const ApplicationsQuerySchema = Type.Object(
  {
    limit: PageLimit,
    before: Type.Optional(U64),
    state: Type.Optional(queryChoice(["Open", "Closed", "Created"])),
    lotId: Type.Optional(U64),
    sponsorHasFacility: Type.Optional(Flag),
    isReversed: Type.Optional(Flag),
  },
  strict,
);
export const ApplicationParamsSchema = Type.Object({ applicationId: U64 }, strict);

export type NewApplication = Static<typeof NewApplicationSchema>;
export type ApplicationHead = Static<typeof ApplicationHeadSchema>;
export type Application = Static<typeof ApplicationSchema>;
export type ApplicationsQuery = Partial<Static<typeof ApplicationsQuerySchema>>;
