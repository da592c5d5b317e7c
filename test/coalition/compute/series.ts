import { rightOf } from "../../../server/protocol/compute/rights.ts";
import type { FloorStructOutput, SeriesTermsStructOutput } from "../../../types/compute/ComputeMarket.ts";
import { HOUR } from "../../contracts/capitalStage.ts";
import { keyOf, TIME } from "../chain/chain.ts";
import { placeOf } from "../chain/contracts.ts";
import type { Cell, Sheet } from "../chain/sheet.ts";
import type { CoalitionStage, Person } from "../stage.ts";
import { Violation } from "../violation.ts";
import { hoursOf } from "./gpus.ts";

/** The fields that `statusOf` returns, in order. */
const STATUS = [
  ...(["issued", "free", "held", "used", "retired", "lapsed", "escrow", "bond", "refund", "locked"] as const),
  ...(["endAt", "settledUntilAt", "posted", "gpuHourWh", "forwardCount", "forwardPrice"] as const),
  "isAuctionOpen",
  "isBacked",
] as const;

/** A series as rebuilt from its events, together with the status that the market reports. */
export class Series {
  readonly id: bigint;
  readonly terms: SeriesTermsStructOutput;
  readonly lotId: number;
  readonly fromAt: number;
  /** The first hour that had not begun when it was issued. */
  readonly startAt: number;
  /** The market's `statusOf`, as of the last time that the sheet was read. */
  readonly status: Record<(typeof STATUS)[number], Cell>;
  /** The GPUs that are sold for each hour, without those that a buyer has proven missing … */
  readonly soldCounts = new Map<number, number>();
  /** … and what their first buyers paid. */
  readonly paidAssets = new Map<number, bigint>();
  /** The part of `soldCounts` that the auction's rights have. */
  readonly forwardCounts = new Map<number, number>();
  /** The GPUs that buyers have proven missing in each hour. */
  readonly provenCounts = new Map<number, number>();
  /** The devices that are out of service. */
  readonly marked = new Set<bigint>();
  /** How many GPUs each bidder won in the auction. */
  readonly wonCounts = new Map<Person, bigint>();
  readonly seller: Person;
  /** Who set the floor last. */
  operator: Person;
  /** Undefined if it has no bastion. */
  hostGpuCount: bigint | undefined;
  isPaused = false;
  /** The highest index at which its bond pays. */
  mostIndexAssets = 0n;
  readonly maintenanceHours = new Set<number>();
  endAt: number;
  settledUntilAt: number;
  floor!: FloorStructOutput;
  isAuctionOpen: boolean;
  forwardAssets = 0n;
  /** The hours of devices that an allocation has. */
  private readonly taken = new Set<string>();

  constructor(
    id: bigint,
    terms: SeriesTermsStructOutput,
    seller: Person,
    { compute, registry, clock }: CoalitionStage,
    sheet: Sheet,
  ) {
    [this.id, this.terms, this.lotId] = [id, terms, Number(terms.lotId)];
    [this.fromAt, this.endAt] = [Number(terms.fromAt), Number(terms.untilAt)];
    this.startAt = this.settledUntilAt = Math.max(this.fromAt, nextHourAt(clock.now()));
    this.isAuctionOpen = terms.forward.gpuCount > 0n;
    this.seller = this.operator = seller;
    const cellOf = sheet.add(compute, "statusOf", [id], [keyOf(placeOf(compute)), keyOf(placeOf(registry)), TIME]);
    const cells = STATUS.map((name, word) => [name, cellOf(word)]);
    this.status = Object.fromEntries(cells) as typeof this.status;
  }

  /** When the hours of a right begin and end. */
  spanOf(rightId: bigint): [fromAt: number, untilAt: number] {
    const { fromIndex, untilIndex } = rightOf(rightId);
    return [this.fromAt + Number(fromIndex) * HOUR, this.fromAt + Number(untilIndex) * HOUR];
  }

  /** What the first buyer of a right paid for a GPU-hour. */
  firstAssets(rightId: bigint): bigint {
    return rightOf(rightId).priceAssets || this.forwardAssets;
  }

  /** Whether the auction sold a right. */
  isForward(rightId: bigint): boolean {
    return rightOf(rightId).priceAssets === 0n;
  }

  soldAt(hourAt: number): number {
    return (this.soldCounts.get(hourAt) ?? 0) + (this.provenCounts.get(hourAt) ?? 0);
  }

  /** Adds GPUs of a right to the sales of some of its hours, or takes them out with a negative count. */
  sell(rightId: bigint, gpuCount: bigint, span = this.spanOf(rightId)): void {
    const isForward = this.isForward(rightId);
    for (const hourAt of hoursOf(...span)) {
      if (isForward) this.forwardCounts.set(hourAt, (this.forwardCounts.get(hourAt) ?? 0) + Number(gpuCount));
      this.soldCounts.set(hourAt, (this.soldCounts.get(hourAt) ?? 0) + Number(gpuCount));
      this.paidAssets.set(hourAt, (this.paidAssets.get(hourAt) ?? 0n) + gpuCount * this.firstAssets(rightId));
      if (this.soldAt(hourAt) > this.terms.gpuCount) throw new Violation("an hour of a device was sold twice");
    }
  }

  assign(fromAt: number, untilAt: number, devices: readonly number[]): void {
    const { firstDeviceIndex, gpuCount } = this.terms;
    const hostCount = Number(this.hostGpuCount ?? 1);
    const places = devices.map((index) => index - Number(firstDeviceIndex));
    if (places.some((place) => place < 0 || place >= gpuCount))
      throw new Violation("an allocation got a device that its series does not have");
    if (new Set(places.map((place) => Math.floor(place / hostCount))).size * hostCount !== places.length)
      throw new Violation("an allocation got a part of a host");
    for (const key of keysOf(fromAt, untilAt, devices)) {
      if (this.taken.has(key)) throw new Violation("an hour of a device was assigned twice");
      this.taken.add(key);
    }
  }

  free(fromAt: number, untilAt: number, devices: readonly number[]): void {
    for (const key of keysOf(fromAt, untilAt, devices)) this.taken.delete(key);
  }
}

const keysOf = (fromAt: number, untilAt: number, devices: readonly number[]) =>
  hoursOf(fromAt, untilAt).flatMap((hourAt) => devices.map((index) => `${hourAt} ${index}`));

/** The start of the first hour that has not begun. */
export const nextHourAt = (now: number): number => now - (now % HOUR) + HOUR;
