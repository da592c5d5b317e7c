import type { Facility } from "../../../server/schemas/api.ts";
import { useWholeList } from "../../api/api.tsx";
import { Breaches } from "../../parts/servicing/Breaches.tsx";

type Holders = readonly (string | null | undefined)[];

/** Those holders of liens that are facilities with an open breach. A breach by any lot holds back the cash of all. */
export function useBreached(holders: Holders): Facility[] {
  const isPledged = holders.some((holder) => typeof holder === "string");
  const { data = [] } = useWholeList("/v1/facilities", "after", isPledged ? { query: { limit: 200 } } : null);
  return data.filter(({ address, breaches }) => breaches.length > 0 && holders.includes(address));
}

export function LienBreaches({ holders }: { holders: Holders }) {
  return useBreached(holders).map((facility) => <Breaches key={facility.address} facility={facility} isNamed />);
}
