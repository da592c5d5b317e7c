import type { OwnBid } from "../../schemas/compute/holdings.ts";
import type { Bid } from "../../schemas/compute/series.ts";
import { eventSql, type EventArgs } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { EVENT_ID } from "../eventIds.ts";
import type { PageBefore } from "../pages.ts";
import { issuedWith, nameOf, type Issued } from "./issued.ts";

// The books of auctions, and who wins what.

export interface AuctionBook {
  readonly isOpen: boolean;
  /** The best first. While the auction is open, they win what they would win now. */
  readonly bids: Bid[];
  readonly wonGpuCount: number;
  /** The lowest winning bid; null if none wins. */
  readonly priceAssets: string | null;
}

const MAX_BID_COUNT = 64;

const placed = eventSql("compute", "BidPlaced", "e");
const BID = `${EVENT_ID}::text "eventId", b.time::text "placedAt", ${placed.text("gpuCount")}::int4 "gpuCount",
  ${placed.text("priceAssets")} "priceAssets"`;

type Placed = Omit<Bid, "wonGpuCount"> & { readonly seriesId: string };

/** The books of those series that have an auction, by the id of the series. */
export async function auctionsOf({ db }: View, series: readonly Issued[]): Promise<Map<string, AuctionBook>> {
  const auctioned = series.filter(({ terms }) => terms.forward.gpuCount !== "0");
  if (auctioned.length === 0) return new Map();
  const seriesIds = auctioned.map(({ seriesId }) => seriesId);
  const { rows: bids } = await db.query<Placed>(
    `select s.id "seriesId", best.* from unnest($1::text[]) s (id), lateral (
       select ${BID} from events e join blocks b on b.number = e.block
       where ${placed.is} and ${placed.text("seriesId")} = s.id
       order by ${placed.text("priceAssets")}::numeric desc, e.block, e.log_index limit ${MAX_BID_COUNT}) best
     order by best."priceAssets"::numeric desc, best."eventId"::int8`,
    [seriesIds],
  );
  const cleared = eventSql("compute", "AuctionCleared", "e");
  const { rows: clearings } = await db.query<{ args: EventArgs<"compute", "AuctionCleared"> }>(
    `select e.args from events e where ${cleared.is} and ${cleared.text("seriesId")} = any($1)`,
    [seriesIds],
  );
  const bidsOf = Map.groupBy(bids, ({ seriesId }) => seriesId);
  const soldCounts = new Map(clearings.map(({ args }) => [args.seriesId, args.gpuCount]));
  return new Map(
    auctioned.map(({ seriesId, terms }) => {
      const soldCount = soldCounts.get(seriesId);
      const book = awarded(bidsOf.get(seriesId) ?? [], Number(soldCount ?? terms.forward.gpuCount));
      return [seriesId, { ...book, isOpen: soldCount === undefined }];
    }),
  );
}

/** Gives GPUs to the best bids. */
function awarded(best: readonly Placed[], gpuCount: number): Omit<AuctionBook, "isOpen"> {
  let leftCount = gpuCount;
  const bids = best.map(({ seriesId: _, ...bid }) => {
    const wonGpuCount = Math.min(bid.gpuCount, leftCount);
    leftCount -= wonGpuCount;
    return { ...bid, wonGpuCount };
  });
  const priceAssets = bids.findLast(({ wonGpuCount }) => wonGpuCount > 0)?.priceAssets ?? null;
  return { bids, wonGpuCount: gpuCount - leftCount, priceAssets };
}

/** An account's bids by eventId, the newest first. */
export async function bidsBefore(view: View, buyer: string, page: PageBefore<bigint>): Promise<OwnBid[]> {
  const { rows } = await view.db.query<Placed>(
    `select ${placed.text("seriesId")} "seriesId", ${BID} from events e join blocks b on b.number = e.block
     where ${placed.is} and ${placed.text("buyer")} = $1 and ($2::int8 is null or ${EVENT_ID} < $2)
     order by e.block desc, e.log_index desc limit $3`,
    [buyer, page.before ?? null, page.limit],
  );
  const series = await issuedWith(
    view,
    rows.map(({ seriesId }) => seriesId),
  );
  const books = await auctionsOf(view, [...series.values()]);
  return rows.map(({ seriesId, ...bid }) => {
    const { isOpen, bids } = books.get(seriesId)!;
    const kept = bids.find(({ eventId }) => eventId === bid.eventId);
    const wonGpuCount = kept?.wonGpuCount ?? 0;
    const state = isOpen && kept !== undefined ? "Open" : wonGpuCount > 0 ? "Won" : "Lost";
    return { ...bid, wonGpuCount, state, series: nameOf(series.get(seriesId)!) };
  });
}
