import { counted } from "../protocol/plural.ts";

/** The dearest appraisal of this many lots takes about half of the gas that a transaction may have. */
const ADVISED_LOT_COUNT = 50;

/** A warning if a facility of this many lots has too little gas in reserve. Its code can never be changed. */
export function facilitySizeWarnings(lotCount: number): { en: string; ja: string }[] {
  if (lotCount <= ADVISED_LOT_COUNT) return [];
  return [
    {
      en: `The facility would have ${counted(lotCount, "lot")}. With more than ${ADVISED_LOT_COUNT} lots, a refinancing may not fit into a transaction. If the network later charges more gas, appraisals can fail too, which stops the LTV test and can block a payoff. Use larger lots, or a second facility.`,
      ja: `案件のロット数が${lotCount}件になります。${ADVISED_LOT_COUNT}件を超えると、借り換えが1回のトランザクションに収まらないことがあります。将来ネットワークで必要なガスが増えると評価も実行できなくなり、LTVテストや一括返済が止まるおそれがあります。ロットを大きくまとめるか、別の案件を使ってください。`,
    },
  ];
}
