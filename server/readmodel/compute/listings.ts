import type { Listing } from "../../schemas/compute/holdings.ts";
import { HOUR_SEC } from "../../protocol/units.ts";
import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { EVENT_ID } from "../eventIds.ts";
import type { PageBefore } from "../pages.ts";
import { UNTIL_AT, issued } from "./issued.ts";
import { largest, type MarketNow } from "./marketNow.ts";
import { recordsOf } from "./records.ts";
import { shownHours, timesOf, withSeries, type StoredRight } from "./rights.ts";

// Rights that are listed for resale. A listed right stays with its seller, who may have used or moved it since.

/** Which listings to return. A field that is not given does not restrict them. */
export interface ListingFilter {
  readonly seriesId?: string | undefined;
  readonly seller?: string | undefined;
}

interface ListingRow {
  listingId: string;
  eventId: string;
  seller: string;
  rightId: string;
  gpuCount: number;
  askedAssets: string;
}

const listed = eventSql("compute", "RightListed", "e");
const resold = eventSql("compute", "RightResold", "r");
const delisted = eventSql("compute", "RightDelisted", "d");
const lowered = eventSql("compute", "ListingLowered", "d");
const ID = listed.text("listingId");
// Bits 84 to 95 of a right's id are its first hour.
const FROM_INDEX = `mod(div(${listed.text("listing.rightId")}::numeric, ${1n << 84n}), 4096)`;

/** Listings that are not sold, withdrawn or begun, by eventId, the newest first. */
export async function listingsBefore(view: View, page: PageBefore<bigint>, { seriesId, seller }: ListingFilter) {
  const { rows } = await view.db.query<ListingRow>(
    `with open as (
       select ${issued.text("seriesId")} id, ${issued.text("terms.fromAt")}::int8 from_at from events e
       where ${issued.is} and ${UNTIL_AT} > $1 and ($2::text is null or ${issued.text("seriesId")} = $2))
     select * from (
       select ${ID} "listingId", ${EVENT_ID}::text "eventId", ${listed.text("listing.seller")} seller,
         ${listed.text("listing.rightId")} "rightId", ${listed.text("listing.priceAssets")} "askedAssets",
         ${listed.text("listing.gpuCount")}::int4 - (select coalesce(sum(${resold.text("gpuCount")}::int4), 0)::int4
           from events r where ${resold.is} and ${resold.text("listingId")} = ${ID}) "gpuCount"
       from open join events e on ${listed.is} and ${listed.text("seriesId")} = open.id
       where open.from_at + ${FROM_INDEX} * 3600 > $1 and ($3::text is null or ${listed.text("listing.seller")} = $3)
         and ($4::int8 is null or ${EVENT_ID} < $4)
         and not exists (select from events d where ${delisted.is} and ${delisted.text("listingId")} = ${ID})
         and not exists (select from events d where ${lowered.is} and ${lowered.text("listingId")} = ${ID}
           and ${lowered.text("gpuCount")} = '0')) l
     where "gpuCount" > 0 order by "eventId"::int8 desc limit $5`,
    [view.head.time, seriesId ?? null, seller ?? null, page.before ?? null, page.limit],
  );
  const listings = await withSeries(view, rows);
  const records = await recordsOf(
    view,
    listings.map(({ series }) => series.terms.lotId),
  );
  return listings.map((listing) => ({ ...listing, lotRecord: records.get(listing.series.terms.lotId)! }));
}

/** A listing with the GPUs that can be bought now, which may be none. */
export async function shownListing(
  now: MarketNow,
  stored: ListingRow & StoredRight & Pick<Listing, "lotRecord">,
): Promise<Listing> {
  const { listingId, eventId, seller, askedAssets, lotRecord } = stored;
  const [hours, status, heldUnits, listing] = await Promise.all([
    shownHours(now, stored),
    now.market.statusOf(stored.series.seriesId),
    now.market.balanceOf(seller, stored.rightId),
    now.market.listingOf(listingId),
  ]);
  const { fromAt, untilAt } = timesOf(stored);
  const heldCount = Number((heldUnits * HOUR_SEC) / (untilAt - fromAt));
  const gpuCount = status.isBacked && untilAt <= status.endAt ? Math.min(Number(listing.gpuCount), heldCount) : 0;
  const premiumAssets = String(largest(0n, BigInt(askedAssets) - BigInt(hours.priceAssets)));
  return { listingId, eventId, seller, ...hours, gpuCount, askedAssets, premiumAssets, lotRecord };
}
