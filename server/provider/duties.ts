import type { ContractTransactionResponse } from "ethers";

import type { ComputeMarket } from "../../types/compute/ComputeMarket.ts";
import { messageOf } from "../base/failure.ts";
import { chainOf } from "../protocol/compute/allocations.ts";
import { seriesName } from "../protocol/compute/book.ts";
import { rightOf } from "../protocol/compute/rights.ts";
import { send } from "../protocol/contracts.ts";
import { HOUR_SEC } from "../protocol/units.ts";
import type { Telling } from "./hosts.ts";
import type { Readiness } from "./readiness.ts";
import type { Booking } from "./tenants.ts";

// What the provider sends to the market: it names devices, pauses the sales of broken hosts, and makes amends to a buyer
// whom it cannot let in.

/** A buyer who waits for so long of its paid hours may leave a spot right without a fee. */
export const PATIENCE_SEC = 300n;
/** The same for a wiped host that does not open. It counts before the first hour too, when a stop refunds everything. */
const REFUSED_SEC = 60n;
const RETRY_MS = 30_000;

/** The provider's account. */
export interface Daemon {
  readonly address: string;
  readonly market: ComputeMarket;
}

/** What keeps a buyer out: a wiped host that does not open, another fault of the seller, or an earlier buyer's wipe. */
export type Cause = "refused" | "seller" | "earlierBuyer";

export interface Duties {
  /** Starts the next transaction that is due. `shutOut` are the bookings whose buyer should be in, and is not. */
  tend(
    bookings: readonly Booking[],
    shutOut: ReadonlyMap<Booking, Cause>,
    nowAt: bigint,
    offers: readonly Readiness[],
  ): void;
  settled(): Promise<void>;
}

interface Duty {
  readonly what: string;
  readonly isAlarming: boolean;
  readonly call: () => Promise<ContractTransactionResponse>;
}

export function openDuties({ address, market }: Daemon, { note, alert }: Telling): Duties {
  let waitsSinceAt = new Map<bigint, bigint>();
  let refusedSinceAt = new Map<bigint, bigint>();
  const triedMs = new Map<string, number>();
  /** The allocations for which sales were seen paused, so that the operator's `resume` is not undone. */
  const pausedFor = new Set<bigint>();
  let sending: Promise<void> | undefined;

  const amendsFor = (booking: Booking, cause: Cause, nowAt: bigint): Duty[] => {
    const { seriesId, isPaused } = booking.series;
    const { allocationId, previousId, isWaived } = booking.allocation;
    const why = `allocation ${allocationId} was not let in`;
    alert(`${why}; mend its host, and see "compute waive"`);
    if (isPaused) pausedFor.add(allocationId);
    // What a buyer can cause must not stop the sales to all others.
    const mustPause = cause !== "earlierBuyer" && isWaived !== true && !pausedFor.has(allocationId);
    const pause = { what: `pause series ${seriesName(seriesId)}, because ${why}`, call: () => market.pause(seriesId) };
    // A waiver is final. After a rental's first hour, "never opened" may only mean that the record was lost.
    const isNew = previousId === undefined && nowAt < booking.fromAt + HOUR_SEC;
    const waivers = (isNew ? chainOf(booking) : [])
      .filter(({ allocation }) => allocation.isWaived !== true && rightOf(allocation.rightId).priceAssets !== 0n)
      .map(({ allocation: { allocationId: id } }) => ({
        what: `waive the fee of allocation ${id}, because ${why}`,
        call: () => market.waive(id),
      }));
    return [...(mustPause ? [pause] : []), ...waivers].map((duty) => ({ ...duty, isAlarming: true }));
  };

  const pausing = ({ series: { seriesId, isPaused, hosting }, broken }: Readiness): Duty[] => {
    if (broken === undefined || isPaused || hosting?.bastion.daemon !== address) return [];
    const what = `pause series ${seriesName(seriesId)}, because ${broken.name} takes no login (repair or mark it, then resume)`;
    return [{ what, isAlarming: true, call: () => market.pause(seriesId) }];
  };

  const naming = ({ allocation: { allocationId }, fromAt }: Booking, nowAt: bigint): Duty => ({
    what: `name the GPUs of allocation ${allocationId}`,
    isAlarming: fromAt <= nowAt,
    call: () => market.assign(allocationId),
  });

  const carryOut = async ({ what, isAlarming, call }: Duty) => {
    try {
      await send(call());
      (isAlarming ? alert : note)(`sent: ${what}`);
    } catch (error) {
      // The keeper names devices too, and may have been quicker.
      (isAlarming ? alert : note)(`could not ${what}: ${messageOf(error)}`);
    }
    triedMs.set(what, performance.now());
    sending = undefined;
  };

  return {
    tend(bookings, shutOut, nowAt, offers) {
      const ids = [...shutOut.keys()].map(({ allocation }) => allocation.allocationId);
      waitsSinceAt = new Map(ids.map((id) => [id, waitsSinceAt.get(id) ?? nowAt]));
      const refused = [...shutOut].flatMap(([{ allocation }, cause]) =>
        cause === "refused" ? [allocation.allocationId] : [],
      );
      refusedSinceAt = new Map(refused.map((id) => [id, refusedSinceAt.get(id) ?? nowAt]));
      // A lot can have several bastions. Each provider answers for the series that name it.
      const own = bookings.filter(({ series }) => series.hosting?.bastion.daemon === address);
      const duties = [
        ...offers.flatMap(pausing),
        ...own.flatMap((booking) => {
          const cause = shutOut.get(booking);
          const sinceAt = waitsSinceAt.get(booking.allocation.allocationId) ?? nowAt;
          const isLate = nowAt - sinceAt >= PATIENCE_SEC && nowAt - booking.fromAt >= PATIENCE_SEC;
          const isRefused = nowAt - (refusedSinceAt.get(booking.allocation.allocationId) ?? nowAt) >= REFUSED_SEC;
          return cause !== undefined && (isLate || isRefused) ? amendsFor(booking, cause, nowAt) : [];
        }),
        ...own
          .filter(({ allocation, fromAt }) => allocation.deviceIndexes === undefined && fromAt <= nowAt + HOUR_SEC)
          // The market names devices only for hours that have not begun.
          .filter(({ untilAt }) => nowAt + HOUR_SEC < untilAt)
          .map((booking) => naming(booking, nowAt)),
      ];
      for (const [what, atMs] of triedMs) if (performance.now() - atMs > RETRY_MS) triedMs.delete(what);
      const next = duties.find(({ what }) => !triedMs.has(what));
      if (next !== undefined) sending ??= carryOut(next);
    },
    settled: async () => await sending,
  };
}
