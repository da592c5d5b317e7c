import { firstEpochOfDays } from "../../server/protocol/telemetry/availability.ts";
import { useApiQuery } from "../api/api.tsx";

/** The telemetry of a facility's lots in the last so many days, which are the same days as on the page of a fleet. */
export function useLastDays(address: string, dayCount: number, step: "hour" | "day" | "range") {
  const to = useApiQuery("/v1/summary").data?.lastEpoch;
  const from = String(firstEpochOfDays(BigInt(to ?? 0), dayCount));
  const query = { from, to: to ?? from, step, limit: 24 * dayCount };
  return useApiQuery("/v1/facilities/:address/telemetry", to === undefined ? null : { params: { address }, query });
}
