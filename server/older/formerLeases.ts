import type { Provider } from "ethers";

import { answerOr, type Contracts } from "../protocol/contracts.ts";
import type { FormerLease } from "../protocol/financing/formerLeases.ts";
import type { Listing } from "../protocol/financing/listing.ts";
import { PREVIEW_PATIENCE_MS, scanEvents } from "../protocol/history.ts";
import { idsUpTo, readInPages } from "../protocol/pages.ts";

// Up to 0.9.0, a lot's former lease can be assigned to its facility. Only a lease in default can be followed by another
// before its last invoice, so the node is searched for those.

/** Up to this many leases are all read, which works on any node. Among more, events name those in default. */
const FEW_COUNT = 1_000;
/** Anybody can open leases and default on them, so no more than these are read of those that events name. */
const MOST_COUNT = 200;

interface Source {
  readonly contracts: Contracts;
  readonly provider: Pick<Provider, "getBlockNumber">;
  readonly deployment?: { readonly startBlock: number };
}

/** The former leases of a facility's lots; null if the search would be too long. */
export async function searchFormerLeases(source: Source, address: string): Promise<FormerLease[] | null> {
  const { leases } = source.contracts;
  const facility = source.contracts.facility(address);
  if ((await answerOr(facility.listedCount(), 0n)) === 0n) return [];
  const [leaseCount, asset] = await Promise.all([leases.leaseCount(), facility.asset()]);
  const found = await defaultedLeases(source, Number(leaseCount) - 1, asset);
  if (found === null) return null;
  const former: FormerLease[] = [];
  for (const { leaseId, lotId, isOpen, status } of found) {
    const mayOwe = status.owedAssets > 0n && status.payee.toLowerCase() === address.toLowerCase();
    const listedId = isOpen || mayOwe ? await facility.listedLeaseOf(lotId) : 0n;
    if (listedId <= leaseId) continue;
    // An invoice from before the assignment stays with the earlier payee.
    const isOwing = mayOwe && (await leases.owedAssets(lotId, address)) > (await leases.arrearsAssets(listedId));
    if (isOpen || isOwing) former.push({ leaseId: String(leaseId), isOwing });
  }
  return former;
}

/** The same for a facility in this token that is still to be created. */
export async function searchFormerLeasesBefore(
  source: Source,
  listings: readonly Listing[],
  asset: string,
): Promise<FormerLease[] | null> {
  const lastId = Math.max(0, ...listings.map(({ leaseId }) => Number(leaseId) - 1));
  const found = await defaultedLeases(source, lastId, asset);
  if (found === null) return null;
  return found
    .filter((one) => one.isOpen && listings.some(({ lotId, leaseId }) => lotId === one.lotId && leaseId > one.leaseId))
    .map(({ leaseId }) => ({ leaseId: String(leaseId), isOwing: false }));
}

/** The leases in a token and up to an id that are in default; null if the search would be too long. */
async function defaultedLeases(source: Source, lastId: number, asset: string) {
  const leaseIds = await candidateIds(source, lastId);
  if (leaseIds === null) return null;
  const read = async (leaseId: bigint) => {
    const { terms, status } = await source.contracts.leases.lease(leaseId);
    if (!status.isInDefault || terms.asset.toLowerCase() !== asset.toLowerCase()) return [];
    return [{ leaseId, lotId: terms.lotId, isOpen: status.settledCount < status.endCount, status }];
  };
  return (await readInPages(leaseIds, read)).flat();
}

async function candidateIds({ contracts: { leases }, deployment, provider }: Source, lastId: number) {
  if (lastId <= FEW_COUNT) return idsUpTo(lastId);
  const read = (from: number, to: number) => leases.queryFilter(leases.filters.Defaulted(), from, to);
  const blocks = [deployment?.startBlock ?? 0, await provider.getBlockNumber()] as const;
  const leaseIds: bigint[] = [];
  for await (const { args } of scanEvents(blocks, read, PREVIEW_PATIENCE_MS)) {
    if (args.leaseId <= lastId) leaseIds.push(args.leaseId);
    if (leaseIds.length > MOST_COUNT) return null;
  }
  return leaseIds;
}
