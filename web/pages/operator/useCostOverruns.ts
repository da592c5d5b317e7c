import { useQueries } from "@tanstack/react-query";
import type { Facility, LotDetail } from "../../../server/schemas/api.ts";
import { API_KEY, fetchAnswer } from "../../api/api.tsx";

/** The facilities whose fee does not pay for running one of these lots. */
export function useCostOverruns(lots: readonly LotDetail[] = []): Facility[] {
  return useQueries({
    queries: [...new Set(lots.flatMap(({ lienHolder }) => lienHolder ?? []))].map((address) => ({
      queryKey: [API_KEY, "overrun", address],
      retry: false, // the holder of a lien need not be a facility
      async queryFn() {
        const { comparison } = await fetchAnswer("/v1/facilities/:address/energy", { params: { address } });
        return comparison?.isOverFee === true
          ? await fetchAnswer("/v1/facilities/:address", { params: { address } })
          : null;
      },
    })),
  }).flatMap(({ data }) => data ?? []);
}
