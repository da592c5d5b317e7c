import { exactSpan } from "../../../server/wording/termLines.ts";
import { formatAssets } from "../../../server/protocol/units.ts";
import { countryName } from "../../../server/wording/countries.ts";
import { amountText, deadlineText, withSigns } from "../../format.ts";
import { useLanguage } from "../../language.tsx";
import { useSigns } from "../../signs.tsx";
import type { Money } from "./money.ts";

const LEAST_DIGIT_COUNT = 2;

/** Writes the figures of a sentence exactly, in the visitor's language. */
export function useFormatter({ decimalCount, unit }: Pick<Money, "decimalCount" | "unit">) {
  const { language } = useLanguage();
  const signs = useSigns();
  const amount = (assets: bigint | string) => {
    const [, fraction = ""] = formatAssets(BigInt(assets), decimalCount).split(".");
    const figure = amountText(assets, decimalCount, language, Math.max(fraction.length, LEAST_DIGIT_COUNT));
    return withSigns(`${figure} ${unit}`, signs);
  };
  return {
    amount,
    time: (at: bigint | string) => deadlineText(at, language),
    span: (sec: number) => exactSpan(sec, language),
    country: (code: string) => countryName(code, language),
  };
}
