import type { Facility } from "../schemas/api.ts";
import type { FacilityClass, FloatingCoupon } from "../schemas/facilities.ts";
import { sum } from "../protocol/bigints.ts";
import { bytesOf } from "../protocol/bytes.ts";
import { DAY_SEC } from "../protocol/seconds.ts";
import { formatSigned } from "../protocol/units.ts";
import { counted } from "../protocol/plural.ts";

// Day counts, floating coupons and a shrinking reserve in words, for the portal and the command line.

const ENGLISH = {
  title: "Interest and reserve",
  Thirty360: "30/360",
  BondBasis: "30/360 (bond basis)",
  Actual360: "actual/360",
  Actual365: "actual/365",
  interest: (symbol: string) => `Interest of ${symbol}`,
  counted: (dayCount: string) => `Days count by ${dayCount}.`,
  fixed: (rate: string) => `Fixed at ${rate} a year.`,
  floating: (index: string, spread: string, floor: string, cap: string) =>
    `${index} plus ${spread} a year. ${index} counts as at least ${floor} and at most ${cap}. Each period takes the last rate published before its start, however old.`,
  rate: (symbol: string) => `Rate of ${symbol}`,
  current: (rate: string, fixing: string) => `${rate} for the next payment date, from ${fixing}.`,
  ifNow: (rate: string) => `${rate} if a period started now.`,
  fixing: (index: string, rate: string, dayCount: number) =>
    `${index} at ${rate}, published ${dayCount === 0 ? "less than a day" : counted(dayCount, "day")} ago`,
  latest: (fixing: string) => `The newest fixing is ${fixing}. Yields and later payments assume that it stays.`,
  cutOff: "Cut-off for rent",
  cutOffRule: (dayCount: number) =>
    `A payment date uses the rent of months that ended ${dayCount} or more days before it. Newer rent waits for a later date.`,
  reserve: "Reserve",
  shrinking: (part: string, floor: string, target: string, due: string) =>
    `It shrinks with the debt: ${part} of the senior principal, at least ${floor} and at most ${target}, but never more than that principal. That is now ${due}. What it frees pays what is due, or prepays principal.`,
};

export const DEBT_WORDS: Record<"en" | "ja", typeof ENGLISH> = {
  en: ENGLISH,
  ja: {
    title: "利息と準備金",
    Thirty360: "30/360",
    BondBasis: "30/360（ボンドベーシス）",
    Actual360: "実日数/360",
    Actual365: "実日数/365",
    interest: (symbol) => `${symbol}の利息`,
    counted: (dayCount) => `日数計算は${dayCount}です。`,
    fixed: (rate) => `年${rate}の固定金利です。`,
    floating: (index, spread, floor, cap) =>
      `${index}に年${spread}を加えた変動金利です。${index}の下限は${floor}、上限は${cap}です。各期間には、開始前に最後に公表された値を、公表時期にかかわらず適用します。`,
    rate: (symbol) => `${symbol}の適用利率`,
    current: (rate, fixing) => `次回分配日の利率は${rate}で、${fixing}に基づきます。`,
    ifNow: (rate) => `現時点で利率を決める場合は${rate}です。`,
    fixing: (index, rate, dayCount) => `${index} ${rate}（${dayCount === 0 ? "1日以内" : `${dayCount}日前`}に公表）`,
    latest: (fixing) => `最新の値は${fixing}です。利回りとその後の分配金は、この値が続くと仮定しています。`,
    cutOff: "賃料の締め日",
    cutOffRule: (dayCount) =>
      `各分配日には、その${dayCount}日前までに終了した月の賃料を充てます。それ以降の賃料は、次回以降の分配に充てます。`,
    reserve: "準備金",
    shrinking: (part, floor, target, due) =>
      `債務とともに減少します。シニア元本の${part}（下限${floor}、上限${target}、ただし元本まで）で、現在の必要額は${due}です。超過分は未払額の支払い、または元本の期限前返済に充てられます。`,
  },
};

type Words = typeof ENGLISH;

/** The name in an index's id, or the id if that is no plain text. */
export function indexNameOf(indexId: string): string {
  const name = String.fromCharCode(...bytesOf(indexId.replace(/(00)+$/, "")));
  return /^[ -~]+$/.test(name) ? name : indexId;
}

/** The yearly rate of a class now, to the nearest basis point. A floating rate has its margin in it already. */
export function rateBpsOf(
  { couponBps, floating }: Pick<FacilityClass, "couponBps" | "floating">,
  marginBps = 0,
): number {
  return floating === undefined ? couponBps + marginBps : Math.round(floating.rateE7 / 1_000);
}

/** The rates of some senior classes, weighted by their principal, to the nearest basis point. Null without principal. */
export function averageRateBpsOf(
  seniors: readonly Pick<FacilityClass, "couponBps" | "floating" | "outstandingAssets">[],
  marginBps: number,
): number | null {
  const principalAssets = sum(seniors.map((one) => BigInt(one.outstandingAssets)));
  const weighted = sum(seniors.map((one) => BigInt(one.outstandingAssets) * BigInt(rateBpsOf(one, marginBps))));
  return principalAssets === 0n ? null : Math.round(Number(weighted) / Number(principalAssets));
}

/** The rule of a floating coupon. */
export function floatingText(
  { index, floorBps, capBps }: Pick<FloatingCoupon, "index" | "floorBps" | "capBps">,
  spreadBps: number,
  words: Words,
): string {
  return words.floating(index, percent(spreadBps), percent(floorBps), percent(capBps));
}

/** How each senior class earns interest; and the cut-off for rent and the rule of the reserve, if there are any. */
export function debtLines(
  { classes, cutOffDayCount, reserveRule, reserveTargetAssets }: Facility,
  words: Words,
  money: (assets: string) => string,
): { label: string; text: string }[] {
  const lines = classes.slice(0, -1).flatMap(({ symbol, couponBps, dayCount, floating }) => {
    const rule = floating ? floatingText(floating, couponBps, words) : words.fixed(percent(couponBps));
    return [
      { label: words.interest(symbol), text: `${rule} ${words.counted(words[dayCount])}` },
      ...(floating ? [{ label: words.rate(symbol), text: rateText(floating, words) }] : []),
    ];
  });
  if (cutOffDayCount !== undefined) lines.push({ label: words.cutOff, text: words.cutOffRule(cutOffDayCount) });
  if (reserveRule === undefined) return lines;
  const { debtBps, floorAssets, dueAssets } = reserveRule;
  const text = words.shrinking(percent(debtBps), money(floorAssets), money(reserveTargetAssets), money(dueAssets));
  return [...lines, { label: words.reserve, text }];
}

function rateText({ index, rateE7, fixing, latest }: FloatingCoupon, words: Words): string {
  const told = (one: typeof latest) => words.fixing(index, percent(one.rateE7, 5), Math.floor(one.ageSec / DAY_SEC));
  const rate = percent(rateE7, 5);
  return `${fixing === null ? words.ifNow(rate) : words.current(rate, told(fixing))} ${words.latest(told(latest))}`;
}

function percent(units: number, digitCount = 2): string {
  return `${formatSigned(String(units), digitCount)}%`;
}
