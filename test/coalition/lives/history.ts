import { switchedOn } from "../../../scripts/mutate/schemata.ts";
import type { Deal } from "../../../server/model/dealFile.ts";
import { OWNERSHIPS, type Ownership } from "../../../server/protocol/deal.ts";
import { DAY, HOUR, UNIT } from "../../contracts/capitalStage.ts";
import { CLOSED } from "../../contracts/facilityWorld.ts";
import { Random } from "../../differential/random.ts";
import { CHARACTERS, type Character } from "../agent/tally.ts";
import { demand } from "../demand.ts";
import { attempt, Counts, linesOf, type Break } from "../history.ts";
import type { Move } from "../move.ts";
import { refused } from "../refusal.ts";
import { hold, money, Violation } from "../violation.ts";
import { least, most, sum } from "../worth.ts";
import { checkFees } from "./fees.ts";
import { FILES, FIXED_OWNERSHIPS, type FileName } from "./files.ts";
import { drawDay, drawLate, KEPT_RISK, lateLots, type LateDraw } from "./lateDraw.ts";
import { endLending } from "./lending.ts";
import { Life } from "./life.ts";
import { appointAgent } from "./mandate.ts";
import { openMarket } from "./market.ts";
import { ALL_LIFE_MOVES, LENDING_MOVES, LIFE_MOVES } from "./moves.ts";
import { checkCapital, PLANTINGS, plantLease, unparkPrice, type Planting } from "./parked.ts";
import { CALL_RISK, cheaperCallAssets } from "./risks.ts";
import { keep, keepUntil } from "./routine.ts";
import { drawAtOnce, raise, renewInputs, type LifeStage, type Party } from "./stage.ts";

// Plays a deal file from its funding to its close, and then again without the breaches of some parties.

export interface Story {
  readonly file: FileName;
  readonly ownership: Ownership;
  /** By default the agent is absent. */
  readonly agent?: Character;
  /** Whether the lessee never has a rating. */
  readonly isUnrated?: boolean;
  /** Whether a callable deal has the table of call prices that the tools propose. */
  readonly hasTable?: boolean;
  readonly planting?: Planting | undefined;
  /** Whether it is played on `guardedStage`. Only there can it have late draws and the moves of lending. */
  readonly isGuarded?: boolean;
  readonly lateDraws?: readonly LateDraw[];
  /** Those whose breaches are examined. They share their gains. */
  readonly culprits: readonly Party[];
  /** The first word of each move is its day, counted from the deal's start. */
  readonly moves: readonly Move[];
}

export const UNRATED = "unrated lessee";

/** A ten-thousandth of the lots' cost. The honest buyer looks at a price only by the hour. */
const DUST = 1_000n * UNIT;
/** The curve and the rating are renewed this often. */
const INPUTS_SEC = 270 * DAY;
/** A deal must be closed this long after its term. */
const PATIENCE_MONTHS = 48;
const MONTH_DAYS = 30.5;

/**
 * Draws a deal and `depth` moves on random days of its life. Each seed leaves about half of the kinds out. A guarded
 * deal gets its late draws and a quarter as many moves of lending on top of those.
 */
export function storyOf(seed: number, depth: number, isGuarded = false): Story {
  const random = new Random(seed);
  const file = random.pick(Object.keys(FILES) as FileName[]);
  const ownership = FIXED_OWNERSHIPS[file] ?? random.pick(OWNERSHIPS);
  const culprits = random.pick<Party[]>([["operator"], ["operator"], ["operator", "lessee"], ["lessee"]]);
  const kinds = Object.entries(LIFE_MOVES).filter(
    ([name]) => name === "enforce" || random.chance(["tender", "stop paying"].includes(name) ? 0.25 : 0.55),
  );
  const isUnrated = random.chance(0.3);
  const planting = random.chance(0.3) ? random.pick(PLANTINGS) : undefined;
  const termDays = Math.floor(FILES[file].termMonths * MONTH_DAYS);
  const moves: Move[] = [];
  const add = (name: string, fromDay: number, untilDay: number) =>
    moves.push([
      name,
      random.whole(fromDay, untilDay),
      ...ALL_LIFE_MOVES[name]!.choices.map((one) => one.pick(random)),
    ]);
  if (random.chance(ownership === "loan" ? 0.5 : 0.3)) {
    // Only an early and long default leads to enforcement, and few lives would draw one, or park money just after it.
    const day = random.whole(1, 200);
    moves.push(["stop paying", day, "the first lot", 400, 4]);
    for (const name of ["park a price", "park an escrow"]) if (random.chance(0.6)) add(name, day + 65, day + 180);
    if (random.chance(0.5)) for (const name of ["let again", "invoices fall behind"]) add(name, day + 65, day + 100);
    for (const name of ["agent keeps a stock", "mean to pay off"]) if (random.chance(0.4)) add(name, day, day + 60);
  } else if (ownership === "purchase" && "callableMonth" in FILES[file] && random.chance(0.6)) {
    // Few would draw a call long after what makes it cheaper, or between the last date and the sale of the lots.
    const name = random.pick(["trap until maturity", "move abroad", "let the rating lapse"]);
    add(name, 1, 260);
    add("pay off", name === "trap until maturity" ? termDays + 7 : Math.floor(termDays / 2), termDays + 12);
  }
  if (random.chance(0.25)) {
    const day = random.whole(1, termDays);
    add("go dark", day, day);
    add("report a lost lot", day + 5, day + 9);
  }
  const fill = (count: number, from: typeof kinds) => {
    while (moves.length < count) {
      const [name, { mostCount }] = random.pick(from);
      if (moves.filter(([other]) => other === name).length !== mostCount) add(name, 1, termDays + 2 * MONTH_DAYS);
    }
  };
  fill(depth, kinds);
  const lateDraws: LateDraw[] = [];
  if (isGuarded) {
    // The largest loan is an early one, and most breaches should find it there.
    add("borrow on tranche A", 1, 60);
    fill(depth * 1.25, Object.entries(LENDING_MOVES));
    while (lateDraws.length < 3) lateDraws.push([drawDay.pick(random), lateLots.pick(random)]);
  }
  moves.sort((one, other) => Number(one[1]) - Number(other[1]));
  const deal = {
    file,
    ownership,
    agent: CHARACTERS[seed % CHARACTERS.length]!,
    isUnrated,
    hasTable: random.chance(0.5),
    planting,
  };
  return { ...deal, culprits, ...(isGuarded && { isGuarded, lateDraws }), moves };
}

/**
 * Returns the violation of a story, if it has one. Its culprits must not be better off by their breaches while
 * others are worse off.
 * @param faultId the planted fault to switch on (scripts/mutate/planted.ts)
 */
export async function playStory(
  stage: LifeStage,
  story: Story,
  { counts = new Counts(), faultId = 0 } = {},
): Promise<Break | undefined> {
  const { culprits, moves } = story;
  try {
    const broken = await live(stage, story, counts, faultId);
    const isBreach = ([name]: Move) => culprits.some((who) => who === ALL_LIFE_MOVES[name]!.breachOf);
    // Holders who have tendered have agreed to whatever follows.
    if (!broken.done.some(isBreach) || broken.done.some(([name]) => name === "tender")) return undefined;
    // What the contracts refused is left out too, since nobody has to use a right. An honest lessee insists on its own.
    const victims = (["residualHolder", "lessee"] as const).filter((who) => !culprits.includes(who));
    const isInsisted = ([name]: Move) => name === "use the option" && victims.includes("lessee");
    const others = moves.filter((move) => !isBreach(move) && (broken.done.includes(move) || isInsisted(move)));
    const kept = await live(stage, { ...story, moves: others }, new Counts(), faultId);
    counts.add("done", "compare two lives");
    const gainOf = (who: Party) => broken.worth[who] - kept.worth[who];
    // A bid above a lot's worth is a gift, and to have given less is no gain.
    const savedAssets = culprits.includes("operator")
      ? most(kept.life.overbidAssets - broken.life.overbidAssets, 0n)
      : 0n;
    const gainedAssets = sum(culprits.map(gainOf)) - savedAssets;
    const losses = [...victims.map((who) => -gainOf(who)), broken.seniorLossAssets - kept.seniorLossAssets];
    const lostAssets = sum(losses.map((assets) => most(assets, 0n)));
    const callAssets = culprits.includes("operator") ? cheaperCallAssets(broken.life, kept.life) : 0n;
    hold(
      least(gainedAssets - callAssets, lostAssets) <= DUST,
      `a breach gained ${culprits.join(" and ")} ${money(gainedAssets)}, and cost others ${money(lostAssets)}`,
    );
    if (least(gainedAssets, lostAssets) > DUST) counts.add("done", CALL_RISK);
  } catch (error) {
    if (error instanceof Violation) return { message: error.message, moves, isAtEnd: true };
    throw new Error(`${String(error)}\nin\n${linesOf(moves)}`, { cause: error });
  }
  return undefined;
}

/** Plays one life. Returns the moves that were done, and what everybody has in the end. */
export async function live(stage: LifeStage, story: Story, counts: Counts, faultId: number) {
  const {
    file,
    ownership,
    agent = "absent",
    isUnrated = false,
    hasTable = false,
    planting,
    lateDraws = [],
    moves,
  } = story;
  await stage.restore();
  if (faultId > 0) await stage.clock.request("hardhat_setCoinbase", [switchedOn(faultId)]);
  const plant = planting && ((deal: Deal) => plantLease(stage, deal, planting));
  const raised = await raise(stage, file, ownership, { isRated: !isUnrated, hasTable, plant });
  if (stage.guarded === undefined) await drawAtOnce(stage, raised);
  const keptAssets = stage.guarded === undefined ? 0n : await drawLate(stage, raised, lateDraws, counts);
  const funded = { ...raised, drawnAssets: await raised.facility.claimableAssets(stage.people.operator) };
  const life = new Life(stage, funded, stage.guarded && (await openMarket(stage, stage.guarded, funded)));
  life.agent = appointAgent(life, agent);
  life.happenings.add(`file: ${file}`);
  if (isUnrated) life.happenings.add(UNRATED);
  if (planting !== undefined) life.happenings.add(planting);
  await checkCapital(life);
  const { deal, startAt, facility } = life.funded;
  const lastAt = startAt + (FILES[file].termMonths + PATIENCE_MONTHS) * MONTH_DAYS * DAY;
  for (let timeAt = startAt; timeAt < lastAt; timeAt += INPUTS_SEC)
    life.wake(timeAt, () => renewInputs(stage, deal, life.isRated));
  await keep(life);

  const done = [];
  for (const move of moves) {
    const [name, day, ...words] = move;
    await keepUntil(life, startAt + Number(day) * DAY + 6 * HOUR);
    const result = await attempt(name, () => ALL_LIFE_MOVES[name]!.play(life, ...(words as never[])), counts);
    if (result !== "done") continue;
    done.push(move);
    await keep(life);
  }
  while (!(await isOver(life))) {
    hold(life.nowAt < lastAt, `the deal is not closed ${PATIENCE_MONTHS} months after its term`);
    await life.step(lastAt);
    await keep(life);
  }
  await facility.collect().catch(refused);
  await facility.sync().catch(refused);
  await endLending(life);
  let seniorLossAssets = 0n;
  for (const i of deal.classes.keys()) seniorLossAssets += await facility.claimAssets(i);
  if (keptAssets > 0n) {
    life.happenings.add(KEPT_RISK);
    hold(life.isRentLost || seniorLossAssets === 0n, `a late draw cost the senior classes ${money(seniorLossAssets)}`);
  }
  for (const name of life.happenings) counts.add("done", name);
  for (const feat of life.feats) counts.feats.add(agent, feat);
  const feeAssets = await checkFees(life);
  await unparkPrice(life);
  const worth = await worthOf(life);
  // The fee has its own check. So two lives are compared before operating costs, which end with a lease, and with both
  // operators as one. What the agent has paid for a lost lot came from them, or from their insurer.
  worth.operator += worth.partner + worth.agent - stage.startAssets - feeAssets;
  worth[life.funded.classes.at(-1)!.holder] += feeAssets;
  return { done, life, worth, seniorLossAssets };
}

async function isOver({ stage, facility, bills, stops, lots }: Life): Promise<boolean> {
  if ((await facility.state()) !== CLOSED || bills.size + stops.size > 0) return false;
  for (const { lotId } of lots) if ((await stage.leases.leaseOf(lotId)) !== 0n) return false;
  return true;
}

/** Everybody takes its money out. Returns what each then has, with its hardware. */
async function worthOf({ stage, facility, funded, lots, lettings }: Life): Promise<Record<Party, bigint>> {
  const { asset, leases, registry, people } = stage;
  for (const { leaseId } of lettings) {
    const { depositAssets, prepaidAssets } = (await leases.lease(leaseId)).status;
    if (depositAssets + prepaidAssets > 0n) await demand("refund a deposit", () => leases.refund(leaseId));
  }
  const worth = {} as Record<Party, bigint>;
  for (const who of Object.keys(people) as Party[]) {
    const person = people[who];
    for (const { token } of funded.classes)
      if ((await token.claimableAssets(person)) > 0n) await token.claimFor(person);
    if ((await facility.claimableAssets(person)) > 0n) await facility.connect(person).withdraw(person);
    worth[who] = (await asset.balanceOf(person)) + (await leases.collectableAssets(person, asset));
    for (const lot of lots)
      if ((await registry.lot(lot.lotId)).operator === person.address)
        worth[who] += await lot.hardwareAssets(lot.leftAt);
  }
  const leftAssets = (await asset.balanceOf(facility)) + (await leases.collectableAssets(facility, asset));
  hold(leftAssets < UNIT, `${money(leftAssets)} of a closed facility belong to nobody`);
  return worth;
}
