import { utcText } from "../../protocol/calendar.ts";
import { DRAW_SEC } from "../../protocol/deal.ts";
import { calendarOf } from "../dealTerms.ts";
import { firstRentMonthOf, later } from "./dates.ts";
import type { Deal } from "./types.ts";

/**
 * The deadline of a deal's subscriptions: noon of its first day, or up to three days earlier.
 *
 * Rent that is invoiced before the draw goes to the operator, and the price stays the same. The first invoice can come
 * a month and a day after the start, at midnight. So the time to draw must end by the noon before, either through the
 * first payment date or through its 31 days. A loan is left alone: its leases are running, so any 31 days hold an
 * invoice, and its equity is the borrower's own.
 */
export function raiseEndOf(deal: Deal): number {
  const { fundedAt, firstPaymentAt } = calendarOf(deal);
  const lastDrawAt = later(fundedAt, 1);
  const hasEarlyRent = deal.leases.some((lease) => firstRentMonthOf(lease) === 0);
  return deal.ownership !== "loan" && hasEarlyRent && firstPaymentAt > lastDrawAt ? lastDrawAt - DRAW_SEC : fundedAt;
}

/** Says why a deal's raise ends before its first day, if it does. */
export function earlyEndNotes(deal: Deal, raiseUntilAt = raiseEndOf(deal)) {
  if (raiseUntilAt >= calendarOf(deal).fundedAt) return [];
  const until = utcText(BigInt(raiseUntilAt));
  return [
    {
      en: `The raise ends at ${until}, before the deal's start, so that the time to draw is over before the first invoice. Interest runs from then. The credit report leaves out these days.`,
      ja: `最初の請求より前に引出期間が終わるよう、募集は案件の開始前の${until}に終了します。利息はその時点から発生し、この日数分は審査報告書に含まれていません。`,
    },
  ];
}
