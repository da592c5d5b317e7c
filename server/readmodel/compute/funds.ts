import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { issued } from "./issued.ts";

// The money that the compute market holds for others. The contract has no totals, so they are summed from its events.

export interface MarketFunds {
  /** Paid for hours that are not settled, or that were missed and not refunded yet; premiums; and fees that wait. */
  readonly hours: bigint;
  readonly sellerBonds: bigint;
  /** Open bids and standing orders. */
  readonly bids: bigint;
  /** Payments that the token refused. */
  readonly kept: bigint;
  /** What complaints have burned. It stays in the market, and nobody has a claim to it. */
  readonly burned: bigint;
}

const bought = eventSql("compute", "HoursBought", "m");
const cleared = eventSql("compute", "AuctionCleared", "m");
const settled = eventSql("compute", "DaySettled", "m");
const refunded = eventSql("compute", "RightRefunded", "m");
const posted = eventSql("compute", "BondPosted", "m");
const withdrawn = eventSql("compute", "BondWithdrawn", "m");
const bid = eventSql("compute", "BidPlaced", "m");
const ordered = eventSql("compute", "OrderPlaced", "m");
const returned = eventSql("compute", ["BidClosed", "OrderFilled", "OrderClosed"], "m");
const stopped = eventSql("compute", "Stopped", "m");
const remitted = eventSql("compute", "FeeRemitted", "m");
const held = eventSql("compute", "PremiumHeld", "m");
const divided = eventSql("compute", "PremiumSettled", "m");
const kept = eventSql("compute", "PaymentKept", "m");
const collected = eventSql("compute", "PaymentCollected", "m");

/** The sum over some events of the product of these fields. */
const total = (condition: string, ...factors: string[]) =>
  `(select coalesce(sum(${factors.map((factor) => `${factor}::numeric`).join(" * ")}), 0) from events m where ${condition})`;
const hoursBetween = (fromAt: string, untilAt: string) => `((${untilAt}::int8 - ${fromAt}::int8) / 3600)`;

const WINDOW = `(select ${hoursBetween(issued.text("terms.fromAt"), issued.text("terms.untilAt"))} from events e
  where ${issued.is} and ${issued.text("seriesId")} = ${bid.text("seriesId")})`;
const PURCHASE = [
  hoursBetween(bought.text("fromAt"), bought.text("untilAt")),
  bought.text("gpuCount"),
  bought.text("priceAssets"),
];
const AUCTIONED = total(cleared.is, WINDOW, cleared.text("gpuCount"), cleared.text("priceAssets"));
const BURNED = total(`${stopped.is} and ${stopped.text("isComplaint")}::bool`, stopped.text("feeAssets"));
// A right's id has its first hour from bit 84 on, and the hour after its last from bit 72 on.
const indexAt = (bit: bigint) => `mod(div(${held.text("premium.rightId")}::numeric, ${1n << bit}), 4096)`;
const PREMIUMS = total(
  held.is,
  `(${indexAt(72n)} - ${indexAt(84n)})`,
  held.text("premium.gpuCount"),
  held.text("premium.hourAssets"),
);

const FUNDS = `select
  ${total(bought.is, ...PURCHASE)} + ${AUCTIONED} - ${total(settled.is, settled.text("result.spotAssets"))}
    - ${total(settled.is, settled.text("result.forwardAssets"))}
    - ${total(refunded.is, refunded.text("refund.paidAssets"))} - ${BURNED}
    - ${total(`${remitted.is} and ${remitted.text("isFromEscrow")}::bool`, remitted.text("assets"))} + ${PREMIUMS}
    - ${total(divided.is, divided.text("sellerAssets"))} - ${total(divided.is, divided.text("buyerAssets"))} "hours",
  ${BURNED} burned,
  ${total(posted.is, posted.text("assets"))} - ${total(withdrawn.is, withdrawn.text("assets"))}
    - ${total(refunded.is, refunded.text("refund.indexAssets"))}
    - ${total(refunded.is, refunded.text("refund.penaltyAssets"))} "sellerBonds",
  ${total(bid.is, WINDOW, bid.text("gpuCount"), bid.text("priceAssets"))} - ${AUCTIONED}
    + ${total(ordered.is, ordered.text("terms.gpuCount"), ordered.text("terms.hourCount"), ordered.text("terms.maxPriceAssets"))}
    - ${total(`${bought.is} and ${bought.text("orderId")} <> '0'`, ...PURCHASE)}
    - ${total(returned.is, returned.text("returnedAssets"))} bids,
  ${total(kept.is, kept.text("assets"))} - ${total(collected.is, collected.text("assets"))} kept`;

export async function marketFundsOf({ db }: View): Promise<MarketFunds> {
  const { rows } = await db.query<MarketFunds>(FUNDS);
  return rows[0]!;
}
