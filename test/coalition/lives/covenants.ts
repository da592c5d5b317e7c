import { DAY } from "../../contracts/capitalStage.ts";
import { COUNTRY, COVERAGE, EARLY_AMORTISATION, ENFORCEMENT, LTV } from "../../contracts/facilityWorld.ts";
import { refused } from "../refusal.ts";
import { hold } from "../violation.ts";
import { accepted, type Life } from "./life.ts";
import { watchCover } from "./parked.ts";

// The keeper shows every breach, cure and default that a facility accepts. The game checks that each has a cause.

/**
 * Runs `act`, and returns whether it was accepted. While the senior classes are owed anything and all rent has come
 * within its cure period, no stranger enforces a deal, and it amortises early only for a covenant that stayed broken.
 */
export async function watchState(life: Life, act: () => Promise<unknown>): Promise<boolean> {
  const before = await life.facility.state();
  const isOwed = await areSeniorsOwed(life);
  if (!(await accepted(act()))) return false;
  const state = await life.facility.state();
  if (state === before) return true;
  const isPurchase = life.funded.deal.ownership === "purchase";
  hold(isOwed || !isPurchase || state !== ENFORCEMENT, "a purchase was enforced after its senior classes were repaid");
  if (!isOwed || life.isRentLost) return true;
  const day = Math.floor((life.nowAt - life.funded.startAt) / DAY);
  const when = `on day ${day}, although all rent was paid within its cure period`;
  hold(state !== ENFORCEMENT, `the deal was enforced ${when}`);
  hold(state !== EARLY_AMORTISATION || life.isUncured, `early amortisation began ${when}`);
  return true;
}

export async function areSeniorsOwed({ facility, funded }: Life): Promise<boolean> {
  for (const i of funded.deal.classes.keys()) if ((await facility.outstandingAssets(i)) > 0n) return true;
  return false;
}

async function accelerate(life: Life, act: () => Promise<unknown>): Promise<boolean> {
  const isDone = await watchState(life, act);
  hold(!isDone || !life.isStandingStill, "the deal was accelerated in a standstill");
  return isDone;
}

/** Tries every default of every class, and returns whether one was accepted. */
export async function declareDefaults(life: Life): Promise<boolean> {
  const { facility } = life;
  if ((await facility.state()) >= ENFORCEMENT) return false;
  const declare = (act: () => Promise<unknown>) => accelerate(life, () => watchCover(life, act));
  for (const i of life.funded.classes.keys()) {
    const isMissed = (await facility.missedAt(i)) > 0n;
    if (isMissed && (await declare(() => facility.declareInterestDefault(i)))) return true;
    if (await declare(() => facility.declareMaturityDefault(i))) return true;
    if ((await facility.outstandingAssets(i)) > 0n) break;
  }
  return false;
}

/** Shows the meters of lots that have been off, and appraises. */
export async function appraise({ stage, facility, pledged }: Life): Promise<void> {
  await stage.report();
  for (const lot of pledged.filter(({ outages }) => outages.length > 0)) {
    await lot.meter(stage.today() - 28 * DAY, stage.today());
    await stage.valuation.observe(lot.lotId, stage.today()).catch(refused);
  }
  const lotIds = pledged.map(({ lotId }) => lotId);
  await stage.valuation.appraise(facility, lotIds);
}

/** Appraises, and shows a breach of the LTV or its cure. Returns whether the facility accepted that. */
export async function testLtv(life: Life): Promise<boolean> {
  const { facility } = life;
  const isOpen = (await facility.breachedAt(LTV, 0)) > 0n;
  await appraise(life);
  if (!(await accepted(isOpen ? facility.cureLtv() : facility.declareLtv()))) return false;
  if ((await facility.state()) === EARLY_AMORTISATION)
    life.feats.push(isOpen ? "LTV cured in early amortisation" : "LTV shown in early amortisation");
  return true;
}

/** @param isDateRun whether a payment date was just run. In early amortisation the keeper then tests a loan's LTV. */
export async function keepCovenants(life: Life, isDateRun: boolean): Promise<void> {
  const { facility } = life;
  const state = await facility.state();
  if (state === EARLY_AMORTISATION && isDateRun && !life.auctions.isPurchase) await testLtv(life);
  if (state >= EARLY_AMORTISATION) return;
  const todayAt = life.stage.today();
  const openedAt = async (trigger: number, subjectId: bigint) =>
    (await facility.breachCount()) === 0n ? 0 : Number(await facility.breachedAt(trigger, subjectId));
  const amortise = async (trigger: number, subjectId: bigint, prepare?: () => Promise<void>) => {
    const sinceAt = await openedAt(trigger, subjectId);
    if (sinceAt === 0) return;
    life.wake(sinceAt + life.cureSec + 1);
    if (life.nowAt > sinceAt + life.cureSec) await prepare?.();
    await accelerate(life, () => facility.declareAmortisation(trigger, subjectId));
  };

  for (const lot of life.pledged) {
    const { lotId } = lot;
    if (lot.isAbroad !== (await openedAt(COUNTRY, lotId)) > 0)
      await (lot.isAbroad ? facility.declareCountry : facility.cureCountry)(lotId).catch(refused);
    await amortise(COUNTRY, lotId);
    if (lot.isOff(todayAt) !== (await openedAt(COVERAGE, lotId)) > 0) {
      await lot.meterWeek(todayAt);
      await (lot.isOff(todayAt) ? facility.declareCoverage : facility.cureCoverage)(lotId, todayAt).catch(refused);
    }
    if (life.nowAt < lot.burntUntilAt && (await openedAt(COVERAGE, lotId)) > 0) await life.agent.settle(lotId, true);
    await amortise(COVERAGE, lotId, () => lot.meterWeek(todayAt - 7 * DAY));
  }
  if ((await openedAt(LTV, 0n)) === 0) return;
  await testLtv(life);
  await amortise(LTV, 0n);
}
