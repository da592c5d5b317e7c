import { DAY, HOUR } from "../../contracts/capitalStage.ts";
import { CLOSED, ENFORCEMENT } from "../../contracts/facilityWorld.ts";
import { AUCTION_SEC } from "../agent/auctions.ts";
import { DELAY_SEC } from "../agent/waiting.ts";
import { placeOf } from "../chain/contracts.ts";
import { refused } from "../refusal.ts";
import { hold } from "../violation.ts";
import { areSeniorsOwed, declareDefaults, keepCovenants, watchState } from "./covenants.ts";
import { cover } from "./cover.ts";
import { tryClose } from "./fees.ts";
import { keepLoan } from "./lending.ts";
import { accepted, type Life } from "./life.ts";
import type { Lot } from "./lot.ts";
import { keepLeases } from "./rent.ts";
import { checkEquity } from "./risks.ts";
import { buy } from "./sale.ts";

// What honest people do in a deal's life. The clock stops only when one of them has something to do.

/** Does all that is due now. */
export async function keep(life: Life): Promise<void> {
  await keepDeal(life);
  await keepLoan(life);
}

async function keepDeal(life: Life): Promise<void> {
  const { facility } = life;
  await noteLeft(life);
  await keepLeases(life);
  if ((await facility.state()) === CLOSED) return;
  const isRun = await runDates(life);
  await keepCovenants(life, isRun);
  if (isRun || life.bills.size > 0) await declareDefaults(life);
  await life.agent.keep();
  await noteLeft(life);
  for (const lot of life.pledged) await dispose(life, lot);
  await noteLeft(life);
  await cover(life);
  await noteLeft(life);
  if (life.pledged.length === 0 && life.nowAt >= life.closeFromAt) await tryClose(life);
}

export async function keepUntil(life: Life, timeAt: number): Promise<void> {
  while (life.nowAt < timeAt) if (await life.step(timeAt)) await keep(life);
}

async function noteLeft({ stage, facility, pledged, nowAt }: Life): Promise<void> {
  for (const lot of pledged) if ((await stage.registry.lienHolder(lot.lotId)) !== placeOf(facility)) lot.leftAt = nowAt;
}

/**
 * Runs the dates that have come, and returns whether there were any. No blocklisted person may stop one, and blocklisted
 * leases only for 15 days.
 */
async function runDates(life: Life): Promise<boolean> {
  const { facility, stage, stops, funded } = life;
  for (let isRun = false; ; isRun = true) {
    const dateAt = Number(await facility.nextPaymentAt());
    // The last month of a date is invoiced half a day after it.
    life.wake(dateAt + DAY / 2);
    if (life.nowAt < dateAt) return isRun;
    const isLate = life.nowAt >= dateAt + DELAY_SEC;
    const isUnusable = stops.has("everybody") || stops.has("facility");
    const distribute = async () => {
      await facility.distribute();
      if (stops.size === 0 || (await stage.leases.collectableAssets(facility, stage.asset)) === 0n) return true;
      hold(isLate && !isUnusable, "a date ran without rent that it had to wait for");
      life.feats.push("date without frozen rent");
      return (life.isRentLost = true);
    };
    if (await watchState(life, distribute)) {
      await checkEquity(life);
      if (life.bills.size > 0) life.wake(life.nowAt + (funded.deal.covenants.interestCureDays + 1) * DAY);
      continue;
    }
    const awaitedAt = Number(await facility.awaitedUntilAt());
    hold(awaitedAt > 0 || isUnusable || (stops.has("leases") && !isLate), "nobody can run a payment date");
    life.wake(awaitedAt + 1);
    if (stops.has("leases")) life.wake(dateAt + DELAY_SEC);
    return isRun;
  }
}

/** Hands a lot to its lessee or its operator if the facility allows that, and otherwise tries to sell it. */
async function dispose(life: Life, lot: Lot): Promise<void> {
  const { facility, stage } = life;
  const { lotId } = lot;
  const isLet = (await stage.leases.leaseOf(lotId)) === lot.listedLeaseId;
  const isKept = (await facility.state()) !== ENFORCEMENT && (await areSeniorsOwed(life));
  if (isLet && isKept) return;
  if ((await accepted(facility.completePurchase(lotId))) || (await accepted(facility.release(lotId)))) return;
  const isAgain = (await life.auctions.read(lotId)) !== undefined;
  if (await life.auctions.watchStart(lotId, false, () => accepted(facility.startAuction(lotId)))) {
    hold(!life.isStandingStill, "an auction was started in a standstill");
    hold(!isKept, "a stranger offered a lot outside enforcement while the senior classes were owed");
    if (isAgain && !isLet) life.feats.push("stranger lowers a floor by a fifth");
  }
  const auction = await life.auctions.read(lotId);
  if (auction !== undefined) life.wake(auction.startedAt + AUCTION_SEC);
  await bid(life, lot);
}

/** The honest buyer pays what a lot is worth. It comes back when a falling price will have reached that. */
async function bid(life: Life, lot: Lot): Promise<void> {
  const { facility, stage, nowAt } = life;
  const priceOf = () => facility.auctionPriceAssets(lot.lotId);
  const priceAssets = await priceOf().catch(refused);
  if (priceAssets === undefined) return;
  // The thousandth covers the rounding of a price that is the book value.
  const excessAssets = priceAssets - ((await lot.worthAssets()) * 1_001n) / 1_000n;
  if (excessAssets <= 0n) {
    await buy(life, lot, "buyer").catch(refused);
    return;
  }
  // An offer that the agent made while the senior classes were owed can lapse.
  const laterAssets = await stage.clock.foresee(nowAt + HOUR, priceOf).catch(refused);
  const fallAssets = priceAssets - (laterAssets ?? priceAssets);
  if (fallAssets <= 0n) return;
  const isHeld = nowAt + HOUR <= life.standstill.untilAt && (await facility.state()) === ENFORCEMENT;
  hold(!isHeld, "the price of an auction fell in a standstill");
  life.wake(nowAt + Math.min((Number(excessAssets / fallAssets) + 1) * HOUR, AUCTION_SEC));
}
