import { reserveMonthsOf } from "../../../server/protocol/cover.ts";
import { coverLimitText, coverText, percentDownText, percentExactText } from "../../../server/wording/ratios.ts";
import { roundedParts } from "../../../server/wording/shownAmounts.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { CalendarDate } from "../../../server/schemas/facilities.ts";
import type { FacilityValue } from "../../../server/schemas/values.ts";
import { BPS } from "../../../server/protocol/units.ts";
import { amountShort, amountText, percentText, withSigns, type Signs } from "../../format.ts";
import type { Language } from "../../language.tsx";
import { dealWords } from "../../words/deal.ts";
import { facilityWords } from "../servicing/facilityWords.ts";
import { minuteWords } from "./minuteWords.ts";

// The figures of a facility that a newcomer needs, each with the sentence that says how its parts make it, and
// what can go wrong.

export interface Facts {
  readonly facility: Facility;
  readonly value: FacilityValue;
  readonly calendar: readonly CalendarDate[];
  readonly language: Language;
  readonly signs: Signs;
}

export interface Explained {
  readonly label: string;
  readonly figure: string;
  readonly sentence: string;
  readonly tone?: "bad" | "warn" | undefined;
}

/** Collateral value, reserve and coverage, and what is known about the pledged lots. */
export function explainedOf(facts: Facts): Explained[] {
  return [
    navOf(facts),
    reserveOf(facts),
    coverageOf(facts),
    ...(facts.facility.lotIds.length > 0 ? lotFiguresOf(facts) : []),
  ];
}

function lotFiguresOf({ facility, language }: Facts): Explained[] {
  const words = facilityWords[language];
  const { coverageBps, evidenceClass, relatedPartyBps } = facility;
  const { minCoverageBps } = facility.covenants;
  const evidence = Object.values(dealWords[language].evidence)[evidenceClass ?? -1] ?? "";
  return [
    {
      label: words.coverage,
      figure: coverageBps === null ? "—" : percentText(coverageBps, language),
      sentence: minCoverageBps === 0 ? words.untested : words.coverageNote(percentExactText(minCoverageBps)),
      tone: coverageBps !== null && coverageBps < minCoverageBps ? "bad" : undefined,
    },
    { label: words.evidence, figure: evidenceClass === null ? "—" : `${evidenceClass} / 4`, sentence: evidence },
    { label: words.related, figure: percentText(relatedPartyBps, language, 1), sentence: words.relatedNote },
  ];
}

/** Writes amounts of the facility's token for a sentence, by default in short form. */
export function createTokenFormatter(
  { facility, language, signs }: Facts,
  write?: typeof amountText,
): (assets: bigint | string) => string {
  const { assetDecimalCount: decimalCount, assetSymbol: unit } = facility;
  return (assets) =>
    write === undefined
      ? amountShort(assets, { decimalCount, unit }, language, signs)
      : withSigns(`${write(assets, decimalCount, language)} ${unit}`, signs);
}

function sumOf(amounts: readonly (string | null)[]): bigint {
  return amounts.reduce((sum, assets) => sum + BigInt(assets ?? 0), 0n);
}

/** Lots need a valid appraisal. A facility without any is worth its cash. */
export function hasValue({ lotIds }: Facility, { computedAt }: FacilityValue): boolean {
  return computedAt !== null || lotIds.length === 0;
}

function navOf(facts: Facts): Explained {
  const { facility, value, language } = facts;
  const [words, money] = [minuteWords[language], createTokenFormatter(facts)];
  if (facility.state === "Raising") {
    const [raised, target] = [money(facility.escrowAssets), sumOf(facility.classes.map((one) => one.targetAssets))];
    return { label: words.nav, figure: raised, sentence: words.navRaising(raised, money(target)) };
  }
  if (!hasValue(facility, value)) return { label: words.nav, figure: "—", sentence: words.navNone };
  const { parts } = value;
  // Short forms such as 1.95M would not add up, so these amounts are written in full.
  const full = createTokenFormatter(facts, amountText);
  const cashAssets = sumOf([
    parts.escrowAssets,
    parts.collectionsExitAssets,
    parts.reserveAssets,
    parts.trappedExitAssets,
  ]);
  const [lots = "", cash = "", invoices = ""] = roundedParts(
    [BigInt(parts.lotExitAssets) - BigInt(parts.movedAssets), cashAssets, parts.receivableExitAssets],
    facility.assetDecimalCount,
  ).map(full);
  const waitingAssets = sumOf([parts.uncollectedAssets, parts.collectionsAssets]) - BigInt(parts.collectionsExitAssets);
  const sentence = [
    words.navParts(lots, cash, invoices, full(value.seniorOwedAssets)),
    ...(waitingAssets > 0n && !facility.isOlder ? [words.navWaiting(full(waitingAssets))] : []),
  ].join(" ");
  return {
    label: words.nav,
    figure: full(value.exitAssets),
    sentence: value.isUsable || value.computedAt === null ? sentence : `${sentence} ${words.navStale}`,
    tone: value.isUsable || value.computedAt === null ? undefined : "warn",
  };
}

function reserveOf(facts: Facts): Explained {
  const { facility, language } = facts;
  const [words, money] = [minuteWords[language], createTokenFormatter(facts)];
  const { reserveAssets, reserveRule } = facility;
  const reserveTargetAssets = reserveRule?.dueAssets ?? facility.reserveTargetAssets;
  const explained = (sentence: string) => ({ label: words.reserve, figure: money(reserveAssets), sentence });
  if (facility.reserveTargetAssets === "0") return explained(words.reserveNone);
  const monthCount = reserveMonthsOf(facility);
  if (reserveAssets === "0" || monthCount === null) return explained(words.reserveTarget(money(reserveTargetAssets)));
  return explained(words.reserveCovers(money(reserveTargetAssets), monthCount, money(facility.monthlyCarryAssets!)));
}

export function coverageOf(facts: Facts): Explained {
  const { facility, language } = facts;
  const [words, money] = [minuteWords[language], createTokenFormatter(facts)];
  const { cover, covenants } = facility;
  const { trapDscrBps, dscrPeriodCount } = covenants;
  const sentences = [
    cover === null
      ? words.dscrNone
      : words.dscrParts(money(cover.netAssets), money(cover.serviceAssets), cover.paymentCount),
    ...(trapDscrBps === 0 ? [] : [words.dscrTrap(coverLimitText(trapDscrBps, language))]),
    ...(trapDscrBps > 0 && facility.paymentCount < dscrPeriodCount ? [words.dscrLater(dscrPeriodCount)] : []),
  ];
  const isLow = cover !== null && cover.ratioBps < trapDscrBps;
  return {
    label: words.dscr,
    figure: cover === null ? "—" : coverText(cover.ratioBps, language),
    sentence: sentences.join(" "),
    tone: !isLow ? undefined : facility.dscrBps === null ? "warn" : "bad",
  };
}

/** What can go wrong, with the facility's own figures where it has them. */
export function risksOf({ facility, value, language }: Facts, usageLeaseCount = 0): string[] {
  const words = minuteWords[language];
  const { evidence } = dealWords[language];
  const { relatedPartyBps, evidenceClass } = facility;
  const percent = (bps: bigint | number) => percentText(bps, language, 0);
  const owedAssets = BigInt(value.seniorOwedAssets);
  const roomBps = value.computedAt === null || value.ltvBps === null ? 0 : Number(BPS) - value.ltvBps;
  const hasRoom = roomBps > 0 && owedAssets > 0n && facility.lotIds.length > 0;
  return [
    words.rentRisk,
    ...(usageLeaseCount === 0 ? [] : [words.useRisk]),
    hasRoom ? words.valueRisk(percentDownText(roomBps, 0)) : words.valueRiskPlain,
    ...(relatedPartyBps === 0 ? [] : [words.relatedRisk(percent(relatedPartyBps))]),
    ...(evidenceClass === null ? [] : [words.evidenceRisk(evidence[`c${evidenceClass}` as keyof typeof evidence])]),
    ...(facility.classes.some(({ floating }) => floating !== undefined) ? [words.rateRisk] : []),
    ...(facility.hasAgentPowers ? [words.agentRisk] : facility.ownership === "purchase" ? [words.bidderRisk] : []),
    ...(facility.hasWorkout ? [words.standstillRisk] : []),
    words.saleRisk,
    words.codeRisk,
  ];
}
