import type { HeldRight, PaidRefund, Refund } from "../../protocol/api/compute/holdings.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { rightOf } from "../../protocol/compute/rights.ts";
import { nextHourAt } from "../../protocol/compute/sale.ts";
import { HOUR_SEC, WAD } from "../../protocol/units.ts";
import { eventSql, type EventArgs } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { EVENT_ID } from "../eventIds.ts";
import type { PageBefore } from "../pages.ts";
import { issuedOfRights, nameOf, type Issued } from "./issued.ts";
import { largest, smallest, type MarketNow } from "./marketNow.ts";

// The rights that an account holds, how their hours were delivered, and the refunds that it was paid.

type Shortfall = EventArgs<"compute", "HoursMissed">["shortfall"];

/** GPUs of a right, with its series. */
export interface StoredRight {
  readonly rightId: string;
  readonly gpuCount: number;
  readonly series: Issued;
}

/** The same with the hours that its series has missed. */
export interface MeteredRight extends StoredRight {
  readonly shortfalls: readonly Shortfall[];
}

/** Adds to rights their series. */
export async function withSeries<T extends Omit<StoredRight, "series">>(view: View, rights: readonly T[]) {
  const series = await issuedOfRights(
    view,
    rights.map(({ rightId }) => rightId),
  );
  return rights.map((right) => ({ ...right, series: series.get(right.rightId)! }));
}

/** Adds to rights what their series have missed. */
export async function withShortfalls<T extends StoredRight>({ db }: View, rights: readonly T[]) {
  const missed = eventSql("compute", "HoursMissed", "e");
  const { rows } = await db.query<{ seriesId: string; shortfalls: Shortfall[] }>(
    `select ${missed.text("seriesId")} "seriesId", jsonb_agg(${missed.json("shortfall")}) shortfalls
     from events e where ${missed.is} and ${missed.text("seriesId")} = any($1) group by 1`,
    [rights.map(({ series }) => series.seriesId)],
  );
  const bySeries = new Map(rows.map(({ seriesId, shortfalls }) => [seriesId, shortfalls]));
  return rights.map((right) => ({ ...right, shortfalls: bySeries.get(right.series.seriesId) ?? [] }));
}

/** An account's rights, the newest first. The place of each is that of its first receipt, and in a batch its entry. */
export async function rightsBefore(view: View, holder: string, page: PageBefore<bigint>) {
  const moved = eventSql("compute", ["TransferSingle", "TransferBatch"], "e");
  const single = eventSql("compute", "TransferSingle", "e");
  const batch = eventSql("compute", "TransferBatch", "e");
  const ids = `coalesce(${batch.json("ids")}, jsonb_build_array(${single.json("id")}))`;
  const values = `coalesce(e.args -> 'values', jsonb_build_array(${single.json("value")}))`;
  const sign = `((${moved.text("to")} = $1)::int4 - (${moved.text("from")} = $1)::int4)`;
  const { rows } = await view.db.query<{ rightId: string; units: bigint; place: bigint }>(
    `with held as (
       select m.id "rightId", sum(${sign} * m.units::numeric) units,
         min(${EVENT_ID} * 1000 + least(m.entry, 999)) filter (where m.units <> '0') place
       from events e, rows from (jsonb_array_elements_text(${ids}), jsonb_array_elements_text(${values}))
         with ordinality m (id, units, entry)
       where ${moved.is} and (${moved.text("to")} = $1 or ${moved.text("from")} = $1) group by 1)
     select * from held where units > 0 and ($2::int8 is null or place < $2) order by place desc limit $3`,
    [holder, page.before ?? null, page.limit],
  );
  const rights = rows.map(({ rightId, units, place }) => {
    const { fromIndex, untilIndex } = rightOf(BigInt(rightId));
    return { rightId, place, gpuCount: Number(units / (untilIndex - fromIndex)) };
  });
  return await withShortfalls(view, await withSeries(view, rights));
}

export async function shownRight(now: MarketNow, stored: MeteredRight & { place: bigint }): Promise<HeldRight> {
  const [hours, delivery] = await Promise.all([shownHours(now, stored), shownDelivery(now, stored)]);
  return { receiptId: String(stored.place), ...hours, ...delivery };
}

/** When the hours of a right begin and end. */
export function timesOf({ rightId, series }: StoredRight): { fromAt: bigint; untilAt: bigint } {
  const { fromIndex, untilIndex } = rightOf(BigInt(rightId));
  const windowAt = BigInt(series.terms.fromAt);
  return { fromAt: windowAt + fromIndex * HOUR_SEC, untilAt: windowAt + untilIndex * HOUR_SEC };
}

/** What a right is. */
export async function shownHours({ market }: MarketNow, stored: StoredRight) {
  const { rightId, gpuCount, series } = stored;
  const { fromAt, untilAt } = timesOf(stored);
  const paidAssets = rightOf(BigInt(rightId)).priceAssets;
  const priceAssets = paidAssets === 0n ? (await market.statusOf(series.seriesId)).forwardAssets : paidAssets;
  const times = { fromAt: String(fromAt), untilAt: String(untilAt) };
  return { series: nameOf(series), rightId, gpuCount, ...times, priceAssets: String(priceAssets) };
}

/** How far the hours of a right are delivered and settled. `paid` is its refund, if that was paid. */
export async function shownDelivery({ market, nowAt }: MarketNow, stored: MeteredRight, paid?: Refund) {
  const { rightId, gpuCount, series } = stored;
  const [status, refund] = await Promise.all([
    market.statusOf(series.seriesId),
    paid ?? market.refundOf(rightId, gpuCount),
  ]);
  const { fromAt, untilAt } = timesOf(stored);
  const endAt = largest(fromAt, smallest(untilAt, status.endAt));
  const settledUntilAt = largest(fromAt, smallest(endAt, status.settledUntilAt));
  const isAhead = nowAt < fromAt;
  const state: HeldRight["state"] =
    settledUntilAt === endAt ? "Settled" : isAhead ? "Ahead" : nextHourAt(nowAt) <= endAt ? "Begun" : "Over";
  return {
    state,
    endAt: String(endAt),
    settledUnits: Number((settledUntilAt - fromAt) / HOUR_SEC) * gpuCount,
    missedGpuSec: String(missedGpuSec(stored)),
    refund: {
      paidAssets: String(refund.paidAssets),
      indexAssets: String(refund.indexAssets),
      penaltyAssets: String(refund.penaltyAssets),
    },
  };
}

function missedGpuSec({ rightId, gpuCount, shortfalls }: MeteredRight): bigint {
  const right = rightOf(BigInt(rightId));
  let hoursWad = 0n;
  for (const { fromIndex, untilIndex, excusedWad, faultWad } of shortfalls) {
    const hourCount = smallest(right.untilIndex, BigInt(untilIndex)) - largest(right.fromIndex, BigInt(fromIndex));
    if (hourCount > 0n) hoursWad += hourCount * (BigInt(excusedWad) + BigInt(faultWad));
  }
  return (hoursWad * BigInt(gpuCount) * HOUR_SEC) / WAD;
}

interface RefundRow {
  eventId: bigint;
  refundedAt: bigint;
  transactionHash: Hex;
  args: EventArgs<"compute", "RightRefunded">;
}

/** The refunds that an account was paid by eventId, the newest first. */
export async function refundsBefore(view: View, holder: string, page: PageBefore<bigint>) {
  const refunded = eventSql("compute", "RightRefunded", "e");
  const { rows } = await view.db.query<RefundRow>(
    `select ${EVENT_ID} "eventId", b.time "refundedAt", e.tx_hash "transactionHash", e.args
     from events e join blocks b on b.number = e.block
     where ${refunded.is} and ${refunded.text("holder")} = $1 and ($2::int8 is null or ${EVENT_ID} < $2)
     order by e.block desc, e.log_index desc limit $3`,
    [holder, page.before ?? null, page.limit],
  );
  return await withSeries(
    view,
    rows.map((row) => ({ ...row, rightId: row.args.rightId, gpuCount: Number(row.args.gpuCount) })),
  );
}

export async function shownRefund(now: MarketNow, stored: StoredRight & RefundRow): Promise<PaidRefund> {
  const { allocationId, refund } = stored.args;
  return {
    eventId: String(stored.eventId),
    refundedAt: String(stored.refundedAt),
    ...(await shownHours(now, stored)),
    allocationId: allocationId === "0" ? null : allocationId,
    refund,
    transactionHash: stored.transactionHash,
  };
}
