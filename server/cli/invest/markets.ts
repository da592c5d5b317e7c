import { marketNow } from "../../actions/marketNow.ts";
import { marketsIn } from "../../actions/markets.ts";
import { healthOf } from "../../model/market.ts";
import type { Investor } from "./plans.ts";

export async function positionsOf(investor: Investor, account: string): Promise<object> {
  const { contracts, deployment } = investor;
  const classes = [];
  for (const place of deployment.facilities) {
    for (const [classIndex, token] of place.classTokens.entries()) {
      const class_ = contracts.classToken(token);
      const [symbol, shares, claimableAssets, supplyShares, value] = await Promise.all([
        ...([class_.symbol(), class_.balanceOf(account), class_.claimableAssets(account)] as const),
        ...([class_.totalSupply(), contracts.valuation.classValue(place.address, classIndex)] as const),
      ]);
      if (shares === 0n && claimableAssets === 0n) continue;
      const exitAssets = supplyShares === 0n ? 0n : (value.exitAssets * shares) / supplyShares;
      const computedAt = value.computedAt;
      classes.push({
        facility: place.address,
        classIndex,
        symbol,
        token,
        shares,
        exitAssets,
        computedAt,
        claimableAssets,
      });
    }
  }
  const { vault } = contracts;
  const vaultShares = await vault.balanceOf(account);
  const markets = [];
  for (const market of marketsIn(deployment)) {
    const { totals, position, price } = await marketNow(investor, market, account);
    const { supplyShares, borrowShares, collateralShares } = position;
    if (supplyShares + borrowShares + collateralShares === 0n) continue;
    const { owedAssets, maxAssets: maxDebtAssets, healthWad } = healthOf(totals, position, price);
    markets.push({ market: market.id, collateralShares, owedAssets, maxDebtAssets, healthWad, supplyShares });
  }
  return {
    account,
    cashAssets: await contracts.classToken(deployment.addresses.asset).balanceOf(account),
    classes,
    vault: {
      vaultShares,
      exitAssets: await vault.convertToAssets(vaultShares),
      readyAssets: await vault.maxWithdraw(account),
    },
    markets,
  };
}
