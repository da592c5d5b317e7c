import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { fixingBefore, periodRateE7, type Fixing, type Rates } from "../../model/dates.ts";
import type { ClassTerms } from "../../model/types.ts";
import type { FloatingCoupon } from "../../schemas/facilities.ts";
import { indexNameOf } from "../../wording/debtTerms.ts";
import type { Created } from "./deals.ts";

// The published rates that a facility's floating coupons follow, from events.

export const published = eventSql("referenceRates", "RatePublished", "e");

export function indexIdsOf({ debtTerms }: Created): string[] {
  return [...new Set(debtTerms?.floating.filter(({ capBps }) => capBps !== "0").map(({ indexId }) => indexId))];
}

/** The rates of a facility's indices up to the head: the last one before a time, and all later ones. */
export async function ratesSince({ db, head }: View, created: Created, timeAt: bigint) {
  const all = `select ${published.text("rateE7")}::int8 "rateE7", b.time "publishedAt", e.block, e.log_index "logIndex"
    from events e join blocks b on b.number = e.block
    where ${published.is} and ${published.text("indexId")} = $1 and e.block <= $2`;
  const rates = new Map<string, (Fixing & Pick<Created, "block" | "logIndex">)[]>();
  for (const indexId of indexIdsOf(created)) {
    const { rows } = await db.query<Fixing & Pick<Created, "block" | "logIndex">>(
      `(${all} and b.time < $3 order by e.block desc, e.log_index desc limit 1)
       union all (${all} and b.time >= $3) order by block, "logIndex"`,
      [indexId, head.number, timeAt],
    );
    rates.set(indexId, rows);
  }
  return rates;
}

/** The floating coupon of a class, if it has one. `fromAt` is the start of the open period, if interest runs. */
export function floatingOf(
  terms: ClassTerms,
  rates: Rates,
  { marginBps, fromAt, nowAt }: { marginBps: bigint; fromAt: bigint | undefined; nowAt: bigint },
): FloatingCoupon | undefined {
  if (terms.floating === undefined) return undefined;
  const { indexId, floorBps, capBps } = terms.floating;
  const shownBefore = (timeAt: bigint) => {
    const { rateE7, publishedAt } = fixingBefore(rates, indexId, timeAt);
    return { rateE7: Number(rateE7), publishedAt: String(publishedAt), ageSec: Number(nowAt - publishedAt) };
  };
  return {
    index: indexNameOf(indexId),
    floorBps: Number(floorBps),
    capBps: Number(capBps),
    rateE7: Number(periodRateE7(terms, marginBps, rates, fromAt ?? nowAt + 1n)),
    fixing: fromAt === undefined ? null : shownBefore(fromAt),
    latest: shownBefore(nowAt + 1n),
  };
}
