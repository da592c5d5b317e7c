import { useMemo } from "react";
import type { Facility } from "../../server/schemas/api.ts";
import type { Currency } from "../../server/schemas/money.ts";
import { useApiQuery, useWholeList } from "./api.tsx";
import type { MoneyUnit } from "../components/Money.tsx";
import { shortHex } from "../format.ts";

const LOADING: MoneyUnit = { unit: "", decimalCount: 6 };

/** The unit of each token by its address, and the facility of each class by the class's token. */
export interface Coins {
  /** Without an address, the settlement token. A token that is not known counts in base units. */
  coinOf: (asset: string | undefined) => MoneyUnit;
  facilityOf: (classToken: string | undefined) => Facility | undefined;
  facilities: Facility[] | undefined;
  /** The listed tokens, the settlement token first. */
  currencies: Currency[] | undefined;
}

/** Reads the facilities and the listed tokens. The shares of a facility have the decimals of its token. */
export function useCoins(): Coins {
  const { data: facilities } = useWholeList("/v1/facilities", "after", { query: { limit: 200 } });
  const currencies = useApiQuery("/v1/currencies").data?.items;
  return useMemo(() => {
    const coins = new Map<string, MoneyUnit>();
    for (const { asset, assetSymbol, assetDecimalCount } of [...(currencies ?? []), ...(facilities ?? [])])
      coins.set(asset.toLowerCase(), { unit: assetSymbol, decimalCount: assetDecimalCount });
    const byClass = new Map<string, Facility>();
    for (const facility of facilities ?? [])
      for (const { token } of facility.classes) byClass.set(token.toLowerCase(), facility);
    return {
      facilities,
      currencies,
      coinOf: (asset = currencies?.[0]?.asset ?? "") =>
        coins.get(asset.toLowerCase()) ??
        (currencies === undefined ? LOADING : { unit: `× ${shortHex(asset)}`, decimalCount: 0 }),
      facilityOf: (token) => byClass.get(token?.toLowerCase() ?? ""),
    };
  }, [facilities, currencies]);
}
