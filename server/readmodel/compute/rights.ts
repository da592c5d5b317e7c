import type { HeldRight, PaidRefund, Refund } from "../../schemas/compute/holdings.ts";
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

type Shortfall = EventArgs<"compute", "HoursMissed">["shortfall"] & { readonly isAuctioned: boolean | null };

/** GPUs of a right, with its series. */
export interface StoredRight {
  readonly rightId: string;
  readonly gpuCount: number;
  readonly series: Issued;
}

/** The same with the hours that its series has missed. An allocation may have a stop, and GPU-seconds proven by hour. */
export interface MeteredRight extends StoredRight {
  readonly shortfalls: readonly Shortfall[];
  readonly stop?: { readonly fromAt: string; readonly untilAt: string } | null;
  readonly proven?: Readonly<Partial<Record<string, string>>>;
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
  const part = eventSql("compute", "PartMissed", "p");
  const { rows } = await db.query<{ seriesId: string; shortfalls: Shortfall[] }>(
    `select ${missed.text("seriesId")} "seriesId",
       jsonb_agg(${missed.json("shortfall")} || jsonb_build_object('isAuctioned', ${part.json("isAuctioned")})) shortfalls
     from events e left join events p on ${part.is} and p.block = e.block and p.log_index = e.log_index - 1
     where ${missed.is} and ${missed.text("seriesId")} = any($1) group by 1`,
    [rights.map(({ series }) => series.seriesId)],
  );
  const bySeries = new Map(rows.map(({ seriesId, shortfalls }) => [seriesId, shortfalls]));
  return rights.map((right) => {
    const isSpot = rightOf(BigInt(right.rightId)).priceAssets !== 0n;
    // The shortfalls of older markets are for all rights.
    const all = bySeries.get(right.series.seriesId) ?? [];
    return { ...right, shortfalls: all.filter(({ isAuctioned }) => isAuctioned !== isSpot) };
  });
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

/** How far the hours of a right are delivered and settled. Without `known`, its refund is that of an unused right. */
export async function shownDelivery(
  { market, nowAt }: MarketNow,
  stored: MeteredRight,
  known?: Record<keyof Refund, string | bigint>,
) {
  const { rightId, gpuCount, series, stop = null } = stored;
  const [status, refund] = await Promise.all([
    market.statusOf(series.seriesId),
    known ?? market.refundOf(rightId, gpuCount),
  ]);
  const { fromAt, untilAt } = timesOf(stored);
  const endAt = largest(fromAt, smallest(untilAt, status.endAt, BigInt(stop?.fromAt ?? untilAt)));
  const settledUntilAt = largest(fromAt, smallest(endAt, status.settledUntilAt));
  const isOver = stop !== null || nextHourAt(nowAt) > endAt;
  const state: HeldRight["state"] =
    settledUntilAt === endAt ? "Settled" : isOver ? "Over" : nowAt < fromAt ? "Ahead" : "Begun";
  return {
    state,
    endAt: String(endAt),
    settledUnits: Number((settledUntilAt - fromAt) / HOUR_SEC) * gpuCount,
    missedGpuSec: String(missedGpuSec(stored, status.settledUntilAt)),
    refund: {
      paidAssets: String(refund.paidAssets),
      indexAssets: String(refund.indexAssets),
      penaltyAssets: String(refund.penaltyAssets),
    },
  };
}

/** The proven time of settled hours, and the right's part of each shortfall in the time that was left to it. */
function missedGpuSec(stored: MeteredRight, settledUntilAt: bigint): bigint {
  const { gpuCount, series, shortfalls, stop = null, proven = {} } = stored;
  const timeOf = (index: string) => BigInt(series.terms.fromAt) + BigInt(index) * HOUR_SEC;
  const provenIn = (fromAt: bigint, untilAt: bigint) =>
    Object.entries(proven)
      .filter(([hourAt]) => fromAt <= BigInt(hourAt) && BigInt(hourAt) < untilAt)
      .reduce((sum, [, gpuSec]) => sum + BigInt(gpuSec!), 0n);
  let gpuSecWad = provenIn(0n, settledUntilAt) * WAD;
  for (const { fromIndex, untilIndex, excusedWad, faultWad } of shortfalls) {
    const [fromAt, untilAt] = [timeOf(fromIndex), timeOf(untilIndex)];
    const sharedSec = (other: Record<"fromAt" | "untilAt", bigint | string>) =>
      largest(0n, smallest(untilAt, BigInt(other.untilAt)) - largest(fromAt, BigInt(other.fromAt)));
    const keptSec = sharedSec(timesOf(stored)) - (stop === null ? 0n : sharedSec(stop));
    gpuSecWad += (keptSec * BigInt(gpuCount) - provenIn(fromAt, untilAt)) * (BigInt(excusedWad) + BigInt(faultWad));
  }
  return gpuSecWad / WAD;
}

interface RefundRow {
  eventId: bigint;
  refundedAt: bigint;
  transactionHash: Hex;
  args: EventArgs<"compute", "RightRefunded">;
  /** The event before it, if the refund is that of a stop or of what a stop left. */
  cause: { name: "Stopped" | "RestRefunded"; allocationId: string } | null;
}

/** The refunds that an account was paid by eventId, the newest first. */
export async function refundsBefore(view: View, holder: string, page: PageBefore<bigint>) {
  const refunded = eventSql("compute", "RightRefunded", "e");
  const cause = eventSql("compute", ["Stopped", "RestRefunded"], "c");
  const { rows } = await view.db.query<RefundRow>(
    `select ${EVENT_ID} "eventId", b.time "refundedAt", e.tx_hash "transactionHash", e.args,
       (select jsonb_build_object('name', c.name, 'allocationId', ${cause.text("allocationId")}) from events c
         where ${cause.is} and c.block = e.block and c.log_index = e.log_index - 1) cause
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
  const { args, cause } = stored;
  const { allocationId } = cause ?? args;
  return {
    eventId: String(stored.eventId),
    refundedAt: String(stored.refundedAt),
    ...(await shownHours(now, stored)),
    allocationId: allocationId === "0" ? null : allocationId,
    refund: args.refund,
    transactionHash: stored.transactionHash,
    isStop: cause?.name === "Stopped",
  };
}
