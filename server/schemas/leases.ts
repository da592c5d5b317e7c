import { Type, type Static } from "typebox";
import {
  Address,
  Amount,
  Bps,
  COUNT,
  Count,
  CountryCode,
  Hash,
  oneOf,
  orNull,
  PageLimit,
  strict,
  U64,
  UnixTime,
  Wad,
} from "../protocol/schemaTypes.ts";
import { EFFICIENCY_METRICS, PRICINGS } from "../protocol/lease.ts";
import { RentStepsSchema } from "../protocol/leasing/drafts.ts";

export const LEASE_STATES = ["Running", "Ended", "Defaulted", "Bought"] as const;

export const END_CAUSES = ["Notice", "Default", "Purchase", "Sale"] as const;

/** A lease: its terms, its state and its payments. Late fees are not included in the paid amounts. */
export const LeaseSchema = Type.Object(
  {
    leaseId: U64,
    lotId: U64,
    lessee: Address,
    payee: Address,
    asset: Address,
    state: oneOf(LEASE_STATES),
    pricing: oneOf(PRICINGS),
    startAt: UnixTime,
    periodCount: Type.Integer({ ...COUNT, description: "number of periods, including renewals" }),
    endCount: Type.Integer({
      ...COUNT,
      description: "number of periods that are invoiced; fewer than periodCount if the lease ends early",
    }),
    settledCount: Count,
    endAt: orNull(UnixTime),
    isInDefault: Type.Boolean(),
    purchaser: orNull(Address),
    baseRentAssets: Amount,
    gpuHourRateAssets: Amount,
    index: Type.Object({ source: Address, participationBps: Bps, floorAssets: Amount, capAssets: Amount }, strict),
    efficiency: Type.Object(
      {
        metric: oneOf(EFFICIENCY_METRICS),
        targetUnits: Type.Integer({
          ...COUNT,
          description: "target of the metric: PUE times 10,000, or Wh per GPU-hour",
        }),
        sharedBps: Bps,
        maxBps: Bps,
        kWhRateAssets: Amount,
      },
      strict,
    ),
    payment: Type.Object(
      { dueSec: Count, lateFeeBps: Bps, cureSec: Count, prepaidMonthCount: Count, depositAssets: Amount },
      strict,
    ),
    exit: Type.Object(
      {
        minPeriodCount: Count,
        noticeSec: Count,
        renewalPeriodCount: Count,
        renewalRentBps: Bps,
        terminationFeeAssets: Amount,
        purchaseAssets: Amount,
      },
      strict,
    ),
    tripleNet: Type.Boolean(),
    relatedParty: Type.Boolean({ description: "true if the lease's terms say so, or if it was shown later" }),
    lesseeBucket: Count,
    countries: Type.Array(CountryCode),
    sla: Type.Array(Type.Object({ availabilityBps: Bps, creditBps: Bps }, strict)),
    documentHash: Hash,
    invoicedAssets: Amount,
    slaCreditAssets: Amount,
    bonusAssets: Amount,
    excessCreditAssets: Amount,
    paidAssets: Amount,
    lateFeeAssets: Amount,
    owedAssets: Amount,
    prepaidAssets: Amount,
    depositAssets: Amount,
    rentSteps: Type.Optional(RentStepsSchema),
    endCause: Type.Optional({
      ...oneOf(END_CAUSES),
      description:
        "what set endAt; Sale: the lot was sold in enforcement or by a purchase, and its buyer did not keep the lease",
    }),
    isRenewed: Type.Optional(Type.Boolean({ description: "true once the lessee has renewed; left out otherwise" })),
  },
  strict,
);

export type Lease = Static<typeof LeaseSchema>;

// Which leases

const limit = PageLimit;

const stateText = <const T extends readonly string[]>(names: T) =>
  Type.Unsafe<T[number]>({ type: "string", pattern: `^(${names.join("|")})$` });

export const LeasesQuerySchema = Type.Object(
  {
    limit,
    after: Type.Optional(U64),
    lot: Type.Optional(U64),
    lessee: Type.Optional(Address),
    payee: Type.Optional(Address),
    state: Type.Optional(stateText(LEASE_STATES)),
  },
  strict,
);

export const LeaseParamsSchema = Type.Object({ leaseId: U64 }, strict);

// Invoices and receivables

const ReceiptSchema = Type.Object(
  {
    at: UnixTime,
    payer: Type.Union([Address, Type.Null()], { description: "null if the lease's own escrow paid" }),
    paidAssets: Amount,
    lateFeeAssets: Amount,
    transactionHash: Hash,
  },
  strict,
);

const IsDamages = Type.Optional(
  Type.Boolean({ description: "true for a TerminationFee that a default caused; left out otherwise" }),
);

export const INVOICE_KINDS = ["Rent", "TerminationFee"] as const;

/** An invoice with the figures that it was computed from (a termination fee has none), and what was paid for it. */
export const InvoiceSchema = Type.Object(
  {
    leaseId: U64,
    periodIndex: Count,
    kind: oneOf(INVOICE_KINDS),
    payee: Address,
    fromAt: orNull(UnixTime),
    untilAt: orNull(UnixTime),
    invoicedAt: UnixTime,
    dueAt: UnixTime,
    gpuCount: Count,
    periodSec: U64,
    wholeSec: U64,
    availableGpuSec: U64,
    allocatedGpuSec: U64,
    curtailedGpuSec: U64,
    itEnergyWh: U64,
    facilityEnergyWh: U64,
    indexWad: Wad,
    availabilityBps: Bps,
    rateAssets: Amount,
    baseAssets: Amount,
    meteredAssets: Amount,
    slaCreditAssets: Amount,
    bonusAssets: Amount,
    excessCreditAssets: Amount,
    dueAssets: Amount,
    paidAssets: Amount,
    lateFeeAssets: Amount,
    leftAssets: Amount,
    receipts: Type.Array(ReceiptSchema),
    transactionHash: Hash,
    isDamages: IsDamages,
  },
  strict,
);

export const RECEIVABLE_STATES = ["Open", "Overdue", "Paid"] as const;

/** A page of receivables, by lease and period. To get the following page, pass `next` as `after`. */
export const ReceivablesQuerySchema = Type.Object(
  {
    limit,
    after: Type.Optional(Type.String({ pattern: "^(0|[1-9][0-9]{0,18})-(0|[1-9][0-9]{0,8})$" })),
    payee: Type.Optional(Address),
    lessee: Type.Optional(Address),
    lease: Type.Optional(U64),
    state: Type.Optional(stateText(RECEIVABLE_STATES)),
  },
  strict,
);
export const FacilityReceivablesQuerySchema = Type.Object(
  {
    limit,
    after: ReceivablesQuerySchema.properties.after,
    lease: ReceivablesQuerySchema.properties.lease,
    state: ReceivablesQuerySchema.properties.state,
  },
  strict,
);

/**
 * The amount due on an invoice, and what is left to pay. `overdueSec` counts from the due time. Late fees are separate.
 */
export const ReceivableSchema = Type.Object(
  {
    key: Type.String({ description: "lease and period" }),
    leaseId: U64,
    periodIndex: Count,
    lotId: U64,
    lessee: Address,
    payee: Address,
    asset: Address,
    kind: oneOf(INVOICE_KINDS),
    state: oneOf(RECEIVABLE_STATES),
    invoicedAt: UnixTime,
    dueAt: UnixTime,
    overdueSec: U64,
    dueAssets: Amount,
    paidAssets: Amount,
    leftAssets: Amount,
    lateFeePaidAssets: Amount,
    isDamages: IsDamages,
  },
  strict,
);

export type Invoice = Static<typeof InvoiceSchema>;
export type Receivable = Static<typeof ReceivableSchema>;
export type LeaseState = (typeof LEASE_STATES)[number];
export type ReceivableState = (typeof RECEIVABLE_STATES)[number];
