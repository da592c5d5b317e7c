import type { HistoryRow } from "../../schemas/accountHistory.ts";
import type { PageAfter } from "../pages.ts";
import { comparePlaces, unknownCostFields, type Entry } from "./entries.ts";

/** A page of an account's entries, which are in the order of the chain. */
export function listHistory(entries: readonly Entry[], { limit, after }: PageAfter<string>): HistoryRow[] {
  const balances = new Map<string | null, bigint>();
  const rows = entries.map((entry): HistoryRow => {
    const { key, product, kind, token, asset, coin, shareToken, counterparty, transactionHash } = entry;
    const heldShares = (balances.get(shareToken) ?? 0n) + entry.shares;
    balances.set(shareToken, heldShares);
    const isMarket = product === "Market";
    return {
      key,
      at: String(entry.at),
      product,
      kind,
      symbol: token.symbol,
      shareDecimalCount: token.decimalCount,
      asset,
      assetSymbol: coin.symbol,
      assetDecimalCount: coin.decimalCount,
      shares: String(entry.shares),
      assets: String(entry.assets),
      accruedAssets: String(isMarket ? 0n : entry.accruedAssets),
      heldAssets: String(kind === "PaidOut" ? -entry.assets : isMarket ? entry.accruedAssets : 0n),
      incomeAssets: String(entry.incomeAssets),
      basisAssets: String(entry.basisAssets),
      gainAssets: String(entry.gainAssets),
      heldShares: isMarket ? null : String(heldShares),
      counterparty,
      transactionHash,
      ...unknownCostFields(entry.unknownCostShares ?? 0n, [entry]),
    };
  });
  return rows.filter(({ key }) => after === undefined || comparePlaces(key, after) > 0).slice(0, limit);
}
