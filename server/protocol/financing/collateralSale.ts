import { isError, MaxUint256, ZeroAddress } from "ethers";

import { answerOr, explainRevert, type Contracts } from "../contracts.ts";

// What the chain says about the sale of an unhealthy loan's collateral. server/model/liquidation.ts has the rules.

const MAX_PRICE = 2n ** 192n;

/** The prices of a market's collateral, as the market reads them. Null if it has no usable price. */
export async function collateralPrices(
  { markets, classPrice }: Contracts,
  { oracle, collateralToken }: { readonly oracle: string; readonly collateralToken: string },
): Promise<{ exitPrice: bigint; entryPrice: bigint; claimPrice: bigint | null } | null> {
  const source = classPrice(oracle);
  const [price, entryPrice, claimPrice, book] = await Promise.all([
    answerOf(source.price()),
    answerOf(source.entryPrice()),
    answerOf(source.claimPrice()),
    markets.incomeBook(collateralToken),
  ]);
  const hasPrice = price !== null && price > 0n && price <= MAX_PRICE;
  if (!hasPrice && (await answerOf(source.isWorthless())) !== true) return null;
  const exitPrice = hasPrice ? price : 0n;
  if (entryPrice === null || book.asset === ZeroAddress) return { exitPrice, entryPrice: exitPrice, claimPrice: null };
  return { exitPrice, entryPrice: entryPrice < MAX_PRICE ? entryPrice : MAX_PRICE, claimPrice: claimPrice ?? 0n };
}

/** The account whose blocklisting leaves a price source without a price; undefined if that is not so. */
export async function findBlocklisting({ classPrice }: Contracts, oracle: string): Promise<string | undefined> {
  try {
    await classPrice(oracle).price();
    return undefined;
  } catch (error) {
    if (!isError(error, "CALL_EXCEPTION") && !isError(error, "BAD_DATA")) throw error;
    const refusal = explainRevert(error);
    return refusal?.code === "ClassPrice_Blocklisted" ? String(refusal.facts["account"]) : undefined;
  }
}

/** The prices by which a position is sold. One without collateral has nothing to sell, and needs no price. */
export async function pricesFor<Found>(collateralShares: bigint, pricesOf: () => Promise<Found>) {
  return collateralShares === 0n ? { exitPrice: 0n, entryPrice: 0n, claimPrice: null } : await pricesOf();
}

/** A loan's flag with its last step. Older markets do not answer this. */
export async function flagOf({ markets }: Contracts, id: string, borrower: string) {
  const [flaggedAt, { storedScaled, steppedAt }] = await Promise.all([
    markets.flaggedAt(id, borrower),
    markets.lastStep(id, borrower),
  ]);
  return { flaggedAt, steppedAt, storedPrice: storedScaled === MaxUint256 ? null : storedScaled };
}

/**
 * A source's answer, or null. Anyone can open a market with any source, so it may refuse or answer nonsense. The error
 * of a node is thrown: an older market has no limit, and a missing entry price would make its collateral look cheap.
 */
async function answerOf<T>(asked: Promise<T>): Promise<T | null> {
  try {
    return await answerOr(asked, null);
  } catch (error) {
    if (isError(error, "BAD_DATA") || (isError(error, "CALL_EXCEPTION") && error.data !== null)) return null;
    throw error;
  }
}
