import { noDrops, type Drops } from "./drops.ts";
import { MAX_BOARD_MW, type GpuSample } from "./scrape.ts";
import { FLAG_COUNTER_RESET, FLAG_ENERGY_INTEGRATED, FLAG_SM_FROM_ENGINE, FLAG_SM_UNKNOWN } from "./reading.ts";
import { demand } from "../refusal.ts";
import { MILLI, floorCarry } from "../units.ts";

/**
 * The counters of one board that its node keeps between samples. None of them ever falls. Times are unix milliseconds.
 */
export interface Accumulator {
  readonly atMilliSec: bigint | null; // time of the last sample
  readonly counterMJ: bigint | null; // the board's counter at that time; interpolated at the end of an epoch
  readonly observedMJ: bigint | null; // the board's counter as it was last read
  readonly powerMilliW: bigint | null;
  readonly energyMJ: bigint;
  readonly halfMicroJ: bigint; // remainder of integrated energy, less than one mJ
  readonly availableMilliSec: bigint;
  readonly allocatedMilliSec: bigint;
  readonly smActiveMilliSec: bigint;
  readonly smPpmMilliSec: bigint; // remainder of SM-active time, less than one ms
  readonly flagsBitmap: number;
}

/** The accumulator after a sample, and what was dropped from the sample. */
export interface Advance {
  readonly accumulator: Accumulator;
  readonly drops: Drops;
}

const HALF_MICRO_PER_MJ = 2000n;
const PPM = 1_000_000n;

/** The accumulator of a board that was never sampled. */
export function newAccumulator(): Accumulator {
  return {
    atMilliSec: null,
    counterMJ: null,
    observedMJ: null,
    powerMilliW: null,
    energyMJ: 0n,
    halfMicroJ: 0n,
    availableMilliSec: 0n,
    allocatedMilliSec: 0n,
    smActiveMilliSec: 0n,
    smPpmMilliSec: 0n,
    flagsBitmap: 0,
  };
}

/** The parts of a sample that an accumulator needs. */
export interface AccumulatorSample extends Pick<
  GpuSample,
  "energyMJ" | "powerMilliW" | "smActivePpm" | "smSource" | "isAlive"
> {
  readonly isAllocated: boolean;
}

/**
 * Whether a sample shows that the board was measured since the one before. A board that draws power uses energy, so it
 * does not if the energy counter and a power above zero are both as before. Without a power, the counter or the activity
 * must have changed. A power alone always counts, because an idle board can draw the same watts for hours. A dead board
 * shows 0 W, which is therefore no power, except on a board that has never had a counter or used energy: AMD's exporter
 * writes 0 W for a sensor that the board lacks.
 */
export function isMeasured(
  before: Pick<Accumulator, "observedMJ" | "powerMilliW"> & {
    readonly smActivePpm?: bigint | null | undefined;
    readonly hasUsedEnergy?: boolean;
  },
  { energyMJ, powerMilliW, smActivePpm, isAlive }: Omit<AccumulatorSample, "smSource" | "isAllocated">,
): boolean {
  if (isAlive !== undefined) return isAlive;
  if (energyMJ !== null && energyMJ !== before.observedMJ) return true;
  const isPowerless = powerMilliW === 0n && (energyMJ !== null || before.hasUsedEnergy === true);
  if (powerMilliW === null || isPowerless) return smActivePpm !== null && smActivePpm !== before.smActivePpm;
  return energyMJ === null || powerMilliW !== before.powerMilliW;
}

/**
 * Whether a board's counter grew by less than a tenth of what its power says. The counters of some AMD boards stand
 * or creep while the power is measured.
 */
export function isCounterBehind(
  before: Pick<Accumulator, "observedMJ" | "powerMilliW">,
  { energyMJ, powerMilliW }: Pick<GpuSample, "energyMJ" | "powerMilliW">,
  spanMilliSec: bigint,
): boolean {
  if (energyMJ === null || powerMilliW === null || before.observedMJ === null || before.powerMilliW === null)
    return false;
  const grownMJ = energyMJ - before.observedMJ;
  const leastMilliW = powerMilliW < before.powerMilliW ? powerMilliW : before.powerMilliW;
  return grownMJ >= 0n && 10n * grownMJ * MILLI < leastMilliW * spanMilliSec;
}

/**
 * Adds a sample that was taken at `atMilliSec`.
 *
 * Energy is the growth of the board's counter, also across gaps. A counter that fell below its last reading restarted
 * at zero. Growth that would need more than `maxMilliW` over the time since the last sample (or over `maxGapMilliSec`,
 * if that is longer) is not counted as energy: the counter was replaced or misread, and counting continues from its new
 * value.
 *
 * Without a counter, energy is the mean of the last two powers times the time between them (trapezoid). Nothing is
 * counted over a gap longer than `maxGapMilliSec`, since the power in it is unknown. A board is not available during
 * such a gap either. The time up to the sample counts as allocated if the board is allocated at the sample.
 */
export function addSample(
  accumulator: Accumulator,
  sample: AccumulatorSample,
  atMilliSec: bigint,
  maxGapMilliSec: bigint,
  maxMilliW: bigint = MAX_BOARD_MW,
): Advance {
  demand(maxGapMilliSec > 0n, "Accumulator_BadGap", { maxGapMilliSec });
  const drops = noDrops();
  const { energyMJ: counterMJ, powerMilliW } = sample;
  const last = accumulator;
  if (last.atMilliSec === null) {
    const flagsBitmap = last.flagsBitmap | smFlag(sample);
    const first = { ...last, atMilliSec, counterMJ, observedMJ: counterMJ, powerMilliW, flagsBitmap };
    return { accumulator: first, drops };
  }
  const spanMilliSec = atMilliSec - last.atMilliSec;
  if (spanMilliSec <= 0n) {
    drops[spanMilliSec === 0n ? "duplicateCount" : "outOfOrderCount"]++;
    return { accumulator: last, drops };
  }

  let { energyMJ, halfMicroJ, availableMilliSec, allocatedMilliSec, smActiveMilliSec, smPpmMilliSec } = last;
  let flagsBitmap = last.flagsBitmap | smFlag(sample);
  const isSeen = spanMilliSec <= maxGapMilliSec;
  if (!isSeen) drops.gapCount++;

  // A board with a counter keeps it when one scrape has no value for it.
  let nextCounterMJ = counterMJ ?? last.counterMJ;
  if (counterMJ !== null && last.counterMJ !== null) {
    const isReset = counterMJ < (last.observedMJ ?? last.counterMJ);
    // The counter is above its last reading but below the interpolated value that is already counted: nothing is added.
    if (!isReset && counterMJ < last.counterMJ) nextCounterMJ = last.counterMJ;
    const grownMJ = isReset ? counterMJ : (nextCounterMJ as bigint) - last.counterMJ;
    // The bound covers at least the longest allowed gap. So a clock that was set back is not mistaken for a counter
    // that jumped.
    const boundMilliSec = spanMilliSec > maxGapMilliSec ? spanMilliSec : maxGapMilliSec;
    if (grownMJ * MILLI <= maxMilliW * boundMilliSec) energyMJ += grownMJ;
    else drops.outOfRangeCount++;
    if (isReset) drops.counterResetCount++;
    if (isReset) flagsBitmap |= FLAG_COUNTER_RESET;
  } else if (last.counterMJ === null && isSeen && powerMilliW !== null && last.powerMilliW !== null) {
    const integrated = floorCarry((powerMilliW + last.powerMilliW) * spanMilliSec, halfMicroJ, HALF_MICRO_PER_MJ);
    energyMJ += integrated.quotient;
    halfMicroJ = integrated.remainder;
    flagsBitmap |= FLAG_ENERGY_INTEGRATED;
  }
  if (isSeen) {
    availableMilliSec += spanMilliSec;
    if (sample.isAllocated) allocatedMilliSec += spanMilliSec;
    const active = floorCarry((sample.smActivePpm ?? 0n) * spanMilliSec, smPpmMilliSec, PPM);
    smActiveMilliSec += active.quotient;
    smPpmMilliSec = active.remainder;
  }
  const next = {
    atMilliSec,
    counterMJ: nextCounterMJ,
    observedMJ: counterMJ ?? last.observedMJ,
    powerMilliW,
    energyMJ,
    halfMicroJ,
    availableMilliSec,
    allocatedMilliSec,
    smActiveMilliSec,
    smPpmMilliSec,
    flagsBitmap,
  };
  return { accumulator: next, drops };
}

/** The accumulator for the next epoch: its counters continue, its flags are cleared. */
export function closeEpoch(accumulator: Accumulator): Accumulator {
  return { ...accumulator, flagsBitmap: 0 };
}

/** Milliseconds as whole seconds, rounded down. */
export function wholeSec(milliSec: bigint): bigint {
  return milliSec / MILLI;
}

function smFlag(sample: AccumulatorSample): number {
  if (sample.smSource === null) return FLAG_SM_UNKNOWN;
  return sample.smSource === "engine" ? FLAG_SM_FROM_ENGINE : 0;
}
