import { FACILITY_STATES, LIVE_STATES } from "../../server/protocol/deal.ts";
import { DAY_SEC, HOUR_SEC } from "../../server/protocol/seconds.ts";
import type { DemoSkip } from "../../server/schemas/demo.ts";

interface Dated {
  state(): Promise<bigint>;
  nextPaymentAt(): Promise<bigint>;
}

/**
 * The end of the last hour of a skip, given the end of the open hour. A skip to a payment date stops at the first that
 * any running facility has ahead, and takes a day if there is none. After a week, a call that the security agent has
 * scheduled in the open hour is due.
 */
export async function skipEndAt(until: DemoSkip, hourEndAt: number, facilities: readonly Dated[]): Promise<number> {
  if (until === "week") return hourEndAt + 7 * DAY_SEC;
  const datesAt = [];
  for (const facility of until === "payment" ? facilities : []) {
    if (!LIVE_STATES.includes(FACILITY_STATES[Number(await facility.state())]!)) continue;
    const at = Number(await facility.nextPaymentAt());
    if (at >= hourEndAt) datesAt.push(at);
  }
  if (datesAt.length > 0) return Math.min(...datesAt);
  return hourEndAt + (until === "hour" ? 0 : DAY_SEC - HOUR_SEC);
}
