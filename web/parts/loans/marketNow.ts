import { chainTimeAt } from "../../../server/actions/action.ts";
import { totalsOf } from "../../../server/actions/lending/lendersLoss.ts";
import type { MarketPlace } from "../../../server/actions/lending/marketNow.ts";
import { isUnhealthy, rangeOf, saleOf, type Sale } from "../../../server/model/liquidation.ts";
import type { MarketPosition, MarketPrice, MarketTotals } from "../../../server/model/market.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import { collateralPrices, flagOf } from "../../../server/protocol/financing/collateralSale.ts";
import { marketId } from "../../../server/protocol/marketId.ts";
import type { Chain } from "../../wallet/chain.ts";

/** The API's figures of a market as numbers. */
export function marketOf(market: Market): { totals: MarketTotals; price: MarketPrice } {
  const { params, priceScaled } = market;
  return {
    totals: totalsOf(market),
    price: { price: priceScaled === null ? null : BigInt(priceScaled), lltvWad: BigInt(params.lltv) },
  };
}

/** An account's position in a market, and its wallet's balances. */
export interface OwnMarket {
  position: MarketPosition;
  incomeAssets: bigint;
  cashAssets: bigint;
  walletShares: bigint;
  flaggedAt: bigint;
  /** The offer of a flagged position's collateral, or that it is healthy again. Undefined if neither is known. */
  sale?: Sale | "healthy" | undefined;
}

/** Reads the account's position and balances at the newest block. */
export async function ownMarket(chain: Chain, market: Market): Promise<OwnMarket> {
  const { id, params } = placeOf(market);
  const { markets, classToken } = chain.contracts;
  const { account } = chain;
  const [{ supplyShares, borrowShares, collateralShares }, incomeAssets, cashAssets, walletShares, flaggedAt] =
    await Promise.all([
      markets.position(id, account),
      markets.claimableIncome(params, account),
      classToken(params.loanToken).balanceOf(account),
      classToken(params.collateralToken).balanceOf(account),
      markets.flaggedAt(id, account),
    ]);
  const position = { supplyShares, borrowShares, collateralShares };
  return {
    position,
    incomeAssets,
    cashAssets,
    walletShares,
    flaggedAt,
    sale: flaggedAt > 0n ? await ownSale(chain, market, position) : undefined,
  };
}

async function ownSale(chain: Chain, market: Market, position: MarketPosition): Promise<OwnMarket["sale"]> {
  const { id, params } = placeOf(market);
  const prices = await collateralPrices(chain.contracts, params);
  if (prices === null) return undefined;
  const { totals } = marketOf(market);
  if (!isUnhealthy(totals, position, prices.exitPrice, params.lltv)) return "healthy";
  if (!market.takesBids) return undefined;
  const [flag, nowAt] = await Promise.all([flagOf(chain.contracts, id, chain.account), chainTimeAt(chain)]);
  return saleOf(rangeOf(prices, totals, position), params.lltv, flag, nowAt);
}

/** The market as the contract and the actions take it. Its id is computed, so that a plan reads what it signs. */
export function placeOf({ params }: Market): MarketPlace {
  const id = marketId([params.loanToken, params.collateralToken, params.oracle, params.irm, params.lltv]);
  return { id, params: { ...params, lltv: BigInt(params.lltv) } };
}
