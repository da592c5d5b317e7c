import type { Command } from "commander";

import { addressIn } from "../../actions/fields.ts";
import { marketNow } from "../../actions/marketNow.ts";
import { marketsIn } from "../../actions/markets.ts";
import { requestsOf, waitingIn } from "../../actions/vault.ts";
import { unitOf } from "../../actions/wallet.ts";
import { healthOf, suppliedAssets } from "../../model/market.ts";
import { withKey, type SendingOptions } from "../commandContext.ts";
import { runWithKey, type ChainContext, type VerbResult } from "../verb.ts";
import { health, moment, money, number, section } from "./statement.ts";
import { decimalsOf, INVEST } from "./style.ts";

/** Adds `invest positions`. */
export function addPositions(invest: Command): void {
  withKey(invest.command("positions"), INVEST.whose)
    .description("show what an account has, from the chain alone: class shares, payments to claim, vault shares, loans")
    .option("--account <address>", "account to show instead of the key's own")
    .action((options: SendingOptions & { readonly account?: string }, own: Command) =>
      runWithKey(options, own, INVEST, (context) => positions(context, addressIn(options.account ?? context.account))),
    );
}

async function positions(context: ChainContext, account: string): Promise<VerbResult> {
  const { contracts, deployment, asset } = context;
  const [decimals, cashAssets, classes, markets, vaultShares, readyAssets, requests] = await Promise.all([
    decimalsOf(context),
    contracts.classToken(deployment.addresses.asset).balanceOf(account),
    classesOf(context, account),
    loansOf(context, account),
    contracts.vault.balanceOf(account),
    contracts.vault.maxWithdraw(account),
    requestsOf({ contracts, account }),
  ]);
  const exitAssets = await contracts.vault.convertToAssets(vaultShares);
  const vault = { vaultShares, exitAssets, readyAssets, queuedVaultShares: waitingIn(requests) };
  const cash = (assets: bigint) => money(assets, asset);
  const inVault = [
    number(vaultShares, decimals.vaultShares),
    cash(exitAssets),
    number(vault.queuedVaultShares, decimals.vaultShares),
    cash(readyAssets),
  ];
  return {
    json: { account, cashAssets, classes, vault, markets, decimals },
    lines: [
      `Account ${account} has ${cash(cashAssets)} in its wallet.`,
      ...section(
        "Classes",
        ["class", "shares", "worth", "to claim", "valued"],
        classes.map((one) => [
          one.symbol,
          number(one.shares, decimals.shares),
          cash(one.exitAssets),
          cash(one.claimableAssets),
          moment(one.computedAt),
        ]),
      ),
      ...section(
        "Income vault",
        ["shares", "worth", "in the queue", "to claim"],
        vaultShares + readyAssets + vault.queuedVaultShares === 0n ? [] : [inVault],
      ),
      ...section(
        "Lending markets",
        ["market", "lent", "collateral", "debt", "limit", "health"],
        markets.map((one) => [
          one.symbol,
          cash(one.lentAssets),
          number(one.collateralShares, decimals.shares),
          cash(one.owedAssets),
          one.maxDebtAssets === null ? "no price" : cash(one.maxDebtAssets),
          health(one.healthWad),
        ]),
      ),
    ],
  };
}

async function classesOf({ contracts, deployment }: ChainContext, account: string) {
  const classes = [];
  for (const { address: facility, classTokens } of deployment.facilities) {
    for (const [classIndex, token] of classTokens.entries()) {
      const contract = contracts.classToken(token);
      const [symbol, shares, claimableAssets, supplyShares, value] = await Promise.all([
        contract.symbol(),
        contract.balanceOf(account),
        contract.claimableAssets(account),
        contract.totalSupply(),
        contracts.valuation.classValue(facility, classIndex),
      ]);
      if (shares === 0n && claimableAssets === 0n) continue;
      const exitAssets = supplyShares === 0n ? 0n : (value.exitAssets * shares) / supplyShares;
      const { computedAt } = value;
      classes.push({ facility, classIndex, symbol, token, shares, exitAssets, computedAt, claimableAssets });
    }
  }
  return classes;
}

async function loansOf(context: ChainContext, account: string) {
  const loans = [];
  for (const market of marketsIn(context.deployment)) {
    const { totals, position, price } = await marketNow(context, market, account);
    const { supplyShares, borrowShares, collateralShares } = position;
    if (supplyShares + borrowShares + collateralShares === 0n) continue;
    const { owedAssets, maxAssets: maxDebtAssets, healthWad } = healthOf(totals, position, price);
    const { symbol } = await unitOf(context, market.params.collateralToken);
    const lentAssets = suppliedAssets(totals, supplyShares);
    loans.push({
      market: market.id,
      symbol,
      collateralShares,
      owedAssets,
      maxDebtAssets,
      healthWad,
      supplyShares,
      lentAssets,
    });
  }
  return loans;
}
