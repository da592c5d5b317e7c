import { sum } from "../protocol/bigints.ts";
import { DAY_SEC } from "../protocol/units.ts";
import type { CalendarDate } from "../schemas/facilities.ts";
import type { Lease } from "../schemas/leases.ts";
import type { CoursePoint } from "../schemas/outcomes.ts";
import type { EarlyExit } from "../schemas/pool.ts";
import { boundLease, committedRent, type BoundLease } from "./committedRent.ts";

// Whether a facility's lessees can leave cheaply before its senior debt is repaid (docs/reference/methods.md).

type LeaseIds = Pick<Lease, "leaseId" | "lotId">;
type Debts = readonly Pick<CoursePoint, "at" | "classOwedAssets">[];
type Calendar = readonly {
  readonly dueAt: string;
  readonly classes: readonly Pick<CalendarDate["classes"][number], "outstandingAssets">[];
}[];

/** The first exits of the leases whose fee is less than the rent that leaving saves. The greatest saving comes first. */
export function cheapExitsOf(leases: readonly Lease[], nowAt: bigint) {
  return cheapExitsAmong(
    leases.map((lease) => ({ lease, bound: boundLease(lease) })),
    nowAt,
  );
}

/** The same for leases that were read from the chain. */
export function cheapExitsAmong<Of extends LeaseIds>(
  leases: readonly { lease: Of; bound: BoundLease }[],
  nowAt: bigint,
) {
  return leases
    .flatMap(({ lease, bound }) => {
      const { exit } = committedRent(bound, nowAt);
      return exit?.isCheap === true ? [{ ...exit, lease, savedAssets: exit.cutAssets - exit.feeAssets }] : [];
    })
    .sort((one, other) => Number(other.savedAssets - one.savedAssets));
}

/** The first payment date from this time on pays out the last rent before an exit. */
function lastRentPaidFromAt(exitAt: bigint, cutOffDayCount: number): bigint {
  return exitAt + BigInt(cutOffDayCount) * DAY_SEC;
}

/** Each senior tranche's debt in the base scenario, once the last rent before an exit is paid out. */
export function classOwedAtExit(course: Debts, exitAt: bigint, cutOffDayCount: number): string[] {
  const fromAt = lastRentPaidFromAt(exitAt, cutOffDayCount);
  return (course.find(({ at }) => BigInt(at) >= fromAt) ?? course.at(-1)!).classOwedAssets;
}

/**
 * The first of these exits whose fee does not repay the debt that is then owed. That is the debt of the base scenario's
 * `course`, or else of the schedule. A scenario that repays ahead of the schedule lifts no warning, and an unknown debt
 * counts as not repaid.
 */
export function earlyExitOf(
  exits: ReturnType<typeof cheapExitsAmong<LeaseIds>>,
  calendar: Calendar,
  cutOffDayCount: number,
  course?: Debts,
): EarlyExit | undefined {
  const owedAt = (exitAt: bigint, feeAssets: bigint) => {
    const scheduledAssets = principalAfter(calendar, lastRentPaidFromAt(exitAt, cutOffDayCount));
    if (course === undefined) return scheduledAssets;
    const baseAssets = sum(classOwedAtExit(course, exitAt, cutOffDayCount).map(BigInt));
    return baseAssets > feeAssets ? baseAssets : (scheduledAssets ?? baseAssets);
  };
  const uncovered = exits
    .map((exit) => ({ ...exit, owedAssets: owedAt(exit.at, exit.feeAssets) }))
    .filter(({ owedAssets, feeAssets }) => owedAssets === null || owedAssets > feeAssets);
  if (uncovered.length === 0) return undefined;
  const { lease, at, feeAssets, owedAssets } = uncovered[0]!;
  return {
    leaseId: lease.leaseId,
    lotId: lease.lotId,
    exitAt: String(at),
    feeAssets: String(feeAssets),
    owedAssets: owedAssets === null ? null : String(owedAssets),
    leaseCount: uncovered.length,
  };
}

/** The scheduled senior principal after the first payment date from a time on; null if a tranche follows no schedule. */
function principalAfter(calendar: Calendar, timeAt: bigint): bigint | null {
  const date = calendar.find(({ dueAt }) => BigInt(dueAt) >= timeAt) ?? calendar.at(-1);
  const owed = date?.classes.slice(0, -1).map(({ outstandingAssets }) => outstandingAssets);
  return owed?.every((assets) => assets !== null) === true ? sum(owed.map(BigInt)) : null;
}
