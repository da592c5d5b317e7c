import { allSharesOf, maturityOf, type Returns, type TrancheResult } from "../../../server/model/buying.ts";
import { endingLossBps } from "../../../server/model/call/worst.ts";
import { addTableLimit, WORST_WORDS, worstStory } from "../../../server/model/call/worstWords.ts";
import { WAD } from "../../../server/protocol/units.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { FacilityClass } from "../../../server/schemas/facilities.ts";
import { shownName } from "../../../server/wording/givenNames.ts";
import { LOSS_WORDS } from "../../../server/wording/lossWords.ts";
import { dateText, percentText, priceText, sentenceText } from "../../format.ts";
import type { Language } from "../../language.tsx";
import type { Facts } from "./explained.ts";
import { trancheWords } from "./trancheWords.ts";

/** A yield or a loss as it is shown. The note says what the figure assumes. */
export interface Headline {
  readonly label: string;
  readonly text: string;
  readonly note: string;
  readonly className: string;
}

/** "Senior" or "Equity". Several senior tranches are numbered in the order in which they are paid. */
export function trancheName({ classes }: Pick<Facility, "classes">, of: FacilityClass, language: Language): string {
  const words = trancheWords[language];
  return of.kind !== "Senior" ? words.equity : classes.length > 2 ? words.ranked(of.classIndex + 1) : words.senior;
}

export function fullName({ facility, language }: Pick<Facts, "facility" | "language">, of: FacilityClass): string {
  return `${shownName(facility.name, language)} · ${trancheName(facility, of, language)}`;
}

/** @param isAsked says that the returns are those at a seller's price, which differ from those at the value */
export function headlinesOf(facts: Facts, of: FacilityClass, returns: Returns, isAsked = false) {
  const { facility, language, signs } = facts;
  const words = trancheWords[language];
  const { results, worst, isCallable } = returns;
  const lossOf = (label: string, result: TrancheResult | undefined): Headline => {
    if (result === undefined) return { label, text: words.unknown, note: words.mayLoseAll, className: "figure loss" };
    // No loss in one scenario must not read as no risk.
    const note = result.lossBps === 0 ? words.canLose : of.kind === "Senior" ? words.ofOwed : words.ofPaid;
    return { label, text: lossText(result.lossBps, language), note, className: "figure loss" };
  };
  const perShare = (assets: bigint) =>
    `${priceText((assets * WAD) / allSharesOf(facility, of), language)} ${facility.assetSymbol}`;
  const story = worst
    ? addTableLimit(worstStory(worst, perShare), facility.callPrices !== undefined)
    : WORST_WORDS.notComputed;
  const [text, terms] = yieldOf(facts, of, returns);
  const note = isAsked && /\d/.test(text) ? words.atAsk(terms) : terms;
  const className = text.startsWith("−") ? "figure loss" : /^\d/.test(text) ? "figure yield" : "figure";
  return {
    yield: { label: isCallable ? words.toWorst : words.yield, text, note, className },
    loss: lossOf(LOSS_WORDS.Default[language], results.Default),
    downturn: lossOf(LOSS_WORDS.Downturn[language], results.Downturn),
    worstStory: isCallable ? sentenceText(story[language], language, signs) : undefined,
  };
}

export function lossText(lossBps: number, language: Language): string {
  return percentText(-lossBps, language, lossBps === 10_000 ? 0 : lossBps > 0 && lossBps < 10 ? 2 : 1);
}

function yieldOf({ facility, calendar, language }: Facts, of: FacilityClass, returns: Returns): [string, string] {
  const words = trancheWords[language];
  const { yieldBps, waitedYieldBps, isCallable, worst, results } = returns;
  const isRaising = facility.state === "Raising";
  const percent = (bps: number | null, digitCount = 1) =>
    bps === null ? words.unknown : percentText(bps, language, digitCount);
  const range = (one: number | null, other: number | null) => {
    if (one === null || other === null || percent(one) === percent(other)) return percent(one);
    const [low, high] = [percent(Math.min(one, other)), percent(Math.max(one, other))];
    return words.range(low.replace("%", ""), high);
  };
  if (facility.state === "Enforcement") return ["—", words.enforced];
  if (of.kind === "Senior") {
    const maturityAt = maturityOf(calendar, of.classIndex);
    if (maturityAt === undefined) return ["—", words.noSchedule];
    if (isRaising) return [range(waitedYieldBps, yieldBps), words.waits];
    if ((results.Base?.lossBps ?? 0) > 0) return [percent(yieldBps, 2), words.short(percent(results.Base!.lossBps))];
    return [
      percent(yieldBps, 2),
      (of.floating ? words.floats : words.compounded)(dateText(maturityAt, language, "month")),
    ];
  }
  const isLost = results.Base?.multipleBps === 0;
  const base = isLost ? lossText(10_000, language) : range(yieldBps, waitedYieldBps);
  if (!isCallable)
    return [base, !isRaising ? words.baseCase : waitedYieldBps === null ? words.baseToday : words.baseWaits];
  const note = (isRaising ? words.worstToday : words.worst)(base);
  if (worst === undefined) return [words.unknown, note];
  // A loss is given as a part of the price, because its yearly rate would say only how soon it comes.
  const lossBps = endingLossBps(worst);
  return lossBps > 0
    ? [lossText(lossBps, language), words.worstLoss(base)]
    : [percent(worst.lowest.rate * 10_000, 2), note];
}
