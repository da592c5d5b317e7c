import { DAY, HOUR } from "../../contracts/capitalStage.ts";
import { CLOSED, ENFORCEMENT } from "../../contracts/facilityWorld.ts";
import { placeOf } from "../chain/contracts.ts";
import { refused } from "../refusal.ts";
import { hold } from "../violation.ts";
import { areSeniorsOwed, declareDefaults, keepCovenants, watchState } from "./covenants.ts";
import { cover } from "./cover.ts";
import { tryClose } from "./fees.ts";
import { keepLoan } from "./lending.ts";
import { accepted, type Life } from "./life.ts";
import type { Lot } from "./lot.ts";
import { buy } from "./recourse.ts";
import { keepLeases } from "./rent.ts";
import { checkEquity } from "./risks.ts";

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
  await keepCovenants(life);
  if (isRun || life.bills.size > 0) await declareDefaults(life);
  for (const lot of life.pledged) await dispose(life, lot);
  await noteLeft(life);
  await cover(life);
  if (life.pledged.length === 0 && life.nowAt >= life.closeFromAt) await tryClose(life);
}

export async function keepUntil(life: Life, timeAt: number): Promise<void> {
  while (life.nowAt < timeAt) if (await life.step(timeAt)) await keep(life);
}

async function noteLeft({ stage, facility, pledged, nowAt }: Life): Promise<void> {
  for (const lot of pledged) if ((await stage.registry.lienHolder(lot.lotId)) !== placeOf(facility)) lot.leftAt = nowAt;
}

/** Runs the dates that have come, and returns whether there were any. No blocklisted person may stop one. */
async function runDates(life: Life): Promise<boolean> {
  const { facility, stops, funded } = life;
  for (let isRun = false; ; isRun = true) {
    const dateAt = Number(await facility.nextPaymentAt());
    // The last month of a date is invoiced half a day after it.
    life.wake(dateAt + DAY / 2);
    if (life.nowAt < dateAt) return isRun;
    if (await watchState(life, () => facility.distribute())) {
      await checkEquity(life);
      if (life.bills.size > 0) life.wake(life.nowAt + (funded.deal.covenants.interestCureDays + 1) * DAY);
      continue;
    }
    const awaitedAt = Number(await facility.awaitedUntilAt());
    const isStopped = ["everybody", "facility", "leases"].some((whom) => stops.has(whom));
    hold(awaitedAt > 0 || isStopped, "nobody can run a payment date");
    life.wake(awaitedAt + 1);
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
  if (await accepted(facility.startAuction(lotId))) {
    hold(!life.isStandingStill, "an auction was started in a standstill");
    hold(!life.isCovered, "a lot was offered after its loan was covered");
    hold(!isKept, "a lot was offered outside enforcement while the senior classes were owed");
    life.wake(life.nowAt + life.funded.deal.auction.days * DAY);
  }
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
  const fallAssets = priceAssets - (await stage.clock.foresee(nowAt + HOUR, priceOf));
  if (fallAssets <= 0n) return;
  const isHeld = nowAt + HOUR <= life.standstill.untilAt && (await facility.state()) === ENFORCEMENT;
  hold(!isHeld, "the price of an auction fell in a standstill");
  life.wake(nowAt + (Number(excessAssets / fallAssets) + 1) * HOUR);
}
