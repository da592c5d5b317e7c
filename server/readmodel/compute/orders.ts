import type { StandingOrder } from "../../schemas/compute/holdings.ts";
import { eventSql, type EventArgs } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { EVENT_ID } from "../eventIds.ts";
import type { PageBefore } from "../pages.ts";
import { issuedWith, nameOf } from "./issued.ts";

// Standing orders, computed from events.

interface OrderRow {
  orderId: string;
  eventId: string;
  placedAt: string;
  terms: EventArgs<"compute", "OrderPlaced">["terms"];
  unfilledCount: number;
  isClosed: boolean;
}

const placed = eventSql("compute", "OrderPlaced", "e");
const filled = eventSql("compute", "OrderFilled", "f");
const closed = eventSql("compute", "OrderClosed", "c");
const ID = placed.text("orderId");
const UNFILLED_COUNT = `coalesce((select min(${filled.text("openGpuCount")}::int4) from events f
  where ${filled.is} and ${filled.text("orderId")} = ${ID}), ${placed.text("terms.gpuCount")}::int4)`;
const IS_CLOSED = `exists (select from events c where ${closed.is} and ${closed.text("orderId")} = ${ID})`;

/** An account's orders by eventId, the newest first. */
export async function ordersBefore(view: View, buyer: string, page: PageBefore<bigint>): Promise<StandingOrder[]> {
  const { rows } = await view.db.query<OrderRow>(
    `select ${ID} "orderId", ${EVENT_ID}::text "eventId", b.time::text "placedAt", ${placed.json("terms")} terms,
       ${UNFILLED_COUNT} "unfilledCount", ${IS_CLOSED} "isClosed"
     from events e join blocks b on b.number = e.block
     where ${placed.is} and ${placed.text("buyer")} = $1 and ($2::int8 is null or ${EVENT_ID} < $2)
     order by e.block desc, e.log_index desc limit $3`,
    [buyer, page.before ?? null, page.limit],
  );
  const series = await issuedWith(
    view,
    rows.map(({ terms }) => terms.seriesId),
  );
  return rows.map(({ terms, unfilledCount, isClosed, ...order }) => {
    const { maxPriceAssets, expiresAt, isAllOrNone } = terms;
    const isExpired = BigInt(expiresAt) <= view.head.time;
    const heldAssets = isClosed ? 0n : BigInt(unfilledCount) * BigInt(terms.hourCount) * BigInt(maxPriceAssets);
    return {
      ...order,
      series: nameOf(series.get(terms.seriesId)!),
      state: isClosed ? "Closed" : unfilledCount === 0 ? "Filled" : isExpired ? "Expired" : "Open",
      gpuCount: Number(terms.gpuCount),
      filledGpuCount: Number(terms.gpuCount) - unfilledCount,
      hourCount: Number(terms.hourCount),
      maxPriceAssets,
      expiresAt,
      isAllOrNone,
      heldAssets: String(heldAssets),
    };
  });
}

/** GPUs at a price. */
export interface Step {
  readonly priceAssets: bigint;
  readonly gpuCount: number;
}

/** What the open orders on these series want, by their limit. An order counts if it is valid in the hour before `hourAt`. */
export async function demandOf({ db, head }: View, seriesIds: readonly string[], hourAt: bigint): Promise<Step[]> {
  const { rows } = await db.query<Step>(
    `select ${placed.text("terms.maxPriceAssets")}::numeric "priceAssets", sum(${UNFILLED_COUNT})::int4 "gpuCount"
     from events e where ${placed.is} and ${placed.text("terms.seriesId")} = any($1)
       and ${placed.text("terms.expiresAt")}::int8 > greatest($2::int8, $3::int8 - 3600) and not ${IS_CLOSED}
     group by 1`,
    [seriesIds, head.time, hourAt],
  );
  return rows.filter(({ gpuCount }) => gpuCount > 0);
}
