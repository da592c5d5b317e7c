import { answerOr, type Contracts } from "../protocol/contracts.ts";
import { formerLeaseWords, type FormerLease } from "../protocol/financing/formerLeases.ts";
import type { Listing } from "../protocol/financing/listing.ts";
import { scanEvents } from "../protocol/history.ts";
import { idsUpTo, readInPages } from "../protocol/pages.ts";
import type { Facility } from "../schemas/api.ts";
import type { Text } from "./figures.ts";
import { PATIENCE_MS, plantedLeasesOf, plantingWarnings, type PlantingSource } from "./plantedLeases.ts";

// Finds former leases for a preview. Only a lease in default can be followed by another before its last invoice.

/** Up to this many leases are all read, which works on any node. Among more, events name those in default. */
const FEW_COUNT = 1_000;
/** Anybody can open leases and default on them, so no more than these are read of those that events name. */
const MOST_COUNT = 200;

const NOT_CHECKED = {
  en: "It is not known whether a listed lot has a former lease that could lower the facility's appraised value, because the search on the node failed or would take too long. Look at the facility in a portal of version 0.6.0 or later, or use another node.",
  ja: "ノードでの検索が失敗したか、時間がかかりすぎるため、案件の評価額を下げうる旧リースが対象ロットにあるかどうかは不明です。バージョン0.6.0以降のポータルで確認するか、別のノードを使用してください。",
};

/** What to tell anyone who would put money into a facility about its planted and former leases. */
export async function strayLeaseWarnings(source: PlantingSource, facility: string): Promise<Text[]> {
  // A program written for 0.5.0 can check a price without the address of the leases.
  if ((source.contracts as Partial<Contracts>).leases === undefined) return [];
  const [planted, former] = await Promise.all([plantedLeasesOf(source, facility), formerLeasesOf(source, facility)]);
  return [...plantingWarnings(planted), ...formerWarnings(former)];
}

export function formerWarnings(former: readonly FormerLease[] | null): Text[] {
  return former === null ? [NOT_CHECKED] : formerLeaseWords(former).map(({ words }) => words);
}

/** The former leases of a facility's lots; null if neither portal nor node can tell. */
export async function formerLeasesOf(source: PlantingSource, facility: string): Promise<readonly FormerLease[] | null> {
  // A portal can be behind the chain, and an older one lacks the field.
  const shown = await source.api?.request<Partial<Facility>>("GET", `v1/facilities/${facility}`).catch(() => undefined);
  return shown?.formerLeases ?? (await searched(source, facility).catch(() => null));
}

/** The same for a facility in this token that is still to be created. */
export async function formerLeasesBefore(
  source: PlantingSource,
  listings: readonly Listing[],
  asset: string,
): Promise<FormerLease[] | null> {
  const lastId = Math.max(0, ...listings.map(({ leaseId }) => Number(leaseId) - 1));
  const found = await defaultedLeases(source, lastId, asset).catch(() => null);
  if (found === null) return null;
  return found
    .filter((one) => one.isOpen && listings.some(({ lotId, leaseId }) => lotId === one.lotId && leaseId > one.leaseId))
    .map(({ leaseId }) => ({ leaseId: String(leaseId), isOwing: false }));
}

async function searched(source: PlantingSource, address: string): Promise<FormerLease[] | null> {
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

/** The leases in a token and up to an id that are in default; null if the search would be too long. */
async function defaultedLeases(source: PlantingSource, lastId: number, asset: string) {
  const leaseIds = await candidateIds(source, lastId);
  if (leaseIds === null) return null;
  const read = async (leaseId: bigint) => {
    const { terms, status } = await source.contracts.leases.lease(leaseId);
    if (!status.isInDefault || terms.asset.toLowerCase() !== asset.toLowerCase()) return [];
    return [{ leaseId, lotId: terms.lotId, isOpen: status.settledCount < status.endCount, status }];
  };
  return (await readInPages(leaseIds, read)).flat();
}

async function candidateIds({ contracts: { leases }, deployment, provider }: PlantingSource, lastId: number) {
  if (lastId <= FEW_COUNT) return idsUpTo(lastId);
  const read = (from: number, to: number) => leases.queryFilter(leases.filters.Defaulted(), from, to);
  const blocks = [deployment?.startBlock ?? 0, await provider.getBlockNumber()] as const;
  const leaseIds: bigint[] = [];
  for await (const { args } of scanEvents(blocks, read, PATIENCE_MS)) {
    if (args.leaseId <= lastId) leaseIds.push(args.leaseId);
    if (leaseIds.length > MOST_COUNT) return null;
  }
  return leaseIds;
}
