import { MaxUint256 } from "ethers";

import { meetsBidAt, type FallingPrice } from "../server/model/risk/bids.ts";
import { bookOf } from "../server/model/risk/value.ts";
import { FACILITY_STATES } from "../server/protocol/deal.ts";
import { expectedRefusal } from "./caller.ts";
import { exchangeBps, type Scenario } from "./scenario.ts";
import { fund, POCKET_ASSETS, type Stage } from "./stage.ts";

/** Buyers bid a part of a lot's book value on the day of the sale. Hardware is traded in dollars. */
export function priceBids({ deal }: Stage, scenario: Scenario, lotIndex: number, month: number) {
  const part = (scenario.bidBps * exchangeBps(deal, scenario, month)) / 10_000 ** 2;
  return (timeAt: number) => bookOf(deal, deal.lots[lotIndex]!, timeAt) * part;
}

async function isOnOffer({ as, parties, facility: address }: Stage, lotId: bigint): Promise<boolean> {
  const facility = as(parties.buyer).facility(address);
  if (!(await facility.isPledged(lotId))) return false;
  return (await expectedRefusal(facility.auctionPriceAssets(lotId), ["Facility_NoAuction"])) === undefined;
}

/** A lot's auction; undefined if it has none. */
export async function readAuction(stage: Stage, lotId: bigint): Promise<FallingPrice | undefined> {
  if (!(await isOnOffer(stage, lotId))) return undefined;
  const facility = stage.as(stage.parties.buyer).facility(stage.facility);
  const event = (await facility.queryFilter(facility.filters.AuctionStarted(lotId))).at(-1)!;
  return {
    startedAt: (await event.getBlock()).timestamp,
    durationSec: Number(stage.terms.auction.durationSec),
    start: Number(event.args.startAssets),
    floor: Number(event.args.floorAssets),
  };
}

/** Plays the buyers of the lots that a facility puts up for sale. */
export function biddersOf(stage: Stage, scenario: Scenario) {
  const { deal, chain, lotIds, parties, as } = stage;
  const facility = as(parties.buyer).facility(stage.facility);
  let isFunded = false;
  let bids: { lotId: bigint; bidAt: (timeAt: number) => number }[] = [];

  const isOffered = (lotId: bigint) => isOnOffer(stage, lotId);

  /** When the price of an offered lot falls to a bid; `Infinity` if it never does. */
  const saleAt = async (lotId: bigint, bidAt: (timeAt: number) => number): Promise<number> => {
    if ((await facility.auctionPriceAssets(lotId)) <= bidAt(chain.nowAt())) return chain.nowAt();
    const isFalling =
      deal.ownership === "purchase" || FACILITY_STATES[Number(await facility.state())] === "Enforcement";
    if (!isFalling) return Infinity;
    return meetsBidAt((await readAuction(stage, lotId))!, bidAt, chain.nowAt());
  };

  return {
    bid(month: number): void {
      bids = lotIds.map((lotId, index) => ({ lotId, bidAt: priceBids(stage, scenario, index, month) }));
    },
    /** Each buyer buys in the second in which the price falls to its bid, if that is before `untilAt`. */
    async buy(untilAt: number): Promise<void> {
      const sales = [];
      for (const { lotId, bidAt } of bids)
        if (await isOffered(lotId)) sales.push({ lotId, bidAt, at: await saleAt(lotId, bidAt) });
      for (const { lotId, bidAt, at } of sales.filter((one) => one.at < untilAt).sort((a, b) => a.at - b.at)) {
        // A sale that covers the classes voids the other offers.
        if (!(await isOffered(lotId))) return;
        // One more second makes up for the rounding of the price.
        chain.moveTo(at + 1);
        if (!isFunded) await fund(stage, parties.buyer, stage.facility, POCKET_ASSETS, MaxUint256);
        isFunded = true;
        const sent = chain.send(() => facility.buy(lotId, BigInt(Math.ceil(bidAt(at)))));
        // Before that second, an offer of the security agent can have lapsed or taken this auction's place.
        await expectedRefusal(sent, ["Facility_ClassesCovered", "Facility_NoAuction", "Facility_PriceAbove"]);
      }
    },
  };
}
