import { exactSpan } from "../../../server/protocol/leasing/termLines.ts";
import { formatAssets } from "../../../server/protocol/units.ts";
import { amountWords } from "../../../server/protocol/wording/amountWords.ts";
import { countryName } from "../../../server/protocol/wording/countries.ts";
import type { Effect } from "../../action/action.tsx";
import { amountText, timeText } from "../../format.ts";
import { useLanguage } from "../../language.tsx";
import type { Money } from "./money.ts";

const LEAST_DIGIT_COUNT = 2;

export type Formatter = ReturnType<typeof useFormatter>;

/** Writes the figures of a sentence exactly, in the visitor's language. */
export function useFormatter({ decimalCount, unit }: Pick<Money, "decimalCount" | "unit">) {
  const { language } = useLanguage();
  const amount = (assets: bigint | string) => {
    const [, fraction = ""] = formatAssets(BigInt(assets), decimalCount).split(".");
    return `${amountText(assets, decimalCount, language, Math.max(fraction.length, LEAST_DIGIT_COUNT))} ${unit}`;
  };
  return {
    amount,
    time: (at: bigint | string) => timeText(at, language),
    span: (sec: number) => exactSpan(sec, language),
    country: (code: string) => countryName(code, language),
    /** An amount that is final once it is confirmed: in digits, and beside them in words. */
    final: (label: string, assets: bigint | string): Effect => ({
      label: `${label} (${amountWords(BigInt(assets), decimalCount, language)} ${unit})`,
      after: amount(assets),
    }),
  };
}
