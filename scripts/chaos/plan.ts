import { HOUR_SEC } from "../../server/protocol/seconds.ts";
import { diceOf, type Dice } from "./dice.ts";

/**
 * The kinds of faults, and the part of the system that each acts on. `isArbitrary`: the victim may say and lose
 * anything; only one such fault is active at a time.
 */
export const FAULTS = {
  kill: { component: "process", isArbitrary: false, does: "kill -9, started again" },
  killTwo: { component: "process", isArbitrary: false, does: "kill -9 of two at once, started again" },
  killAll: { component: "process", isArbitrary: false, does: "kill -9 of all four at once, started again" },
  pause: { component: "process", isArbitrary: false, does: "stopped, and going on" },
  cut: { component: "peers", isArbitrary: false, does: "partitioned from its peers" },
  split: { component: "peers", isArbitrary: false, does: "partitioned with one other" },
  mute: { component: "peers", isArbitrary: false, does: "heard by nobody, hears all" },
  deaf: { component: "peers", isArbitrary: false, does: "answered by nobody" },
  slow: { component: "peers", isArbitrary: false, does: "slow to its peers" },
  noise: { component: "peers", isArbitrary: false, does: "bytes of its peers' answers changed" },
  dbDrop: { component: "database", isArbitrary: false, does: "database connections reset, in transactions too" },
  dbOut: { component: "database", isArbitrary: false, does: "database refuses connections" },
  dbSilent: { component: "database", isArbitrary: false, does: "database connections half open" },
  rpcOut: { component: "chain", isArbitrary: false, does: "chain refuses connections" },
  rpcSilent: { component: "chain", isArbitrary: false, does: "chain connections half open" },
  rpcOutAll: { component: "chain", isArbitrary: false, does: "chain refuses everybody" },
  reorg: { component: "blocks", isArbitrary: false, does: "newest blocks replaced, their transactions gone" },
  reorgReplay: {
    component: "blocks",
    isArbitrary: false,
    does: "newest blocks replaced, their transactions filed anew",
  },
  skew: { component: "process", isArbitrary: true, does: "clock off by hours" },
  liar: { component: "process", isArbitrary: true, does: "replaced by a liar with its key" },
  rows: { component: "process", isArbitrary: true, does: "rows of its database altered; later the database lost" },
  files: { component: "process", isArbitrary: true, does: "its published files corrupted on disk" },
  lost: { component: "process", isArbitrary: true, does: "database lost" },
  rpcLies: { component: "chain", isArbitrary: true, does: "bytes of the chain's answers changed" },
} as const satisfies Record<string, { component: Component; isArbitrary: boolean; does: string }>;

type Component = "process" | "peers" | "database" | "chain" | "blocks";
export type FaultKind = keyof typeof FAULTS;
export const FAULT_KINDS = Object.keys(FAULTS) as FaultKind[];

/** One planned fault. Times are counted in blocks since the start. */
export interface PlannedFault {
  readonly kind: FaultKind;
  /** The indices of the signers; empty for a re-org. */
  readonly victims: readonly number[];
  readonly atBeat: number;
  readonly beatCount: number;
  /** The blocks that a re-org replaces, or the seconds of a clock skew; otherwise 0. */
  readonly size: number;
}

export interface PlanOptions {
  readonly seed: string;
  readonly kinds: readonly FaultKind[];
  readonly epochCount: number;
  readonly beatsPerEpoch: number;
}

const ORACLES = [0, 1, 2, 3] as const;
/** The average number of passing faults in an epoch. An arbitrary fault may be active at the same time. */
const PASSING_PER_EPOCH = 2.5;
/** Epochs between two arbitrary faults, so that the epochs of the first are decided before the second begins. */
const GAP_EPOCHS = 1.5;

/** Plans which faults happen, when and to whom. The plan depends only on the options. */
export function planFaults({ seed, kinds, epochCount, beatsPerEpoch }: PlanOptions): PlannedFault[] {
  const dice = diceOf(seed, "faults");
  const endBeat = Math.round((epochCount - 1) * beatsPerEpoch);
  const planned: PlannedFault[] = [];
  const isFree = (kind: FaultKind, victims: readonly number[], atBeat: number, beatCount: number) =>
    planned.every((other) => {
      if (FAULTS[other.kind].component !== FAULTS[kind].component) return true;
      // Connections between peers fail one fault at a time, since each has two ends.
      const isTouching = FAULTS[kind].component === "peers" || victims.some((one) => other.victims.includes(one));
      return !isTouching || other.atBeat + other.beatCount + 2 < atBeat || atBeat + beatCount + 2 < other.atBeat;
    });

  // Every run has a liar, if that kind is allowed.
  const others = dice.shuffled(kinds.filter((kind) => FAULTS[kind].isArbitrary && kind !== "liar"));
  const liars = kinds.filter((kind) => kind === "liar");
  const arbitrary = dice.chance(0.5) ? [...liars, ...others] : [...others.slice(0, 1), ...liars, ...others.slice(1)];
  for (let beat = beatsPerEpoch, turn = 0; arbitrary.length > 0 && beat < endBeat; turn++) {
    const kind = arbitrary[turn % arbitrary.length]!;
    const beatCount = Math.round(beatsPerEpoch * (kind === "rpcLies" ? 0.7 : dice.between(12, 25) / 10));
    planned.push({ kind, victims: [dice.pick(ORACLES)], atBeat: beat, beatCount, size: sizeOf(kind, dice) });
    beat += beatCount + Math.round(GAP_EPOCHS * beatsPerEpoch);
  }
  const passing = kinds.filter((kind) => !FAULTS[kind].isArbitrary);
  // Each kind comes once before any comes twice.
  let bag: FaultKind[] = [];
  for (let n = 0; passing.length > 0 && n < epochCount * PASSING_PER_EPOCH; n++) {
    if (bag.length === 0) bag = dice.shuffled(passing);
    const kind = bag.pop()!;
    for (let attempt = 0; attempt < 20; attempt++) {
      const victims = victimsOf(kind, dice);
      const atBeat = dice.between(Math.round(beatsPerEpoch / 2), endBeat);
      const beatCount = beatsOf(kind, beatsPerEpoch, dice);
      if (!isFree(kind, victims, atBeat, beatCount)) continue;
      planned.push({ kind, victims, atBeat, beatCount, size: sizeOf(kind, dice) });
      break;
    }
  }
  return planned.sort((a, b) => a.atBeat - b.atBeat);
}

function beatsOf(kind: FaultKind, beatsPerEpoch: number, dice: Dice): number {
  if (kind === "dbDrop") return 0;
  // A re-org waits up to this long for blocks with transactions in them.
  return kind === "reorg" || kind === "reorgReplay" ? 5 * beatsPerEpoch : dice.between(3, beatsPerEpoch);
}

function victimsOf(kind: FaultKind, dice: Dice): number[] {
  if (kind === "reorg" || kind === "reorgReplay") return [];
  if (kind === "killAll" || kind === "rpcOutAll") return [...ORACLES];
  return dice.shuffled(ORACLES).slice(0, kind === "killTwo" || kind === "split" ? 2 : 1);
}

function sizeOf(kind: FaultKind, dice: Dice): number {
  if (kind === "skew") return dice.pick([-5, -2, -1, 1, 2, 5]) * HOUR_SEC;
  return kind === "reorg" || kind === "reorgReplay" ? dice.between(1, 3) : 0;
}

export function faultText({ kind, victims, beatCount, size }: PlannedFault): string {
  const who = victims.length === 4 ? "all" : `oracle ${victims.join(" and ")}`;
  if (victims.length === 0) return `${kind} of ${size} blocks, within ${beatCount}`;
  const amount = kind === "skew" ? ` (${size / HOUR_SEC} h)` : "";
  return `${kind} ${who}${amount}${beatCount > 0 ? ` for ${beatCount} blocks` : ""}`;
}
