import { Type, type Static } from "typebox";
import {
  Address,
  Amount,
  Bps,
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
import { DAY_COUNTS } from "../protocol/calendar.ts";
import { CAUTIONS } from "../protocol/financing/cautions.ts";
import { PAYMENT_WAITS } from "../protocol/waits.ts";
import {
  FACILITY_STATES,
  INVESTOR_CATEGORIES,
  OWNERSHIPS,
  PRINCIPAL_KINDS,
  STEP_KINDS,
  TRIGGERS,
} from "../protocol/deal.ts";
import { WorkoutSchema } from "./workout.ts";

// The REST API's answers about facilities.

const limit = PageLimit;
const EvidenceClass = Type.Integer({ minimum: 0, maximum: 4, description: "evidence class of the least attested lot" });

// Facilities

const RateE7 = Type.Integer({ minimum: -(2 ** 31), maximum: 2 ** 31 - 1, description: "a yearly rate; 10^7 is 100 %" });
const FixingSchema = Type.Object({ rateE7: RateE7, publishedAt: UnixTime, ageSec: Count }, strict);

export const FloatingCouponSchema = Type.Object(
  {
    index: Type.String(),
    floorBps: Bps,
    capBps: Bps,
    rateE7: Type.Integer({
      ...RateE7,
      description: "index, spread and margin: by `fixing`, or else by `latest`; 10^7 is 100 %",
    }),
    fixing: Type.Union([FixingSchema, Type.Null()], {
      description: "the index of the period that the next date pays; null while no interest runs",
    }),
    latest: FixingSchema,
  },
  {
    ...strict,
    description: "only of a floating class; its `couponBps` is the spread, and floor and cap limit the index",
  },
);

export type FloatingCoupon = Static<typeof FloatingCouponSchema>;

const ClassSchema = Type.Object(
  {
    classIndex: Count,
    token: Address,
    name: Type.String(),
    symbol: Type.String(),
    kind: oneOf(["Senior", "Residual"]),
    principalKind: oneOf(PRINCIPAL_KINDS),
    dayCount: oneOf(DAY_COUNTS),
    couponBps: Bps,
    termMonthCount: Type.Integer({ ...Count, description: "the number of payment dates of its schedule" }),
    targetAssets: Amount,
    totalShares: Amount,
    outstandingAssets: Amount,
    poolFactorWad: Wad,
    owedAssets: Amount,
    interestDueAssets: Amount,
    missedAt: orNull(UnixTime),
    interestPaidAssets: Amount,
    principalPaidAssets: Amount,
    claimableAssets: Amount,
    claimedAssets: Amount,
    lossAssets: Amount,
    recoveredAssets: Type.String({ ...Amount, description: "paid after the close; part of `interestPaidAssets`" }),
    holderCount: Count,
    largestHolderBps: Bps,
    topTenHoldersBps: Bps,
    floating: Type.Optional(FloatingCouponSchema),
  },
  strict,
);

/** A broken covenant. `subjectId` is the lot, or 0 for the facility as a whole. */
export const BreachSchema = Type.Object({ trigger: oneOf(TRIGGERS), subjectId: U64, openedAt: UnixTime }, strict);

/** The covenants of a facility. A ratio of 0 is not tested, and an empty list of countries allows all countries. */
const CovenantsSchema = Type.Object(
  {
    trapDscrBps: Bps,
    amortiseDscrBps: Bps,
    dscrPeriodCount: Count,
    maxLtvBps: Bps,
    minCoverageBps: Bps,
    covenantCureSec: Count,
    interestCureSec: Count,
    countries: Type.Array(CountryCode),
  },
  strict,
);

/**
 * Rent after fees against debt service over the newest payment dates. Unlike `dscrBps`, it is there before the covenant
 * has all its dates.
 */
export const CoverSchema = Type.Object(
  { paymentCount: Count, netAssets: Amount, serviceAssets: Amount, ratioBps: Bps },
  strict,
);

const SinceAt = Type.String({ ...UnixTime, description: "the first of the payment dates in a row that left arrears" });

/** The arrears of one fee, or of the interest or principal of one class; `subjectIndex` is the fee or the class. */
const ArrearsPartSchema = Type.Object(
  { kind: oneOf(["Fee", "Interest", "Principal"]), subjectIndex: Count, assets: Amount, sinceAt: SinceAt },
  strict,
);

export const ArrearsSchema = Type.Object(
  { totalAssets: Amount, sinceAt: SinceAt, parts: Type.Array(ArrearsPartSchema) },
  { ...strict, description: "fees, interest and scheduled principal that the last payment date left unpaid" },
);

export const ImplementationsSchema = Type.Object(
  { facilityImplementation: Address, classTokenImplementation: Address },
  { ...strict, description: "read from the code of the clones; all tokens of a facility have the same" },
);

export const FacilitySchema = Type.Object(
  {
    address: Address,
    name: Type.String({
      description: "the words that all its class names start with; if there are none, the name of the first class",
    }),
    state: oneOf(FACILITY_STATES),
    isOlder: Type.Boolean({
      description: "it runs on contracts from before version 0.3.0, which keep their rules and known errors",
    }),
    cautions: Type.Array(Type.Object({ code: oneOf(CAUTIONS), text: Type.String() }, strict), {
      description: "the protections that it lacks, each with what that means for a holder",
    }),
    asset: Address,
    assetSymbol: Type.String(),
    assetDecimalCount: Type.Integer({ minimum: 0, maximum: 18 }),
    sponsor: Address,
    createdAt: UnixTime,
    raiseUntilAt: UnixTime,
    firstPaymentAt: UnixTime,
    datesAt: Type.Array(UnixTime, { description: "the table of payment dates, if any; monthly dates follow its last" }),
    anticipatedRepaymentAt: orNull(UnixTime),
    callableAt: orNull(UnixTime),
    escrowAssets: Amount,
    drawnAssets: Amount,
    collectionsAssets: Amount,
    principalAssets: Type.String({
      ...Amount,
      description: "the principal account: the part of the collections that is not rent",
    }),
    reserveAssets: Amount,
    reserveTargetAssets: Amount,
    trappedAssets: Amount,
    feesPaidAssets: Amount,
    dscrBps: orNull(Bps),
    marginBps: Bps,
    coverageBps: orNull(Bps),
    relatedPartyBps: Bps,
    evidenceClass: orNull(EvidenceClass),
    gpuCount: U64,
    covenants: CovenantsSchema,
    ratchet: Type.Array(Type.Object({ maxPueE4: Count, marginBps: Bps }, strict)),
    breaches: Type.Array(BreachSchema),
    paymentCount: Count,
    nextPaymentAt: orNull(UnixTime),
    classes: Type.Array(ClassSchema),
    lotIds: Type.Array(U64),
    listedLotIds: Type.Array(U64, { description: "the lots that it lists; if there are any, it takes no others" }),
    cover: orNull(CoverSchema),
    arrears: orNull(ArrearsSchema),
    deficiencyAssets: Type.String({
      ...Amount,
      description:
        "what the principal account paid in place of rent; rent refills it before the residual class is paid",
    }),
    cutOffDayCount: Type.Optional(
      Type.Integer({
        ...Count,
        description: "rent of so many days before a payment date waits for a later one; left out if 0",
      }),
    ),
    reserveRule: Type.Optional(
      Type.Object(
        { debtBps: Bps, floorAssets: Amount, dueAssets: Amount },
        {
          ...strict,
          description:
            "only of a reserve that shrinks: its part of the senior principal, its floor, and what they give now",
        },
      ),
    ),
    hasWorkout: Type.Boolean({
      description: "it runs on contracts of version 0.4.0 or later; if neither this nor `isOlder` holds, of 0.3.0",
    }),
    ownership: Type.Union([oneOf(OWNERSHIPS), Type.Null()], {
      description: "in a loan the operator owns the hardware, in a purchase the classes do; null if it is not declared",
    }),
    borrower: Type.Union([Address, Type.Null()], {
      description: "in a loan, the only account that can subscribe to the residual class",
    }),
    ...WorkoutSchema.properties,
    plantedLeaseIds: Type.Array(U64, {
      description:
        "leases that were assigned to it before its creation, as contracts before 0.6.0 allow; do not invest if there is one",
    }),
    formerLeases: Type.Array(Type.Object({ leaseId: U64, isOwing: Type.Boolean() }, strict), {
      description:
        "leases from before a lot's listed lease that owe the facility, or else still lack an invoice; such a debt can lower its appraised value",
    }),
    monthlyCarryAssets: Type.Optional(
      Type.String({
        ...Amount,
        description:
          "a month of senior interest and fixed fees, which the reserve pays if rent stops; left out without senior debt",
      }),
    ),
    callPrices: Type.Optional(
      Type.Object(
        {
          pricesWad: Type.Array(Amount, {
            description: "entry k applies once k payment dates were run, and the last one also later",
          }),
          drawnAssets: orNull(Amount),
        },
        {
          ...strict,
          description:
            "the table of least call prices, if it has one: parts of what was drawn on the pledged lots, which is null until the funding has ended",
        },
      ),
    ),
    knownIssues: Type.Array(Count, {
      description:
        "the numbers of the contracts' known issues that these terms expose it to (docs/rules/known-issues.md); loans against its shares and GPU-hours add others",
    }),
    isBeforeRevision: Type.Boolean({
      description: "whether its system has the contracts of 0.9.0 or earlier, with further errors that later ones lack",
    }),
    hasAgentPowers: Type.Boolean({
      description: "its security agent offers lots, accelerates and settles losses; false on contracts up to 0.10.0",
    }),
  },
  strict,
);

/** One step of a payment date; `subjectIndex` is the index of the fee or the class. */
const StepSchema = Type.Object(
  { stepIndex: Count, kind: oneOf(STEP_KINDS), subjectIndex: Count, dueAssets: Amount, paidAssets: Amount },
  strict,
);

export const PaymentSchema = Type.Object(
  {
    paymentIndex: U64,
    dueAt: UnixTime,
    steps: Type.Array(StepSchema),
    collectionsAssets: Amount,
    reserveAssets: Amount,
    trappedAssets: Amount,
    netAssets: Amount,
    serviceAssets: Amount,
    transactionHash: Hash,
    principalAssets: Type.String({ ...Amount, description: "what the principal account paid" }),
    prepaidAssets: Type.String({
      ...Amount,
      description: "the part of that which repaid senior classes ahead of their schedules",
    }),
    recourseAssets: Type.String({
      ...Amount,
      description: "the part of the Residual step that gave operators back the prices of their sold lots",
    }),
  },
  strict,
);

// Payment calendar

/**
 * A payment date of one class, with the amounts that were paid or that the schedule has; null if there is no schedule.
 */
const ClassDateSchema = Type.Object(
  {
    classIndex: Count,
    interestDueAssets: orNull(Amount),
    interestPaidAssets: Amount,
    principalDueAssets: orNull(Amount),
    principalPaidAssets: Amount,
    leftAssets: Type.Union([Amount, Type.Null()], {
      description: "amount outstanding after this date, by the schedule",
    }),
    interestMissedAssets: Type.String({ ...Amount, description: "interest that was due on this date and not paid" }),
    principalMissedAssets: Type.String({
      ...Amount,
      description: "scheduled principal that was due on this date and not paid; early repayment is never missed",
    }),
    outstandingAssets: Type.Union([Amount, Type.Null()], {
      description: "amount outstanding after this date: as it was for a past date, as expected for a coming one",
    }),
  },
  strict,
);

export const PAYMENT_DATE_STATES = ["Paid", "Due", "Scheduled"] as const;

export const CalendarDateSchema = Type.Object(
  {
    paymentIndex: U64,
    dueAt: UnixTime,
    state: oneOf(PAYMENT_DATE_STATES),
    paidAt: orNull(UnixTime),
    transactionHash: orNull(Hash),
    classes: Type.Array(ClassDateSchema),
  },
  strict,
);

/** The next payment date, and the reason why it waits: null if anyone can run it now. */
export const NextPaymentSchema = Type.Object(
  {
    address: Address,
    asOfAt: UnixTime,
    paymentIndex: orNull(Count),
    dueAt: orNull(UnixTime),
    wait: orNull(
      Type.Object(
        {
          kind: oneOf(PAYMENT_WAITS),
          text: Type.String({ description: "the reason as a sentence" }),
          leaseId: orNull(U64),
          periodIndex: orNull(Count),
          epoch: orNull(U64),
          untilAt: orNull(UnixTime),
        },
        strict,
      ),
    ),
  },
  strict,
);

/** A figure is null if the facility's contracts are too old to have it. */
export const ReleasePricesSchema = Type.Object(
  {
    address: Address,
    asOfAt: UnixTime,
    netDebtAssets: Type.Union([Amount, Type.Null()], {
      description:
        "what fees and senior classes will be owed, less the reserve and the prices that are not paid out yet",
    }),
    lots: Type.Array(Type.Object({ lotId: U64, priceAssets: orNull(Amount) }, strict), {
      description:
        "the least that a lessee must pay for each pledged lot; null if it cannot buy, or the price is unknown",
    }),
  },
  strict,
);

// Holders

export const HoldersQuerySchema = Type.Object(
  {
    limit,
    after: Type.Optional(
      Type.String({
        pattern: "^[0-9]{1,3}-0x[0-9a-fA-F]{40}$",
        description: "class and account; for the next page, the `next` of this one",
      }),
    ),
    class: Type.Optional(Type.String({ pattern: "^[0-9]{1,3}$", description: "only holders of this class" })),
  },
  strict,
);

/** A holder of shares of a class, and what the gate knows about the account. Private: see docs/reference/api.md. */
export const HolderSchema = Type.Object(
  {
    key: Type.String({ description: "class and account" }),
    classIndex: Count,
    account: Address,
    shares: Amount,
    partBps: Bps,
    frozenShares: Amount,
    isFrozen: Type.Boolean(),
    isListed: Type.Boolean({
      description: "true for a contract that is allowed to hold shares, such as a market",
    }),
    country: orNull(CountryCode),
    category: oneOf(INVESTOR_CATEGORIES),
    provider: orNull(Address),
    expiresAt: orNull(UnixTime),
    isVerified: Type.Boolean(),
  },
  strict,
);

export type FacilityClass = Static<typeof ClassSchema>;
export type Arrears = Static<typeof ArrearsSchema>;
export type ArrearsPart = Static<typeof ArrearsPartSchema>;
export type Payment = Static<typeof PaymentSchema>;
export type CalendarDate = Static<typeof CalendarDateSchema>;
export type ReleasePrices = Static<typeof ReleasePricesSchema>;
export type NextPayment = Static<typeof NextPaymentSchema>;
export type ClassDate = Static<typeof ClassDateSchema>;
export type Holder = Static<typeof HolderSchema>;
