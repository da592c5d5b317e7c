import { counted } from "../../protocol/plural.ts";
import { faultText } from "../dealFigures.ts";
import { delay, listFaults, readDrawnDeal, restorePaths, splitDelivery } from "./draws.ts";
import { applying, percent } from "./figureTexts.ts";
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
  const files = deliveries.map((_, index) => splitDelivery(drawn, index));
  const reviews = files.map((own) => reviewOf(own));
  const merge = (pick: (review: Review, index: number) => readonly string[]) =>
    mergeTexts(reviews.map((one, index) => pick(one, index).map((text) => restorePaths(text, deliveries[index]!))));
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
    issueNotes: Object.fromEntries(
      issueNumbers.map((number) => [number, merge((one) => applying(one.issueNotes![number])).join(" ") || false]),
    ),
  };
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
