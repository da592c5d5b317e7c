import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import type { HoursPayment } from "../../schemas/compute/holdings.ts";
import { EVENT_ID } from "../eventIds.ts";
import type { PageBefore } from "../pages.ts";
import { issuedOfRights, nameOf } from "./issued.ts";
import { timesOf } from "./rights.ts";

// The money that an account has paid to the compute market or got from it. What hours earn goes to the lot's payee
// through the leases, and is in the lot's income.

const bought = eventSql("compute", "HoursBought", "e");
const resold = eventSql("compute", "RightResold", "e");
const divided = eventSql("compute", "PremiumSettled", "e");
const ordered = eventSql("compute", "OrderPlaced", "e");
const orderEnded = eventSql("compute", ["OrderFilled", "OrderClosed"], "e");
const bid = eventSql("compute", "BidPlaced", "e");
const bidClosed = eventSql("compute", "BidClosed", "e");
const refunded = eventSql("compute", "RightRefunded", "e");
const posted = eventSql("compute", "BondPosted", "e");
const withdrawn = eventSql("compute", "BondWithdrawn", "e");
const kept = eventSql("compute", "PaymentKept", "e");
const collected = eventSql("compute", "PaymentCollected", "e");
// The earlier events that name the parties.
const listing = eventSql("compute", "RightListed", "o");
const premium = eventSql("compute", "PremiumHeld", "o");
const order = eventSql("compute", "OrderPlaced", "o");
const series = eventSql("compute", "SeriesIssued", "o");
const held = eventSql("compute", "PremiumHeld", "h");

/** One kind of payment in SQL. Its event is `e`. */
interface Source {
  readonly kind: HoursPayment["kind"];
  readonly is: string;
  /** The condition that finds the event `o`. */
  readonly joined?: string;
  readonly account: string;
  readonly assets: string;
  readonly heldAssets?: string;
  /** The hours that it pays for. A series' id is that of the right to all its hours. */
  readonly rightId?: string;
  readonly seriesId?: string;
  readonly gpuCount?: string;
}

const multiply = (...factors: string[]) => factors.map((factor) => `${factor}::numeric`).join(" * ");
// A right's id has its first hour from bit 84 on, and the hour after its last from bit 72 on.
const countHours = (rightId: string) =>
  `(mod(div(${rightId}::numeric, ${1n << 72n}), 4096) - mod(div(${rightId}::numeric, ${1n << 84n}), 4096))`;

/** A resale's premium is announced in the next event. */
const PREMIUM = `coalesce((select ${multiply(
  countHours(held.text("premium.rightId")),
  held.text("premium.gpuCount"),
  held.text("premium.hourAssets"),
)} from events h where ${held.is} and h.block = e.block and h.log_index = e.log_index + 1), 0)`;

const RESALE = {
  is: resold.is,
  joined: `${listing.is} and ${listing.text("listingId")} = ${resold.text("listingId")}`,
  rightId: listing.text("listing.rightId"),
  gpuCount: resold.text("gpuCount"),
};
const SETTLED_PREMIUM = {
  is: divided.is,
  joined: `${premium.is} and ${premium.text("premiumId")} = ${divided.text("premiumId")}`,
  rightId: premium.text("premium.rightId"),
  gpuCount: premium.text("premium.gpuCount"),
};
const BOND = {
  joined: `${series.is} and ${series.text("seriesId")} = ${posted.text("seriesId")}`,
  account: series.text("terms.seller"),
  seriesId: posted.text("seriesId"),
};

const SOURCES: readonly Source[] = [
  {
    kind: "Bought",
    // A standing order has paid when it was placed.
    is: `${bought.is} and ${bought.text("orderId")} = '0'`,
    account: bought.text("buyer"),
    assets: `-${multiply(countHours(bought.text("rightId")), bought.text("gpuCount"), bought.text("priceAssets"))}`,
    rightId: bought.text("rightId"),
    gpuCount: bought.text("gpuCount"),
  },
  { kind: "BoughtResale", ...RESALE, account: resold.text("buyer"), assets: `-${multiply(resold.text("assets"))}` },
  {
    kind: "Resold",
    ...RESALE,
    account: listing.text("listing.seller"),
    assets: `${multiply(resold.text("assets"))} - ${PREMIUM}`,
    heldAssets: PREMIUM,
  },
  {
    kind: "PremiumPaid",
    ...SETTLED_PREMIUM,
    account: premium.text("premium.seller"),
    assets: divided.text("sellerAssets"),
  },
  {
    kind: "PremiumReturned",
    ...SETTLED_PREMIUM,
    account: premium.text("premium.buyer"),
    assets: divided.text("buyerAssets"),
  },
  {
    kind: "OrderPlaced",
    is: ordered.is,
    account: ordered.text("buyer"),
    assets: `-${multiply(ordered.text("terms.gpuCount"), ordered.text("terms.hourCount"), ordered.text("terms.maxPriceAssets"))}`,
    seriesId: ordered.text("terms.seriesId"),
    gpuCount: ordered.text("terms.gpuCount"),
  },
  {
    kind: "OrderReturned",
    is: orderEnded.is,
    joined: `${order.is} and ${order.text("orderId")} = ${orderEnded.text("orderId")}`,
    account: order.text("buyer"),
    assets: orderEnded.text("returnedAssets"),
    seriesId: order.text("terms.seriesId"),
  },
  {
    kind: "BidPlaced",
    is: bid.is,
    account: bid.text("buyer"),
    assets: `-${multiply(countHours(bid.text("seriesId")), bid.text("gpuCount"), bid.text("priceAssets"))}`,
    rightId: bid.text("seriesId"),
    gpuCount: bid.text("gpuCount"),
  },
  {
    kind: "BidReturned",
    is: bidClosed.is,
    account: bidClosed.text("buyer"),
    assets: bidClosed.text("returnedAssets"),
    rightId: bidClosed.text("seriesId"),
  },
  {
    kind: "Refunded",
    is: refunded.is,
    account: refunded.text("holder"),
    assets: (["paid", "index", "penalty"] as const)
      .map((part) => multiply(refunded.text(`refund.${part}Assets`)))
      .join(" + "),
    rightId: refunded.text("rightId"),
    gpuCount: refunded.text("gpuCount"),
  },
  { kind: "BondPosted", ...BOND, is: posted.is, assets: `-${multiply(posted.text("assets"))}` },
  { kind: "BondWithdrawn", ...BOND, is: withdrawn.is, assets: withdrawn.text("assets") },
  { kind: "Kept", is: kept.is, account: kept.text("account"), assets: `-${multiply(kept.text("assets"))}` },
  { kind: "Collected", is: collected.is, account: collected.text("account"), assets: collected.text("assets") },
];

// Nobody can buy its own resale, so an event has at most one payment for an account.
const PAYMENTS = SOURCES.map(
  ({ kind, is, joined, account, assets, heldAssets = "0", rightId, seriesId = rightId, gpuCount }) =>
    `select ${EVENT_ID} id, e.block, e.tx_hash, '${kind}' kind,
       (${assets})::numeric assets, (${heldAssets})::numeric held, (${rightId ?? "null"})::text right_id,
       (${seriesId ?? "null"})::text series_id, (${gpuCount ?? "null"})::int4 gpu_count
     from events e ${joined === undefined ? "" : `join events o on ${joined}`} where ${is} and ${account} = $1`,
).join(" union all ");

type PaymentRow = Omit<HoursPayment, "series" | "fromAt" | "untilAt"> & Record<"rightId" | "seriesId", string | null>;

/** An account's payments, the newest first. */
export async function readPayments(view: View, account: string, page: PageBefore<bigint>): Promise<HoursPayment[]> {
  const { rows } = await view.db.query<PaymentRow>(
    `select p.id::text "eventId", b.time::text "paidAt", kind, assets::text, held::text "heldAssets",
       right_id "rightId", series_id "seriesId", gpu_count "gpuCount", tx_hash "transactionHash"
     from (${PAYMENTS}) p join blocks b on b.number = p.block
     where assets <> 0 and ($2::int8 is null or p.id < $2) order by p.id desc limit $3`,
    [account, page.before ?? null, page.limit],
  );
  const issued = await issuedOfRights(
    view,
    rows.flatMap(({ seriesId }) => seriesId ?? []),
  );
  return rows.map(({ rightId, seriesId, ...payment }) => {
    const found = seriesId === null ? undefined : issued.get(seriesId);
    const times = found && rightId !== null ? timesOf({ rightId, series: found, gpuCount: 0 }) : undefined;
    return {
      ...payment,
      series: found === undefined ? null : nameOf(found),
      fromAt: times === undefined ? null : String(times.fromAt),
      untilAt: times === undefined ? null : String(times.untilAt),
    };
  });
}
