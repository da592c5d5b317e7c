import { comparableDays, LIKE_DAY_COUNT } from "../model/compute/power.ts";
import type { PowerRules } from "../model/income/power.ts";

/**
 * The baselines of older power programmes. They count skipped hours as unreported time. They have one set of like days,
 * which may lie after the announcement, and leave out each day on which the lot was committed to the same payer.
 */
export const OLDER_POWER_RULES: PowerRules = {
  skippedSec: () => 0n,
  likeDaySets(event, calendar, others) {
    const days = comparableDays(event, calendar, event.fromAt)
      .filter((day) => !others.some((other) => other.fromAt < day.untilAt && day.fromAt < other.untilAt))
      .slice(0, LIKE_DAY_COUNT);
    return [days, days];
  },
};
