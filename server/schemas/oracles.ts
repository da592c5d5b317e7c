import { Type, type Static } from "typebox";

import { OracleCardSchema } from "../protocol/oracleCards.ts";

const strict = { additionalProperties: false };

/** The oracles' cards as a server has them. */
export const OracleListSchema = Type.Object(
  {
    cards: Type.Union([Type.Array(Type.Object(OracleCardSchema.properties, strict)), Type.Null()], {
      description: "The newest card of each key in the list; null if the server has no list that it can read",
    }),
    reason: Type.Union([Type.String(), Type.Null()], { description: "Why there is no list" }),
  },
  strict,
);

export type OracleList = Static<typeof OracleListSchema>;
