import type { Deal } from "../../model/dealFile.ts";
import { calendarOf, later } from "../../model/dealTerms.ts";
import { lettingOf } from "../../model/financing/price.ts";
import { periodStartAt, rentAt } from "../../model/lease.ts";
import { utcText } from "../../protocol/calendar.ts";
import { DRAW_SEC } from "../../protocol/deal.ts";
import type { Listing } from "../../protocol/financing/listing.ts";
import { readInPages } from "../../protocol/pages.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";
import type { ActionContext } from "../action.ts";
import { stopping } from "../risks.ts";

// Rent that is invoiced before the draw goes to the seller, and a purchase's price stays the same.

interface Raise {
  readonly raiseUntilAt: bigint | string;
  readonly firstPaymentAt: bigint | string;
}

function findLastDrawAt({ raiseUntilAt, firstPaymentAt }: Raise): number {
  return Math.min(Number(firstPaymentAt), Number(raiseUntilAt) + DRAW_SEC);
}

/** A purchase's start without its file. A raise that ends before it leaves a month from then to draw (`raiseEndOf`). */
export function inferStartAt(raise: Raise): number {
  return Math.max(Number(raise.raiseUntilAt), later(findLastDrawAt(raise), -1));
}

/** Stops a purchase if rent that it counts can be invoiced while its sponsor may still draw. */
export async function listKeptRentStops(
  { contracts }: Pick<ActionContext, "contracts">,
  settings: Raise & { readonly asset: string },
  listings: readonly Listing[],
  deal?: Deal,
) {
  const drawUntilAt = BigInt(findLastDrawAt(settings));
  const countedFromAt = deal ? calendarOf(deal).startAt : inferStartAt(settings);
  const stops = await readInPages(listings, async ({ lotId, leaseId }) => {
    const lease = leaseId === 0n ? undefined : await lettingOf(contracts, lotId, settings.asset);
    if (lease === undefined) return [];
    for (let period = 0; period < lease.periodCount; period++) {
      const endAt = periodStartAt(lease, period + 1);
      // The report of the period's last hour is Final a day later.
      const invoiceAt = endAt + BigInt(DAY_SEC);
      if (invoiceAt > drawUntilAt) break;
      if (endAt <= countedFromAt || rentAt(lease, period) === 0n) continue;
      const [until, from] = [utcText(drawUntilAt), utcText(invoiceAt)];
      return stopping("keptRent", {
        en: `The sponsor can draw on lot ${lotId} until ${until}, but rent of lease ${leaseId} that the deal counts can be invoiced from ${from}. The seller would keep that rent and get the full price. Start the deal on a day on which a month of the lease begins.`,
        ja: `スポンサーは${until}までロット${lotId}で引き出せますが、案件が見込むリース${leaseId}の賃料は${from}から請求できます。その場合、売主は賃料と代金の全額を受け取ります。リースの各月の初日に案件を開始してください。`,
      });
    }
    return [];
  });
  return stops.flat();
}
