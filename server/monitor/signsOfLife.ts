import { longGapsIn, type Vital } from "../agent/inquiry.ts";
import type { GpuSample } from "../protocol/telemetry/scrape.ts";

// Decides which samples of a GPU show that it lives. A dead GPU and a frozen exporter can repeat their last values for
// days, so only a value that changes is a sign of life.

export interface Timed {
  readonly sample: GpuSample;
  readonly atMs: number;
}

export interface Hour {
  readonly startMs: number;
  readonly endMs: number;
  readonly maxGapSec: number;
}

/** Without a running energy counter, an idle GPU can show the same watts and degrees for this long. */
const STEADY_MS = 1_800_000;
const BLANK = { energyMJ: null, powerMilliW: null, smActivePpm: null, smSource: null, droppedCount: 0 };

export const isBlank = ({ energyMJ, powerMilliW, smActivePpm }: GpuSample) =>
  energyMJ === null && powerMilliW === null && smActivePpm === null;

/** For each sample, whether a figure differs from its last value. A figure that comes or goes has not changed. */
function changesOf(samples: readonly Timed[], figure: "energyMJ" | "powerMilliW" | "smActivePpm"): boolean[] {
  let last: bigint | null = null;
  return samples.map(({ sample }) => {
    const isChanged = last !== null && sample[figure] !== null && sample[figure] !== last;
    last = sample[figure] ?? last;
    return isChanged;
  });
}

/** Whether energy and power alone do not show life throughout the hour. */
export function isInDoubt(samples: readonly Timed[], { startMs, endMs, maxGapSec }: Hour): boolean {
  const energy = changesOf(samples, "energyMJ");
  const power = changesOf(samples, "powerMilliW");
  let signMs = startMs;
  for (const [place, { atMs }] of samples.entries()) {
    if (atMs - signMs > maxGapSec * 1000) return true;
    if (place === 0 || energy[place]! || power[place]!) signMs = atMs;
  }
  return endMs - signMs > maxGapSec * 1000;
}

/** The spans in which a GPU had no energy, power or activity for too long. */
export function silencesIn(samples: readonly Timed[], { startMs, endMs, maxGapSec }: Hour) {
  const timesMs = samples.flatMap(({ sample, atMs }) => (isBlank(sample) ? [] : atMs));
  return longGapsIn([startMs, ...timesMs, endMs + maxGapSec * 1000], maxGapSec);
}

/** A GPU's samples, each with `isAlive` unless it only repeats a recent one. Vitals stand in where it has no samples. */
export function withSignsOfLife(
  uuid: string,
  samples: readonly Timed[],
  vitals: readonly Vital[],
  hour: Hour,
): Timed[] {
  const maxGapMs = hour.maxGapSec * 1000;
  const silences = silencesIn(samples, hour);
  const standIns = vitals
    .filter(({ atMs }) => silences.some(({ fromMs, toMs }) => fromMs < atMs && atMs < toMs))
    .map(({ atMs }) => ({ atMs, sample: { ...BLANK, uuid, model: "", workload: "" } }));
  const all = [...samples.filter(({ sample }) => !isBlank(sample)), ...standIns].sort((a, b) => a.atMs - b.atMs);
  const energy = changesOf(all, "energyMJ");
  const figures = [energy, changesOf(all, "powerMilliW"), changesOf(all, "smActivePpm")];
  const vitalChanges = vitals.filter(({ isChanged }) => isChanged);
  const changes = all.map(({ atMs }, place) => {
    const sinceMs = Math.max(all[place - 1]?.atMs ?? 0, atMs - maxGapMs);
    return figures.some((one) => one[place]!) || vitalChanges.some((one) => sinceMs < one.atMs && one.atMs <= atMs);
  });
  const steadyMs = energy.includes(true) ? maxGapMs : changes.includes(true) ? STEADY_MS : -1;
  return all.map(({ sample, atMs }, place) => {
    const since = all[Math.max(0, changes.lastIndexOf(true, place))]!;
    const until = all.at(changes.indexOf(true, place))!;
    const stillMs = until.atMs - since.atMs;
    if (!changes[place] && stillMs <= maxGapMs && !isBlank(sample)) return { sample, atMs };
    return { sample: { ...sample, isAlive: stillMs <= steadyMs }, atMs };
  });
}
