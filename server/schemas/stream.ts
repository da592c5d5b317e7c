import { Type, type Static } from "typebox";
import { Hash, U64, oneOf, strict } from "../protocol/schemaTypes.ts";

/** The kinds of events that `GET /v1/stream` sends. */
export const STREAM_KINDS = ["head", "epoch", "payment", "facility", "lease", "dispute", "order"] as const;

export type StreamKind = (typeof STREAM_KINDS)[number];

/** An event on the chain: its name, its contract, and the ids in it. */
export const HappeningSchema = Type.Object(
  {
    kind: oneOf(STREAM_KINDS),
    blockNumber: U64,
    blockHash: Hash,
    logIndex: Type.Integer({ minimum: 0 }),
    name: Type.String({ description: "name of the contract's event" }),
    address: Type.String({ description: "address of the contract" }),
    ids: Type.Record(Type.String(), Type.String(), {
      description: "ids in the event, such as leaseId, epoch or orderHash",
    }),
  },
  strict,
);

export type Happening = Static<typeof HappeningSchema>;
