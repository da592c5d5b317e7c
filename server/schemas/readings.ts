import { Type, type Static } from "typebox";
import { Hash, U64, oneOf, orNull, strict } from "../protocol/schemaTypes.ts";

/**
 * The result for one reading of a batch: accepted, with its hash; or refused, with the problem that it would also have
 * had alone.
 */
export const BatchResultSchema = Type.Object(
  {
    status: Type.Integer({
      description: "status that this reading would have had alone; 429 means: send it again later",
    }),
    outcome: oneOf(["inserted", "duplicate", "equivocation", "refused"]),
    nodeId: Type.Optional(U64),
    epoch: Type.Optional(U64),
    readingHash: Type.Optional(Hash),
    code: Type.Optional(Type.String()),
    detail: Type.Optional(Type.String()),
  },
  strict,
);

/** The results of a batch, in the order of its readings. */
export const BatchResultsSchema = Type.Object({ results: Type.Array(BatchResultSchema) }, strict);

/** Whether an oracle takes sealed readings, or why not. */
export const SealingSchema = Type.Object(
  {
    isAccepted: Type.Boolean(),
    reason: orNull(Type.String()),
    hasOracle: Type.Optional(
      Type.Boolean({
        description:
          "false if this server takes no readings at all, so that the answer says nothing about the oracles; otherwise absent",
      }),
    ),
  },
  strict,
);

export type BatchResult = Static<typeof BatchResultSchema>;
