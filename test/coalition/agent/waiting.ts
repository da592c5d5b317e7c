import { DAY } from "../../contracts/capitalStage.ts";
import type { Core } from "../system.ts";

// How long a facility waits for rent that is frozen or has no invoice.

/** A date waits this long for frozen rent. A sale keeps the rent of an invoice that is so late. */
export const DELAY_SEC = 15 * DAY;
/** A close waits this long after the last lot has left. */
export const PATIENCE_SEC = 365 * DAY;

/** Whether a live lease's oldest month without an invoice ended 15 days ago or earlier. */
export async function areInvoicesBehind({ leases, clock }: Core, leaseId: bigint): Promise<boolean> {
  const { settledCount, endCount } = (await leases.lease(leaseId)).status;
  if (settledCount === endCount) return false;
  return clock.now() >= Number((await leases.periodAt(leaseId, settledCount)).untilAt) + DELAY_SEC;
}
