import type { Move } from "../../../server/actions/lending/loans.ts";
import type { Loan } from "../../../server/model/loanCourse.ts";
import { mostOf, NO_POSITION, owedAssets, repayAndWithdraw, repayUpTo } from "../../../server/model/market.ts";
import type { MarketPosition, MarketTotals } from "../../../server/model/market.ts";
import { min, minus } from "../../../server/protocol/bigints.ts";
import { centOf, shownSum, upToCents } from "../../../server/wording/shownAmounts.ts";
import type { MarketFigures, OwnMarket } from "../../parts/loans/marketNow.ts";

// What the two amounts of the loan's form would do. A draft also has figures for amounts that the market would refuse.

export type Side = "borrow" | "repay";

/** A button leaves one part in so many for the interest and the price's drift until the block. */
const MARGIN_PARTS = 1000n;

/** An amount as its field has it. */
interface Typed {
  readonly units: bigint | undefined;
  readonly isMost: boolean;
}

interface Drafting extends MarketFigures {
  readonly decimalCount: number;
  /** Undefined for a visitor without a wallet, who may try any number of shares. */
  readonly own: OwnMarket | undefined;
}

/** A field's `most` is what the market allows, and its button fills in `all`. */
interface Limits {
  readonly most: bigint | undefined;
  readonly all: bigint | undefined;
}

export interface LoanDraft {
  readonly before: Loan;
  readonly after: Loan;
  readonly moves: readonly Move[];
  readonly shares: Limits;
  readonly cash: Limits;
  /** The part of the debt that is repaid with the shares that are taken back. */
  readonly partAssets: bigint;
  readonly isPossible: boolean;
}

export function describeLoan(totals: MarketTotals, own: OwnMarket | undefined): Loan {
  const { borrowShares, collateralShares, heldAssets, borrowedAt } = own?.position ?? NO_POSITION;
  const incomeAssets = own?.incomeAssets ?? 0n;
  return { owedAssets: owedAssets(totals, borrowShares), collateralShares, incomeAssets, heldAssets, borrowedAt };
}

export function loanDraftOf(drafting: Drafting, side: Side, shares: Typed, cash: Typed): LoanDraft {
  const before = describeLoan(drafting.totals, drafting.own);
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

function borrowing({ totals, state, decimalCount, own }: Drafting, before: Loan, shares: bigint, cash: Typed): Half {
  const { units: assets = 0n } = cash;
  const collateralShares = before.collateralShares + shares;
  const pledged: MarketPosition = { ...(own?.position ?? NO_POSITION), collateralShares };
  const findMost = (lltvWad: bigint) => mostOf("borrow", totals, pledged, { ...state, lltvWad })!;
  return {
    after: {
      ...before,
      collateralShares,
      owedAssets: before.owedAssets + assets,
      heldAssets: before.heldAssets + assets,
      borrowedAt: assets > 0n ? state.nowAt + 1n : before.borrowedAt,
    },
    moves: [
      { verb: "supplyCollateral", asked: shares },
      { verb: "borrow", asked: assets },
    ],
    shares: { most: own?.walletShares, all: own?.walletShares },
    cash: {
      most: findMost(state.lltvWad),
      all: shownSum([findMost(state.lltvWad - state.lltvWad / MARGIN_PARTS)], decimalCount),
    },
    partAssets: 0n,
  };
}

function repaying({ totals, state, decimalCount, own }: Drafting, before: Loan, shares: bigint, cash: Typed): Half {
  const [{ units: assets = 0n }, debt, cashAssets] = [cash, before.owedAssets, own?.cashAssets ?? 0n];
  const pledgedShares = before.collateralShares;
  const incomeAssets = state.isOlder ? 0n : min(before.incomeAssets, debt);
  // Interest runs on while the form is open, so the whole debt is asked for by name, and not by its amount.
  const isWhole =
    assets > 0n && cashAssets > debt - incomeAssets && (cash.isMost || assets + centOf(decimalCount) > debt);
  // As in the plan, waiting income goes to the debt first, unless the visitor names the amount that the wallet pays.
  const sweptAssets = isWhole || assets === 0n ? incomeAssets : 0n;
  const repaid = repayUpTo(totals, own?.position ?? NO_POSITION, isWhole ? debt : assets + sweptAssets);
  const leftAssets = debt - repaid.movedAssets;
  const takenShares = min(shares, pledgedShares);
  const partAssets =
    state.isOlder || takenShares === 0n
      ? 0n
      : repayAndWithdraw(repaid.totals, repaid.position, takenShares).movedAssets;
  const findPaidShares = (spareAssets: bigint) =>
    spareAssets >= leftAssets ? pledgedShares : shownSum([(pledgedShares * spareAssets) / leftAssets], decimalCount);
  const spareAssets = minus(cashAssets + sweptAssets, repaid.movedAssets);
  const mostAssets = min(upToCents(debt, decimalCount), cashAssets);
  return {
    after:
      assets + shares === 0n
        ? before
        : {
            ...before,
            incomeAssets: before.incomeAssets - sweptAssets,
            collateralShares: pledgedShares - takenShares,
            owedAssets: minus(leftAssets, partAssets),
          },
    moves: [
      { verb: "repay", asked: isWhole ? "all" : assets },
      { verb: "withdrawCollateral", asked: shares },
    ],
    // In an older market the most would leave a loan that interest alone takes to its liquidation, so no button has it.
    shares: state.isOlder
      ? {
          most: mostOf("withdrawCollateral", repaid.totals, repaid.position, state)!,
          all: leftAssets === 0n ? pledgedShares : 0n,
        }
      : { most: findPaidShares(spareAssets), all: findPaidShares(spareAssets - spareAssets / MARGIN_PARTS) },
    cash: { most: mostAssets, all: mostAssets },
    partAssets,
  };
}
