import { useMemo, type ReactNode } from "react";
import { useSearchParams } from "wouter";
import { BATCH_OPEN_SEC, requestsOf, type VaultRequest } from "../../../server/actions/vault/vault.ts";
import { BATCH_STEP_SEC } from "../../../server/model/batch.ts";
import { paidInFullAt } from "../../../server/model/quote.ts";
import type { Vault } from "../../../server/schemas/exchange.ts";
import type { VaultOutlook } from "../../../server/schemas/vaultOutlook.ts";
import { DOLLAR, withVault, type VaultPlace } from "../../../server/protocol/currencies.ts";
import { useAnswer } from "../../api/api.tsx";
import type { Chain } from "../../wallet/chain.ts";
import { useCoins } from "../../api/coins.ts";
import type { MoneyUnit } from "../../components/Money.tsx";
import { Amount } from "../../components/Amount.tsx";
import { useWords } from "../../language.tsx";
import { fieldWords } from "../../words/field.ts";
import { vaultWords } from "./vaultWords.ts";

const WAD_DECIMALS = 18;

/** The texts and formats that the vault's components and actions use. */
export interface VaultFormatter {
  words: (typeof vaultWords)["en"];
  field: (typeof fieldWords)["en"];
  coin: MoneyUnit;
  vault: Vault;
  place: VaultPlace;
  outlook: VaultOutlook | undefined;
  cash: (assets: bigint) => ReactNode;
  shares: (shares: bigint) => ReactNode;
  price: (wad: string) => ReactNode;
}

/** The query that names the vault of the page's address. Without a currency it is the dollar's. */
export function useVaultQuery() {
  const [search] = useSearchParams();
  return { query: { currency: search.get("currency") ?? undefined } };
}

/** The texts and formats for a vault. */
export function useVaultFormatter(vault: Vault): VaultFormatter {
  const words = useWords(vaultWords) as VaultFormatter["words"];
  const field = useWords(fieldWords) as VaultFormatter["field"];
  const coin = useCoins().coinOf(vault.asset);
  const asked = useVaultQuery();
  const { currency: code = DOLLAR } = asked.query;
  const outlook = useAnswer("/v1/vault/outlook", asked).data;
  return useMemo(
    () => ({
      words,
      field,
      coin,
      vault,
      place: { code, address: vault.address, asset: vault.asset },
      outlook,
      cash: (assets) => <Amount assets={assets} decimalCount={coin.decimalCount} unit={coin.unit} />,
      shares: (shares) => <Amount assets={shares} decimalCount={vault.shareDecimalCount} unit={vault.symbol} />,
      price: (wad) => <Amount assets={wad} decimalCount={WAD_DECIMALS} unit={coin.unit} digitCount={4} />,
    }),
    [words, field, coin, vault, code, outlook],
  );
}

/**
 * When the queue and a further request worth `addedAssets` are paid in full, from cash and from what the vault's classes
 * pay by their schedules, after a suspension and the steps that the batch needs. Null if that is not known, as before the
 * draws of a class.
 */
export function moneyBackAt({ vault, outlook }: VaultFormatter, addedAssets: bigint): bigint | null {
  if (outlook === undefined || vault.totalShares === "0" || (vault.undrawnClassTokens ?? []).length > 0) return null;
  const waitingAssets = (BigInt(vault.pendingShares) * BigInt(vault.exitAssets)) / BigInt(vault.totalShares);
  const cash = {
    cashAssets: BigInt(vault.cashAssets) + BigInt(outlook.incomeAssets),
    inflows: outlook.inflows.map(({ dueAt, assets }) => ({ dueAt: BigInt(dueAt), assets: BigInt(assets) })),
  };
  const isNew = addedAssets > 0n || vault.fillableAt === null;
  const resumesAt = BigInt(vault.suspendedUntilAt ?? 0);
  const unsuspended = (at: bigint) => (at > resumesAt ? at : resumesAt);
  const closesAt = unsuspended(isNew ? BigInt(outlook.asOfAt) + BATCH_OPEN_SEC : BigInt(vault.fillableAt ?? 0));
  const { stepCount = 0, neededStepCount = 0, nextStepAt = null } = vault.steps ?? {};
  const leftCount = neededStepCount - (isNew ? 0 : stepCount);
  const firstStepAt = isNew || nextStepAt === null ? closesAt : unsuspended(BigInt(nextStepAt));
  const earliestAt = leftCount > 0 ? firstStepAt + BigInt(leftCount - 1) * BATCH_STEP_SEC : closesAt;
  return paidInFullAt(cash, waitingAssets + addedAssets, earliestAt);
}

/** An account's shares and requests in the vault, and its wallet's balance. */
export interface OwnVault {
  cashAssets: bigint;
  shares: bigint;
  worthAssets: bigint;
  claimableShares: bigint;
  claimableAssets: bigint;
  requests: VaultRequest[];
}

/** Reads the account's shares, requests and balance at the newest block. */
export async function ownVault({ contracts: usual, account }: Chain, place: VaultPlace): Promise<OwnVault> {
  const contracts = withVault(usual, place);
  const { vault } = contracts;
  const [cashAssets, shares, claimableShares, claimableAssets, requests] = await Promise.all([
    contracts.classToken(place.asset).balanceOf(account),
    vault.balanceOf(account),
    vault.maxRedeem(account),
    vault.maxWithdraw(account),
    requestsOf({ contracts, account }),
  ]);
  return {
    cashAssets,
    shares,
    claimableShares,
    claimableAssets,
    worthAssets: await vault.convertToAssets(shares),
    requests,
  };
}

/** Whether the senior classes lack so much that the vault takes no deposit. */
export function isShort({ shortAssets = "0", entryAssets, maxDiscountBps }: Vault): boolean {
  return BigInt(shortAssets) * 10_000n > BigInt(entryAssets) * BigInt(maxDiscountBps);
}
