import { sum } from "../../protocol/bigints.ts";
import { BPS, WAD } from "../../protocol/units.ts";
import { CALL_PRICE_WORDS, describeBlockedRefinancing } from "../../wording/callPrices.ts";
import { callAtOf } from "../deal/closing.ts";
import { percent } from "../deal/figureTexts.ts";
import { amountOf, costOf, drawsOf, type Deal } from "../dealFile.ts";
import { paymentAtOf } from "../dealTerms.ts";
import { dayText, wholeText } from "../risk/figureWords.ts";
import type { Bilingual } from "../risk/reportData.ts";
import { proposeCallPrices } from "./callPrices.ts";
import { computeTableAssets, joinPeriods, listTablePeriods, type TablePeriod } from "./table.ts";

// What the table of call prices in a deal file means, and what is wrong with it.

/** Two JavaScript engines can round a proposal differently. */
const ROUNDING_BPS = 1;

/** Why a deal should have no table, if it should not. */
export function explainUselessTable({ ownership, callableMonth }: Deal): Bilingual | undefined {
  if (ownership === "loan")
    return {
      en: "A table of call prices protects no lender in a loan, and can raise the price of a payoff unless the sponsor holds the whole equity. Leave callPricesBps out.",
      ja: "融資では償還価格表は貸し手を保護せず、スポンサーが劣後持分の全部を保有していなければ一括返済の価格を引き上げることがあります。callPricesBpsを省いてください。",
    };
  if (callableMonth === undefined)
    return {
      en: "A table of call prices never applies without a call date. Set callableMonth, or leave callPricesBps out.",
      ja: "期限前償還の開始日がなければ、償還価格表は適用されません。callableMonthを指定するか、callPricesBpsを省いてください。",
    };
  return undefined;
}

/** The price of a table that is furthest above the proposed one, if some are above it and none is below. */
export function findHighestPrice(deal: Deal): { day: string; has: number; wanted: number } | undefined {
  const entries = compareWithProposal(deal);
  const highest = entries.at(-1);
  return highest !== undefined && highest.excess > ROUNDING_BPS && entries[0]!.excess >= -ROUNDING_BPS
    ? highest
    : undefined;
}

/** The price of a table that is furthest below the proposed one, if any is below it. */
export function findLowestPrice(deal: Deal): { day: string; has: number; wanted: number } | undefined {
  const [lowest] = compareWithProposal(deal);
  return lowest !== undefined && lowest.excess < -ROUNDING_BPS ? lowest : undefined;
}

/** Each price that a call can meet, from the one that is furthest below the proposal to the one that is furthest above. */
function compareWithProposal(deal: Deal) {
  const [table, proposed] = [deal.callPricesBps!, proposeCallPrices(deal)];
  const entries = listPeriods(deal, Math.max(table.length, proposed.length)).map(({ index, fromAt }) => {
    const [has, wanted] = [table[index] ?? table.at(-1)!, proposed[index] ?? proposed.at(-1)!];
    return { day: dayText(fromAt), has, wanted, excess: has - wanted };
  });
  return entries.sort((one, other) => one.excess - other.excess);
}

/** Says when the table exceeds the lots' cost, if it ever does. */
export function warnOfBlockedRefinancing(deal: Deal): Bilingual[] {
  // A borrower that holds its equity pays no table.
  if (deal.callPricesBps === undefined || explainUselessTable(deal) !== undefined) return [];
  const pricesWad = deal.callPricesBps.map((bps) => (BigInt(bps) * WAD) / BPS);
  const [drawnAssets, costAssets] = [sum(drawsOf(deal)), costOf(deal)];
  const blocked = listPeriods(deal, pricesWad.length).filter(
    ({ index }) => computeTableAssets(pricesWad, index, drawnAssets) > costAssets,
  );
  const cost = wholeText(Number(costAssets / amountOf(deal, "1")), deal.currency?.code);
  return blocked.length === 0 ? [] : [describeBlockedRefinancing(joinPeriods(blocked), cost)];
}

/** The first and the last price that a call can meet, with their days; undefined if there is none. */
export function outlineCallPrices(deal: Deal): string | undefined {
  const periods = listPeriods(deal, deal.callPricesBps?.length ?? 0);
  const [first, last] = [periods[0], periods.at(-1)];
  if (first === undefined || last === undefined) return undefined;
  const priceIn = ({ index }: TablePeriod) => percent(deal.callPricesBps![index]!);
  if (first === last) return `at ${priceIn(first)} of the draws`;
  return `from ${priceIn(first)} of the draws on ${dayText(first.fromAt)} to ${priceIn(last)} on ${dayText(last.fromAt)} and later`;
}

/** The lines of a deal's summary about its table. */
export function summariseCallPrices(deal: Deal): string[] {
  const periods = listPeriods(deal, deal.callPricesBps?.length ?? 0);
  if (periods.length === 0) return [];
  const prices = periods.map(({ index, fromAt }) => `${percent(deal.callPricesBps![index]!)} from ${dayText(fromAt)}`);
  return [
    `Least call prices, as parts of the draws: ${prices.join(", ")}`,
    `  ${CALL_PRICE_WORDS.scope.en}`,
    ...warnOfBlockedRefinancing(deal).map(({ en }) => `  ${en}`),
  ];
}

/** The periods of a table with so many entries, from the call date on. */
function listPeriods(deal: Deal, entryCount: number): TablePeriod[] {
  const callAt = callAtOf(deal);
  if (callAt === undefined) return [];
  return listTablePeriods(entryCount, (index) => BigInt(paymentAtOf(deal, index)), BigInt(callAt));
}
