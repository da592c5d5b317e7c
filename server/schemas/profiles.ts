import { Type, type Static } from "typebox";
import { Address, orNull, PageLimit, strict, UnixTime } from "../protocol/schemaTypes.ts";

// The REST API's answers about the names that accounts give themselves.

export const ProfilesQuerySchema = Type.Object(
  {
    limit: PageLimit,
    after: Type.Optional(Address),
    accounts: Type.Optional(
      Type.String({
        pattern: "^0x[0-9a-fA-F]{40}(,0x[0-9a-fA-F]{40}){0,49}$",
        description: "only these accounts: up to 50, with commas between them",
      }),
    ),
  },
  strict,
);

export const ProfileSchema = Type.Object(
  {
    account: Address,
    name: Type.String({
      description: "declared by the account itself and checked by nobody; show it with the address",
    }),
    website: orNull(Type.String()),
    setAt: UnixTime,
  },
  strict,
);

export type Profile = Static<typeof ProfileSchema>;
