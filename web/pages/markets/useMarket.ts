import { useDebouncedValue } from "@mantine/hooks";
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { findPayOutAt } from "../../../server/actions/lending/loanPreview.ts";
import { findInterest, projectLoan, type Loan, type LoanCourse } from "../../../server/model/loanCourse.ts";
import { parseForecast, parseLoanSetting, parseOutlook } from "../../../server/model/marketAnswers.ts";
import { minus } from "../../../server/protocol/bigints.ts";
import { EPOCH_SEC } from "../../../server/protocol/units.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import { upToCents } from "../../../server/wording/shownAmounts.ts";
import { contextOf } from "../../action/planned.tsx";
import { useApiQuery } from "../../api/api.tsx";
import { useCoins } from "../../api/coins.ts";
import { parseMarket, placeOf, type MarketFigures } from "../../parts/loans/marketNow.ts";
import { TYPING_MS } from "../../parts/loans/useRates.ts";
import { useChainReader } from "../../wallet/useChain.ts";
import { useWallet } from "../../wallet/wallet.tsx";

/** A market's figures at the chain's time. */
export function useMarketFigures(market: Market): MarketFigures {
  const headAt = useApiQuery("/v1/summary").data?.chainTimeAt;
  return parseMarket(market, BigInt(headAt ?? market.lastUpdateAt));
}

/** What a market's tranche and loans are expected to pay. Undefined while it is read; a part that is not known is null. */
export function useOutlook({ id, isOlder, isInDeployment }: Market) {
  const { data, problem } = useApiQuery(
    "/v1/markets/:id/outlook",
    isOlder || !isInDeployment ? null : { params: { id } },
  );
  const isUnknown = isOlder || !isInDeployment || problem !== undefined;
  return useMemo(() => {
    if (isUnknown) return { forecast: null, outlook: null };
    return data && { forecast: parseForecast(data), outlook: parseOutlook(data) };
  }, [data, isUnknown]);
}

/** A loan's course at a rate: undefined while it is read, and null if it is not known. */
export function useCourse(market: Market, loan: Loan, borrowRateBps: number): LoanCourse | null | undefined {
  const { nowAt } = useMarketFigures(market).state;
  const read = useOutlook(market);
  return read && projectLoan(loan, { ...parseLoanSetting(market, nowAt), borrowRateBps }, read.forecast?.Base ?? null);
}

/**
 * When held money can first be paid out, and its interest from the loan until then. That depends on the chain's own
 * settings, so it is undefined without a wallet.
 */
export function usePayOut(market: Market, { heldAssets, borrowedAt }: Loan, borrowRateBps: number) {
  const readChain = useChainReader();
  const { isOnChain } = useWallet();
  const { decimalCount } = useCoins().coinOf(market.params.loanToken);
  const [assets] = useDebouncedValue(heldAssets, TYPING_MS);
  const beforeAt = minus(borrowedAt, 1n);
  const { data: at } = useQuery({
    // All loans of one hour wait for the same meters.
    queryKey: ["payout", market.id, String(assets), String(beforeAt / EPOCH_SEC)],
    queryFn: () => readChain!(async (chain) => findPayOutAt(await contextOf(chain), placeOf(market), assets, beforeAt)),
    enabled: readChain !== undefined && isOnChain === true && assets > 0n,
    staleTime: Infinity,
    retry: 1,
  });
  if (at === undefined || heldAssets === 0n) return undefined;
  return { at, costAssets: upToCents(findInterest(heldAssets, borrowRateBps, at - borrowedAt), decimalCount) };
}
