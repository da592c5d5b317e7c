import type { ReactNode } from "react";
import type { Facility } from "../../../../server/schemas/api.ts";
import type { FacilityClass } from "../../../../server/schemas/facilities.ts";
import { Amount } from "../../../components/Amount.tsx";
import { useWords } from "../../../language.tsx";
import { tradeWords } from "./tradeWords.ts";

export interface TradeProps {
  facility: Facility;
  of: FacilityClass;
}

/** The texts and formats that the tables of trading use. */
export interface TradeFormatter {
  words: (typeof tradeWords)["en"];
  cash: (assets: bigint) => ReactNode;
  shares: (shares: bigint) => ReactNode;
  price: (wad: bigint) => ReactNode;
}

export const WAD_DECIMALS = 18;

/** The texts and formats for one class. */
export function useTradeFormatter({ facility, of }: TradeProps): TradeFormatter {
  const { assetDecimalCount: decimalCount, assetSymbol: unit } = facility;
  return {
    words: useWords(tradeWords),
    cash: (assets) => <Amount assets={assets} decimalCount={decimalCount} unit={unit} />,
    shares: (shares) => <Amount assets={shares} decimalCount={decimalCount} unit={of.symbol} />,
    price: (wad) => <Amount assets={wad} decimalCount={WAD_DECIMALS} unit={unit} digitCount={4} />,
  };
}
