import { useMemo, type ReactNode } from "react";
import { useSearchParams } from "wouter";
import { readLaterShares, requestsOf, type VaultRequest } from "../../../server/actions/vault/vault.ts";
import { sum } from "../../../server/protocol/bigints.ts";
import type { Vault } from "../../../server/schemas/exchange.ts";
import { DOLLAR, withVault, type VaultPlace } from "../../../server/protocol/currencies.ts";
import type { Chain } from "../../wallet/chain.ts";
import { useCoins } from "../../api/coins.ts";
import type { MoneyUnit } from "../../components/Money.tsx";
import { Amount } from "../../components/Amount.tsx";
import { splitAmount } from "../../format.ts";
import { useLanguage, useWords, type Language } from "../../language.tsx";
import { useSigns } from "../../signs.tsx";
import { vaultWords } from "./vaultWords.ts";

const WAD_DECIMALS = 18;

/** The texts and formats that the vault's components and actions use. */
export interface VaultFormatter {
  words: (typeof vaultWords)["en"];
  language: Language;
  coin: MoneyUnit;
  vault: Vault;
  place: VaultPlace;
  /** An amount without the token's symbol, by default in whole units unless it is small. */
  brief: (assets: bigint, digitCount?: number) => string;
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
  const { language } = useLanguage();
  const coin = useCoins().coinOf(vault.asset);
  const signs = useSigns();
  const { currency: code = DOLLAR } = useVaultQuery().query;
  return useMemo(
    () => ({
      words,
      language,
      coin,
      vault,
      place: { code, address: vault.address, asset: vault.asset },
      brief: (assets, digitCount = countDigits(assets, coin)) => splitAmount(assets, coin, signs, digitCount)[0],
      cash: (assets) => <Amount assets={assets} decimalCount={coin.decimalCount} unit={coin.unit} />,
      shares: (shares) => <Amount assets={shares} decimalCount={vault.shareDecimalCount} unit={vault.symbol} />,
      price: (wad) => <Amount assets={wad} decimalCount={WAD_DECIMALS} unit={coin.unit} digitCount={4} />,
    }),
    [words, language, coin, signs, vault, code],
  );
}

/** The decimals of a brief amount: cents only below 100. */
export function countDigits(assets: bigint, { decimalCount }: MoneyUnit): number {
  return assets > 0n && assets < 100n * 10n ** BigInt(decimalCount) ? 2 : 0;
}

/** A part of the vault's value in basis points. */
export function findPartBps({ exitAssets }: Vault, assets: bigint): number {
  return exitAssets === "0" ? 0 : Number((assets * 10_000n) / BigInt(exitAssets));
}

/** An account's shares and requests in the vault, and its wallet's balance. */
export interface OwnVault {
  cashAssets: bigint;
  shares: bigint;
  /** Of these shares and those in the queue, which gain and lose alike. */
  worthAssets: bigint;
  claimableShares: bigint;
  claimableAssets: bigint;
  requests: VaultRequest[];
  /** The shares that wait behind its requests. */
  laterShares: bigint;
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
  const queuedShares = sum(requests.map((one) => one.pendingShares + one.cancelledShares));
  const [worthAssets, laterShares] = await Promise.all([
    vault.convertToAssets(shares + queuedShares),
    readLaterShares({ contracts }, requests),
  ]);
  return { cashAssets, shares, claimableShares, claimableAssets, worthAssets, requests, laterShares };
}

/** Whether the senior classes lack so much that the vault takes no deposit. */
export function isShort({ shortAssets = "0", entryAssets, maxDiscountBps }: Vault): boolean {
  return BigInt(shortAssets) * 10_000n > BigInt(entryAssets) * BigInt(maxDiscountBps);
}
