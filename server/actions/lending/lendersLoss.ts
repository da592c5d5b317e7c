import type { MarketTotals } from "../../model/market.ts";
import { parseForecast, parseOutlook } from "../../model/marketAnswers.ts";
import type { Outlook } from "../../model/marketOutlook.ts";
import type { Market, MarketOutlook } from "../../schemas/markets.ts";
import { LOSS_WORDS } from "../../wording/lossWords.ts";
import type { Effect, PortalApi } from "../action.ts";
import { percent, type Figure } from "../figures.ts";
import { leading } from "../ranks.ts";

// What a portal expects of a market's loans, and the losses that stand beside a lending rate.

const WORDS = {
  atLimit: { en: "The same, on a loan at the limit", ja: "同、上限いっぱいの貸付の場合" },
  atWorst: { en: "Loss after a fire, or with frozen cash", ja: "火災または資金凍結時の損失率" },
  all: { en: "up to 100%", ja: "最大100%" },
  unknown: { en: "not known", ja: "不明" },
  never: { en: "never in full", ja: "完済の見込みなし" },
};

/** The API's totals of a market as numbers. */
export function totalsOf(market: Market): MarketTotals {
  return {
    totalSupplyAssets: BigInt(market.totalSupplyAssets),
    totalSupplyShares: BigInt(market.totalSupplyShares),
    totalBorrowAssets: BigInt(market.totalBorrowAssets),
    totalBorrowShares: BigInt(market.totalBorrowShares),
  };
}

/** The tranche's payments, and the outlook of all deposits. Each is null if the portal does not give it. */
export async function readOutlook(api: PortalApi | undefined, id: string) {
  const found = await api
    ?.request<MarketOutlook>("GET", `v1/markets/${id}/outlook`)
    .then((answer) => ({ forecast: parseForecast(answer), outlook: parseOutlook(answer) }))
    .catch(() => undefined);
  return found ?? { forecast: null, outlook: null };
}

/** The month in which a loan or a deposit is expected to be repaid, from a course or an outlook that may be unknown. */
export function describeRepayment(course: { readonly repaidAt: bigint | null } | null): Figure {
  if (course === null) return WORDS.unknown;
  if (course.repaidAt === null) return WORDS.never;
  const date = new Date(Number(course.repaidAt) * 1000);
  const write = (locale: string) =>
    date.toLocaleDateString(locale, { year: "numeric", month: "long", timeZone: "UTC" });
  return { en: write("en-US"), ja: write("ja-JP") };
}

/** A deposit's losses in the facility's two scenarios. */
export function lossEffects(outlook: Outlook | null): Effect[] {
  const rows = (["Default", "Downturn"] as const).flatMap((scenario) => {
    if (outlook === null) return { label: LOSS_WORDS[scenario], after: WORDS.unknown };
    const { lostBps, atLimitBps } = outlook.losses[scenario];
    return [
      { label: LOSS_WORDS[scenario], after: percent(-BigInt(lostBps)) },
      { label: WORDS.atLimit, after: atLimitBps === null ? WORDS.unknown : percent(-BigInt(atLimitBps)) },
    ];
  });
  return [...rows, { label: WORDS.atWorst, after: WORDS.all }].map((row) => leading({ ...row, tone: "bad" }));
}
