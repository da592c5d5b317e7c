import { decimalText } from "../../../server/wording/shownAmounts.ts";
import { exactSpan } from "../../../server/wording/termLines.ts";
import { countryName } from "../../../server/wording/countries.ts";
import { deadlineText, withSigns } from "../../format.ts";
import { useLanguage } from "../../language.tsx";
import { useSigns } from "../../signs.tsx";
import type { Money } from "./money.ts";

/** Writes the figures of a sentence in the visitor's language. */
export function useFormatter({ decimalCount, unit }: Pick<Money, "decimalCount" | "unit">, write = decimalText) {
  const { language } = useLanguage();
  const signs = useSigns();
  const amount = (assets: bigint | string) => withSigns(`${write(BigInt(assets), decimalCount)} ${unit}`, signs);
  return {
    amount,
    time: (at: bigint | string) => deadlineText(at, language),
    span: (sec: number) => exactSpan(sec, language),
    country: (code: string) => countryName(code, language),
  };
}
