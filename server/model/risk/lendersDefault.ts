import { voidAuctions } from "../collateral.ts";
import { areSeniorsWhole } from "../facility.ts";
import { isLet } from "./lettings.ts";
import type { Run } from "./run.ts";
import type { Moment } from "./start.ts";

// A lender that sets its own time to a sale acts when the rent fails. The contracts wait for missed interest instead, so
// a reserve delays their sale while the hardware ages.

/** Begins such a lender's enforcement, and sets the month of its sale. */
export function enforceByPolicy(run: Run, moment: Moment): void {
  const { start, facility } = run;
  const months = start.deal.policy?.saleMonths;
  if (months === undefined || run.saleMonth !== undefined || areSeniorsWhole(facility)) return;
  if (facility.state !== "Enforcement" && !hasRentFailed(run, moment)) return;
  facility.state = "Enforcement";
  voidAuctions(facility);
  run.saleMonth = moment.month + months;
}

/** Whether all lessees have stopped paying, or a date lacks rent after a default or after the last lease. */
function hasRentFailed({ tenancies, isUncovered }: Run, { kind, month }: Moment): boolean {
  const owing = tenancies.flatMap((one) => (one !== undefined && month < one.plan.untilMonth ? one : []));
  const stoppedCount = owing.filter(({ stopMonth }) => month >= stopMonth).length;
  if (kind === "invoice") return stoppedCount > 0 && stoppedCount === owing.length;
  return kind === "date" && isUncovered && (stoppedCount > 0 || !tenancies.some((one) => isLet(one, month)));
}
