import type { AllocationDetail } from "../../schemas/compute/allocation.ts";
import type { Allocation, Refund } from "../../schemas/compute/holdings.ts";
import type { Hosting } from "../../schemas/compute/series.ts";
import { trial } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { eventSql, type EventArgs } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { EVENT_ID } from "../eventIds.ts";
import type { PageBefore } from "../pages.ts";
import type { MarketNow } from "./marketNow.ts";
import { shownDelivery, shownHours, timesOf, withSeries, withShortfalls, type MeteredRight } from "./rights.ts";

// Allocations, with their access keys, named devices, extensions, proofs and stops.

interface AllocationRow {
  allocationId: string;
  eventId: string;
  user: string;
  accessKey: string;
  rightId: string;
  gpuCount: number;
  /** Later than the right's first hour, if the right had begun. */
  fromAt: string;
  /** The end of its hours, or the hour from which they were stopped or taken back. */
  endAt: bigint;
  deviceIndexes: number[];
  /** The first hour with these devices, and the transaction that named them; null until then. */
  devicesFromAt: bigint | null;
  assignedHash: string | null;
  /** The first refund that names it. After a stop this is the stop's, and `restPaid` is that of its missed time. */
  paid: Refund | null;
  restPaid: Refund | null;
  stop: (EventArgs<"compute", "Stopped"> & { stoppedAt: string }) | null;
  isWaived: boolean;
  /** GPU-seconds by hour. */
  proven: Partial<Record<string, string>>;
  previousAllocationId: string | null;
  nextAllocationId: string | null;
}

export type StoredAllocation = AllocationRow & MeteredRight;

type Whose = { readonly user: string } | { readonly seriesId: string } | { readonly allocationId: string };

const allocated = eventSql("compute", "Allocated", "e");
const assigned = eventSql("compute", "DevicesAssigned", "a");
const refunded = eventSql("compute", "RightRefunded", "r");
const rest = eventSql("compute", "RestRefunded", "x");
const filled = eventSql("compute", "OrderFilled", "f");
const ordered = eventSql("compute", "OrderPlaced", "o");
const stopped = eventSql("compute", "Stopped", "s");
const waived = eventSql("compute", "FeeWaived", "x");
const proven = eventSql("compute", "HourProven", "x");
const extended = eventSql("compute", "Extended", "x");
const ended = eventSql("compute", "SeriesEnded", "x");
const ID = allocated.text("allocationId");

/** The condition that a row is such an event of the allocation `e`. */
const own = (event: { readonly is: string; text(field: "allocationId"): string }) =>
  `${event.is} and ${event.text("allocationId")} = ${ID}`;

const ALLOCATIONS = `select ${ID} "allocationId", ${EVENT_ID}::text "eventId", ${allocated.text("allocation.user")} "user",
    ${allocated.text("allocation.rightId")} "rightId", ${allocated.text("allocation.gpuCount")}::int4 "gpuCount",
    ${allocated.text("fromAt")} "fromAt",
    least(${allocated.text("untilAt")}::int8, ${stopped.text("fromAt")}::int8,
      (select min(${ended.text("endAt")}::int8) from events x
        where ${ended.is} and ${ended.text("seriesId")} = ${allocated.text("seriesId")})) "endAt",
    coalesce((select ${ordered.text("accessKey")} from events f
        join events o on ${ordered.is} and ${ordered.text("orderId")} = ${filled.text("orderId")}
      where ${own(filled)}), ${allocated.text("accessKey")}) "accessKey",
    array(select jsonb_array_elements_text(${assigned.json("deviceIndexes")})::int4) "deviceIndexes",
    ${assigned.text("fromAt")}::int8 "devicesFromAt", a.tx_hash "assignedHash",
    (select ${refunded.json("refund")} from events r where ${own(refunded)}) paid,
    (select ${refunded.json("refund")} from events x
        join events r on r.block = x.block and r.log_index = x.log_index + 1
      where ${own(rest)}) "restPaid",
    s.args || jsonb_build_object('stoppedAt', (select b.time::text from blocks b where b.number = s.block)) stop,
    exists (select from events x where ${own(waived)}) "isWaived",
    (select coalesce(jsonb_object_agg(hour_at, gpu_sec::text), '{}') from (
      select ${proven.text("hourAt")} hour_at, sum(${proven.text("missingGpuSec")}::int8) gpu_sec
      from events x where ${own(proven)} group by 1) hours) proven,
    (select ${extended.text("allocationId")} from events x
      where ${extended.is} and x.block = e.block and ${extended.text("nextId")} = ${ID}) "previousAllocationId",
    (select ${extended.text("nextId")} from events x where ${own(extended)}
      order by x.block + 0 desc, x.log_index desc limit 1) "nextAllocationId"
  from events e left join events a on ${own(assigned)} left join events s on ${own(stopped)} where ${allocated.is}`;

/** The allocations of a user or of a series, or the one with an id, by eventId, the newest first. */
export async function allocationsBefore(
  view: View,
  whose: Whose,
  page: PageBefore<bigint>,
): Promise<StoredAllocation[]> {
  const [field, value] =
    "user" in whose
      ? (["allocation.user", whose.user] as const)
      : "seriesId" in whose
        ? (["seriesId", whose.seriesId] as const)
        : (["allocationId", whose.allocationId] as const);
  const { rows } = await view.db.query<AllocationRow>(
    `${ALLOCATIONS} and ${allocated.text(field)} = $1 and ($2::int8 is null or ${EVENT_ID} < $2)
     order by e.block desc, e.log_index desc limit $3`,
    [value, page.before ?? null, page.limit],
  );
  return await withShortfalls(view, await withSeries(view, rows));
}

/** The refund of its missed time, if that was paid. A stop that returns all hours of the right leaves none to pay. */
function paidOf(stored: StoredAllocation): Refund | null {
  const { stop, paid, restPaid } = stored;
  if (stop === null) return paid;
  const { fromAt, untilAt } = timesOf(stored);
  const isWhole = BigInt(stop.fromAt) === fromAt && BigInt(stop.untilAt) === untilAt;
  return isWhole ? { paidAssets: "0", indexAssets: "0", penaltyAssets: "0" } : restPaid;
}

export async function shownAllocation(now: MarketNow, stored: StoredAllocation): Promise<Allocation> {
  const { allocationId, eventId, user, accessKey, stop, isWaived, previousAllocationId, nextAllocationId } = stored;
  const paid = paidOf(stored);
  const refund = paid ?? (now.isOlder ? undefined : await now.market.allocationRefundOf(allocationId));
  const [hours, delivery] = await Promise.all([shownHours(now, stored), shownDelivery(now, stored, refund)]);
  return {
    allocationId,
    eventId,
    user,
    accessKey,
    ...hours,
    fromAt: stored.fromAt,
    deviceIndexes: stored.deviceIndexes,
    ...delivery,
    isRefunded: paid !== null,
    stop: stop && {
      stoppedAt: stop.stoppedAt,
      isComplaint: stop.isComplaint,
      refundAssets: stop.refundAssets,
      feeAssets: stop.feeAssets,
    },
    isWaived,
    provenGpuSec: String(Object.values(stored.proven).reduce((sum, gpuSec) => sum + BigInt(gpuSec!), 0n)),
    previousAllocationId,
    nextAllocationId,
  };
}

export async function shownDetail(
  now: MarketNow,
  stored: StoredAllocation & { readonly hosting: Hosting | null },
): Promise<AllocationDetail> {
  const cost = now.isOlder ? undefined : await trial(now.market.stopOf(stored.allocationId));
  const stopNow =
    cost === undefined || cost instanceof Refusal
      ? null
      : { refundAssets: String(cost.refundAssets), feeAssets: String(cost.feeAssets) };
  return { ...(await shownAllocation(now, stored)), hosting: stored.hosting, stopNow };
}
