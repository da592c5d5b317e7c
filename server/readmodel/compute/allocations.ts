import type { Allocation, Refund } from "../../protocol/api/compute/holdings.ts";
import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { EVENT_ID } from "../eventIds.ts";
import type { PageBefore } from "../pages.ts";
import type { MarketNow } from "./marketNow.ts";
import { shownDelivery, shownHours, withSeries, withShortfalls, type MeteredRight } from "./rights.ts";

// Allocations, with their access keys and named devices.

interface AllocationRow {
  allocationId: string;
  eventId: string;
  user: string;
  accessKey: string;
  rightId: string;
  gpuCount: number;
  /** Later than the right's first hour, if the right had begun. */
  fromAt: string;
  deviceIndexes: string[] | null;
  paid: Refund | null;
}

const allocated = eventSql("compute", "Allocated", "e");
const assigned = eventSql("compute", "DevicesAssigned", "a");
const refunded = eventSql("compute", "RightRefunded", "r");
const filled = eventSql("compute", "OrderFilled", "f");
const ordered = eventSql("compute", "OrderPlaced", "o");
const ID = allocated.text("allocationId");

const ALLOCATIONS = `select ${ID} "allocationId", ${EVENT_ID}::text "eventId", ${allocated.text("allocation.user")} "user",
    ${allocated.text("allocation.rightId")} "rightId", ${allocated.text("allocation.gpuCount")}::int4 "gpuCount",
    ${allocated.text("fromAt")} "fromAt",
    coalesce((select ${ordered.text("accessKey")} from events f
        join events o on ${ordered.is} and ${ordered.text("orderId")} = ${filled.text("orderId")}
      where ${filled.is} and ${filled.text("allocationId")} = ${ID}), ${allocated.text("accessKey")}) "accessKey",
    (select ${assigned.json("deviceIndexes")} from events a
      where ${assigned.is} and ${assigned.text("allocationId")} = ${ID}) "deviceIndexes",
    (select ${refunded.json("refund")} from events r
      where ${refunded.is} and ${refunded.text("allocationId")} = ${ID}) paid
  from events e where ${allocated.is}`;

/** The allocations of a user or of a series by eventId, the newest first. */
export async function allocationsBefore(
  view: View,
  whose: { readonly user: string } | { readonly seriesId: string },
  page: PageBefore<bigint>,
) {
  const [field, value] =
    "user" in whose ? (["allocation.user", whose.user] as const) : (["seriesId", whose.seriesId] as const);
  const { rows } = await view.db.query<AllocationRow>(
    `${ALLOCATIONS} and ${allocated.text(field)} = $1 and ($2::int8 is null or ${EVENT_ID} < $2)
     order by e.block desc, e.log_index desc limit $3`,
    [value, page.before ?? null, page.limit],
  );
  return await withShortfalls(view, await withSeries(view, rows));
}

export async function shownAllocation(now: MarketNow, stored: AllocationRow & MeteredRight): Promise<Allocation> {
  const { allocationId, eventId, user, accessKey, paid } = stored;
  const [hours, delivery] = await Promise.all([shownHours(now, stored), shownDelivery(now, stored, paid ?? undefined)]);
  return {
    allocationId,
    eventId,
    user,
    accessKey,
    ...hours,
    fromAt: stored.fromAt,
    deviceIndexes: stored.deviceIndexes?.map(Number) ?? [],
    ...delivery,
    isRefunded: paid !== null,
  };
}
