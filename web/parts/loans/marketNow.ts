import type { ActionContext } from "../../../server/actions/action.ts";
import { totalsOf } from "../../../server/actions/lending/lendersLoss.ts";
import type { MarketPlace } from "../../../server/actions/lending/marketNow.ts";
import type { MarketPosition, MarketState, MarketTotals } from "../../../server/model/market.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import { marketId } from "../../../server/protocol/marketId.ts";

export interface MarketFigures {
  readonly totals: MarketTotals;
  readonly state: MarketState;
}

/** The API's figures of a market as numbers. */
export function parseMarket(market: Market, nowAt: bigint): MarketFigures {
  const { params, priceScaled, isBorrowingPaused, isWindingUp, isOlder } = market;
  return {
    totals: totalsOf(market),
    state: {
      price: priceScaled === null ? null : BigInt(priceScaled),
      lltvWad: BigInt(params.lltv),
      nowAt,
      aliveAt: BigInt(market.aliveAt ?? 0),
      isBorrowingPaused,
      isWindingUp,
      isOlder,
    },
  };
}

/** An account's position in a market, and its wallet's balances. */
export interface OwnMarket {
  position: MarketPosition;
  incomeAssets: bigint;
  cashAssets: bigint;
  walletShares: bigint;
}

/** Reads the account's position and balances at the newest block. */
export async function ownMarket(
  chain: Pick<ActionContext, "contracts" | "account">,
  market: Market,
): Promise<OwnMarket> {
  const { id, params } = placeOf(market);
  const { markets, classToken } = chain.contracts;
  const { account } = chain;
  const [held, [heldAssets, borrowedAt], collectedAssets, incomeAssets, cashAssets, walletShares] = await Promise.all([
    markets.position(id, account),
    market.isOlder ? ([0n, 0n] as const) : markets.heldLoan(id, account),
    market.isWindingUp ? markets.collectedAssets(id, account) : 0n,
    markets.claimableIncome(params, account),
    classToken(params.loanToken).balanceOf(account),
    classToken(params.collateralToken).balanceOf(account),
  ]);
  const { supplyShares, borrowShares, collateralShares } = held;
  const position = { supplyShares, borrowShares, collateralShares, heldAssets, borrowedAt, collectedAssets };
  return { position, incomeAssets, cashAssets, walletShares };
}

/** The market as the contract and the actions take it. Its id is computed, so that a plan reads what it signs. */
export function placeOf({ params }: Market): MarketPlace {
  const id = marketId([params.loanToken, params.collateralToken, params.oracle, params.irm, params.lltv]);
  return { id, params: { ...params, lltv: BigInt(params.lltv) } };
}
