import { useDebouncedValue } from "@mantine/hooks";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { marketNow, rateAfterWad } from "../../../server/actions/lending/marketNow.ts";
import { yearlyRatesOf, type MarketTotals } from "../../../server/model/market.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import { pacedInterval } from "../../api/pace.ts";
import { useChainReader } from "../../wallet/useChain.ts";
import { useWallet } from "../../wallet/wallet.tsx";
import { placeOf } from "./marketNow.ts";

export const TYPING_MS = 200;
/** The API keeps a facility's scenarios for a minute, so a query that needs them does not follow each block. */
export const SCENARIO_ASKING = { staleTime: 60_000, refetchInterval: pacedInterval(60_000), retry: 1 };

/**
 * The yearly rates after an amount is added to the market's loans or deposits, and the rate with no cash left. Only the
 * market's rate model knows them, so without a wallet they are today's, and `isAfter` is false.
 */
export function useRatesAfter(market: Market, total: "totalBorrowAssets" | "totalSupplyAssets", addedAssets: bigint) {
  const readChain = useChainReader();
  const { isOnChain } = useWallet();
  const [assets] = useDebouncedValue(addedAssets, TYPING_MS);
  const canRead = readChain !== undefined && isOnChain === true && market.isInDeployment && !market.isOlder;
  const { data, isPlaceholderData, isLoading } = useQuery({
    queryKey: ["rates", market.id, market.borrowRateBps, total, String(assets)],
    queryFn: () =>
      readChain!(async (chain) => {
        const now = await marketNow(chain, placeOf(market), chain.account);
        const ratesAt = async (totals: MarketTotals) =>
          yearlyRatesOf(await rateAfterWad(chain, placeOf(market), now, totals), totals, now.stored.feeWad);
        const [after, drained] = await Promise.all([
          ratesAt({ ...now.totals, [total]: now.totals[total] + assets }),
          ratesAt({ ...now.totals, totalSupplyAssets: 1n, totalBorrowAssets: 1n }),
        ]);
        return { ...after, topBps: drained.borrowedBps };
      }),
    enabled: canRead,
    placeholderData: keepPreviousData,
    retry: 1,
  });
  const today = { borrowedBps: market.borrowRateBps, lentBps: market.supplyRateBps };
  const after = canRead && addedAssets !== 0n ? data : undefined;
  return {
    ...(after ?? today),
    topBps: data?.topBps,
    isAfter: after !== undefined,
    isPending: canRead && addedAssets !== 0n && (assets !== addedAssets || isPlaceholderData || isLoading),
  };
}

export type Rates = ReturnType<typeof useRatesAfter>;
