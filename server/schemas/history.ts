import { Type, type Static } from "typebox";
import { Address, Amount, Count, Hash, PageLimit, U64, UnixTime, oneOf, strict } from "../protocol/schemaTypes.ts";
import type { Json } from "../protocol/eventJson.ts";

// The REST API's data for those who recompute payments, or who compare what contracts owe with the tokens that they
// have.

/**
 * An event. `args` has its arguments by name: integers as decimal strings, structs as objects, enumerations as their
 * index. A lease's `Purchased` also has the `lotId` of that lease. `DebtTermsSet` also has `earlierRates`: the
 * last rates of its indices before the creation, each with `indexId`, `rateE7` and `publishedAt`.
 */
export const HistoryEventSchema = Type.Object(
  {
    eventId: U64,
    block: U64,
    logIndex: Count,
    blockAt: UnixTime,
    transactionHash: Hash,
    contract: oneOf(["facilities", "facility", "classToken", "leases", "referenceRates"]),
    address: Address,
    name: Type.String(),
    args: Type.Unsafe<Record<string, Json>>({ type: "object", additionalProperties: true }),
  },
  strict,
);
export const HistoryQuerySchema = Type.Object({ limit: PageLimit, after: Type.Optional(U64) }, strict);

export type HistoryEvent = Static<typeof HistoryEventSchema>;

export const RESERVE_KINDS = ["facility", "leases", "markets", "vault", "bonds", "disputes", "compute"] as const;
export const RESERVE_PARTS = [
  "escrow",
  "collections",
  "reserve",
  "trapped",
  "payees",
  "holders",
  "deposits",
  "prepaid",
  "uncollected",
  "lendable",
  "held",
  "collateralIncome",
  "cash",
  "redemptions",
  "booked",
  "hours",
  "sellerBonds",
  "bids",
  "kept",
] as const;

/** The amounts that a contract owes according to its own books, in parts, and the settlement tokens that it has. */
export const ReserveSchema = Type.Object(
  {
    kind: oneOf(RESERVE_KINDS),
    address: Address,
    asset: Address,
    assetSymbol: Type.String(),
    assetDecimalCount: Type.Integer({ minimum: 0, maximum: 18 }),
    parts: Type.Array(Type.Object({ part: oneOf(RESERVE_PARTS), assets: Amount }, strict)),
    bookedAssets: Amount,
    balanceAssets: Amount,
  },
  strict,
);
export const ReservesQuerySchema = Type.Object(
  { limit: PageLimit, after: Type.Optional(Type.String({ pattern: "^0x[0-9a-fA-F]{40}(-0x[0-9a-fA-F]{40})?$" })) },
  strict,
);

export type Reserve = Static<typeof ReserveSchema>;
