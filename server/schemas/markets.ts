import { Type, type Static } from "typebox";
import {
  Address,
  Amount,
  Bps,
  Count,
  Flag,
  Hash,
  PageLimit,
  U64,
  UnixTime,
  Wad,
  oneOf,
  orNull,
  strict,
} from "../protocol/schemaTypes.ts";

// The REST API's answers about the lending markets. Totals and rates include the interest up to the block of the
// answer.

export const MarketParamsSchema = Type.Object({ id: Hash }, strict);
/** A page of markets, by id. */
export const MarketsQuerySchema = Type.Object(
  {
    limit: PageLimit,
    after: Type.Optional(Hash),
    collateralToken: Type.Optional(Address),
    inDeployment: Type.Optional(
      Type.Unsafe<"true" | "false">({ ...Flag, description: "only the markets of the deployment file" }),
    ),
  },
  strict,
);

const amount = (description: string) => Type.String({ ...Amount, description });
const scaled = (what: string) =>
  Type.String({ pattern: "^[0-9]+$", description: `${what}, in loan units per collateral unit, times 10^36` });

export const MarketSchema = Type.Object(
  {
    id: Hash,
    params: Type.Object(
      { loanToken: Address, collateralToken: Address, oracle: Address, irm: Address, lltv: Wad },
      { ...strict, description: "parameters that identify the market in calls of the contract" },
    ),
    facility: orNull(Address),
    classIndex: orNull(Count),
    symbol: Type.String({ description: "symbol of the collateral" }),
    createdAt: UnixTime,
    totalSupplyAssets: amount("the books, in which every debt counts in full; the value is `worthAssets`"),
    totalSupplyShares: Amount,
    totalBorrowAssets: Amount,
    totalBorrowShares: Amount,
    totalCollateralShares: Amount,
    lastUpdateAt: UnixTime,
    utilizationBps: Bps,
    borrowRateBps: Type.Integer({ minimum: 0, description: "interest that borrowers pay, per year, compounded" }),
    supplyRateBps: orNull(
      Type.Integer({
        minimum: 0,
        description:
          "interest that lenders earn after the fee, per year, compounded; null in a wind-up, and unless the debt is known to be backed",
      }),
    ),
    rateAtTargetBps: orNull(
      Type.Integer({
        minimum: 0,
        description:
          "interest rate at the target utilization, per year, not compounded; only of an older deployment's adaptive rate",
      }),
    ),
    feeBps: Bps,
    isBorrowingPaused: Type.Boolean(),
    paysIncome: Type.Boolean({ description: "false only for an older market whose collateral has no income" }),
    priceScaled: orNull(scaled("the price that limits loans, or null if there is no usable one")),
    supplierCount: Count,
    borrowerCount: Count,
    badDebtAssets: amount("what liquidations wrote off; only in an older market"),
    isInDeployment: Type.Boolean({
      description: "false if the deployment file lacks the market; its creator may then control its price source",
    }),
    blocklistedAccount: Type.Optional(
      Type.String({
        ...Address,
        description: "the facility or the lease contract, if there is no price because the token blocklists it",
      }),
    ),
    cashAssets: amount("what depositors can withdraw now, or in a wind-up collect"),
    heldAssets: amount("borrowed, and not paid out yet"),
    collectedAssets: amount("what depositors have collected in a wind-up"),
    backedAssets: orNull(amount("the debt that posted shares, their income and held money cover; null if not known")),
    worthAssets: orNull(amount("the value of all deposits: `cashAssets` and `backedAssets`; null if not known")),
    isWindingUp: Type.Boolean({ description: "deposits, loans and withdrawals have ended, and depositors collect" }),
    isOlder: Type.Boolean({
      description: "its contracts are of 0.10.0 or earlier: they hold no money, and anyone can liquidate a loan",
    }),
    aliveAt: orNull(
      Type.String({ ...UnixTime, description: "start of the newest period in which the GPUs were shown to work" }),
    ),
    sharePriceScaled: orNull(scaled("the value of the collateral, or null if it is not known")),
  },
  strict,
);

/** What becomes of held money now: it can be paid out, it repays the debt, or it waits for one of the other causes. */
export const HOLD_STATES = [
  "Payable",
  "Expired",
  "WindingUp",
  "Paused",
  "NotShownAlive",
  "NoPrice",
  "OverLimit",
] as const;

const HeldSchema = Type.Object(
  {
    assets: Amount,
    borrowedAt: Type.String({ ...UnixTime, description: "the time of the newest loan" }),
    untilAt: Type.String({ ...UnixTime, description: "after this time the money repays the debt" }),
    isShownAlive: Type.Boolean({ description: "the GPUs were shown to work after the newest loan" }),
    state: oneOf(HOLD_STATES),
  },
  { ...strict, description: "borrowed money that is not paid out yet" },
);

const CourseSchema = Type.Object(
  {
    repaidAt: orNull(
      Type.String({ ...UnixTime, description: "when the income will have repaid it; null if it never does" }),
    ),
    interestAssets: amount("interest from now until then, or until the shares' last payment"),
    leftAssets: amount("the debt after the shares' last payment"),
    dates: Type.Array(
      Type.Object(
        { dueAt: UnixTime, paidAssets: Amount, interestAssets: Amount, repaidAssets: Amount, owedAssets: Amount },
        strict,
      ),
    ),
  },
  {
    ...strict,
    description: "the loan in the facility's base case, at today's rate, with a sweep on each payment date",
  },
);

const Repayments = Type.Array(Type.Object({ dueAt: UnixTime, assets: Amount }, strict));

const LossSchema = Type.Object(
  {
    lostAssets: amount("the part of today's claim that is never paid"),
    lostBps: Bps,
    atLimitBps: orNull(
      Type.Integer({ ...Bps, description: "the loss on a new loan at the limit; null without a price" }),
    ),
  },
  strict,
);

const OutlookSchema = Type.Object(
  {
    dates: Type.Array(Repayments.items, {
      description: "when lent money comes back in the base case, with interest, if nobody borrows again",
    }),
    expectedAssets: amount("the sum of `dates`"),
    repaidAt: orNull(Type.String({ ...UnixTime, description: "when all is back; null if a part never is" })),
    losses: Type.Object({ Default: LossSchema, Downturn: LossSchema }, strict),
  },
  { ...strict, description: "what becomes of the money that cannot be taken now" },
);

/** What a market's loans are expected to repay. Both parts are null where that is not known, and in an older market. */
export const MarketOutlookSchema = Type.Object(
  {
    marketId: Hash,
    asOfAt: UnixTime,
    forecast: orNull(
      Type.Object(
        { trancheShares: Amount, Base: Repayments, Default: Repayments, Downturn: Repayments },
        { ...strict, description: "what all shares of the tranche still get in each scenario" },
      ),
    ),
    outlook: orNull(OutlookSchema),
  },
  strict,
);

/** A position in a market. Only the account itself and auditors see whose it is. */
export const PositionSchema = Type.Object(
  {
    marketId: Hash,
    positionIndex: Type.Integer({
      minimum: 0,
      description: "number of the position, in the order of opening",
    }),
    account: orNull(Address),
    supplyShares: Amount,
    supplyAssets: orNull(amount("the deposit's value, without debt that nothing backs; null if it is not known")),
    borrowShares: Amount,
    borrowAssets: Amount,
    collateralShares: Amount,
    collateralAssets: orNull(amount("the value of the posted shares")),
    maxBorrowAssets: orNull(amount("the limit of the whole debt for a new loan")),
    incomeAssets: Amount,
    claimAssets: amount("what the deposit would still get if every debt were paid"),
    cashAssets: amount("what the deposit can withdraw now, or in a wind-up collect"),
    collectedAssets: Amount,
    held: orNull(HeldSchema),
  },
  strict,
);

/** An account's own position. `course` is null without debt, `outlook` without a deposit, and both if they are not known. */
export const AccountPositionSchema = Type.Object(
  { ...PositionSchema.properties, course: orNull(CourseSchema), outlook: orNull(OutlookSchema) },
  strict,
);

/** A page of positions, in the order in which they were opened. */
export const PositionsQuerySchema = Type.Object({ limit: PageLimit, after: Type.Optional(U64) }, strict);

/** A market's totals after an accrual of interest, and the rate for the time before it. */
export const MarketPointSchema = Type.Object(
  {
    eventId: U64,
    accruedAt: UnixTime,
    borrowRateBps: Type.Integer({ minimum: 0, description: "interest since the accrual before, per year, compounded" }),
    interestAssets: Amount,
    totalSupplyAssets: Amount,
    totalBorrowAssets: Amount,
    utilizationBps: Bps,
  },
  strict,
);

/** A liquidation in an older market. Only the borrower itself and auditors see who the borrower is. */
export const LiquidationSchema = Type.Object(
  {
    eventId: U64,
    marketId: Hash,
    liquidatedAt: UnixTime,
    liquidator: Address,
    borrower: orNull(Address),
    repaidAssets: Amount,
    seizedShares: Amount,
    badDebtAssets: Amount,
    transactionHash: Hash,
  },
  strict,
);

export type Market = Static<typeof MarketSchema>;
export type Position = Static<typeof PositionSchema>;
export type AccountPosition = Static<typeof AccountPositionSchema>;
export type MarketOutlook = Static<typeof MarketOutlookSchema>;
export type HoldState = (typeof HOLD_STATES)[number];
export type MarketPoint = Static<typeof MarketPointSchema>;
export type Liquidation = Static<typeof LiquidationSchema>;
