import { Type, type Static } from "typebox";
import {
  Address,
  Amount,
  Count,
  Hash,
  PageLimit,
  Signature,
  U64,
  UnixTime,
  Wad,
  oneOf,
  orNull,
  strict,
  queryChoice,
} from "../protocol/schemaTypes.ts";
import { HeldUntilAt } from "./values.ts";

// The REST API's requests and answers about the exchange and prices.

/** The states of an order, as in `ShareExchange`. */
export const ORDER_STATUSES = [
  "Open",
  "Expired",
  "OtherTaker",
  "FeeAboveLimit",
  "NonceVoid",
  "Cancelled",
  "Filled",
  "BadSignature",
  "NoClass",
  "MakerShort",
  "MayNotTransfer",
  "Repaid",
] as const;

/** An order as its maker signs it. */
export const OrderTermsSchema = Type.Object(
  {
    maker: Address,
    taker: Address,
    shareToken: Address,
    asset: Address,
    isSell: Type.Boolean(),
    shares: Amount,
    assets: Amount,
    maxAccruedAssets: Amount,
    maxFeeBps: Type.Integer({ minimum: 0, maximum: 65_535 }),
    expiresAt: U64,
    nonce: Amount,
    salt: Hash,
  },
  strict,
);

/** A signed order, which its maker sends. */
export const SignedOrderSchema = Type.Object({ order: OrderTermsSchema, signature: Signature }, strict);

/** An order that was received, with its state on the exchange at the block of the answer. `Held` occurs only on contracts from before version 0.3.0. */
export const OrderSchema = Type.Object(
  {
    orderHash: Hash,
    orderId: Type.String({ pattern: "^[0-9]{1,20}$", description: "number of the order, in the order of arrival" }),
    order: OrderTermsSchema,
    signature: Signature,
    facility: orNull(Address),
    classIndex: orNull(Count),
    symbol: Type.String(),
    priceWad: Type.String({
      pattern: "^[0-9]+$",
      description: "assets per share without accrued interest; divide by 10^18",
    }),
    status: oneOf(ORDER_STATUSES),
    filledShares: Amount,
    fillableShares: Amount,
    accruedAssets: Type.String({ ...Amount, description: "interest that has accrued on all shares of the order" }),
    feeBps: Type.Integer({
      minimum: 0,
      maximum: 65_535,
      description: "current fee of the exchange, in hundredths of a percent of the price",
    }),
    receivedAt: UnixTime,
  },
  strict,
);
export const OrderParamsSchema = Type.Object({ orderHash: Hash }, strict);
/**
 * A page of orders, the newest first. Without `status=all` it has only orders that can be filled, so it may be short
 * although there is a next page.
 */
export const OrdersQuerySchema = Type.Object(
  {
    limit: PageLimit,
    before: Type.Optional(U64),
    shareToken: Type.Optional(Address),
    maker: Type.Optional(Address),
    side: Type.Optional(queryChoice(["sell", "buy"])),
    status: Type.Optional(queryChoice(["open", "all"])),
  },
  strict,
);

/**
 * A trade: one order that was filled, or two that were matched. Only the parties themselves and auditors see who the
 * parties are. The same applies to `orderHashes`, because an order shows its maker: for others the list is empty.
 */
export const FillSchema = Type.Object(
  {
    eventId: U64,
    filledAt: UnixTime,
    shareToken: Address,
    facility: orNull(Address),
    classIndex: orNull(Count),
    symbol: Type.String(),
    orderHashes: Type.Array(Hash),
    seller: orNull(Address),
    buyer: orNull(Address),
    asset: Address,
    shares: Amount,
    priceAssets: Amount,
    accruedAssets: Amount,
    feeAssets: Amount,
    transactionHash: Hash,
  },
  strict,
);
/**
 * A page of trades, the newest first. With `account` it has the account's own trades, with their parties. Only auditors
 * may use `orderHash` alone.
 */
export const FillsQuerySchema = Type.Object(
  {
    limit: PageLimit,
    before: Type.Optional(U64),
    shareToken: Type.Optional(Address),
    orderHash: Type.Optional(Hash),
    account: Type.Optional(Address),
  },
  strict,
);

export const PRICE_STATES = ["Usable", "Stale", "Held", "None"] as const;

/**
 * The two prices of a class in whole settlement tokens per whole share, or the compute rate of a model in dollars per
 * GPU-hour (then both prices are that rate). `Usable`: contracts may act on the price at the block of the answer. `Held` occurs only on contracts from before version 0.3.0.
 */
export const PriceSchema = Type.Object(
  {
    priceId: Type.String({ description: "address of the class token, or id of the GPU model" }),
    kind: oneOf(["class", "index"]),
    name: Type.String({ description: "symbol of the class, or name of the GPU model" }),
    facility: orNull(Address),
    classIndex: orNull(Count),
    exitWad: orNull(Wad),
    entryWad: orNull(Wad),
    computedAt: orNull(UnixTime),
    maxAgeSec: Count,
    heldUntilAt: HeldUntilAt,
    state: oneOf(PRICE_STATES),
    feed: orNull(Address),
  },
  strict,
);
/** A page of prices: classes by token, then indexes by model. */
export const PricesQuerySchema = Type.Object(
  {
    limit: PageLimit,
    after: Type.Optional(Type.String({ pattern: "^0x([0-9a-fA-F]{40}|[0-9a-f]{64})$" })),
    kind: Type.Optional(queryChoice(["class", "index"])),
    facility: Type.Optional(Address),
  },
  strict,
);

export const IndexParamsSchema = Type.Object(
  { model: Type.String({ pattern: "^[0-9A-Za-z ._-]{1,66}$", description: "name or id of the GPU model" }) },
  strict,
);
/** The rate that was fixed for one day. */
export const IndexDaySchema = Type.Object(
  {
    dayAt: UnixTime,
    rateWad: Wad,
    lowestWad: Wad,
    highestWad: Wad,
    quoteCount: Count,
    fixedAt: UnixTime,
    transactionHash: Hash,
  },
  strict,
);

export type OrderTerms = Static<typeof OrderTermsSchema>;
export type SignedOrder = Static<typeof SignedOrderSchema>;
export type OrderRecord = Static<typeof OrderSchema>;
export type FillRecord = Static<typeof FillSchema>;
export type Price = Static<typeof PriceSchema>;
export type IndexDay = Static<typeof IndexDaySchema>;
