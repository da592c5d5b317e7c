import { useMemo, type ReactNode } from "react";
import type { MoneyUnit } from "../../../components/Money.tsx";
import { Amount } from "../../../components/Amount.tsx";
import { useWords } from "../../../language.tsx";
import { fieldWords } from "../../../words/field.ts";
import { sharesWords } from "../sharesWords.ts";

/** The texts and formats that the actions on shares use. */
export interface SharesFormatter {
  words: (typeof sharesWords)["en"];
  field: (typeof fieldWords)["en"];
  coin: MoneyUnit;
  amount: (units: bigint, unit: string) => ReactNode;
}

/** The texts and formats for shares with this settlement token. */
export function useSharesFormatter(coin: MoneyUnit): SharesFormatter {
  const words = useWords(sharesWords) as SharesFormatter["words"];
  const field = useWords(fieldWords) as SharesFormatter["field"];
  const { unit, decimalCount } = coin;
  return useMemo(
    () => ({
      words,
      field,
      coin: { unit, decimalCount },
      amount: (units, of) => <Amount assets={units} decimalCount={decimalCount} unit={of} />,
    }),
    [words, field, unit, decimalCount],
  );
}
