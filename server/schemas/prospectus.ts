import { Type, type Static, type TSchema } from "typebox";
import { Address, Amount, CountryCode, Hash, oneOf, Signature, UnixTime, strict } from "../protocol/schemaTypes.ts";
import { LotBudgetSchema } from "./energy.ts";

// What a sponsor says about its facility. The target and the terms are not in it, because the chain has them.

export const MAX_VERSION_COUNT = 50;
export const MAX_ROW_COUNT = 20;
export const MAX_SUMMARY_LENGTH = 1_000;
export const MAX_TITLE_LENGTH = 100;
export const MAX_TIE_COUNT = 6;
export const MAX_TIE_NOTE_LENGTH = 200;
/** Where a reader gets a document. It is ASCII without a user name, so a link shows the host that it leads to. */
export const DOCUMENT_URL = /^https:\/\/[A-Za-z0-9.:-]{1,100}([/?#][!-~]{0,400})?$/;

const textUpTo = (maxLength: number) => Type.String({ minLength: 1, maxLength });
const rowsOf = <T extends Record<string, TSchema>>(fields: T, minItems: number) =>
  Type.Array(Type.Object(fields, strict), { minItems, maxItems: MAX_ROW_COUNT });

export const TIE_KINDS = ["investment", "stake", "guarantee", "offtake"] as const;

const VendorTieSchema = Type.Object(
  {
    vendor: textUpTo(MAX_TITLE_LENGTH),
    kind: oneOf(TIE_KINDS),
    assets: Type.Optional(
      Type.String({ pattern: "^[1-9][0-9]{0,59}$", description: "in base units; absent if it is not disclosed" }),
    ),
    note: Type.Optional(textUpTo(MAX_TIE_NOTE_LENGTH)),
  },
  {
    ...strict,
    description:
      "a vendor of the hardware invests in the deal, has a stake in a lessee or the operator, guarantees the resale, or rents capacity back",
  },
);

const AcceptedRisksSchema = Type.Array(Type.Object({ en: textUpTo(600), ja: textUpTo(600) }, strict), {
  maxItems: 2,
  description: "what the prospectus states first: the gap of a loan, or the yield to worst of low call prices",
});

export const ProspectusSchema = Type.Object(
  {
    version: Type.Integer({ minimum: 1, maximum: MAX_VERSION_COUNT, description: "one more than the last one" }),
    acceptedRisks: Type.Optional(AcceptedRisksSchema),
    summary: textUpTo(MAX_SUMMARY_LENGTH),
    gpus: rowsOf(
      { model: textUpTo(80), gpuCount: Type.Integer({ minimum: 1, maximum: 10_000_000 }), country: CountryCode },
      1,
    ),
    uses: rowsOf({ purpose: textUpTo(200), assets: Amount }, 1),
    risks: rowsOf({ title: textUpTo(100), text: textUpTo(600) }, 1),
    dates: rowsOf({ what: textUpTo(200), at: Type.String({ ...UnixTime, pattern: "^(0|[1-9][0-9]{0,9})$" }) }, 0),
    documents: Type.Optional(
      rowsOf(
        { title: textUpTo(MAX_TITLE_LENGTH), url: Type.String({ pattern: `^$|${DOCUMENT_URL.source}` }), hash: Hash },
        0,
      ),
    ),
    budgets: Type.Optional(Type.Array(LotBudgetSchema, { maxItems: 100 })),
    vendorTies: Type.Optional(Type.Array(VendorTieSchema, { maxItems: MAX_TIE_COUNT })),
  },
  strict,
);

export const SignedProspectusSchema = Type.Object({ prospectus: ProspectusSchema, signature: Signature }, strict);

export const PublishedProspectusSchema = Type.Object(
  {
    ...SignedProspectusSchema.properties,
    sponsor: Address,
    /** The EIP-712 digest that the sponsor signed. */
    digest: Hash,
    receivedAt: UnixTime,
  },
  strict,
);

export const ProspectusVersionsSchema = Type.Object(
  {
    versions: Type.Array(PublishedProspectusSchema),
    /** Absent if there are none. They are known before the first version. */
    acceptedRisks: Type.Optional(AcceptedRisksSchema),
  },
  strict,
);

export type ProspectusVersions = Static<typeof ProspectusVersionsSchema>;
export type Prospectus = Static<typeof ProspectusSchema>;
export type AcceptedRisk = Static<typeof AcceptedRisksSchema>[number];
export type LegalDocument = NonNullable<Prospectus["documents"]>[number];
export type VendorTie = Static<typeof VendorTieSchema>;
export type SignedProspectus = Static<typeof SignedProspectusSchema>;
export type PublishedProspectus = Static<typeof PublishedProspectusSchema>;
