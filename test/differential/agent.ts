import { MaxUint256, toBeHex, type Interface } from "ethers";
import * as enforcement from "../../server/model/enforcement.ts";
import * as model from "../../server/model/facility.ts";
import * as triggers from "../../server/model/triggers.ts";
import { releaseLost } from "../../server/model/workout.ts";
import { ADMIN, AGENT, LOTS, OPERATOR, type Both, type FacilityPlayer, type Notice } from "./facilityPlayer.ts";
import { moveLease } from "./lettings.ts";
import { appraise } from "./showing.ts";

// The security agent's three delayed calls, on the real access manager. The model knows no notice, so it is asked only
// for a call whose seven days have passed, and which is neither expired, used nor cancelled.

const WEEK = 7n * 86_400n;

type Call = Pick<Notice, "verb" | "args">;

/** How likely the agent is to act now. It mostly does so when it has a cause, and sometimes without one. */
export function rateCause({ agent, nowAt }: FacilityPlayer, { facility }: Both): number {
  if (agent === "absent" || !model.isRunning(facility) || facility.lots.size === 0) return 0;
  if (triggers.findGroundToAccelerate(facility, nowAt, 0n) !== undefined) return 0.7;
  if (facility.state === "Enforcement" || facility.breaches.coverage.size > 0) return 0.3;
  return model.isPurchase(facility) ? 0.25 : 0.04;
}

/** The agent schedules a call and makes it a week later. A dishonest one does not wait, and may be stopped. */
export async function callAsAgent(player: FacilityPlayer, both: Both): Promise<void> {
  const { random, agent } = player;
  const dueAt = player.nowAt + WEEK;
  const notices = chooseCalls(player, both, dueAt).map((call) => schedule(player, both, call, dueAt));
  const last = notices.at(-1)!;
  const isDishonest = agent === "dishonest";
  const isCancelled = isDishonest && random.chance(0.15);
  if (isDishonest) make(player, both, last);
  if (isDishonest && both.stock.length === 0) stockUp(player, both);
  if (isCancelled) for (const notice of notices) cancel(player, both, notice);
  await player.step();
  if (isDishonest) {
    player.nowAt = dueAt - 1n;
    make(player, both, last);
    await player.step();
  }
  player.nowAt = dueAt;
  const isDone = notices.map((notice) => make(player, both, notice)).at(-1)!;
  if (isDone && isDishonest) {
    make(player, both, last);
    player.note("cannot skip the notice");
  }
  await player.step();
  if (isDone && last.verb === "offerLot" && random.chance(0.4)) await awaitLapse(player, both, last.args[0]!);
}

/** A dishonest agent tries the call of its stock that came due last. */
export function useStock(player: FacilityPlayer, both: Both): void {
  const notice = both.stock.findLast(({ dueAt }) => dueAt <= player.nowAt);
  if (notice !== undefined && make(player, both, notice)) player.note("uses a call from its stock");
}

function chooseCalls(player: FacilityPlayer, both: Both, dueAt: bigint): Call[] {
  const { random } = player;
  const { facility } = both;
  const darkLotIds = [...facility.breaches.coverage.keys()];
  const lotId = random.pick(random.chance(0.9) ? [...facility.lots.keys()] : LOTS);
  if (random.chance(darkLotIds.length > 0 ? 0.5 : 0.05)) {
    const lostId = random.pick(darkLotIds.length > 0 && random.chance(0.9) ? darkLotIds : LOTS);
    // The mock's lease of a bought lot has no option, for which a real one would be refused.
    if (facility.lots.get(lostId)?.isBought !== true) return [{ verb: "releaseLost", args: [lostId, MaxUint256] }];
  }
  if (random.chance(enforcement.isForced(facility) ? 0.1 : 0.9)) return [{ verb: "accelerate", args: [] }];
  // The listed lease often ends first, and the lot is let again.
  if (facility.state !== "Enforcement")
    for (let count = random.whole(0, 2); count > 0; count--) moveLease(player, both, lotId);
  const isLet = facility.state !== "Enforcement" && player.leases.has(lotId);
  const offer = enforcement.previewOffer(facility, dueAt, lotId, player.around(both));
  const { startAssets, leastAssets } = offer ?? { startAssets: 1n, leastAssets: 1n };
  if (player.agent === "honest" && isLet && offer !== undefined) return [{ verb: "accelerate", args: [] }];
  const floors =
    player.agent === "dishonest"
      ? [leastAssets - 1n, leastAssets]
      : [random.chance(0.5) ? MaxUint256 : leastAssets + random.part(startAssets - leastAssets)];
  return floors.map((floorAssets) => ({ verb: "offerLot", args: [lotId, floorAssets] }));
}

/** Schedules a call for every other week of a year, so that some have expired when they are tried. */
function stockUp(player: FacilityPlayer, both: Both): void {
  const isForced = enforcement.isForced(both.facility);
  const call: Call = isForced ? { verb: "offerLot", args: ["1", MaxUint256] } : { verb: "accelerate", args: [] };
  for (let week = 2n; week <= 52n; week += 2n)
    both.stock.push(schedule(player, both, call, player.nowAt + week * WEEK));
}

function schedule(player: FacilityPlayer, both: Both, call: Call, dueAt: bigint): Notice {
  const notice = { ...call, suffix: toBeHex(player.serial++, 4).slice(2), dueAt, isOpen: true };
  const data = encode(player, notice);
  if (dueAt === player.nowAt + WEEK)
    player.queue(AGENT, player.world.manager, "schedule", [both.address, data, dueAt - 1n], true);
  player.queue(AGENT, player.world.manager, "schedule", [both.address, data, dueAt]);
  return notice;
}

function cancel(player: FacilityPlayer, both: Both, notice: Notice): void {
  player.queue(ADMIN, player.world.manager, "cancel", [
    player.stage.actors[AGENT],
    both.address,
    encode(player, notice),
  ]);
  notice.isOpen = false;
  player.note("administrator cancels");
}

function encode({ world }: FacilityPlayer, { verb, args, suffix }: Notice): string {
  return (world.facility.interface as Interface).encodeFunctionData(verb, args) + suffix;
}

/** Queues a scheduled call, after the operator has tried it in vain. Returns whether it takes effect. */
function make(player: FacilityPlayer, both: Both, notice: Notice): boolean {
  const { verb, args, suffix, dueAt } = notice;
  const isRipe = notice.isOpen && dueAt <= player.nowAt && player.nowAt < dueAt + WEEK;
  const isDone = isRipe && MODELLED[verb](player, both, ...(args as [string, bigint]));
  const facility = { target: both.address, interface: player.world.facility.interface };
  player.queue(OPERATOR, facility, verb, args, true, suffix);
  player.queue(AGENT, facility, verb, args, !isDone, suffix);
  player.count(isDone ? verb : `${verb} ${isRipe ? "refused" : "without notice"}`);
  if (isDone) notice.isOpen = false;
  return isDone;
}

const MODELLED = {
  offerLot(player: FacilityPlayer, both: Both, lotId: string, floorAssets: bigint): boolean {
    const [{ facility }, { nowAt }, around] = [both, player, player.around(both)];
    const offer = enforcement.previewOffer(facility, nowAt, lotId, around);
    if (floorAssets + 1n === offer?.leastAssets) player.note("cannot go below the least floor");
    if (!enforcement.offerLot(facility, nowAt, lotId, floorAssets, around)) return false;
    if (facility.lots.get(lotId)!.isEarly)
      player.note(player.leases.has(lotId) ? "offers a lot that was let again" : "offers an idle lot");
    if (floorAssets >= offer!.startAssets) player.note("holds a price");
    else player.note(floorAssets === offer!.leastAssets ? "sets the least floor" : "lowers a floor");
    return true;
  },
  accelerate(player: FacilityPlayer, both: Both): boolean {
    const facts = [both.facility, player.nowAt, appraise(player, both), player.around(both)] as const;
    const ground = triggers.findGroundToAccelerate(...facts);
    if (ground !== undefined) player.note(ground === "Dscr" ? "accelerates for the DSCR" : "accelerates for the LTV");
    return triggers.accelerate(...facts);
  },
  releaseLost(player: FacilityPlayer, both: Both, lotId: string): boolean {
    if (releaseLost(both.facility, player.nowAt, lotId, player.around(both)) === undefined) return false;
    both.lostLotIds.push(lotId);
    player.note("settles a casualty");
    return true;
  },
};

/** An offer that was made while the senior classes were owed has a price in its last second, and then none. */
async function awaitLapse(player: FacilityPlayer, both: Both, lotId: string): Promise<void> {
  const { facility } = both;
  const { isEarly, startedAt } = facility.lots.get(lotId)!;
  if (!isEarly) return;
  player.nowAt = startedAt + facility.terms.auction.durationSec - 1n;
  for (let second = 0; second < 2; ++second) {
    const isOffered = enforcement.auctionPrice(facility, player.nowAt, lotId) !== undefined;
    player.act(AGENT, both, "auctionPriceAssets", [lotId], !isOffered);
    if (!isOffered) player.note("offer lapses");
    await player.step();
  }
}
