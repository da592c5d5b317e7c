import { marketNow, type MarketPlace } from "../../exit/marketNow.ts";
import {
  effectOf,
  healthOf,
  utilizationWad,
  type MarketAmount,
  type MarketEffect,
  type MarketPosition,
  type MarketTotals,
  type MarketVerb,
} from "../../model/market.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { demand, Refusal } from "../../protocol/refusal.ts";
import { approvals } from "../../protocol/approvals.ts";
import { demandHeld, type Investor, type Plan } from "./plans.ts";

// An investor's transactions in a lending market, and the positions of an account.

/** The market with this id or this collateral, or the only one. */
export function marketOf({ facilities }: Deployment, id: string | undefined, collateralToken?: string): MarketPlace {
  const markets = facilities.flatMap((place) => place.markets);
  const found = markets.filter(
    (market) =>
      market.id === (id?.toLowerCase() ?? market.id) &&
      market.collateralToken === (collateralToken ?? market.collateralToken),
  );
  const [only] = found;
  if (only === undefined || found.length > 1) throw new Refusal("Invest_WhichMarket", { marketCount: markets.length });
  const { id: own, ...params } = only;
  return { id: own, params: { ...params, lltv: BigInt(params.lltv) } };
}

/** The calls of a market verb, and their effect on the loan and the market. `all` repays or withdraws everything. */
export async function marketPlan(
  investor: Investor,
  place: MarketPlace,
  verb: MarketVerb,
  asked: bigint | "all",
): Promise<Plan> {
  const { contracts, account, deployment } = investor;
  const { totals, position, price } = await marketNow(investor, place, account);
  const isCollateral = verb === "supplyCollateral" || verb === "withdrawCollateral";
  const allShares = { withdraw: position.supplyShares, repay: position.borrowShares } as Record<string, bigint>;
  const amount: MarketAmount =
    asked === "all"
      ? { shares: isCollateral ? position.collateralShares : (allShares[verb] ?? 0n) }
      : isCollateral
        ? { shares: asked }
        : { assets: asked };
  const effect = effectOf(verb, amount, totals, position, price);
  const isIn = verb === "supply" || verb === "repay" || verb === "supplyCollateral";
  const token = isCollateral ? place.params.collateralToken : place.params.loanToken;
  // Interest accrues until the block. So when a debt is repaid in full, up to a thousandth more may be taken.
  const spareAssets = verb === "repay" && asked === "all" ? effect.movedAssets / 1000n + 1n : 0n;
  const units = isCollateral ? effect.movedShares : effect.movedAssets + spareAssets;
  if (isIn) await demandHeld(investor, token, units);
  const { markets } = deployment.addresses;
  return {
    calls: [
      ...(isIn ? await approvals(investor, token, markets, units) : []),
      { to: markets, data: callOf(contracts, place, verb, amount, account) },
    ],
    preview: { verb, market: place.id, ...shownEffect(effect, totals, position, price) },
  };
}

/** Pays out the income of the posted collateral, or repays the debt with it. */
export async function incomePlan(investor: Investor, place: MarketPlace, to: "claim" | "repay"): Promise<Plan> {
  const { contracts, account, deployment } = investor;
  const { markets } = contracts;
  const incomeAssets = await markets.claimableIncome(place.params, account);
  demand(incomeAssets > 0n, "Invest_NoIncome", { account });
  const { totals, position, price } = await marketNow(investor, place, account);
  const { owedAssets } = healthOf(totals, position, price);
  demand(to === "claim" || owedAssets > 0n, "Market_NotOneAmount", { assets: 0n, shares: 0n });
  const data =
    to === "claim"
      ? markets.interface.encodeFunctionData("claimIncome", [place.params, account, account])
      : markets.interface.encodeFunctionData("repayFromIncome", [place.params, account]);
  const repaidAssets = incomeAssets < owedAssets ? incomeAssets : owedAssets;
  return {
    calls: [{ to: deployment.addresses.markets, data }],
    preview:
      to === "claim" ? { gotAssets: incomeAssets } : { repaidAssets, owedAfterAssets: owedAssets - repaidAssets },
  };
}

function callOf(contracts: Contracts, place: MarketPlace, verb: MarketVerb, amount: MarketAmount, account: string) {
  const { interface: code } = contracts.markets;
  const { params } = place;
  const pair = "assets" in amount ? ([amount.assets, 0n] as const) : ([0n, amount.shares] as const);
  const shares = "shares" in amount ? amount.shares : 0n;
  switch (verb) {
    case "supply":
    case "repay":
      return code.encodeFunctionData(verb as "supply", [params, ...pair, account, "0x"]);
    case "withdraw":
    case "borrow":
      return code.encodeFunctionData(verb as "borrow", [params, ...pair, account, account]);
    case "supplyCollateral":
      return code.encodeFunctionData(verb, [params, shares, account, "0x"]);
    case "withdrawCollateral":
      return code.encodeFunctionData(verb, [params, shares, account, account]);
  }
}

function shownEffect(
  effect: MarketEffect,
  totals: MarketTotals,
  position: MarketPosition,
  price: { price: bigint | null; lltvWad: bigint },
) {
  const [before, after] = [healthOf(totals, position, price), healthOf(effect.totals, effect.position, price)];
  return {
    movedAssets: effect.movedAssets,
    movedShares: effect.movedShares,
    owedBeforeAssets: before.owedAssets,
    owedAfterAssets: after.owedAssets,
    maxDebtAfterAssets: after.maxAssets,
    healthBeforeWad: before.healthWad,
    healthAfterWad: after.healthWad,
    utilizationAfterWad: utilizationWad(effect.totals),
  };
}

// The positions of an account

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
  for (const { id } of deployment.facilities.flatMap((place) => place.markets)) {
    const { totals, position, price } = await marketNow(investor, marketOf(deployment, id), account);
    const { supplyShares, borrowShares, collateralShares } = position;
    if (supplyShares + borrowShares + collateralShares === 0n) continue;
    const { owedAssets, maxAssets: maxDebtAssets, healthWad } = healthOf(totals, position, price);
    markets.push({ market: id, collateralShares, owedAssets, maxDebtAssets, healthWad, supplyShares });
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
