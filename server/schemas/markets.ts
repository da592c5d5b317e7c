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
  orNull,
  queryChoice,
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
    totalSupplyAssets: Amount,
    totalSupplyShares: Amount,
    totalBorrowAssets: Amount,
    totalBorrowShares: Amount,
    totalCollateralShares: Amount,
    lastUpdateAt: UnixTime,
    utilizationBps: Bps,
    borrowRateBps: Type.Integer({ minimum: 0, description: "interest that borrowers pay, per year, compounded" }),
    supplyRateBps: Type.Integer({
      minimum: 0,
      description: "interest that lenders earn after the fee, per year, compounded",
    }),
    rateAtTargetBps: orNull(
      Type.Integer({
        minimum: 0,
        description:
          "interest rate at the target utilization, per year, not compounded; only of an older deployment's adaptive rate",
      }),
    ),
    feeBps: Bps,
    isBorrowingPaused: Type.Boolean(),
    paysIncome: Type.Boolean({ description: "true if the borrower gets the income of the collateral" }),
    priceScaled: orNull(
      Type.String({
        pattern: "^[0-9]+$",
        description: "loan units per collateral unit, times 10^36; null if there is no usable price",
      }),
    ),
    fullBonusWad: Wad,
    supplierCount: Count,
    borrowerCount: Count,
    badDebtAssets: Amount,
    takesBids: Type.Boolean({
      description:
        "false on contracts from before version 0.3.0, where a forced price falls with time, also while nobody can buy",
    }),
    isInDeployment: Type.Boolean({
      description: "false if the deployment file lacks the market; its creator may then control its price source",
    }),
    blocklistedAccount: Type.Optional(
      Type.String({
        ...Address,
        description: "the facility or the lease contract, if there is no price because the token blocklists it",
      }),
    ),
  },
  strict,
);

const scaled = (what: string) =>
  Type.String({ pattern: "^[0-9]+$", description: `${what}, in loan units per collateral unit, times 10^36` });

const SaleSchema = Type.Object(
  {
    askedScaled: scaled("asked price"),
    paidScaled: scaled("asked price less the bonus, which a liquidator pays"),
    leftStepCount: Type.Integer({ minimum: 0, description: "steps that take the asked price to the exit price" }),
    nextStepAt: orNull(UnixTime),
    borrowBlockNumber: U64,
    borrowLogIndex: Type.Integer({ minimum: 0, description: "with the block: a Borrow event that names the borrower" }),
  },
  { ...strict, description: "the offer of the collateral; only for an unhealthy position in a market that takes bids" },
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
    supplyAssets: Amount,
    borrowShares: Amount,
    borrowAssets: Amount,
    collateralShares: Amount,
    collateralAssets: orNull(Amount),
    maxBorrowAssets: orNull(Amount),
    healthWad: orNull(
      Type.String({
        pattern: "^[0-9]+$",
        description: "divide by 10^18: a position below 1 can be liquidated; null without debt or without a price",
      }),
    ),
    incomeAssets: Amount,
    flaggedAt: orNull(UnixTime),
    liquidationBonusWad: Wad,
    sale: Type.Optional(SaleSchema),
  },
  strict,
);

/** A page of positions, in the order in which they were opened. */
export const PositionsQuerySchema = Type.Object({ limit: PageLimit, after: Type.Optional(U64) }, strict);

/** A page of one market's positions. `only=forSale` leaves out those without a `sale`. */
export const MarketPositionsQuerySchema = Type.Object(
  { ...PositionsQuerySchema.properties, only: Type.Optional(queryChoice(["forSale"])) },
  strict,
);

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

/** A liquidation. Only the borrower itself and auditors see who the borrower is. */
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
export type MarketPoint = Static<typeof MarketPointSchema>;
export type Liquidation = Static<typeof LiquidationSchema>;
