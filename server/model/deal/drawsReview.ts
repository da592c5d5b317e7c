import { counted } from "../../protocol/plural.ts";
import { proposeCallPrices } from "../call/callPrices.ts";
import { explainUselessTable } from "../call/dealTable.ts";
import { faultText } from "../dealFigures.ts";
import type { Bilingual } from "../risk/reportData.ts";
import { delay, listFaults, readDrawnDeal, restorePaths, splitDelivery } from "./draws.ts";
import { applying, percent } from "./figureTexts.ts";
import { resolveDeal } from "./resolve.ts";
import { reviewOf, type Review } from "./review.ts";
import type { Deal } from "./types.ts";

/** The check of a file with draws: that of each draw's file, with the places of the whole file. `listNotes` replaces a draw's notes. */
export function reviewDraws(
  json: unknown,
  listNotes?: (own: unknown) => readonly string[],
): Review & { readonly deals: readonly Deal[] } {
  const { drawn, faults } = readDrawnDeal(json);
  if (faults.length > 0) return { faults, deal: undefined, deals: [], summary: [], notes: [] };
  const { committedOn, availableUntil, commitmentFeeBps, maturity, lateMonths, deliveries } = drawn.draws;
  const files = deliveries.map((_, index) => withProposedTable(splitDelivery(drawn, index)));
  const reviews = files.map((own) => reviewOf(own));
  const merge = (pick: (review: Review, index: number) => readonly string[]) =>
    mergeTexts(reviews.map((one, index) => pick(one, index).map((text) => restorePaths(text, deliveries[index]!))));
  const numbered = <T extends Bilingual>(pick: (review: Review) => readonly T[] | undefined) =>
    reviews.flatMap((review, index) =>
      pick(review)!.map((one) => ({ ...one, en: `Draw ${index + 1}: ${one.en}`, ja: `第${index + 1}回：${one.ja}` })),
    );
  const ifLate = `If every delivery is ${counted(lateMonths, "month")} late`;
  const lapsed = deliveries.flatMap((one, index) => (delay(one, lateMonths).on > availableUntil ? index + 1 : []));
  const whole = drawn.reading.notes;
  const issueNumbers = Object.keys(reviews[0]!.issueNotes!).map(Number);
  return {
    faults,
    deal: undefined,
    deals: reviews.map(({ deal }) => deal!),
    summary: [
      `${counted(deliveries.length, "draw")}, each a facility of its own, with ${maturity === "own" ? "the whole term" : "a common maturity"}`,
      `Commitment: from ${committedOn} to ${availableUntil}, for ${percent(commitmentFeeBps)} a year of what is undrawn`,
      ...reviews.flatMap(({ summary }) => ["", ...summary]),
      "",
    ],
    notes: applying(
      ...whole,
      ...merge(({ notes }, index) => listNotes?.(files[index]) ?? notes).filter(
        (note) => !whole.some((known) => note.endsWith(known)),
      ),
      lapsed.length > 0 && `${ifLate}, these come after availableUntil and are not drawn: ${lapsed.join(", ")}.`,
      ...listFaults(drawn, lateMonths).map(
        ({ path, value, rule }) => `${ifLate}, the report has no figures: ${faultText(path, value, rule)}.`,
      ),
    ),
    refusals: numbered((one) => one.refusals),
    acceptedRisks: numbered((one) => one.acceptedRisks),
    issueNotes: Object.fromEntries(
      issueNumbers.map((number) => [number, merge((one) => applying(one.issueNotes![number])).join(" ") || false]),
    ),
  };
}

/** A file with draws has no table of call prices, so each draw of a callable purchase gets the proposed one. */
export function withProposedTable(own: object): object {
  const { deal } = resolveDeal(own);
  return explainUselessTable(deal) || !deal.ownership ? own : { ...own, callPricesBps: proposeCallPrices(deal) };
}

/** The texts about each draw in one list. A text that holds for only some draws begins with their numbers. */
export function mergeTexts(textsByDraw: readonly (readonly string[])[]): string[] {
  return [...new Set(textsByDraw.flat())].map((text) => {
    const numbers = textsByDraw.flatMap((texts, index) => (texts.includes(text) ? index + 1 : []));
    return numbers.length === textsByDraw.length ? text : `${nameDraws(numbers).replace("d", "D")}: ${text}`;
  });
}

export function nameDraws(numbers: readonly number[]): string {
  return `${numbers.length === 1 ? "draw" : "draws"} ${numbers.join(", ")}`;
}
