import { buyingQuote, type BuyingQuote, type FacilityMarket } from "../../../../server/model/buying.ts";
import type { FacilityClass } from "../../../../server/schemas/facilities.ts";
import { useWholeList } from "../../../api/api.tsx";

/** The price at which a class can be bought. There is none until the order book is read, so that no mark stands in. */
export function useQuote(
  market: FacilityMarket,
  of: FacilityClass,
): { quote: BuyingQuote | undefined; isLoading: boolean; isFailed: boolean } {
  const { data, isLoading, problem } = useWholeList("/v1/orders", "before", {
    query: { shareToken: of.token, side: "sell", limit: 200 },
  });
  return {
    quote: data && buyingQuote(market, of, data),
    isLoading,
    isFailed: data === undefined && problem !== undefined,
  };
}
