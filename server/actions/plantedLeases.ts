import { lacksAssignmentRecord } from "../older/marks.ts";
import { CAUTION_WORDS } from "../protocol/financing/cautions.ts";
import { PREVIEW_PATIENCE_MS, scanEvents } from "../protocol/history.ts";
import type { Facility } from "../schemas/api.ts";
import type { ActionContext } from "./action.ts";
import type { Text } from "./figures.ts";

// Before version 0.6.0, anyone could assign a lease to the address of a future facility. Only events show that.

export type PlantingSource = Pick<ActionContext, "contracts" | "provider" | "api"> &
  Partial<Pick<ActionContext, "deployment">>;

const NOT_CHECKED = {
  en: "It is not known whether a lease was assigned to this facility before its creation, because the node did not give all earlier events. On these older contracts, such a lease can hold off enforcement. Look at the facility in a portal of version 0.6.0 or later, or use another node.",
  ja: "ノードから過去のイベントをすべて取得できなかったため、この案件の作成前にリースが譲渡されていたかどうかは不明です。この旧版のコントラクトでは、そのようなリースにより担保権の実行が妨げられることがあります。バージョン0.6.0以降のポータルで確認するか、別のノードを使用してください。",
};

/** The leases that were assigned to a facility before its creation; null if neither portal nor node can tell. */
export async function plantedLeasesOf(source: PlantingSource, facility: string): Promise<readonly string[] | null> {
  if (!(await lacksAssignmentRecord(source.contracts.leases))) return [];
  // A portal can be behind the chain, and an older one lacks the field.
  const shown = await source.api?.request<Partial<Facility>>("GET", `v1/facilities/${facility}`).catch(() => undefined);
  return shown?.plantedLeaseIds ?? (await searched(source, facility).catch(() => null));
}

/** What to tell anyone who would put money into a facility with these planted leases. */
export function plantingWarnings(leaseIds: readonly string[] | null): Text[] {
  if (leaseIds === null) return [NOT_CHECKED];
  return leaseIds.length === 0 ? [] : [CAUTION_WORDS.PlantedLease];
}

async function searched({ contracts, deployment, provider }: PlantingSource, facility: string) {
  const { facilities, leases } = contracts;
  const read = async (from: number, to: number) => [
    await Promise.all([
      leases.queryFilter(leases.filters.Assigned(undefined, undefined, facility), from, to),
      facilities.queryFilter(facilities.filters.FacilityCreated(facility), from, to),
    ]),
  ];
  const blocks = [deployment?.startBlock ?? 0, await provider.getBlockNumber()] as const;
  const leaseIds: string[] = [];
  for await (const [assigned, [created]] of scanEvents(blocks, read, PREVIEW_PATIENCE_MS)) {
    for (const { blockNumber, index, args } of assigned)
      if (created === undefined || (blockNumber - created.blockNumber || index - created.index) < 0)
        leaseIds.push(String(args.leaseId));
    if (created !== undefined) return leaseIds;
  }
  return null;
}
