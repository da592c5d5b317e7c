import { calmLimitWad, calmMostOf, type Move } from "../../../server/actions/lending/markets.ts";
import {
  healthOf,
  liquidAssets,
  loanToValueBpsOf,
  mostOf,
  owedAssets,
  PRICE_SCALE,
  type MarketPosition,
  type MarketPrice,
  type MarketTotals,
} from "../../../server/model/market.ts";
import { min, minus } from "../../../server/protocol/bigints.ts";
import { WAD } from "../../../server/protocol/units.ts";
import { centOf, shownSum, upToCents } from "../../../server/wording/shownAmounts.ts";

// What the two amounts of the loan's form would do. A draft also has figures for amounts that the market would refuse.

export type Side = "borrow" | "repay";

/** An amount as its field has it. */
interface Typed {
  readonly units: bigint | undefined;
  readonly isMost: boolean;
}

interface Drafting {
  readonly totals: MarketTotals;
  readonly price: MarketPrice;
  readonly decimalCount: number;
  /** Undefined for a visitor without a wallet, who may try any number of shares. */
  readonly own: { position: MarketPosition; cashAssets: bigint; walletShares: bigint } | undefined;
}

/** A field's `most` is what the market allows. Its button fills in `all`, which leaves room for the price to fall. */
interface Limits {
  readonly most: bigint | undefined;
  readonly all: bigint | undefined;
}

export type ShownLoan = ReturnType<typeof loanOf>;

export interface LoanDraft {
  readonly before: ShownLoan;
  readonly after: ShownLoan;
  readonly moves: readonly Move[];
  readonly shares: Limits;
  readonly cash: Limits;
  /** The further shares that would bring a new loan back to the suggested limit. */
  readonly lackingShares: bigint;
  readonly isPossible: boolean;
}

/** A market in which this loan is the only one, with `freeAssets` left to lend. */
function alone(collateralShares: bigint, assets: bigint, freeAssets = 0n): [MarketTotals, MarketPosition] {
  const borrowShares = assets * 1_000_000n;
  const lent = { totalSupplyAssets: assets + freeAssets, totalSupplyShares: 0n };
  return [
    { ...lent, totalBorrowAssets: assets, totalBorrowShares: borrowShares },
    { supplyShares: 0n, borrowShares, collateralShares },
  ];
}

/** The figures of a debt against some shares. */
export function loanOf(collateralShares: bigint, assets: bigint, price: MarketPrice) {
  const health = healthOf(...alone(collateralShares, assets), price);
  return { ...health, collateralShares, loanToValueBps: loanToValueBpsOf(health) };
}

export function loanDraftOf(drafting: Drafting, side: Side, shares: Typed, cash: Typed): LoanDraft {
  const { totals, price, own } = drafting;
  const { collateralShares = 0n, borrowShares = 0n } = own?.position ?? {};
  const before = loanOf(collateralShares, owedAssets(totals, borrowShares), price);
  const draft = (side === "borrow" ? borrowing : repaying)(drafting, before, shares.units ?? 0n, cash);
  const moves = draft.moves.filter(({ asked }) => asked !== 0n);
  const fits = ({ units = 0n }: Typed, { most = units }: Limits) => units <= most;
  return {
    ...draft,
    before,
    moves,
    isPossible: moves.length > 0 && fits(shares, draft.shares) && fits(cash, draft.cash),
  };
}

type Half = Omit<LoanDraft, "before" | "isPossible">;

function borrowing(
  { totals, price, decimalCount, own }: Drafting,
  before: ShownLoan,
  shares: bigint,
  cash: Typed,
): Half {
  const { units: assets = 0n } = cash;
  const after = loanOf(before.collateralShares + shares, before.owedAssets + assets, price);
  const pledged = alone(after.collateralShares, before.owedAssets, liquidAssets(totals));
  const calmPrice = ((price.price ?? 0n) * calmLimitWad(price.lltvWad)) / WAD;
  const calmShares = assets === 0n || calmPrice === 0n ? 0n : (after.owedAssets * PRICE_SCALE) / calmPrice;
  const lackingShares = minus(calmShares, after.collateralShares);
  return {
    after,
    moves: [
      { verb: "supplyCollateral", asked: shares },
      { verb: "borrow", asked: assets },
    ],
    shares: { most: own?.walletShares, all: own?.walletShares },
    cash: {
      most: mostOf("borrow", ...pledged, price)!,
      all: shownSum([calmMostOf("borrow", ...pledged, price)!], decimalCount),
    },
    lackingShares: upToCents(lackingShares, decimalCount, 0),
  };
}

function repaying({ price, decimalCount, own }: Drafting, before: ShownLoan, shares: bigint, cash: Typed): Half {
  const [{ units: assets = 0n }, debt, cashAssets] = [cash, before.owedAssets, own?.cashAssets ?? 0n];
  // Interest runs on while the form is open, so the whole debt is asked for by name, and not by its amount.
  const isWhole = assets > 0n && cashAssets > debt && (cash.isMost || assets + centOf(decimalCount) > debt);
  const leftAssets = isWhole ? 0n : minus(debt, assets);
  const repaid = alone(before.collateralShares, leftAssets);
  const mostAssets = min(upToCents(debt, decimalCount), cashAssets);
  const calmShares = calmMostOf("withdrawCollateral", ...repaid, price)!;
  return {
    after: loanOf(minus(before.collateralShares, shares), leftAssets, price),
    moves: [
      { verb: "repay", asked: isWhole ? "all" : assets },
      { verb: "withdrawCollateral", asked: shares },
    ],
    shares: {
      most: mostOf("withdrawCollateral", ...repaid, price)!,
      all: leftAssets === 0n ? calmShares : shownSum([calmShares], decimalCount),
    },
    cash: { most: mostAssets, all: mostAssets },
    lackingShares: 0n,
  };
}
