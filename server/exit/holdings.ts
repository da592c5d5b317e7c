import { owedAssets, suppliedAssets } from "../model/market.ts";
import { incomeOf } from "./loans.ts";
import { marketNow } from "../actions/lending/marketNow.ts";
import { facilitiesOf, leasesOf, marketsOf, stateOf, type Choice } from "./places.ts";
import { plainText } from "./reasons.ts";
import type { Holder } from "./steps.ts";
import { inEachVault, waitingShares } from "./vault.ts";

/** Something that an account has or owes. */
export interface Holding {
  readonly place: string;
  readonly what: string;
  /** With every digit. */
  readonly amount: string;
  /** As people read it. */
  readonly shown: string;
}

/** All that an account has or owes in a deployment. */
export async function holdingsOf(holder: Holder, choice: Choice): Promise<Holding[]> {
  const { contracts, account } = holder;
  const { leases, markets, classToken } = contracts;
  const holdings: Holding[] = [];
  const add = (place: string, what: string, units: bigint, token?: string, rounding?: "up") => {
    const shown = holder.amount(units, token, rounding);
    if (units > 0n) holdings.push({ place, what, amount: holder.amount(units, token, "exact"), shown });
  };
  for (const asset of holder.assets)
    add("wallet", plainText(await classToken(asset).symbol()), await classToken(asset).balanceOf(account), asset);
  for (const { address, classTokens } of await facilitiesOf(holder, choice)) {
    const place = `facility ${address} (${await stateOf(holder, address)})`;
    for (const token of classTokens.map(classToken)) {
      const [shares, assets] = [await token.balanceOf(account), await token.claimableAssets(account)];
      if (shares + assets === 0n) continue;
      const name = plainText(await token.name());
      add(place, `shares of ${name}`, shares, await token.getAddress());
      add(place, `to claim from ${name}`, assets, address);
    }
    add(place, "fees or draws to claim", await contracts.facility(address).claimableAssets(account), address);
  }
  for (const own of await inEachVault(holder)) {
    const { vault } = own.contracts;
    const { asset } = own.deployment.addresses;
    add("vault", "shares, at their last value", await vault.convertToAssets(await vault.balanceOf(account)), asset);
    add("vault", "requests, at their last value", await vault.convertToAssets(await waitingShares(own)), asset);
    add("vault", "ready to take", await vault.maxWithdraw(account), asset);
  }
  for (const market of await marketsOf(holder, choice)) {
    const place = `market ${market.id}`;
    const { loanToken, collateralToken } = market.params;
    const { supplyShares, borrowShares, collateralShares } = await markets.position(market.id, account);
    add(place, "shares as collateral", collateralShares, collateralToken);
    add(place, "income of the collateral", await incomeOf(holder, market), loanToken);
    if (supplyShares + borrowShares === 0n) continue;
    const { totals } = await marketNow(holder, market, account);
    add(place, "lent", suppliedAssets(totals, supplyShares), loanToken);
    add(place, "you owe", owedAssets(totals, borrowShares), loanToken, "up");
  }
  for (const leaseId of await leasesOf(holder, account, choice)) {
    const { terms, status } = await leases.lease(leaseId);
    const place = `lease ${leaseId}`;
    const leftCount = status.endCount - status.settledCount;
    if (leftCount > 0n)
      holdings.push({ place, what: "months still to invoice", amount: String(leftCount), shown: String(leftCount) });
    add(place, "the lessee's deposit and escrow", status.depositAssets + status.prepaidAssets, terms.asset);
    add(place, terms.lessee === account ? "you owe" : "the lessee owes", status.owedAssets, terms.asset, "up");
  }
  for (const asset of holder.assets) add("leases", "to collect", await leases.collectableAssets(account, asset), asset);
  add("compute market", "refused payments to collect", (await contracts.compute?.keptAssets(account)) ?? 0n);
  return holdings;
}
