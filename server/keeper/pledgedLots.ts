import type { Contracts } from "../protocol/contracts.ts";

/** The number of lots that are queried at once. */
const GROUP_COUNT = 200n;

/**
 * Finds the lots of a facility, ascending. A facility says only how many it has, and anyone can make the registry longer.
 * So the registry is searched only when the lots that were found before are not all of them any more.
 */
export function pledgedLots(contracts: Contracts): (facility: string) => Promise<bigint[]> {
  const known = new Map<string, bigint[]>();
  return async (address) => {
    const facility = contracts.facility(address);
    const pledgedAmong = async (lotIds: bigint[]) => {
      const arePledged = await Promise.all(lotIds.map((lotId) => facility.isPledged(lotId)));
      return lotIds.filter((_, index) => arePledged[index]);
    };
    const count = Number(await facility.lotCount());
    const found = new Set(await pledgedAmong(known.get(address) ?? []));
    const lastId = found.size < count ? await contracts.registry.lotCount() : 0n;
    // The newest lots come first, since a lot is mostly pledged soon after it was registered.
    for (let topId = lastId; topId > 0n && found.size < count; topId -= GROUP_COUNT) {
      const length = Number(topId < GROUP_COUNT ? topId : GROUP_COUNT);
      for (const lotId of await pledgedAmong(Array.from({ length }, (_, place) => topId - BigInt(place))))
        found.add(lotId);
    }
    const lotIds = [...found].sort((a, b) => (a < b ? -1 : 1));
    known.set(address, lotIds);
    return lotIds;
  };
}
