import { PAYING_STATES } from "../../../server/protocol/deal.ts";
import type { Facility } from "../../../server/schemas/api.ts";

/** Whether an account can pay a facility off, now or from its call date on. An enforced loan needs no call date. */
export function mayPayOff(facility: Facility, account: string | undefined): boolean {
  const { hasWorkout, state, sponsor, lotIds, ownership, callableAt } = facility;
  return (
    hasWorkout &&
    PAYING_STATES.includes(state) &&
    sponsor.toLowerCase() === account?.toLowerCase() &&
    lotIds.length > 0 &&
    (state === "Enforcement" ? ownership === "loan" : callableAt !== null)
  );
}
