import { id as hashOf } from "ethers";

import type { BookAt } from "../chain/computeBook.ts";
import { accessOf, unfinishedIn, type Placed } from "../protocol/compute/allocations.ts";
import { hasGrace } from "../protocol/compute/cuts.ts";
import { sshKeyIn } from "../protocol/compute/sshKey.ts";
import { HOUR_SEC } from "../protocol/units.ts";
import type { Host } from "./settings.ts";

// Decides whom a host admits at a time.

/** An allocation that has hours or a grace left. */
export interface Booking extends Placed {
  readonly lot: number;
  /** The place of each device among those of the allocation. */
  readonly places: ReadonlyMap<number, number>;
  readonly fromAt: bigint;
  /** The end of its grace, if it has one. */
  readonly untilAt: bigint;
  /** Whether only its grace is left. */
  readonly isInGrace: boolean;
  /** The same for the allocations of one account with one key, and for their extensions. */
  readonly buyer: string;
  /** Undefined if the series has no bastion, or if the buyer gave something else than a key. */
  readonly accessKey: string | undefined;
}

/** The buyer of a host, to the end of its last extension. */
export interface Tenant {
  /** Names this buyer on this host, because hosts may share their homes. Only a change of it wipes. */
  readonly tenancy: string;
  readonly accessKey: string;
  /** The one that runs or comes next is the first. */
  readonly bookings: readonly Booking[];
  readonly untilAt: bigint;
}

/** With the prefix `rb-`, a tenancy fills the 32 characters of an account's name. */
const TENANCY_LENGTH = 29;

export function tenancyOf(buyer: string, { lot, firstDevice }: Host): string {
  return hashOf(`${buyer} ${lot} ${firstDevice}`).slice(2, 2 + TENANCY_LENGTH);
}

/** The bookings of some lots, the earliest first. */
export function bookingsOf({ book, origins, cuts, nowAt }: BookAt, lots: ReadonlySet<number>): Booking[] {
  const own = [...book.series.values()].filter(({ terms }) => lots.has(Number(terms.lotId)));
  const graced = new Map(
    [...cuts].filter(([, cut]) => hasGrace(cut, nowAt) && lots.has(Number(cut.series.terms.lotId))),
  );
  const others = unfinishedIn(own, nowAt).filter(({ allocation }) => !graced.has(allocation.allocationId));
  const bookings = [...graced.values(), ...others].map((placed) => {
    const { series, allocation } = placed;
    const { user, accessKey } = origins.get(allocation.allocationId) ?? allocation;
    const { fromAt, untilAt } = accessOf(placed);
    return {
      series,
      allocation,
      fromAt,
      untilAt: graced.get(allocation.allocationId)?.graceUntilAt ?? untilAt,
      isInGrace: untilAt <= nowAt,
      lot: Number(series.terms.lotId),
      places: new Map(allocation.deviceIndexes?.map((device, at) => [Number(device), at])),
      buyer: `${user} ${sshKeyIn(accessKey) ?? ""}`,
      accessKey: series.hosting === undefined ? undefined : sshKeyIn(allocation.accessKey),
    };
  });
  return bookings.sort((a, b) => Number(a.fromAt - b.fromAt));
}

/** Whether a host is exactly one of those of a booking. */
export function isHostOf(host: Host, booking: Booking): boolean {
  const isAlike = booking.lot === host.lot && booking.series.hosting?.hostGpuCount === BigInt(host.gpus);
  const place = booking.places.get(host.firstDevice);
  return isAlike && place !== undefined && place % host.gpus === 0;
}

/** The buyer whose hours run on a host. If none do, it is one in its grace, or with `isEarly` that of the next hour. */
export function tenantOf(host: Host, all: readonly Booking[], nowAt: bigint, isEarly: boolean): Tenant | undefined {
  const devices = Array.from({ length: host.gpus }, (_, at) => host.firstDevice + at);
  const own = all.filter(({ lot, places }) => lot === host.lot && devices.some((device) => places.has(device)));
  // A grace yields to every booking that has begun after it.
  const begunAt = own.findLast(({ fromAt }) => fromAt <= nowAt)?.fromAt ?? 0n;
  const [first, ...later] = own.filter(({ isInGrace, fromAt }) => !isInGrace || fromAt >= begunAt);
  if (first?.accessKey === undefined || !isHostOf(host, first)) return undefined;
  // A buyer whose fee is waived could work early, and then stop for nothing.
  if (first.fromAt > (isEarly && first.allocation.isWaived !== true ? nowAt + HOUR_SEC : nowAt)) return undefined;
  const { buyer, accessKey } = first;
  const tenancy = tenancyOf(buyer, host);
  const bookings = [first];
  for (const next of later) {
    const follows = next.fromAt === bookings.at(-1)!.untilAt && next.buyer === buyer;
    if (follows && next.accessKey !== undefined && isHostOf(host, next)) bookings.push(next);
  }
  return { tenancy, accessKey, bookings, untilAt: bookings.at(-1)!.untilAt };
}
