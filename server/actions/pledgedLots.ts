import type { Contracts } from "../protocol/contracts.ts";
import { filingAt } from "../protocol/filingAt.ts";

/** The number of lots that are queried at once. */
const GROUP_COUNT = 200n;

type LotsOf = (facility: string) => Promise<bigint[]>;

/** The lots that are pledged to a facility. The last report is tried only if the registry has more than `scannedCount`. */
export function pledgedLots(contracts: Contracts, scannedCount = 0n): LotsOf {
  return lotsBy(contracts, "lotCount", "isPledged", scannedCount);
}

/** The lots that a facility has listed to be pledged. */
export function listedLots(contracts: Contracts): LotsOf {
  return lotsBy(contracts, "listedCount", "isListed");
}

/**
 * The lots to try first if the registry is long: those of the last report, to which only an auditor can add. They are only
 * a hint, so there are none if the node does not give that report.
 */
async function likelyLots({ telemetry }: Contracts, registeredCount: bigint): Promise<bigint[]> {
  if (registeredCount <= GROUP_COUNT) return [];
  try {
    return (await filingAt(telemetry, await telemetry.lastEpoch())).meters.map(({ lotId }) => lotId);
  } catch {
    return [];
  }
}

/**
 * Finds the lots of a facility, ascending. A facility says only how many it has, and anyone can make the registry longer.
 * So the registry is searched only when neither the lots that were found before nor the reported ones are all of them.
 */
function lotsBy(
  contracts: Contracts,
  counter: "lotCount" | "listedCount",
  test: "isPledged" | "isListed",
  scannedCount = 0n,
): LotsOf {
  const known = new Map<string, bigint[]>();
  /** Facilities that are read together share the search for the last report. */
  let finding: Promise<bigint[]> | undefined;
  const likely = (lastId: bigint) => (finding ??= likelyLots(contracts, lastId).finally(() => (finding = undefined)));
  return async (address) => {
    const facility = contracts.facility(address);
    const ownAmong = async (lotIds: bigint[]) => {
      const areOwn = await Promise.all(lotIds.map((lotId) => facility[test](lotId)));
      return lotIds.filter((_, index) => areOwn[index]);
    };
    const count = Number(await facility[counter]());
    const found = new Set(await ownAmong(known.get(address) ?? []));
    const lastId = found.size < count ? await contracts.registry.lotCount() : 0n;
    const likelyIds = lastId > scannedCount ? await likely(lastId) : [];
    for (const lotId of await ownAmong(likelyIds)) found.add(lotId);
    // The newest lots come first, since a lot is mostly pledged soon after it was registered.
    for (let topId = lastId; topId > 0n && found.size < count; topId -= GROUP_COUNT) {
      const length = Number(topId < GROUP_COUNT ? topId : GROUP_COUNT);
      for (const lotId of await ownAmong(Array.from({ length }, (_, place) => topId - BigInt(place)))) found.add(lotId);
    }
    const lotIds = [...found].sort((a, b) => (a < b ? -1 : 1));
    known.set(address, lotIds);
    return lotIds;
  };
}
