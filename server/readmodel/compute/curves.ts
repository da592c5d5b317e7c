import type { CurvePoint, ForwardPoint, SpotPrice } from "../../schemas/compute/curves.ts";
import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import type { PageBefore } from "../pages.ts";
import { auctionsOf, type AuctionBook } from "./auctions.ts";
import { ISSUED, issued, lastsBeyond, modelIdOf, type Issued } from "./issued.ts";
import { mostOf, type Offer } from "./matching/offer.ts";
import type { Step } from "./orders.ts";

// The prices of a GPU model over all its series: what was paid, what is offered and wanted now, and what is paid ahead.

const bought = eventSql("compute", "HoursBought", "p");
/** The purchases `p` of the model $1, with their blocks `b`. */
const PURCHASES = `from events p join blocks b on b.number = p.block where ${bought.is}
  and exists (select from events e where ${issued.is} and ${issued.text("seriesId")} = ${bought.text("seriesId")}
    and ${issued.text("terms.modelId")} = $1)`;
const lastBlockBefore = (timeAt: string) =>
  `coalesce((select number from blocks where time < ${timeAt} order by time desc, number desc limit 1), -1)`;

/**
 * The purchases of a model by the hour or the day in which they were made, the newest first. A page spans `limit` steps
 * from the newest purchase down, so its work does not grow with the history. Steps without a purchase are left out.
 */
export async function spotPricesBefore({ db, head }: View, model: string, stepSec: bigint, page: PageBefore<bigint>) {
  const modelId = modelIdOf(model);
  const newestBefore = async (timeAt: bigint) => {
    const { rows } = await db.query<{ time: bigint }>(
      `select b.time ${PURCHASES} and p.block <= ${lastBlockBefore("$2")} order by p.block desc limit 1`,
      [modelId, timeAt],
    );
    return rows[0]?.time;
  };
  const newestAt = await newestBefore(page.before ?? head.time + 1n);
  if (newestAt === undefined) return { items: [], next: null };
  const fromAt = (newestAt / stepSec + 1n - BigInt(page.limit)) * stepSec;
  const price = `${bought.text("priceAssets")}::numeric`;
  const hourCount = `(${bought.text("untilAt")}::int8 - ${bought.text("fromAt")}::int8) / 3600`;
  const units = `${hourCount} * ${bought.text("gpuCount")}::int8`;
  const { rows } = await db.query<SpotPrice>(
    `select (b.time / ${stepSec} * ${stepSec})::text "fromAt", count(*)::int4 "purchaseCount",
       sum(${units})::text "soldUnits", div(sum(${units} * ${price}), sum(${units}))::text "meanAssets",
       min(${price})::text "lowestAssets", max(${price})::text "highestAssets"
     ${PURCHASES} and p.block > ${lastBlockBefore("$2")} and p.block <= ${lastBlockBefore("$3")}
     group by b.time / ${stepSec} order by b.time / ${stepSec} desc`,
    [modelId, fromAt, newestAt + 1n],
  );
  return { items: rows, next: (await newestBefore(fromAt)) === undefined ? null : String(fromAt) };
}

/** Supply and demand at each price at which one of them changes, the lowest first. The offers are those of one hour. */
export function curvesOf(hourAt: bigint, offers: readonly Offer[], demand: readonly Step[]): CurvePoint[] {
  const supply = offers
    .map((offer) => ({ priceAssets: offer.priceOf(0, 1), gpuCount: mostOf(offer, 0, 1) }))
    .filter(({ gpuCount }) => gpuCount > 0);
  const [supplyAt, demandAt] = [countsByPrice(supply), countsByPrice(demand)];
  let supplyGpuCount = 0;
  let demandGpuCount = sum(demand.map(({ gpuCount }) => gpuCount));
  return [...new Set([...supplyAt.keys(), ...demandAt.keys()])]
    .sort((one, other) => (one < other ? -1 : 1))
    .map((price) => {
      supplyGpuCount += supplyAt.get(price) ?? 0;
      const point = { hourAt: String(hourAt), priceAssets: String(price), supplyGpuCount, demandGpuCount };
      demandGpuCount -= demandAt.get(price) ?? 0;
      return point;
    });
}

function countsByPrice(steps: readonly Step[]): Map<bigint, number> {
  const counts = new Map<bigint, number>();
  for (const { priceAssets, gpuCount } of steps) counts.set(priceAssets, (counts.get(priceAssets) ?? 0) + gpuCount);
  return counts;
}

/** The auctions of a model by window, the earliest first. Windows that are over are left out. */
export async function forwardsOf(view: View, model: string): Promise<ForwardPoint[]> {
  const { rows } = await view.db.query<Issued>(
    `${ISSUED} and ${issued.text("terms.modelId")} = $1 and ${issued.text("terms.forward.gpuCount")} <> '0'
       and ${lastsBeyond("$2::int8")}
     order by ${issued.text("terms.fromAt")}::int8, ${issued.text("terms.untilAt")}::int8`,
    [modelIdOf(model), view.head.time],
  );
  const books = await auctionsOf(view, rows);
  return [...Map.groupBy(rows, ({ terms }) => `${terms.fromAt} ${terms.untilAt}`).values()].map((series) => {
    const own = series.map(({ seriesId }) => books.get(seriesId)!);
    const [cleared, open] = [wonIn(own.filter(({ isOpen }) => !isOpen)), wonIn(own.filter(({ isOpen }) => isOpen))];
    return {
      fromAt: series[0]!.terms.fromAt,
      untilAt: series[0]!.terms.untilAt,
      seriesCount: series.length,
      offeredGpuCount: sum(series.map(({ terms }) => Number(terms.forward.gpuCount))),
      soldGpuCount: cleared.gpuCount,
      clearedAssets: cleared.meanAssets,
      bidGpuCount: open.gpuCount,
      bidAssets: open.meanAssets,
    };
  });
}

function wonIn(books: readonly AuctionBook[]): { gpuCount: number; meanAssets: string | null } {
  const gpuCount = sum(books.map(({ wonGpuCount }) => wonGpuCount));
  const assets = books.reduce((total, book) => total + BigInt(book.priceAssets ?? 0) * BigInt(book.wonGpuCount), 0n);
  return { gpuCount, meanAssets: gpuCount === 0 ? null : String(assets / BigInt(gpuCount)) };
}

function sum(counts: readonly number[]): number {
  return counts.reduce((total, count) => total + count, 0);
}
