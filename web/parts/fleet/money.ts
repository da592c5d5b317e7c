import { useApiQuery } from "../../api/api.tsx";
import { useCoins } from "../../api/coins.ts";

/** A token with its unit. */
export interface Money {
  readonly asset: string;
  readonly unit: string;
  readonly decimalCount: number;
}

/** The settlement token, a dollar, in which costs, bonds, compute and power are paid; undefined until it is known. */
export function useMoney(): Money | undefined {
  const dollar = useApiQuery("/v1/currencies").data?.items[0];
  return dollar && { asset: dollar.asset, unit: dollar.assetSymbol, decimalCount: dollar.assetDecimalCount };
}

/** Finds the token of something that names its own, such as a lease. */
export function useMoneyOf(): (named: { readonly asset: string }) => Money {
  const { coinOf } = useCoins();
  return ({ asset }) => ({ asset, ...coinOf(asset) });
}
