import { useQueries } from "@tanstack/react-query";
import type { Facility } from "../../../server/schemas/api.ts";
import type { Lease } from "../../../server/schemas/leases.ts";
import { portalApi } from "../../action/portalApi.ts";
import { API_KEY } from "../../api/api.tsx";
import { pacedInterval } from "../../api/pace.ts";
import { listDefaultedLots, type Defaults } from "./trouble.ts";

/** The lots of these facilities whose lessee is in default. A facility is missing until its leases have been read. */
export function useDefaults(facilities: readonly Facility[]): Defaults {
  const answers = useQueries({
    queries: facilities.map(({ address }) => ({
      queryKey: [API_KEY, "leases of", address],
      queryFn: () => portalApi.list<Lease>("v1/leases", "after", { payee: address }),
      staleTime: 2000,
      refetchInterval: pacedInterval(30_000),
      retry: 1,
    })),
  });
  return new Map(
    facilities.flatMap((facility, place) => {
      const { data, isFetched } = answers[place]!;
      if (data === undefined && !isFetched) return [];
      return [[facility.address, data === undefined ? null : listDefaultedLots(facility, data)]];
    }),
  );
}
