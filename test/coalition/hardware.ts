import { id } from "ethers";
import { DAY, HOUR } from "../contracts/capitalStage.ts";
import { POINTS_BPS } from "../contracts/capitalValues.ts";
import { seenNow } from "../contracts/seen.ts";
import { GPU_COUNT, hoursOf, ORIGIN_AT, type Gpus } from "./compute/gpus.ts";
import { HARDWARE } from "./lots.ts";
import { refused } from "./refusal.ts";
import { REFERENCE_CENTS, type CoalitionStage } from "./stage.ts";

// The game's own record of the hardware: what each lot is worth, which GPUs are there and which run, and what the
// meters and the auditor have said of them. Losses are measured against this record, and it reads no appraisal.

const YEAR_SEC = 365 * DAY;
/** A value follows the meters of this time, and counts a lot in full from this availability on. */
const WINDOW_SEC = 28 * DAY;
const FULL_SHARE = 0.95;
/** Below this working share, a lot's rent is in doubt. */
const DOUBTED_SHARE = 0.9;
/** A lot keeps its evidence for 14 days after a swap. The last day is left out. */
const GRACE_SEC = 13 * DAY;

export const partOf = (assets: bigint, part: number): bigint =>
  (assets * BigInt(Math.floor(part * 1e9))) / 1_000_000_000n;

/** The part of its cost that a curve leaves of hardware at an age. */
export function curvePart(pointsBps: readonly number[], ageSec: number): number {
  const years = ageSec / YEAR_SEC;
  const pointOf = (year: number) => (pointsBps[Math.floor(year)] ?? pointsBps.at(-1)!) / 10_000;
  return pointOf(years) - (pointOf(years) - pointOf(years + 1)) * (years % 1);
}

export class Hardware {
  /** The price of a GPU-hour, in cents, on the newest day that the index has. */
  cents = REFERENCE_CENTS;
  /** The price of the token in cents of a dollar. */
  euroCents = 100;
  /** The lots of which the operator replaces a board every day. */
  readonly churned = new Set<number>();
  private readonly stage: CoalitionStage;
  private readonly gpus: Gpus;
  private readonly skipped = new Set<number>();
  private readonly recorded = new Set<string>();
  /** For each lot, the parts of its GPUs that were there and that ran, by the meters that were last observed. */
  private readonly observed = new Map<number, { readonly present: number; readonly working: number }>();
  /** When each lot's boards were first swapped since its attestation. */
  private readonly swappedAt = new Map<number, number>();
  private readonly revoked = new Set<number>();

  constructor(stage: CoalitionStage, gpus: Gpus) {
    [this.stage, this.gpus] = [stage, gpus];
  }

  /** A lot's cost in the token. */
  costAssets(lotId: number): bigint {
    return (HARDWARE.get(lotId)!.costAssets * 100n) / BigInt(this.euroCents);
  }

  /** What a lot is worth with all its GPUs, at the lower of cost and market. */
  wholeAssets(lotId: number): bigint {
    const { commissionedAt, isIndexed } = HARDWARE.get(lotId)!;
    const left = curvePart(POINTS_BPS, this.stage.clock.now() - commissionedAt);
    return partOf(this.costAssets(lotId), Math.min(1, isIndexed ? (left * this.cents) / REFERENCE_CENTS : left));
  }

  /** What the GPUs that are still in a lot are worth. Those that are switched off can be switched on again. */
  presentAssets(lotId: number): bigint {
    return partOf(this.wholeAssets(lotId), this.gpus.presentCount(lotId, Infinity) / GPU_COUNT);
  }

  /** Like `presentAssets`, but missing GPUs count until the meters or the auditor have shown that they are gone. */
  knownAssets(lotId: number): bigint {
    if (this.revoked.has(lotId)) return this.presentAssets(lotId);
    return partOf(this.wholeAssets(lotId), this.observed.get(lotId)?.present ?? 1);
  }

  /** Whether the meters that were last observed put a lot's rent in doubt. */
  isDown(lotId: number): boolean {
    return (this.observed.get(lotId)?.working ?? 1) < DOUBTED_SHARE;
  }

  /** What a lot's rent is worth. Nobody pays for long for GPUs that the meters or the auditor have shown to be gone. */
  knownRentAssets(lotId: number, rentAssets: bigint): bigint {
    return (rentAssets * this.knownAssets(lotId)) / this.wholeAssets(lotId);
  }

  /** Whether the meters and the auditor give no lasting reason to doubt a lot. */
  isSound(lotId: number): boolean {
    const isLapsed = this.stage.clock.now() > (this.swappedAt.get(lotId) ?? Infinity) + GRACE_SEC;
    if (isLapsed || this.revoked.has(lotId) || !HARDWARE.get(lotId)!.isIndexed) return false;
    return (this.observed.get(lotId)?.working ?? 1) === 1;
  }

  /** The part of the time in which a lot's GPUs ran, of the hours that the oracles reported. */
  availability(lotId: number, fromAt: number, untilAt: number): number {
    return this.meanOf(lotId, fromAt, untilAt, (hourAt) => this.gpus.upCount(lotId, hourAt));
  }

  async swap(lotId: number, boards = `boards after ${this.stage.clock.sent()} transactions`): Promise<void> {
    const { registry, people, clock } = this.stage;
    await registry.connect(people.operator).swapDevices(lotId, id(boards));
    if (!this.swappedAt.has(lotId)) this.swappedAt.set(lotId, clock.now());
  }

  /** Whether a lot's boards were swapped this long ago and not attested since. */
  isSwappedFor(lotId: number, seconds: number): boolean {
    return this.stage.clock.now() >= (this.swappedAt.get(lotId) ?? Infinity) + seconds;
  }

  /** The auditor visits a lot. It attests the lot if all GPUs are there, and returns whether it did. */
  async attest(lotId: number): Promise<boolean> {
    const { registry } = this.stage;
    if (this.gpus.presentCount(lotId, Infinity) < GPU_COUNT) return false;
    await registry.attestSeen(lotId, 3, 2n ** 40n, id("report"), await seenNow(registry, lotId));
    this.swappedAt.delete(lotId);
    return true;
  }

  /** The auditor withdraws its word for a lot that lacks GPUs. Returns whether there was one to withdraw. */
  async revoke(lotId: number): Promise<boolean> {
    if (this.gpus.presentCount(lotId, Infinity) === GPU_COUNT || this.revoked.has(lotId)) return false;
    await this.stage.registry.revokeAttestation(lotId, 1);
    this.revoked.add(lotId);
    return true;
  }

  /** The oracles skip an hour that is over and has no meter yet. */
  async skip(hourAt: number): Promise<void> {
    this.skipped.add(hourAt);
    await this.stage.meters.skip(hourAt / HOUR);
  }

  /** Gives leases and values a lot's meter at the start of an hour that has begun. */
  async meter(lotId: number, timeAt: number): Promise<void> {
    for (const hourAt of [ORIGIN_AT + HOUR, timeAt]) {
      if (this.recorded.has(`${lotId} ${hourAt}`)) continue;
      this.recorded.add(`${lotId} ${hourAt}`);
      await this.stage.meters.record(lotId, hourAt / HOUR - 1, this.gpus.meterAt(lotId, hourAt, this.skipped));
    }
  }

  /**
   * Shows the valuation a lot's meters up to a midnight, and returns whether it took them.
   * @param leastChange the meters are shown only if they move the working share by this much, or back to 1
   */
  async observe(lotId: number, dayAt: number, leastChange = 0): Promise<boolean> {
    const { valuation } = this.stage;
    const fromAt = dayAt - WINDOW_SEC;
    const shareOf = (part: number) => Math.min(1, part / FULL_SHARE);
    const working = shareOf(this.availability(lotId, fromAt, dayAt));
    const before = this.observed.get(lotId)?.working ?? 1;
    if (Math.abs(working - before) < leastChange && (working < 1 || before === 1)) return false;
    for (const timeAt of [fromAt, dayAt]) await this.meter(lotId, timeAt);
    if ((await valuation.observe(lotId, dayAt).catch(refused)) === undefined) return false;
    const present = shareOf(this.meanOf(lotId, fromAt, dayAt, (hourAt) => this.gpus.presentCount(lotId, hourAt)));
    this.observed.set(lotId, { present, working });
    return true;
  }

  private meanOf(lotId: number, fromAt: number, untilAt: number, countOf: (hourAt: number) => number): number {
    if (!this.gpus.isTouched(lotId)) return 1;
    const hours = hoursOf(fromAt, untilAt).filter((hourAt) => !this.skipped.has(hourAt));
    return hours.length === 0
      ? 1
      : hours.reduce((sum, hourAt) => sum + countOf(hourAt), 0) / (hours.length * GPU_COUNT);
  }
}
