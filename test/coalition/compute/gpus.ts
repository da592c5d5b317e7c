import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { FUNDED_AT, HOUR } from "../../contracts/capitalStage.ts";
import type { CoalitionStage } from "../stage.ts";

// Records what the GPUs really did in each hour. The meters, and what buyers and payers owe, are computed from it.

/** Every lot has this many GPUs. */
export const GPU_COUNT = 8;
/** What an available GPU draws at the wall in an hour; any other draws nothing. */
export const GPU_HOUR_WH = 800;
/** What a lot wastes in an hour to raise a baseline. */
export const BURN_WH = 6_000;
/** The time at which all counters were 0. */
export const ORIGIN_AT = FUNDED_AT - 2_000 * HOUR;

interface Removal {
  readonly fromAt: number;
  readonly gpuCount: number;
}

interface Loss {
  readonly gpuCount: number;
  readonly isCurtailed: boolean;
}

/** The starts of the hours between two times. */
export const hoursOf = (fromAt: number, untilAt: number): number[] =>
  Array.from({ length: Math.max(0, (untilAt - fromAt) / HOUR) }, (_, i) => fromAt + i * HOUR);

export class Gpus {
  private readonly stage: CoalitionStage;
  private readonly losses = new Map<number, Map<number, Loss>>();
  private readonly removals: (Removal & { readonly lotId: number })[] = [];
  private readonly burns = new Map<number, Set<number>>();
  private readonly recorded = new Set<string>();

  constructor(stage: CoalitionStage) {
    this.stage = stage;
  }

  /** Switches GPUs off for hours that have not begun. */
  lose(lotId: number, fromAt: number, untilAt: number, loss: Loss): void {
    const hours = this.losses.get(lotId) ?? new Map<number, Loss>();
    for (const hourAt of hoursOf(fromAt, untilAt)) hours.set(hourAt, loss);
    this.losses.set(lotId, hours);
  }

  /** Wastes power in hours that have not begun. */
  burn(lotId: number, hours: readonly number[]): void {
    this.burns.set(lotId, new Set([...(this.burns.get(lotId) ?? []), ...hours]));
  }

  /** Whether a lot wasted power before a time. */
  hasBurnt(lotId: number, timeAt: number): boolean {
    return [...(this.burns.get(lotId) ?? [])].some((hourAt) => hourAt < timeAt);
  }

  /** Takes GPUs away for good, from an hour that has not begun. */
  remove(lotId: number, fromAt: number, gpuCount = GPU_COUNT): void {
    this.removals.push({ lotId, fromAt, gpuCount });
  }

  /** The GPUs that are still in the lot, on or off. */
  presentCount(lotId: number, hourAt: number): number {
    let count = GPU_COUNT;
    for (const removal of this.removals)
      if (removal.lotId === lotId && removal.fromAt <= hourAt) count -= removal.gpuCount;
    return Math.max(0, count);
  }

  /** Whether any GPU of the lot was ever off or taken away, or will be. */
  isTouched(lotId: number): boolean {
    return this.losses.has(lotId) || this.removals.some((removal) => removal.lotId === lotId);
  }

  upCount(lotId: number, hourAt: number): number {
    return GPU_COUNT - this.lossAt(lotId, hourAt).gpuCount;
  }

  /** The GPUs that are off are those with the lowest indexes, which are the first to be allocated. */
  isUp(lotId: number, hourAt: number, deviceIndex: number): boolean {
    return deviceIndex >= this.lossAt(lotId, hourAt).gpuCount;
  }

  curtailedCount(lotId: number, hourAt: number): number {
    const { gpuCount, isCurtailed } = this.lossAt(lotId, hourAt);
    return isCurtailed ? gpuCount : 0;
  }

  /** Records a lot's meter at the start of an hour that has begun. */
  async record(lotId: number, timeAt: number): Promise<void> {
    if (this.recorded.has(`${lotId} ${timeAt}`)) return;
    this.recorded.add(`${lotId} ${timeAt}`);
    await this.stage.gauges.record(lotId, timeAt / HOUR - 1, this.meterAt(lotId, timeAt));
  }

  /** A lot's meter at the start of an hour. It stands still in the hours that the oracles skipped. */
  meterAt(lotId: number, timeAt: number, skipped?: ReadonlySet<number>) {
    let [upCount, curtailedCount] = [0, 0];
    for (let hourAt = ORIGIN_AT; hourAt < timeAt; hourAt += HOUR) {
      if (skipped?.has(hourAt) === true) continue;
      upCount += this.upCount(lotId, hourAt);
      curtailedCount += this.curtailedCount(lotId, hourAt);
    }
    const burnt = [...(this.burns.get(lotId) ?? [])].filter(
      (hourAt) => hourAt < timeAt && skipped?.has(hourAt) !== true,
    );
    return {
      ...emptyMeter(BigInt(GPU_COUNT)),
      availableGpuSec: upCount * HOUR,
      curtailedGpuSec: curtailedCount * HOUR,
      facilityEnergyWh: upCount * GPU_HOUR_WH + burnt.length * BURN_WH,
    };
  }

  private lossAt(lotId: number, hourAt: number): Loss {
    const goneCount = GPU_COUNT - this.presentCount(lotId, hourAt);
    const loss = this.losses.get(lotId)?.get(hourAt);
    return loss !== undefined && loss.gpuCount > goneCount ? loss : { gpuCount: goneCount, isCurtailed: false };
  }
}
