import { Type, type Static } from "typebox";
import {
  Address,
  Amount,
  Count,
  Hash,
  PageLimit,
  SignedAmount,
  U64,
  UnixTime,
  oneOf,
  orNull,
  strict,
} from "../../protocol/schemaTypes.ts";
import { BidSchema, LotRecordSchema, RightId, SeriesNameSchema } from "./series.ts";

// The REST API's answers about what accounts have in the compute market.

/** `Begun`: some hours have begun, and the others can still be used. `Over`: none can. `Settled`: the refund is known. */
export const HOURS_STATES = ["Ahead", "Begun", "Over", "Settled"] as const;
export const ORDER_STATES = ["Open", "Expired", "Filled", "Closed"] as const;
export const BID_STATES = ["Open", "Won", "Lost"] as const;

/** `paid` comes from escrow, the others from the seller's bond. */
const RefundSchema = Type.Object({ paidAssets: Amount, indexAssets: Amount, penaltyAssets: Amount }, strict);

const hours = {
  series: SeriesNameSchema,
  rightId: RightId,
  gpuCount: Count,
  fromAt: UnixTime,
  untilAt: UnixTime,
  priceAssets: Type.String({ ...Amount, description: "what the first buyer paid for a GPU-hour" }),
};

const delivery = {
  state: oneOf(HOURS_STATES),
  endAt: Type.String({
    ...UnixTime,
    description: "`untilAt`, or the hour from which the hours were stopped or taken back",
  }),
  settledUnits: Count,
  missedGpuSec: Type.String({ ...U64, description: "the part of the settled hours that was not delivered" }),
  refund: RefundSchema,
};

export const HeldRightSchema = Type.Object(
  {
    receiptId: Type.String({ ...U64, description: "grows with the time of the first receipt" }),
    ...hours,
    ...delivery,
  },
  strict,
);

export const AllocationSchema = Type.Object(
  {
    allocationId: U64,
    eventId: U64,
    user: orNull(Address),
    accessKey: orNull(Type.String({ description: "as the user sent it; nothing has checked it" })),
    ...hours,
    deviceIndexes: Type.Array(Count, { description: "places in the lot; empty until the devices are named" }),
    ...delivery,
    isRefunded: Type.Boolean({ description: "`refund` was paid; a stop's own refund is in `stop`" }),
    stop: orNull(
      Type.Object(
        { stoppedAt: UnixTime, isComplaint: Type.Boolean(), refundAssets: Amount, feeAssets: Amount },
        strict,
      ),
    ),
    isWaived: Type.Boolean({ description: "the seller has waived the fee of a stop" }),
    provenGpuSec: Type.String({ ...U64, description: "the missing time that its user has proven" }),
    previousAllocationId: Type.Union([U64, Type.Null()], { description: "the allocation that this one extends" }),
    nextAllocationId: orNull(U64),
  },
  strict,
);

export const StandingOrderSchema = Type.Object(
  {
    orderId: U64,
    eventId: U64,
    placedAt: UnixTime,
    series: SeriesNameSchema,
    state: oneOf(ORDER_STATES),
    gpuCount: Count,
    filledGpuCount: Count,
    hourCount: Count,
    maxPriceAssets: Amount,
    expiresAt: UnixTime,
    isAllOrNone: Type.Boolean(),
    heldAssets: Type.String({ ...Amount, description: "what closing the order returns" }),
  },
  strict,
);

export const OwnBidSchema = Type.Object(
  { ...BidSchema.properties, series: SeriesNameSchema, state: oneOf(BID_STATES) },
  strict,
);

export const PaidRefundSchema = Type.Object(
  {
    eventId: U64,
    refundedAt: UnixTime,
    ...hours,
    allocationId: orNull(U64),
    refund: RefundSchema,
    transactionHash: Hash,
    isStop: Type.Boolean({ description: "it pays for the hours that a stop returned, and not for missed time" }),
  },
  strict,
);

/** `Kept` takes back a payment that the token refused, and `Collected` is its later withdrawal. */
export const HOURS_PAYMENT_KINDS = [
  "Bought",
  "BoughtResale",
  "Resold",
  "PremiumPaid",
  "PremiumReturned",
  "OrderPlaced",
  "OrderReturned",
  "BidPlaced",
  "BidReturned",
  "Refunded",
  "BondPosted",
  "BondWithdrawn",
  "Kept",
  "Collected",
] as const;

export const HoursPaymentSchema = Type.Object(
  {
    eventId: U64,
    paidAt: UnixTime,
    kind: oneOf(HOURS_PAYMENT_KINDS),
    assets: Type.String({ ...SignedAmount, description: "positive to the account, negative from it" }),
    heldAssets: Type.String({
      ...Amount,
      description: "a resale's premium, which its seller gets once the hours are settled as delivered",
    }),
    series: orNull(SeriesNameSchema),
    gpuCount: orNull(Count),
    fromAt: orNull(UnixTime),
    untilAt: orNull(UnixTime),
    transactionHash: Hash,
  },
  strict,
);

export const ListingSchema = Type.Object(
  {
    listingId: U64,
    eventId: U64,
    seller: Address,
    ...hours,
    gpuCount: Type.Integer({ ...Count, description: "GPUs that are listed and that the seller still holds" }),
    askedAssets: Type.String({ ...Amount, description: "the price of a GPU-hour in this resale" }),
    premiumAssets: Type.String({
      ...Amount,
      description:
        "what that is above the first price; it goes back for missed hours since 0.4.0, but not after a stop",
    }),
    lotRecord: LotRecordSchema,
  },
  strict,
);

export const ListingsQuerySchema = Type.Object(
  { limit: PageLimit, before: Type.Optional(U64), seriesId: Type.Optional(RightId), seller: Type.Optional(Address) },
  strict,
);

export type Refund = Static<typeof RefundSchema>;
export type HeldRight = Static<typeof HeldRightSchema>;
export type Allocation = Static<typeof AllocationSchema>;
export type StandingOrder = Static<typeof StandingOrderSchema>;
export type OwnBid = Static<typeof OwnBidSchema>;
export type PaidRefund = Static<typeof PaidRefundSchema>;
export type HoursPayment = Static<typeof HoursPaymentSchema>;
export type Listing = Static<typeof ListingSchema>;
