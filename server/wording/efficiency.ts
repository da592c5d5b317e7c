import { counted } from "../protocol/plural.ts";
import type { Efficiency } from "../schemas/efficiency.ts";

/** The one name under which efficiency is shown. */
export const EFFICIENCY_NAME = { en: "Compute hours per MWh", ja: "電力効率（GPU時間/MWh）" } as const;

const NOTES = {
  en: {
    lots: (count: number, all: number) =>
      `covers ${count} of ${counted(all, "lot")}; the others show no activity or no energy`,
    noEnergy: (count: number) => `overstated: no energy from ${counted(count, "GPU")}`,
    noActivity: (count: number) => `understated: no activity metric on ${counted(count, "GPU")}`,
    sealed: (count: number) => `energy unchecked on ${counted(count, "sealed GPU")}, whose own figures are private`,
    joint: "; ",
  },
  ja: {
    lots: (count: number, all: number) => `${all}ロット中${count}ロットが対象（他は演算負荷または電力量の記録なし）`,
    noEnergy: (count: number) => `${count}基の電力量が未計測のため過大`,
    noActivity: (count: number) => `${count}基の演算負荷が未計測のため過小`,
    sealed: (count: number) => `個別の計測値が非公開の${count}基は、電力量に計測漏れがないか確認できません`,
    joint: "。",
  },
};

/** What a reader must know beside an efficiency; undefined if it is unknown, or nothing is known to be missing. */
export function efficiencyNote({ efficiencyBasis }: Partial<Efficiency>, language: "en" | "ja"): string | undefined {
  if (!efficiencyBasis?.countedLotCount) return undefined;
  const { lotCount, countedLotCount, noEnergyCount, noActivityCount, sealedCount } = efficiencyBasis;
  const words = NOTES[language];
  const notes = [
    noEnergyCount && words.noEnergy(noEnergyCount),
    noActivityCount && words.noActivity(noActivityCount),
    countedLotCount < lotCount && words.lots(countedLotCount, lotCount),
    sealedCount && words.sealed(sealedCount),
  ].filter(Boolean);
  return notes.length === 0 ? undefined : notes.join(words.joint);
}
