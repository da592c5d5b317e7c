import { Type, type Static } from "typebox";
import { INVESTOR_CATEGORIES } from "../protocol/deal.ts";
import {
  Address,
  CountryCode,
  PageLimit,
  Signature,
  U64,
  UnixTime,
  oneOf,
  orNull,
  strict,
  queryChoice,
} from "../protocol/schemaTypes.ts";

// The way to a credential: a holder asks a KYC provider, the provider signs or declines, and anyone presents it.

/** The categories that a credential can state. */
export const HOLDER_CATEGORIES = ["Retail", "Professional", "Institutional"] as const;
export const REQUEST_STATES = ["Requested", "Declined", "Signed", "Presented"] as const;
export const MAX_NOTE_LENGTH = 300;

const Category = oneOf(HOLDER_CATEGORIES);
const Note = Type.String({ minLength: 1, maxLength: MAX_NOTE_LENGTH });

/** What a provider signs, and `Gate.present` takes. */
export const CredentialSchema = Type.Object(
  {
    holder: Address,
    provider: Address,
    country: CountryCode,
    category: Category,
    issuedAt: UnixTime,
    expiresAt: UnixTime,
  },
  strict,
);

export const CredentialRequestSchema = Type.Object(
  {
    requestId: U64,
    state: oneOf(REQUEST_STATES),
    holder: Address,
    provider: Address,
    /** How the provider can reach the holder. It is deleted with the provider's answer. */
    contact: orNull(Type.String()),
    country: CountryCode,
    category: Category,
    requestedAt: UnixTime,
    credential: orNull(CredentialSchema),
    signature: orNull(Signature),
    declinedFor: orNull(Type.String()),
  },
  strict,
);

/** Who gives credentials, and which ones the gate takes. */
export const GateSchema = Type.Object(
  { providers: Type.Array(Address), minCategory: oneOf(INVESTOR_CATEGORIES) },
  strict,
);

/** Whether an account may receive shares, by which credential, and what it has asked for. */
export const PermissionSchema = Type.Object(
  {
    mayReceive: Type.Boolean(),
    isFrozen: Type.Boolean(),
    /** The last credential that was presented; `expiresAt` is 0 if it was revoked. */
    presented: orNull(Type.Object({ provider: Address, expiresAt: UnixTime }, strict)),
    requests: Type.Array(CredentialRequestSchema),
  },
  strict,
);

export const NewRequestSchema = Type.Object(
  { provider: Address, contact: Note, country: CountryCode, category: Category },
  strict,
);
export const SignedCredentialSchema = Type.Object({ credential: CredentialSchema, signature: Signature }, strict);
export const DeclineSchema = Type.Object({ holder: Address, reason: Note }, strict);
export const RequestsQuerySchema = Type.Object(
  { limit: PageLimit, before: Type.Optional(U64), state: Type.Optional(queryChoice(REQUEST_STATES)) },
  strict,
);

export type Credential = Static<typeof CredentialSchema>;
export type CredentialRequest = Static<typeof CredentialRequestSchema>;
export type GateFacts = Static<typeof GateSchema>;
export type Permission = Static<typeof PermissionSchema>;
export type NewRequest = Static<typeof NewRequestSchema>;
export type SignedCredential = Static<typeof SignedCredentialSchema>;
export type HolderCategory = Credential["category"];
