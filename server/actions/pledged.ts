import type { ActionContext } from "./action.ts";
import { likelyLots } from "./pledgedLots.ts";

/** The lots that are pledged to a facility, ascending. */
export async function lotsOf({ contracts }: ActionContext, address: string): Promise<bigint[]> {
  const facility = contracts.facility(address);
  const [pledgedCount, lastId] = [await facility.lotCount(), await contracts.registry.lotCount()];
  const found = new Set<bigint>();
  for (const lotId of pledgedCount === 0n ? [] : await likelyLots(contracts, lastId))
    if (found.size < pledgedCount && (await facility.isPledged(lotId))) found.add(lotId);
  for (let lotId = 1n; lotId <= lastId && found.size < pledgedCount; lotId++)
    if (await facility.isPledged(lotId)) found.add(lotId);
  return [...found].sort((a, b) => (a < b ? -1 : 1));
}
