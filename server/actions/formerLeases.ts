import { searchFormerLeases, searchFormerLeasesBefore } from "../older/formerLeases.ts";
import { isBeforeRevision } from "../older/marks.ts";
import type { Contracts } from "../protocol/contracts.ts";
import { formerLeaseWords, type FormerLease } from "../protocol/financing/formerLeases.ts";
import type { Listing } from "../protocol/financing/listing.ts";
import type { Facility } from "../schemas/api.ts";
import type { Text } from "./figures.ts";
import { plantedLeasesOf, plantingWarnings, type PlantingSource } from "./plantedLeases.ts";

// The warnings of former leases for a preview. Only the leases of 0.9.0 and earlier let a facility be assigned one.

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

/** Contracts whose version cannot be read are searched too. */
const mayHaveFormerLeases = ({ contracts }: PlantingSource) => isBeforeRevision(contracts).catch(() => true);

/** The former leases of a facility's lots; null if neither portal nor node can tell. */
export async function formerLeasesOf(source: PlantingSource, facility: string): Promise<readonly FormerLease[] | null> {
  if (!(await mayHaveFormerLeases(source))) return [];
  // A portal can be behind the chain, and an older one lacks the field.
  const shown = await source.api?.request<Partial<Facility>>("GET", `v1/facilities/${facility}`).catch(() => undefined);
  return shown?.formerLeases ?? (await searchFormerLeases(source, facility).catch(() => null));
}

/** The same for a facility in this token that is still to be created. */
export async function formerLeasesBefore(
  source: PlantingSource,
  listings: readonly Listing[],
  asset: string,
): Promise<FormerLease[] | null> {
  if (listings.length === 0 || !(await mayHaveFormerLeases(source))) return [];
  return await searchFormerLeasesBefore(source, listings, asset).catch(() => null);
}
