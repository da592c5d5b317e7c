import type { ProgrammeKind } from "../../schemas/power.ts";
import { KWH_DECIMAL_COUNT } from "../../protocol/power/amounts.ts";
import { parseAssets } from "../../protocol/units.ts";
import type { Field } from "../action.ts";
import { amount, type Figure, type Text } from "../figures.ts";
import { badValue } from "../quantities.ts";

// The terms that payers and sites both name.

export const KIND = { en: "Kind", ja: "種類" };
export const SITE = { en: "Site", ja: "拠点" };

export const KIND_NAMES: Readonly<Record<ProgrammeKind, Text>> = {
  DemandResponse: { en: "Demand response", ja: "デマンドレスポンス" },
  EnergySale: { en: "Energy sale", ja: "売電" },
  Mining: { en: "Mining", ja: "マイニング" },
};

export function energy(wh: bigint): Figure {
  return amount(wh, { symbol: "kWh", decimalCount: KWH_DECIMAL_COUNT });
}

/** Energy that is given in kWh, as Wh. */
export function energyField(label: Text, about: string): Field<bigint> {
  const read = (text: string) => {
    if (/^(0|[1-9]\d{0,11})(\.\d{1,3})?$/.test(text)) return parseAssets(text, KWH_DECIMAL_COUNT);
    const en = "It must be kWh with at most three decimals, written as 1234.5.";
    throw badValue(text, en, "kWh を 1234.5 の形で、小数点以下3桁までで入力してください。");
  };
  return { kind: "energy", label, about, read };
}
