import { MaxUint256 } from "ethers";
import * as model from "../../server/model/facility.ts";
import { transfer } from "../../server/model/shares.ts";
import { MAX_STANDSTILL_SEC, standstill, usedStandstillSec } from "../../server/model/standstill.ts";
import * as workout from "../../server/model/workout.ts";
import { appraiseRedemption, isTablePrice } from "./ending.ts";
import {
  ADMIN,
  AGENT,
  FIRST_HOLDER,
  HOLDERS,
  isWithSponsor,
  SPONSOR,
  type Both,
  type FacilityPlayer,
} from "./facilityPlayer.ts";
import { hasLapsedLot } from "./outside.ts";

// A standstill and the two ways out of a deal in trouble. The agent's delayed calls are in agent.ts.

const DAY = 86_400;

/** Ends a standstill, or grants one: for some days, for all that is left, or for a second more. */
export function giveTime(player: FacilityPlayer, both: Both): void {
  const { random, nowAt } = player;
  const { facility } = both;
  const leftSec = MAX_STANDSTILL_SEC - usedStandstillSec(facility, nowAt);
  const durationSec = random.chance(0.6) ? random.big(1, 70 * DAY) : random.pick([0n, leftSec, leftSec + 1n]);
  const isShorter = nowAt + durationSec < facility.standstillUntilAt;
  const isDone = standstill(facility, nowAt, durationSec);
  player.attempt(both, "standstill", [durationSec], isDone, AGENT);
  if (!isDone) return;
  if (isShorter) player.count("standstill cut short");
  const isFalling = ({ startedAt }: model.LotBook) => nowAt < startedAt + facility.terms.auction.durationSec;
  if (durationSec > 0n && facility.state === "Enforcement" && [...facility.lots.values()].some(isFalling))
    player.count("auction stopped");
}

/** Both ways out end a history, so they are tried seldom. */
export function leaveEarly(player: FacilityPlayer, both: Both): void {
  const kind = player.random.next();
  if (kind < 0.3) payOff(player, both);
  else if (kind < 0.45) unwind(player, both);
}

export function payOff(player: FacilityPlayer, both: Both): void {
  const { facility } = both;
  const residual = model.residualOf(facility);
  if (player.random.chance(0.5)) tender(player, both, facility.classes.length - 1);
  const mostAssets = facility.classes.reduce((sum, { raisedAssets }) => sum + 2n * raisedAssets, 0n);
  const price = appraiseRedemption(player, both, mostAssets);
  player.queue(SPONSOR, player.world.asset, "approve", [both.address, MaxUint256]);
  if (price > 0n) player.act(SPONSOR, both, "payOff", [price - 1n], true);
  const [isByTable, isLapsed] = [isTablePrice(both, price), hasLapsedLot(player, both)];
  const isDone = workout.payOff(facility, player.nowAt, price);
  if (isDone && isByTable) player.count("payOff at the table's price");
  if (isDone && facility.state === "Enforcement") player.note("payoff in enforcement");
  if (isDone && isLapsed) player.count("payOff with lapsed evidence");
  player.attempt(both, "payOff", [price], isDone, SPONSOR);
  if (isDone && facility.terms.ownership === "loan" && isWithSponsor(residual)) player.count("payOff at the claims");
}

function unwind(player: FacilityPlayer, both: Both): void {
  const { facility } = both;
  for (const classIndex of facility.classes.keys()) tender(player, both, classIndex);
  const isDone = workout.unwind(facility, player.nowAt, facility.classes.every(isWithSponsor));
  player.attempt(both, "unwind", [], isDone, ADMIN);
  if (isDone) both.lostLotIds = [];
}

/** The holders of a class send the sponsor their shares. Now and then one keeps a unit. */
function tender(player: FacilityPlayer, both: Both, classIndex: number): void {
  const { shares } = both.facility.classes[classIndex]!;
  for (const [index, holder] of HOLDERS.entries()) {
    const amount = (shares.holders.get(holder)?.shares ?? 0n) - (player.random.chance(0.05) ? 1n : 0n);
    if (amount <= 0n) continue;
    player.ask(FIRST_HOLDER + index, both, classIndex, "transfer", [player.stage.actors[SPONSOR], amount]);
    transfer(shares, holder, "sponsor", amount);
  }
}
