import type { SeriesDay, SeriesHour } from "../../schemas/compute/series.ts";
import { nextHourAt } from "../../protocol/compute/sale.ts";
import { HOUR_SEC } from "../../protocol/units.ts";
import { eventSql, type EventArgs } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import type { PageBefore } from "../pages.ts";
import type { Issued } from "./issued.ts";

// What a series has sold for each hour, and what its settled days paid.

/** GPUs from one hour to another. */
export interface Span {
  readonly seriesId: string;
  readonly fromAt: bigint;
  readonly untilAt: bigint;
  readonly gpuCount: number;
}

/** The hours that stops have returned to these series and that end after a time. Their GPUs count below zero. */
async function returnedSpans({ db }: View, seriesIds: readonly string[], afterAt: bigint): Promise<Span[]> {
  const stopped = eventSql("compute", "Stopped", "s");
  const allocated = eventSql("compute", "Allocated", "e");
  const { rows } = await db.query<Span>(
    `select ${stopped.text("seriesId")} "seriesId", ${stopped.text("fromAt")}::int8 "fromAt",
       ${stopped.text("untilAt")}::int8 "untilAt", -sum(${allocated.text("allocation.gpuCount")}::int4)::int4 "gpuCount"
     from events s join events e on ${allocated.is} and ${allocated.text("allocationId")} = ${stopped.text("allocationId")}
     where ${stopped.is} and ${stopped.text("seriesId")} = any($1) and ${stopped.text("untilAt")}::int8 > $2
     group by 1, 2, 3`,
    [seriesIds, afterAt],
  );
  return rows;
}

/** The spot sales of these series that end after a time, and what stops have returned. */
export async function soldSpans(view: View, seriesIds: readonly string[], afterAt: bigint): Promise<Span[]> {
  const bought = eventSql("compute", "HoursBought", "e");
  const { rows } = await view.db.query<Span>(
    `select ${bought.text("seriesId")} "seriesId", ${bought.text("fromAt")}::int8 "fromAt",
       ${bought.text("untilAt")}::int8 "untilAt", sum(${bought.text("gpuCount")}::int4)::int4 "gpuCount"
     from events e where ${bought.is} and ${bought.text("seriesId")} = any($1) and ${bought.text("untilAt")}::int8 > $2
     group by 1, 2, 3`,
    [seriesIds, afterAt],
  );
  return [...rows, ...(await returnedSpans(view, seriesIds, afterAt))];
}

/** The devices of these series that are out of service. Each change counts from the next hour on, until `untilAt`. */
export async function markedSpans({ db }: View, seriesIds: readonly string[], untilAt: bigint): Promise<Span[]> {
  const marked = eventSql("compute", "DevicesMarked", "e");
  const { rows } = await db.query<{ args: EventArgs<"compute", "DevicesMarked">; markedAt: bigint }>(
    `select e.args, b.time::int8 "markedAt" from events e join blocks b on b.number = e.block
     where ${marked.is} and ${marked.text("seriesId")} = any($1) order by e.block, e.log_index`,
    [seriesIds],
  );
  const marks = new Map(seriesIds.map((seriesId) => [seriesId, new Set<number>()]));
  return rows.map(({ args: { seriesId, firstDeviceIndex, gpuCount, isOutOfService }, markedAt }) => {
    const devices = marks.get(seriesId)!;
    const beforeCount = devices.size;
    for (let i = 0; i < Number(gpuCount); i++) devices[isOutOfService ? "add" : "delete"](Number(firstDeviceIndex) + i);
    return { seriesId, fromAt: nextHourAt(markedAt), untilAt, gpuCount: devices.size - beforeCount };
  });
}

/** The GPUs that spans have in each of so many hours. */
export function countsByHour(spans: readonly Omit<Span, "seriesId">[], fromAt: bigint, hourCount: number): number[] {
  const counts = new Array<number>(hourCount).fill(0);
  for (const span of spans) {
    const until = Math.min(hourCount, Number((span.untilAt - fromAt) / HOUR_SEC));
    for (let hour = Math.max(0, Number((span.fromAt - fromAt) / HOUR_SEC)); hour < until; hour++)
      counts[hour]! += span.gpuCount;
  }
  return counts;
}

/** The hours of a series that were issued and not taken back, the first one first. */
export async function hoursOf(view: View, { seriesId, terms, issuedUnits }: Issued): Promise<SeriesHour[]> {
  const allocated = eventSql("compute", "Allocated", "e");
  const { rows: used } = await view.db.query<Omit<Span, "seriesId">>(
    `select ${allocated.text("fromAt")}::int8 "fromAt", ${allocated.text("untilAt")}::int8 "untilAt",
       sum(${allocated.text("allocation.gpuCount")}::int4)::int4 "gpuCount"
     from events e where ${allocated.is} and ${allocated.text("seriesId")} = $1 group by 1, 2`,
    [seriesId],
  );
  const cleared = eventSql("compute", "AuctionCleared", "e");
  const ended = eventSql("compute", "SeriesEnded", "e");
  const repriced = eventSql("compute", "Repriced", "e");
  const { rows } = await view.db.query<{ forwardCount: number; endAt: bigint; prices: Record<string, string> }>(
    `select coalesce(max(${cleared.text("gpuCount")}::int4) filter (where ${cleared.is}), 0) "forwardCount",
       coalesce(min(${ended.text("endAt")}::int8), $2) "endAt",
       coalesce(jsonb_object_agg(${repriced.text("hourAt")}, ${repriced.text("postedAssets")})
         filter (where ${repriced.is}), '{}') prices
     from events e where (${cleared.is} or ${ended.is} or ${repriced.is}) and ${cleared.text("seriesId")} = $1`,
    [seriesId, terms.untilAt],
  );
  const { forwardCount, endAt, prices } = rows[0]!;
  const gpuCount = Number(terms.gpuCount);
  const fromAt = BigInt(terms.untilAt) - BigInt(issuedUnits / gpuCount) * HOUR_SEC;
  const hourCount = Number((endAt - fromAt) / HOUR_SEC);
  const usedCounts = countsByHour([...used, ...(await returnedSpans(view, [seriesId], 0n))], fromAt, hourCount);
  const markedCounts = countsByHour(await markedSpans(view, [seriesId], endAt), fromAt, hourCount);
  return countsByHour(await soldSpans(view, [seriesId], 0n), fromAt, hourCount).map((spotCount, hour) => {
    const hourAt = String(fromAt + BigInt(hour) * HOUR_SEC);
    const soldGpuCount = spotCount + forwardCount;
    const postedAssets = prices[hourAt] ?? null;
    return {
      hourAt,
      soldGpuCount,
      usedGpuCount: usedCounts[hour]!,
      freeGpuCount: Math.max(0, gpuCount - soldGpuCount - markedCounts[hour]!),
      postedAssets,
    };
  });
}

/** The settled days of a series by their start, the newest first. */
export async function daysBefore({ db }: View, { seriesId, terms }: Issued, page: PageBefore<bigint>) {
  const settled = eventSql("compute", "DaySettled", "e");
  const missed = eventSql("compute", "HoursMissed", "m");
  const dayAt = `${settled.text("dayAt")}::int8`;
  const causes = (["unmetered", "maintenance", "curtailed", "undelivered"] as const).map(
    (cause) => `coalesce(sum(${missed.text(`missed.${cause}GpuSec`)}::numeric), 0)::text "${cause}GpuSec"`,
  );
  const { rows } = await db.query<SeriesDay>(
    `select ${settled.text("dayAt")} "dayAt", b.time::text "settledAt",
       ${settled.text("result.soldUnits")}::int4 "soldUnits", ${settled.text("result.spotAssets")} "spotAssets",
       ${settled.text("result.forwardAssets")} "forwardAssets", ${settled.text("result.refundAssets")} "refundAssets",
       ${settled.text("gpuHourWh")} "gpuHourWh", e.tx_hash "transactionHash", missing.*
     from events e join blocks b on b.number = e.block, lateral (
       select ${causes.join(", ")}, coalesce(bool_or(${missed.text("shortfall.isPenalised")}::bool), false) "isPenalised"
       from events m where ${missed.is} and ${missed.text("seriesId")} = $1 and m.block = e.block
         and $2 + ${missed.text("shortfall.fromIndex")}::int8 / 24 * 86400 = ${dayAt}) missing
     where ${settled.is} and ${settled.text("seriesId")} = $1 and ($3::int8 is null or ${dayAt} < $3)
     order by ${dayAt} desc limit $4`,
    [seriesId, terms.fromAt, page.before ?? null, page.limit],
  );
  return rows;
}
