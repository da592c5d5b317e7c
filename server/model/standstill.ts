import { minus } from "../protocol/bigints.ts";
import { MAX_STANDSTILL_DAYS } from "../protocol/deal.ts";
import { DAY_SEC } from "../protocol/units.ts";
import { isRunning, type Facility } from "./facility.ts";

// The time that the security agent gives a deal (docs/rules/deal.md §5).

export const MAX_STANDSTILL_SEC = BigInt(MAX_STANDSTILL_DAYS) * DAY_SEC;

type Standstills = Pick<Facility, "standstillUntilAt" | "standstillSec">;

/** Starts a standstill in place of any earlier one; a duration of 0 ends it. Returns whether that is allowed. */
export function standstill(facility: Facility, nowAt: bigint, durationSec: bigint): boolean {
  const totalSec = usedStandstillSec(facility, nowAt) + durationSec;
  if (!isRunning(facility) || totalSec > MAX_STANDSTILL_SEC) return false;
  facility.standstillSec = totalSec;
  facility.standstillUntilAt = nowAt + durationSec;
  return true;
}

export function isInStandstill({ standstillUntilAt }: Standstills, nowAt: bigint): boolean {
  return nowAt < standstillUntilAt;
}

/** The time that a facility has spent in standstills until now. */
export function usedStandstillSec({ standstillSec, standstillUntilAt }: Standstills, nowAt: bigint): bigint {
  return standstillSec - minus(standstillUntilAt, nowAt);
}
