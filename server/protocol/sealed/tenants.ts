import { addMonths, monthOf } from "../calendar.ts";
import { epochEndAt } from "../units.ts";

// A viewing key opens whole months, whoever rented the host in them. Only a lot's leases show that this was one tenant:
// hours without a lease can be sold, or let outside the platform.

/** A lease of the lot, as the API gives it. */
export interface Tenancy {
  readonly lessee: string;
  readonly startAt: string;
  readonly endAt: string | null;
  readonly periodCount: number;
  readonly isInDefault: boolean;
}

/**
 * The lessee that has the lot throughout all the months, or else the months whose keys may open another tenant's hours. A
 * lease can end early, so nothing is known of a month that has not begun. `lastEpoch` is the last reported hour.
 */
export function findTenant(
  months: readonly string[],
  leases: readonly Tenancy[],
  lastEpoch: string | null,
): { lessee?: string; sharedMonths: string[] } {
  const nowAt = lastEpoch === null ? 0n : epochEndAt(BigInt(lastEpoch));
  const spans = leases
    .map(({ lessee, startAt, endAt, periodCount, isInDefault }) => {
      const untilAt = endAt === null ? addMonths(BigInt(startAt), periodCount) : BigInt(endAt);
      return { lessee, fromAt: BigInt(startAt), untilAt: isInDefault && nowAt < untilAt ? nowAt : untilAt };
    })
    .sort((a, b) => Number(a.fromAt - b.fromAt));
  const findSoleLessee = (month: string) => {
    const { fromAt: startAt, untilAt: endAt } = monthOf(month);
    const own = spans.filter(({ fromAt, untilAt }) => fromAt < endAt && untilAt > startAt);
    const letUntilAt = own.reduce((at, { fromAt, untilAt }) => (fromAt <= at && untilAt > at ? untilAt : at), startAt);
    const isSole = startAt <= nowAt && letUntilAt >= endAt && own.every(({ lessee }) => lessee === own[0]!.lessee);
    return isSole ? own[0]!.lessee : undefined;
  };
  const lessees = months.map(findSoleLessee);
  if (new Set(lessees.filter(Boolean)).size > 1) return { sharedMonths: [...months] };
  const sharedMonths = months.filter((_, place) => !lessees[place]);
  return { lessee: sharedMonths.length === 0 ? lessees[0] : undefined, sharedMonths };
}
