import * as model from "../../server/model/facility.ts";
import { callAsAgent, rateCause, useStock } from "./agent.ts";
import { randomAnchorAt, randomDeal, withCallPrices } from "./deal.ts";
import * as ending from "./ending.ts";
import * as money from "./money.ts";
import type { FacilityPlayer } from "./facilityPlayer.ts";
import type { Both } from "./facilityPlayer.ts";
import { moveLease } from "./lettings.ts";
import { blocklist, letEvidenceLapse } from "./outside.ts";
import { max } from "./player.ts";
import { raise } from "./raise.ts";
import { countDebtTerms, moveRates } from "./rates.ts";
import { watchedCover } from "./watched.ts";
import type { Events } from "./running.ts";
import * as showing from "./showing.ts";
import * as workout from "./workout.ts";

// Plays a facility's random life on the model and on the contracts. The contracts must refuse what the model refuses,
// and after every step every balance must match.

const DAY = 86_400n;

/** The actions that may happen at any time. One that is listed twice is twice as likely. */
const THINGS = [
  money.payRent,
  money.payOut,
  money.surplus,
  money.salePrice,
  money.claimIncome,
  money.claimIncome,
  money.moveShares,
  money.withdrawFee,
  showing.showLtv,
  showing.showLtv,
  showing.showCoverage,
  showing.showCoverage,
  showing.showCountry,
  showing.showPue,
  showing.declare,
  ending.appraiseLot,
  ending.putUp,
  ending.buy,
  ending.purchase,
  ending.windUp,
  ending.release,
  ending.close,
  workout.giveTime,
  workout.leaveEarly,
  moveLease,
  useStock,
];
const ENFORCEMENT = [
  ending.appraiseLot,
  ending.putUp,
  ending.buy,
  ending.buy,
  ending.windUp,
  ending.windUp,
  ending.cover,
  ending.putUp,
  workout.giveTime,
  ending.close,
  money.payRent,
  money.surplus,
  money.claimIncome,
  workout.leaveEarly,
  moveLease,
  moveLease,
  useStock,
];
/** The usual actions of a purchase whose senior classes are repaid. */
const SALE = [ending.appraiseLot, ending.putUp, ending.putUp, ending.buy, ending.release, workout.giveTime, moveLease];
/** The actions that may happen after the facility is closed. */
const AFTER = [
  money.surplus,
  money.salePrice,
  money.claimIncome,
  money.moveShares,
  money.withdrawFee,
  money.payOut,
  ending.close,
  workout.giveTime,
];

/** Plays up to `monthCount` months, and returns how often each event happened. */
export async function playHistory(player: FacilityPlayer, monthCount: number): Promise<Events> {
  const { random } = player;
  player.nowAt = (await player.stage.latestAt()) + 100n;
  const first = await raise(player, withCallPrices(player.side, randomDeal(random, randomAnchorAt(random))));
  const lastAt = model.paymentAt(first.facility, monthCount);
  let all = [first];
  while (player.nowAt < lastAt) {
    all = all.filter(({ facility }) => model.isRunning(facility));
    if (all.length === 0) break;
    const both = all.reduce((one, other) => (nextAt(other) < nextAt(one) ? other : one));
    const dueAt = nextAt(both);
    if (random.chance(0.4) && player.nowAt + DAY < dueAt) await between(player, random.pick(all), dueAt);
    if (ending.isRedeemable(both, player.nowAt) && player.side.chance(0.2)) await ending.quoteCall(player, both);
    const isRefinanced = random.chance(both.facility.state === "Enforcement" ? 0.4 : 0.05);
    if (all.length === 1 && ending.isRedeemable(both, player.nowAt) && isRefinanced) {
      const next = await ending.refinance(player, both);
      if (next !== undefined) all.push(next);
    } else await paymentDates(player, both, dueAt);
    await playEpisodes(player, both);
  }
  if (first.facility.state === "Closed") {
    things(player, first);
    money.surplus(player, first);
    await player.step();
  }
  return player.events;
}

/** Plays what takes several steps, or is too rare among the random actions. */
async function playEpisodes(player: FacilityPlayer, both: Both): Promise<void> {
  const { random } = player;
  const { facility } = both;
  if (facility.state === "CashTrap" && random.chance(0.08)) await showing.breachForGood(player, both);
  if (random.chance(rateCause(player, both))) await callAsAgent(player, both);
  if (model.isBeforeEnforcement(facility) && random.chance(player.agent === "absent" ? 0.4 : 0.15))
    await showing.defaultForGood(player, both);
  if (model.isBeforeEnforcement(facility) && random.chance(facility.repaidAt > 0n ? 0.4 : 0.1)) {
    showing.declareMaturityDefault(player, both);
    await player.step();
  }
  const isEnforced = facility.state === "Enforcement";
  if (isEnforced && random.chance(0.3)) {
    ending.putUp(player, both, "1");
    random.pick([ending.cover, workout.giveTime, () => ending.buy(player, both, "1")])(player, both);
    await player.step();
  }
  if (ending.isRedeemable(both, player.nowAt) && facility.lots.size < facility.drawnAssets.size)
    await ending.quoteCall(player, both);
  if (ending.isRedeemable(both, player.nowAt) && random.chance(isEnforced ? 0.3 : 0.02)) {
    workout.payOff(player, both);
    await player.step();
  }
  if (isEnforced && facility.lots.size > 0 && random.chance(0.3)) await ending.sellSlowly(player, both);
  if (model.isRunning(facility) && facility.lots.size === 0 && random.chance(0.5))
    await ending.waitToClose(player, both);
}

function nextAt({ facility }: Both): bigint {
  return model.paymentAt(facility, facility.nextIndex);
}

/** Plays random actions between two payment dates. */
async function between(player: FacilityPlayer, both: Both, dueAt: bigint): Promise<void> {
  player.nowAt += player.random.big(1, Number(dueAt - player.nowAt - 1n));
  things(player, both);
  await player.step();
}

/** Runs a payment date on time or late, or skips several and runs them together. */
async function paymentDates(player: FacilityPlayer, both: Both, dueAt: bigint): Promise<void> {
  const { random } = player;
  const kind = random.next();
  player.nowAt = max(dueAt, player.nowAt);
  if (kind > 0.9) player.nowAt += random.big(20, 100) * DAY;
  else if (kind > 0.6) player.nowAt += random.big(1, 20 * 86_400);
  if (player.side.chance(0.04) && model.isRunning(both.facility)) await blocklist(player, both);
  if (player.side.chance(0.03)) letEvidenceLapse(player, both);
  if (random.chance(0.4)) things(player, both);
  if (model.isRunning(both.facility)) money.payRent(player, both);
  if (player.rateSources !== undefined) countDebtTerms(player, both.facility);
  let count = 0;
  while (money.payOut(player, both)) {
    count++;
    if (random.chance(0.05)) break;
    if (random.chance(0.3)) money.payRent(player, both);
  }
  if (count > 1) player.count("missed dates", count - 1);
  if (random.chance(0.4)) things(player, both);
  else if (
    (random.chance(0.3) || both.facility.classes.some(({ missedAt }) => missedAt > 0n)) &&
    model.isRunning(both.facility)
  )
    showing.declare(player, both);
  if (both.facility.state === "EarlyAmortisation" && random.chance(0.4)) showing.showLtv(player, both);
  await player.step();
  await watchCover(player, both);
}

async function watchCover(player: FacilityPlayer, both: Both): Promise<void> {
  if (both.newDates.length === 0) return;
  const calls = player.world.facility.interface;
  const dates = both.newDates.splice(0);
  await player.stage.watch(dates.flatMap((date) => watchedCover({ ...both, calls }, date)));
  player.nowAt += 1n;
}

/** Plays a few random actions, some of which must be refused. */
function things(player: FacilityPlayer, both: Both): void {
  const { random } = player;
  moveRates(player);
  for (let count = random.whole(1, 4); count > 0; count--) {
    random.pick(listOf(both, random.chance(0.7)))(player, both);
  }
}

function listOf({ facility }: Both, isUsual: boolean) {
  if (!model.isRunning(facility)) return AFTER;
  if (isUsual && model.isPurchase(facility) && facility.repaidAt > 0n && facility.lots.size > 0) return SALE;
  return facility.state === "Enforcement" && isUsual ? ENFORCEMENT : THINGS;
}
