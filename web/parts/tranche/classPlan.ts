import { useMemo } from "react";
import { classPlanOf, type ClassPlan } from "../../../server/model/quote.ts";
import { useApiQuery } from "../../api/api.tsx";
import { useCoins } from "../../api/coins.ts";

/**
 * The coming payments of a facility's classes, by their tokens. There are none while it raises money, because its
 * calendar is then that of the whole target.
 */
export function useClassPlans(classToken: string | undefined): ReadonlyMap<string, ClassPlan> {
  const facility = useCoins().facilityOf(classToken);
  const asked =
    facility === undefined || facility.state === "Raising" ? null : { params: { address: facility.address } };
  const value = useApiQuery("/v1/facilities/:address/value", asked).data;
  const calendar = useApiQuery("/v1/facilities/:address/calendar", asked).data;
  return useMemo(() => {
    if (value === undefined || calendar === undefined) return new Map();
    return new Map(value.classes.map((one) => [one.token, classPlanOf(one, calendar.items, BigInt(value.asOfAt))]));
  }, [value, calendar]);
}
