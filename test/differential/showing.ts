import type { Surroundings } from "../../server/model/collateral.ts";
import * as model from "../../server/model/facility.ts";
import { standstill } from "../../server/model/standstill.ts";
import * as triggers from "../../server/model/triggers.ts";
import { AGENT, LOTS, ANYONE, type Both, type FacilityPlayer } from "./facilityPlayer.ts";
import { max } from "./player.ts";
import { COUNTRY_CODE } from "./settings.ts";
import { placeOf } from "./watched.ts";

// The breaches and cures that anyone may declare, with facts at the edge of each threshold.

const DAY = 86_400n;
const ABROAD = "0x4652";

export function showLtv(player: FacilityPlayer, both: Both): void {
  const { random, nowAt } = player;
  const { facility } = both;
  const valueAssets = appraise(player, both);
  const isShown = facility.breaches.ltvAt === 0n || random.chance(0.2);
  const isDone = (isShown ? triggers.declareLtv : triggers.cureLtv)(facility, nowAt, valueAssets);
  player.attempt(both, isShown ? "declareLtv" : "cureLtv", [], isDone);
  if (isDone && facility.state === "EarlyAmortisation")
    player.note(isShown ? "LTV shown in early amortisation" : "LTV cured in early amortisation");
}

/** A breach of the LTV outlasts its cure period. Random actions seldom come in that order. */
export async function breachForGood(player: FacilityPlayer, both: Both): Promise<void> {
  const { facility } = both;
  setValue(player, both, 0n, 0n);
  player.attempt(both, "declareLtv", [], triggers.declareLtv(facility, player.nowAt, 0n));
  await player.step();
  player.nowAt = max(player.nowAt, facility.breaches.ltvAt + facility.terms.covenants.covenantCureSec);
  setValue(player, both, 0n, 0n);
  const isBroken = triggers.isOverLtv(facility, player.nowAt, 0n);
  const isDone = triggers.declareAmortisation(facility, player.nowAt, "Ltv", "0", isBroken);
  player.attempt(both, "declareAmortisation", [placeOf("Ltv"), 0], isDone);
  await player.step();
}

/** Missed interest outlasts its cure period. Its default is tried in the seconds around that period's end. */
export async function defaultForGood(player: FacilityPlayer, both: Both): Promise<void> {
  const { facility } = both;
  const classIndex = mostSenior(both);
  const { missedAt } = facility.classes[classIndex]!;
  if (missedAt === 0n) return;
  player.nowAt = max(player.nowAt, missedAt + facility.terms.covenants.interestCureSec - 1n);
  if (player.random.chance(0.2))
    player.attempt(both, "standstill", [DAY], standstill(facility, player.nowAt, DAY), AGENT);
  for (let second = 0; second < 3 && facility.state !== "Enforcement"; ++second) {
    declareInterestDefault(player, both, classIndex);
    await player.step();
  }
}

/** Sets a value around the edge of the LTV covenant. */
export function appraise(player: FacilityPlayer, both: Both): bigint {
  const { random, nowAt } = player;
  const owed = model.seniorOwedAssets(both.facility, nowAt);
  const { maxLtvBps } = both.facility.terms.covenants;
  const edge = maxLtvBps === 0n ? owed : (owed * 10_000n) / maxLtvBps;
  const valueAssets = random.chance(0.4) ? max(edge + random.big(-1, 1), 0n) : (edge * random.big(500, 2_000)) / 1_000n;
  setValue(player, both, valueAssets, 0n);
  return valueAssets;
}

/** Sets the facts that early amortisation tests again, and returns whether they break the covenant. */
function retest(player: FacilityPlayer, both: Both, trigger: triggers.CovenantTrigger, lotId: string): boolean {
  const { random, nowAt, world } = player;
  const { facility } = both;
  if (trigger === "Ltv") return triggers.isOverLtv(facility, nowAt, appraise(player, both));
  const isBroken = random.chance(0.8);
  const coverageBps = max(facility.terms.covenants.minCoverageBps - (isBroken ? 1n : 0n), 0n);
  if (trigger === "Country")
    player.queue(ANYONE, world.pledges, "setCountry", [lotId, isBroken ? ABROAD : COUNTRY_CODE]);
  else
    player.queue(ANYONE, world.appraisal, "setCoverage", [
      lotId,
      triggers.retestDayAt(facility, nowAt, lotId),
      coverageBps,
    ]);
  return isBroken;
}

/** The facts of a default. Now and then each lot has prepaid rent that waits for meters, up to the interest that is due. */
function stall(player: FacilityPlayer, both: Both): Surroundings {
  const { random, world } = player;
  const { classes, lots } = both.facility;
  const assets = random.chance(0.2) ? random.part(classes[mostSenior(both)]!.interestDueAssets + 1n) : 0n;
  for (const lotId of lots.keys()) player.queue(ANYONE, world.rent, "setStalled", [lotId, assets]);
  return { ...player.around(both), stalledAssets: assets * BigInt(lots.size) };
}

export function setValue(player: FacilityPlayer, { address }: Both, valueAssets: bigint, hardwareAssets: bigint): void {
  const value = { valueAssets, hardwareAssets, computedAt: player.nowAt, maxAgeSec: 0n };
  player.queue(ANYONE, player.world.appraisal, "setValue", [address, value]);
}

export function showCoverage(player: FacilityPlayer, both: Both): void {
  const { random, nowAt } = player;
  const { facility } = both;
  const lotId = random.pick(LOTS);
  const dayAt = nowAt - (nowAt % DAY) - random.big(0, 16) * DAY;
  const coverageBps = max(facility.terms.covenants.minCoverageBps + random.big(-1, 1), 0n);
  player.queue(ANYONE, player.world.appraisal, "setCoverage", [lotId, dayAt, coverageBps]);
  if (!facility.breaches.coverage.has(lotId) || random.chance(0.2)) {
    const isDone = triggers.declareCoverage(facility, nowAt, lotId, dayAt, coverageBps);
    player.attempt(both, "declareCoverage", [lotId, dayAt], isDone);
  } else {
    const isDone = triggers.cureCoverage(facility, nowAt, lotId, dayAt, coverageBps);
    player.attempt(both, "cureCoverage", [lotId, dayAt], isDone);
  }
}

export function showCountry(player: FacilityPlayer, both: Both): void {
  const { random, nowAt } = player;
  const { facility } = both;
  const lotId = random.pick(LOTS);
  const isAllowed = random.chance(0.5);
  player.queue(ANYONE, player.world.pledges, "setCountry", [lotId, isAllowed ? COUNTRY_CODE : ABROAD]);
  if (!facility.breaches.country.has(lotId) || random.chance(0.2))
    player.attempt(both, "declareCountry", [lotId], triggers.declareCountry(facility, nowAt, lotId, isAllowed));
  else player.attempt(both, "cureCountry", [lotId], triggers.cureCountry(facility, nowAt, lotId, isAllowed));
}

/** Declares a PUE at the edge of a ratchet's row, for the hours that the rules name. */
export function showPue(player: FacilityPlayer, both: Both): void {
  const { random, nowAt } = player;
  const { facility } = both;
  const { ratchet } = facility.terms;
  const lotIds = [...facility.lots.keys()].sort();
  if (facility.nextIndex === 0) {
    player.attempt(both, "ratchet", [lotIds], false);
    return;
  }
  const { fromAt, untilAt } = triggers.pueHours(facility);
  const pueE4 = (ratchet.length === 0 ? 12_000n : random.pick(ratchet).maxPueE4) + random.big(0, 1);
  player.queue(ANYONE, player.world.appraisal, "setPue", [fromAt, untilAt, pueE4]);
  player.attempt(both, "ratchet", [lotIds], triggers.showPue(facility, nowAt, pueE4));
}

export function declare(player: FacilityPlayer, both: Both): void {
  const { random, nowAt } = player;
  const { facility } = both;
  const classIndex = random.chance(0.6) ? mostSenior(both) : random.whole(0, both.tokens.length - 1);
  const trigger = random.pick(["Ltv", "Coverage", "Country"] as const);
  const subjectId = trigger === "Ltv" ? "0" : random.pick(LOTS);
  const kind = random.next();
  if (kind < 0.3) {
    const isDone = triggers.declareAmortisation(
      facility,
      nowAt,
      trigger,
      subjectId,
      retest(player, both, trigger, subjectId),
    );
    player.attempt(both, "declareAmortisation", [placeOf(trigger), subjectId], isDone);
  } else if (kind < 0.55) {
    declareInterestDefault(player, both, classIndex);
  } else declareMaturityDefault(player, both, classIndex);
}

export function declareMaturityDefault(player: FacilityPlayer, both: Both, classIndex = mostSenior(both)): void {
  const { facility } = both;
  const isDone = triggers.declareMaturityDefault(facility, player.nowAt, classIndex, stall(player, both));
  player.attempt(both, "declareMaturityDefault", [classIndex], isDone);
  const { terms } = facility.classes[classIndex]!;
  if (isDone && terms.kind === "Residual") player.count("default on idle lots");
  else if (isDone && facility.nextIndex < terms.termMonthCount) player.count("default on instalments");
}

function declareInterestDefault(player: FacilityPlayer, both: Both, classIndex: number): void {
  const [{ facility }, { nowAt }] = [both, player];
  const around = stall(player, both);
  const isDone = triggers.declareInterestDefault(facility, nowAt, classIndex, around);
  const without = { ...model.cloneFacility(facility), standstillUntilAt: 0n };
  if (triggers.declareInterestDefault(without, nowAt, classIndex, around)) player.count("default held by a standstill");
  player.attempt(both, "declareInterestDefault", [classIndex], isDone);
}

/** The most senior class that is owed anything. Only it can be in default. */
function mostSenior({ facility }: Both): number {
  const isOwed = facility.classes.findIndex((one) => one.outstandingAssets > 0n || one.interestDueAssets > 0n);
  return Math.max(isOwed, 0);
}
