import { Type, type Static } from "typebox";
import { PRICE_STATES } from "./exchange.ts";
import { InvoicePdfQuerySchema } from "./invoices.ts";
import type { TaxForm } from "./taxForms.ts";
import {
  Address,
  Amount,
  Bps,
  Count,
  Hash,
  oneOf,
  orNull,
  SignedAmount,
  SignedBps,
  strict,
  U64,
  UnixTime,
  Wad,
} from "../protocol/schemaTypes.ts";

// The REST API's answers about one account's money in facilities. Private: only the account itself and auditors see
// them.

export const BASIS_METHODS = ["fifo", "average"] as const;

const Method = Type.Unsafe<(typeof BASIS_METHODS)[number]>({
  type: "string",
  pattern: `^(${BASIS_METHODS.join("|")})$`,
  default: "fifo",
  description: "which shares count as sold first: fifo takes the oldest, average spreads the cost over all shares",
});

const UncertainGain = Type.Optional(
  Type.String({
    ...SignedAmount,
    description: "the part of the gain that takes an unknown cost as zero; if present, even as 0, the gain is unknown",
  }),
);

/** Shares that came without a price have an unknown cost. These fields are left out if every cost is known. */
const UNKNOWN_COST = {
  unknownCostShares: Type.Optional(
    Type.String({ ...Amount, description: "shares whose cost is unknown, and is missing from the stated cost" }),
  ),
  uncertainGainAssets: UncertainGain,
};

export const AccountParamsSchema = Type.Object({ address: Address }, strict);
export const PortfolioQuerySchema = Type.Object({ method: Method }, strict);

/**
 * An account's position in one class. The cost is what was paid for the shares that are left, less the principal repaid
 * on them. Posted shares are collateral in a market and still belong to the account.
 */
export const PositionSchema = Type.Object(
  {
    facility: Address,
    facilityName: Type.String(),
    classIndex: Count,
    token: Address,
    name: Type.String(),
    symbol: Type.String(),
    asset: Address,
    assetSymbol: Type.String(),
    assetDecimalCount: Type.Integer({ minimum: 0, maximum: 18 }),
    shares: Amount,
    postedShares: Amount,
    frozenShares: Amount,
    unlockAt: orNull(UnixTime),
    partBps: Bps,
    outstandingAssets: Amount,
    costAssets: Amount,
    paidInAssets: Amount,
    paidOutAssets: Amount,
    interestAssets: Amount,
    principalAssets: Amount,
    lossAssets: Amount,
    realisedAssets: Type.String({ ...SignedAmount, description: "gain or loss on the shares that were sold" }),
    claimableAssets: Amount,
    claimedAssets: Amount,
    exitPriceWad: orNull(Wad),
    valueAssets: orNull(Amount),
    valueComputedAt: orNull(UnixTime),
    isValueUsable: Type.Boolean(),
    /** The state of the class's price, or `Escrow` while the subscribed money waits for the raise's end or a refund. */
    valueState: oneOf([...PRICE_STATES, "Escrow"] as const),
    xirrBps: Type.Union([SignedBps, Type.Null()], {
      description:
        "yearly return (XIRR) of all payments and the present value; transfers count with their value then; null until the money has been invested for 180 days on average",
    }),
    ...UNKNOWN_COST,
  },
  strict,
);

/** The totals over all positions in one settlement token. */
const TotalSchema = Type.Object(
  {
    asset: Address,
    assetSymbol: Type.String(),
    assetDecimalCount: Type.Integer({ minimum: 0, maximum: 18 }),
    costAssets: Amount,
    paidInAssets: Amount,
    paidOutAssets: Amount,
    interestAssets: Amount,
    realisedAssets: SignedAmount,
    lossAssets: Amount,
    claimableAssets: Amount,
    valueAssets: orNull(Amount),
    xirrBps: orNull(SignedBps),
    ...UNKNOWN_COST,
  },
  strict,
);

/** An account's shares of an older deployment's vault. The value is that of all shares at the exit price, also of those in the queue. */
const VaultPositionSchema = Type.Object(
  {
    asset: Address,
    symbol: Type.String(),
    shareDecimalCount: Type.Integer({ minimum: 0, maximum: 24 }),
    shares: Amount,
    queuedShares: Amount,
    valueAssets: Amount,
    claimableAssets: Amount,
    costAssets: Type.String({ ...Amount, description: "cost of the shares whose money was not claimed yet" }),
    realisedAssets: SignedAmount,
    ...UNKNOWN_COST,
  },
  strict,
);

/** What an account lent to a market and owes it. `symbol` and `incomeAssets` are those of the collateral. */
const LoanSchema = Type.Object(
  {
    marketId: Hash,
    asset: Address,
    symbol: Type.String(),
    supplyAssets: orNull(
      Type.String({ ...Amount, description: "the deposit's worth, without what it has collected; null if not known" }),
    ),
    cashAssets: Type.String({ ...Amount, description: "the part of it that can be withdrawn or collected now" }),
    collectedAssets: Amount,
    isWindingUp: Type.Boolean(),
    borrowAssets: Amount,
    countedDebtAssets: Type.String({
      ...Amount,
      description:
        "the debt, but at most the worth of the posted shares, their income and the held money, because it has no other recourse",
    }),
    heldAssets: Type.String({ ...Amount, description: "borrowed money that is not paid out yet" }),
    incomeAssets: Amount,
    collateralShares: Amount,
    borrowRateBps: Type.Integer({ minimum: 0, description: "the market's variable rate, compounded over a year" }),
  },
  strict,
);

/** What an account owes as the borrower of a facility: the claims of its senior tranches, with accrued interest. */
const FacilityLoanSchema = Type.Object(
  {
    facility: Address,
    facilityName: Type.String(),
    asset: Address,
    owedAssets: Amount,
    rateBps: Type.Integer({ minimum: 0, description: "the senior tranches' coupons, weighted by their principal" }),
  },
  strict,
);

/** All that an account has and owes in one token. `netAssets` is classes + vault + lent + held + claimable − debt. */
const WealthSchema = Type.Object(
  {
    asset: Address,
    assetSymbol: Type.String(),
    assetDecimalCount: Type.Integer({ minimum: 0, maximum: 255 }),
    classAssets: orNull(Amount),
    vaultAssets: Amount,
    lentAssets: orNull(Amount),
    heldAssets: Type.String({ ...Amount, description: "borrowed money that is not paid out yet" }),
    claimableAssets: Type.String({
      ...Amount,
      description: "from classes, from the vault, and from collateral, whose income repays its loan first",
    }),
    debtAssets: Type.String({ ...Amount, description: "the sum of the loans' `countedDebtAssets`" }),
    netAssets: orNull(SignedAmount),
    cashAssets: orNull(Type.String({ ...Amount, description: "the balance of the account's wallet" })),
    facilityDebtAssets: Type.String({ ...Amount, description: "what it owes as the borrower of facilities" }),
    netValueAssets: orNull(
      Type.String({ ...SignedAmount, description: "the net value: netAssets + cashAssets − facilityDebtAssets" }),
    ),
    marketInterestAssets: orNull(
      Type.String({
        ...SignedAmount,
        description: "what deposits have earned or lost, less what loans have cost, since the start",
      }),
    ),
  },
  strict,
);

export const PortfolioSchema = Type.Object(
  {
    account: Address,
    asOfAt: UnixTime,
    method: oneOf(BASIS_METHODS),
    positions: Type.Array(PositionSchema),
    totals: Type.Array(TotalSchema),
    vault: Type.Union([VaultPositionSchema, Type.Null()], {
      description: "only on a deployment of 0.10.0 or earlier; `rackbond exit redeem` takes this money out",
    }),
    otherVaults: Type.Optional(
      Type.Array(VaultPositionSchema, { description: "those in other currencies than the dollar" }),
    ),
    loans: Type.Array(LoanSchema),
    facilityLoans: Type.Optional(Type.Array(FacilityLoanSchema)),
    wealth: Type.Array(WealthSchema),
  },
  strict,
);

/**
 * The kinds of flows of an account's shares and money in a class. `Posted` and `Returned` are collateral, which stays
 * the account's. `Received` and `Sent` are transfers without a payment here. `Interest`, `Principal` and `Loss` are
 * noted when the facility accrues them to the shares, `Claimed` when the money is drawn.
 */
export const FLOW_KINDS = [
  "Subscribed",
  "Refunded",
  "Bought",
  "Sold",
  "Received",
  "Sent",
  "Posted",
  "Returned",
  "Seized",
  "Interest",
  "Principal",
  "Loss",
  "Claimed",
] as const;

export const FlowsQuerySchema = Type.Object(
  {
    limit: Type.String({
      pattern: "^([1-9]|[1-9][0-9]{1,2}|1000)$",
      default: "200",
      description: "items per page, 1 to 1000",
    }),
    after: Type.Optional(
      Type.String({
        pattern: "^(0|[1-9][0-9]{0,18})-(0|[1-9][0-9]{0,8})-[0-9]{1,2}$",
        description: "the `next` of the page before",
      }),
    ),
    year: Type.Optional(
      Type.String({ pattern: "^(19[7-9][0-9]|[2-9][0-9]{3})$", description: "only this year, in UTC" }),
    ),
    token: Type.Optional(Address),
    method: Method,
  },
  strict,
);

/**
 * The shares and money of one flow: positive to the account, negative from it. The gain on shares that left the account
 * is `proceedsAssets` less `basisAssets`. Repaid principal takes its part of the cost with it, and the rest is a gain or a loss.
 */
export const FlowSchema = Type.Object(
  {
    key: Type.String({ description: "block, position in the block, and part" }),
    at: UnixTime,
    kind: oneOf(FLOW_KINDS),
    facility: Address,
    classIndex: Count,
    token: Address,
    symbol: Type.String(),
    asset: Address,
    assetSymbol: Type.String(),
    shares: SignedAmount,
    assets: Type.String({ ...SignedAmount, description: "money that was paid or received" }),
    accruedAssets: Type.String({
      ...Amount,
      description: "money that the shares earned and that can be claimed; not paid yet",
    }),
    incomeAssets: Type.String({
      ...SignedAmount,
      description: "interest in the amount; negative for accrued interest that a buyer pays",
    }),
    feeAssets: Amount,
    basisAssets: Amount,
    gainAssets: SignedAmount,
    heldShares: Type.String({ ...Amount, description: "shares held afterwards, including collateral in markets" }),
    costAssets: Type.String({ ...Amount, description: "cost of these shares" }),
    counterparty: orNull(Address),
    blockNumber: U64,
    transactionHash: Hash,
    ...UNKNOWN_COST,
  },
  strict,
);

export const TaxParamsSchema = Type.Object(
  { address: Address, year: Type.String({ pattern: "^(19[7-9][0-9]|[2-9][0-9]{3})$" }) },
  strict,
);
export const TaxQuerySchema = Type.Object({ method: Method }, strict);
export const TaxPdfQuerySchema = Type.Object({ method: Method, ...InvoicePdfQuerySchema.properties }, strict);

export const TaxCsvQuerySchema = Type.Object(
  {
    method: Method,
    form: Type.Unsafe<Exclude<TaxForm, "excel">>({
      type: "string",
      pattern: "^(table|koinly|cointracking)$",
      default: "table",
      description: "table: the rows of the workbook; the others: the import forms of these programs",
    }),
  },
  strict,
);

/** An account's taxable sums of one year, for each settlement token. The first seven are those of its classes. */
export const TaxYearSchema = Type.Object(
  {
    account: Address,
    year: Type.Integer({ minimum: 1970, maximum: 9999 }),
    method: oneOf(BASIS_METHODS),
    totals: Type.Array(
      Type.Object(
        {
          asset: Address,
          assetSymbol: Type.String(),
          assetDecimalCount: Type.Integer({ minimum: 0, maximum: 255 }),
          interestAssets: SignedAmount,
          principalAssets: Amount,
          proceedsAssets: Amount,
          basisAssets: Amount,
          gainAssets: SignedAmount,
          lossAssets: Amount,
          feeAssets: Amount,
          vaultGainAssets: Type.Optional(
            Type.String({ ...SignedAmount, description: "only on a deployment of 0.10.0 or earlier" }),
          ),
          lendingInterestAssets: SignedAmount,
          loanInterestAssets: Type.String({ ...SignedAmount, description: "interest that was paid on loans" }),
          claimedAssets: Type.String({
            ...Amount,
            description: "cash claimed from classes; income counts on its payment date instead",
          }),
          lendingLossAssets: Type.Optional(
            Type.String({
              ...SignedAmount,
              description: "the cost of deposits that was written off, less late money that made up for it",
            }),
          ),
          debtReliefAssets: Type.Optional(
            Type.String({
              ...SignedAmount,
              description: "borrowed money that the posted shares did not repay, less what late money repaid of it",
            }),
          ),
          unknownFields: Type.Optional(
            Type.Array(oneOf(["basisAssets", "gainAssets", "lossAssets", "vaultGainAssets"] as const), {
              description: "the sums that are not known, because they take an unknown cost as zero",
            }),
          ),
          knownGainAssets: Type.Optional(
            Type.String({ ...SignedAmount, description: "with `unknownFields`: the gain on all shares of known cost" }),
          ),
        },
        strict,
      ),
    ),
  },
  strict,
);

export type BasisMethod = (typeof BASIS_METHODS)[number];
export type FlowKind = (typeof FLOW_KINDS)[number];
export type Position = Static<typeof PositionSchema>;
export type PortfolioTotal = Static<typeof TotalSchema>;
export type FacilityLoan = Static<typeof FacilityLoanSchema>;
export type Wealth = Static<typeof WealthSchema>;
export type Portfolio = Static<typeof PortfolioSchema>;
export type Flow = Static<typeof FlowSchema>;
export type TaxYear = Static<typeof TaxYearSchema>;

/** A token that facilities may use. */
export const CurrencySchema = Type.Object(
  {
    asset: Address,
    code: Type.String({ description: "the currency by ISO 4217" }),
    assetSymbol: Type.String(),
    assetDecimalCount: Type.Integer({ minimum: 0, maximum: 18 }),
    rateRay: Type.String({ ...Amount, description: "base units for one base unit of a lot's cost, times 10^27" }),
    freshUntilAt: orNull(UnixTime), // 0 while the feed fails
    baseRateBps: orNull(Type.Integer({ minimum: 0, maximum: 10_000 })),
    indexSource: orNull(Type.String({ ...Address, description: "the compute index in this token" })),
  },
  strict,
);

export type Currency = Static<typeof CurrencySchema>;
