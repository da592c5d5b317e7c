import { max } from "../bigints.ts";
import type { Contracts } from "../contracts.ts";
import { epochEndAt } from "../units.ts";

/** The last time at which the telemetry contract takes the next hour's report. After a halt, it counts from its end. */
export async function readReportDeadlineAt(telemetry: Contracts["telemetry"]): Promise<bigint> {
  const [lastEpoch, resolvedAt, maxDelaySec] = await Promise.all([
    telemetry.lastEpoch(),
    telemetry.resolvedAt(),
    telemetry.maxDelaySec(),
  ]);
  return max(epochEndAt(lastEpoch + 1n), resolvedAt) + maxDelaySec;
}
