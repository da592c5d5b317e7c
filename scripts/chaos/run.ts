import { setTimeout as sleep } from "node:timers/promises";

import type { JsonRpcProvider } from "ethers";

import { openClosing } from "../../server/base/closing.ts";
import { scaledMs } from "../../server/base/timeLimit.ts";
import { connectChain } from "../../server/local.ts";
import type { Hex } from "../../server/protocol/bytes.ts";
import { contractsAt } from "../../server/protocol/contracts.ts";
import { readingDomain } from "../../server/protocol/telemetry/reading.ts";
import { epochEndAt } from "../../server/protocol/units.ts";
import { diceOf } from "./dice.ts";
import { inflict, type FaultContext } from "./faults.ts";
import { startFeeder, type Feeder } from "./feeder.ts";
import { simulateFleet, type SimLot } from "./fleet.ts";
import { layGround, type Ground } from "./ground.ts";
import { seatOracles, type Oracles } from "./oracles.ts";
import { startPace, type Pace } from "./pace.ts";
import { FAULTS, planFaults, faultText, type FaultKind, type PlannedFault } from "./plan.ts";
import { writeEpoch, type Made } from "./readings.ts";
import { watchSignatures, type Signatures } from "./signatures.ts";

export interface ChaosOptions {
  readonly seed: string;
  readonly epochCount: number;
  readonly kinds: readonly FaultKind[];
  readonly lotCount: number;
  readonly nodesPerLot: number;
  readonly folder: string;
  readonly log: (text: string) => void;
  /** Multiplies the time of blocks and rounds, and the time limits. */
  readonly slowFactor: number;
  /** Ends the run early. */
  readonly signal: AbortSignal;
}

/** Everything that the run is judged by. The processes still run at this time. */
export interface Aftermath {
  readonly ground: Ground;
  readonly provider: JsonRpcProvider;
  readonly pace: Pace;
  readonly oracles: Oracles;
  readonly feeder: Feeder;
  readonly signatures: Signatures;
  readonly fleet: readonly SimLot[];
  readonly domain: Hex;
  readonly made: ReadonlyMap<Hex, Made>;
  readonly firstEpoch: bigint;
  readonly epochCount: number;
  readonly faultPeriods: readonly FaultPeriod[];
  readonly isSettled: boolean;
}

/** A fault as it happened: when it began, and when its victim had recovered. */
export interface FaultPeriod {
  readonly fault: PlannedFault;
  readonly fromAt: number;
  untilAt: number;
}

const BLOCK_MS = 200;
const BLOCK_SEC = 120;
const BEATS_PER_EPOCH = 3600 / BLOCK_SEC;
export const GRACE_SEC = 1_500;
/** How many epochs may be over but not yet on-chain before the chain's clock is held. */
const MAX_LAG = 4;
const SETTLE_MS = scaledMs(75_000);
/** A run has stalled if, for this long, no fault began or ended and no epoch was filed. */
const STALL_MS = scaledMs(60_000);
const EARLY_SEC = 1_800;

const settingsOf = (slowFactor: number) => ({
  RACKBOND_CLOCK: "chain",
  RACKBOND_GRACE_SEC: String(GRACE_SEC),
  RACKBOND_ROUND_MS: String(400 * slowFactor),
  RACKBOND_TURN_SEC: "1",
  RACKBOND_CONFIRMATIONS: "4",
  RACKBOND_REQUESTS_PER_MINUTE: "1000000",
  // A connection that lost bytes on a wire stays silent for ever: the oracle has to notice by itself.
  RACKBOND_STATEMENT_TIMEOUT_MS: String(3_000 * slowFactor),
});

/** Plays the whole run and passes the outcome to `judge`; then everything is stopped. */
export async function runChaos<T>(options: ChaosOptions, judge: (aftermath: Aftermath) => Promise<T>): Promise<T> {
  const { seed, epochCount, kinds, folder, log } = options;
  const closing = openClosing();
  try {
    const fleet = simulateFleet(seed, options.lotCount, options.nodesPerLot);
    const ground = await layGround(folder, seed, fleet);
    closing.add(() => ground.close());
    const { deployment, chain, startEpoch } = ground;
    const provider = await connectChain(chain.url, chain.chainId);
    closing.add(() => provider.destroy());
    const signatures = watchSignatures({
      chainId: chain.chainId,
      telemetry: deployment.addresses.telemetry,
      signers: ground.reportKeys.map(({ address }) => address),
    });
    const dice = diceOf(seed, "harm");
    const chooseByte = (length: number) => dice.between(0, length - 1);
    const oracles = await seatOracles({
      ground,
      settings: settingsOf(options.slowFactor),
      tap: signatures.tap,
      chooseByte,
    });
    closing.add(() => oracles.close());
    for (const oracle of oracles.urls.keys()) oracles.start(oracle);
    await oracles.ready();
    log(`four oracles are running; chain ${chain.url}, ${fleet.flatMap(({ nodes }) => nodes).length} nodes`);

    const pace = await startPace({ chain, blockMs: BLOCK_MS * options.slowFactor, blockSec: BLOCK_SEC });
    closing.add(() => pace.stop());
    const feeder = startFeeder(oracles.urls, pace);
    closing.add(() => feeder.stop());
    const domain = readingDomain(BigInt(chain.chainId), deployment.addresses.telemetry);
    const plan = planFaults({ seed, kinds, epochCount, beatsPerEpoch: BEATS_PER_EPOCH });
    const played = await play(
      { options, plan, fleet, domain, feeder, ground, provider, startEpoch },
      { ground, oracles, pace, dice, log },
    );
    const left = {
      ground,
      provider,
      pace,
      oracles,
      feeder,
      signatures,
      fleet,
      domain,
      epochCount,
      firstEpoch: startEpoch,
    };
    return await judge({ ...left, ...played });
  } finally {
    await closing.close();
  }
}

interface Game {
  options: ChaosOptions;
  plan: readonly PlannedFault[];
  fleet: readonly SimLot[];
  domain: Hex;
  feeder: Feeder;
  ground: Ground;
  provider: JsonRpcProvider;
  startEpoch: bigint;
}

async function play(
  game: Game,
  context: FaultContext,
): Promise<Pick<Aftermath, "made" | "faultPeriods" | "isSettled">> {
  const { options, plan, fleet, domain, feeder, ground, provider, startEpoch } = game;
  const { pace, oracles, log } = context;
  const { telemetry } = contractsAt(ground.deployment.addresses, provider);
  const made = new Map<Hex, Made>();
  const faultPeriods: FaultPeriod[] = [];
  const healing: { atBeat: number; period: FaultPeriod; heal: () => Promise<void> | void }[] = [];
  const pending = [...plan];
  const endEpoch = startEpoch + BigInt(options.epochCount);
  let nextEpoch = startEpoch;
  let head = startEpoch - 1n;

  /** In the middle of a re-org the chain may not answer: then the last known head is used. */
  const headOnChain = () => telemetry.lastEpoch().catch(() => head);

  const tick = async () => {
    options.signal.throwIfAborted();
    while (nextEpoch < endEpoch && pace.nowAt() >= Number(epochEndAt(nextEpoch)) - EARLY_SEC - 600) {
      const posts = writeEpoch(options.seed, fleet, domain, nextEpoch++);
      for (const { made: one } of posts) made.set(one.hash, one);
      feeder.give(posts);
    }
    const beat = pace.beatCount();
    for (const one of [...healing]) {
      if (one.atBeat > beat) continue;
      healing.splice(healing.indexOf(one), 1);
      await one.heal();
      one.period.untilAt = pace.nowAt();
    }
    while (pending[0] !== undefined && pending[0].atBeat <= beat) {
      const fault = pending.shift()!;
      log(
        `block ${String(beat).padStart(4)} · epoch ${nextEpoch - 1n} · ${faultText(fault)}: ${FAULTS[fault.kind].does}`,
      );
      const period: FaultPeriod = { fault, fromAt: pace.nowAt(), untilAt: Infinity };
      faultPeriods.push(period);
      healing.push({ atBeat: beat + fault.beatCount, period, heal: await inflict(context, fault) });
    }
    head = await headOnChain();
    pace.hold(Number(epochEndAt(head + BigInt(MAX_LAG) + 1n)) - 1);
  };
  let movedMs = Date.now();
  while (nextEpoch < endEpoch || pending.length > 0 || healing.length > 0) {
    const [before, faultCount] = [head, pending.length + healing.length];
    await tick();
    if (head !== before || pending.length + healing.length !== faultCount) movedMs = Date.now();
    if (Date.now() - movedMs > STALL_MS * options.slowFactor) {
      log(`the run does not continue: epoch ${head} is on the chain, but readings were sent up to ${nextEpoch - 1n}`);
      return { made, faultPeriods, isSettled: false };
    }
    await sleep((BLOCK_MS * options.slowFactor) / 4);
  }

  // No more faults: the oracles must now catch up by themselves.
  const lastAt = Number(epochEndAt(endEpoch - 1n));
  await pace.until(lastAt);
  pace.hold(lastAt + GRACE_SEC + 10 * BLOCK_SEC);
  log(`all faults have ended; epoch ${head} of ${endEpoch - 1n} is on the chain`);
  let untilMs = Date.now() + SETTLE_MS * options.slowFactor;
  while (Date.now() < untilMs) {
    await sleep(250 * options.slowFactor);
    options.signal.throwIfAborted();
    const before = head;
    head = await headOnChain();
    // A busy machine may take long: the time limit starts anew whenever the head moves.
    if (head !== before) untilMs = Date.now() + SETTLE_MS * options.slowFactor;
    const heads = await Promise.all(oracles.urls.map(headOf));
    const isSettled = head >= endEpoch - 1n && heads.every((one) => one === head) && feeder.openCount() === 0;
    if (isSettled) return { made, faultPeriods, isSettled };
  }
  return { made, faultPeriods, isSettled: false };
}

/** The newest epoch that an oracle knows to be on-chain. */
export async function headOf(url: string): Promise<bigint | undefined> {
  try {
    const response = await fetch(`${url}/v1/epochs?limit=1`, { signal: AbortSignal.timeout(3_000) });
    const { items } = (await response.json()) as { items: { epoch: string }[] };
    return items[0] === undefined ? undefined : BigInt(items[0].epoch);
  } catch {
    return undefined;
  }
}
