import { Type, type Static } from "typebox";
import { Address, UnixTime, oneOf, orNull, strict } from "../protocol/schemaTypes.ts";
import { ROLE_NAMES } from "../protocol/roles.ts";

// Signing in with Ethereum (ERC-4361): the text to sign, the signature, and the account that is signed in.

const secret = (description: string) => Type.Optional(Type.String({ pattern: "^[0-9A-Za-z_-]{32,128}$", description }));

export const ChallengeRequestSchema = Type.Object(
  {
    address: Address,
    isSlow: Type.Optional(
      Type.Boolean({
        description: "the key is at a custodian, so the challenge lasts seven days, as for a contract account",
      }),
    ),
    secret: secret(
      "a random text that the sign-in must repeat, so that others who see the signed message cannot use it",
    ),
  },
  strict,
);

export const ChallengeSchema = Type.Object(
  {
    message: Type.String({ description: "text to sign with personal_sign (ERC-4361), without any change" }),
    expiresAt: UnixTime,
  },
  strict,
);

export const SignInSchema = Type.Object(
  {
    message: Type.String({ minLength: 1, maxLength: 4096 }),
    signature: Type.String({
      pattern: "^0x([0-9a-fA-F]{2}){0,8192}$",
      description:
        "signature of the account's key, or one that its contract accepts (ERC-1271; ERC-6492 before it is deployed)",
    }),
    secret: secret("the secret that the challenge was requested with, if it had one"),
  },
  strict,
);

/** The account that is signed in, and its current roles on the chain. */
const ViewerSchema = Type.Object(
  { address: Address, roles: Type.Array(oneOf(ROLE_NAMES)), expiresAt: UnixTime },
  strict,
);

export const SessionSchema = Type.Object({ viewer: orNull(ViewerSchema) }, strict);

export type Challenge = Static<typeof ChallengeSchema>;
export type Session = Static<typeof SessionSchema>;
