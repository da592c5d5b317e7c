import { findDepositClaim } from "../model/depositWorth.ts";
import { findDepositCash, owedAssets } from "../model/market.ts";
import { minus } from "../protocol/bigints.ts";
import { readInPages } from "../protocol/pages.ts";
import { incomeOf } from "./loans.ts";
import { marketNow } from "../actions/lending/marketNow.ts";
import { facilitiesOf, leasesOf, marketsOf, stateOf, type Choice, type FacilityPlace } from "./places.ts";
import { plainText } from "./reasons.ts";
import type { Holder } from "./steps.ts";
import { listVaults, readVaultStake } from "./vaultStake.ts";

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
  const { leases, classToken } = contracts;
  const holdings: Holding[] = [];
  const add = (place: string, what: string, units: bigint, token?: string, rounding?: "up") => {
    const shown = holder.amount(units, token, rounding);
    if (units > 0n) holdings.push({ place, what, amount: holder.amount(units, token, "exact"), shown });
  };
  for (const asset of holder.assets)
    add("wallet", plainText(await classToken(asset).symbol()), await classToken(asset).balanceOf(account), asset);
  const facilities = await readInPages(await facilitiesOf(holder, choice), (one) => stakeIn(holder, one));
  for (const { address, state, classes, claimableAssets } of facilities) {
    const place = `facility ${address} (${state})`;
    for (const { token, shares, assets } of classes) {
      if (shares + assets === 0n) continue;
      const name = plainText(await classToken(token).name());
      add(place, `shares of ${name}`, shares, token);
      add(place, `to claim from ${name}`, assets, address);
    }
    add(place, "fees or draws to claim", claimableAssets, address);
  }
  for (const { vault, asset } of listVaults(holder)) {
    const { heldShares, waitingShares, cancelledShares, readyAssets } = await readVaultStake(vault, account);
    add("vault", "shares, at their last value", await vault.convertToAssets(heldShares + cancelledShares), asset);
    add("vault", "requests, at their last value", await vault.convertToAssets(waitingShares), asset);
    add("vault", "ready to take", readyAssets, asset);
  }
  for (const market of await marketsOf(holder, choice)) {
    const place = `market ${market.id}`;
    const { loanToken, collateralToken } = market.params;
    const { totals, position, state, isCreated } = await marketNow(holder, market, account);
    if (!isCreated) continue;
    add(place, "shares as collateral", position.collateralShares, collateralToken);
    add(place, "income of the collateral", await incomeOf(holder, market), loanToken);
    add(place, "held money of your loan", position.heldAssets, loanToken);
    add(place, "you owe", owedAssets(totals, position.borrowShares), loanToken, "up");
    const cashAssets = findDepositCash(totals, position, state);
    add(place, `lent, to ${state.isWindingUp ? "collect" : "withdraw"} now`, cashAssets, loanToken);
    add(place, "lent, only if borrowers repay", minus(findDepositClaim(totals, position), cashAssets), loanToken);
    add(place, "collected so far", position.collectedAssets, loanToken);
  }
  const leaseIds = await leasesOf(holder, account, choice);
  const ownLeases = await readInPages(leaseIds, async (leaseId) => [leaseId, await leases.lease(leaseId)] as const);
  for (const [leaseId, { terms, status }] of ownLeases) {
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

/** A facility's state, and what the account has in it. */
async function stakeIn(holder: Holder, { address, classTokens }: FacilityPlace) {
  const { contracts, account } = holder;
  const inClass = async (token: string) => {
    const { balanceOf, claimableAssets } = contracts.classToken(token);
    const [shares, assets] = await Promise.all([balanceOf(account), claimableAssets(account)]);
    return { token, shares, assets };
  };
  const [state, classes, claimableAssets] = await Promise.all([
    stateOf(holder, address),
    Promise.all(classTokens.map(inClass)),
    contracts.facility(address).claimableAssets(account),
  ]);
  return { address, state, classes, claimableAssets };
}
