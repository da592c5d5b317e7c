import type { Log } from "ethers";

import { INVENTORY_LEVEL } from "../../audit/inventory.ts";
import { readBlock } from "../../protocol/blocks.ts";
import { isLocalChain } from "../../protocol/localChain.ts";
import { demand } from "../../protocol/refusal.ts";
import { searchedEvents } from "../../protocol/searches.ts";
import { MAX_REPORTED_LOTS, RETIRED_SEC } from "../../protocol/telemetry/lotList.ts";
import { chainTimeAt, type ActionContext } from "../action.ts";
import { counted } from "../../protocol/plural.ts";
import type { Text } from "../figures.ts";

// Each hourly report names all lots of the deployment, from their first attestation of level 1 until 32 days after their
// retirement. A lot for which the reports have no room waits, and is not metered. No office can take a lot out again.

export { MAX_REPORTED_LOTS };
export const WARNED_REPORTED_LOTS = 250;

type Chain = Pick<ActionContext, "deployment" | "provider" | "contracts">;

/**
 * Refuses level 1 for lots that together would not fit into the reports, and returns a warning well before that.
 * A lot that had level 1 before keeps its place, so a renewal or a repair always passes. A local chain takes larger
 * transactions, and gets only the warning.
 */
export async function demandReportRoom(chain: Chain, wantedIds: readonly bigint[]): Promise<Text[]> {
  const { registry } = chain.contracts;
  const lotIds = new Set(wantedIds);
  if (lotIds.size === 0 || (await registry.lotCount()) <= WARNED_REPORTED_LOTS) return [];
  // A renewal must not depend on a search of the chain's history.
  for (const lotId of lotIds)
    if ((await registry.attestations(lotId, INVENTORY_LEVEL)).expiresAt !== 0n) lotIds.delete(lotId);
  if (lotIds.size === 0) return [];
  const placedIds = await placedLotIds(chain);
  const lotCount = new Set([...placedIds, ...lotIds]).size;
  if (lotCount === placedIds.size || lotCount <= WARNED_REPORTED_LOTS) return [];
  demand(lotCount <= MAX_REPORTED_LOTS || isLocalChain(chain.deployment.chainId), "Attest_ReportFull", {
    en: `This would put ${counted(lotCount, "lot")} into each hourly report, and the limit is ${MAX_REPORTED_LOTS}. A lot beyond it waits for a place, and is not metered meanwhile. Use another deployment, or ask operators to retire unused lots, which leave the reports 32 days later.`,
    ja: `毎時のレポートのロット数が${lotCount}件になり、上限の${MAX_REPORTED_LOTS}件を超えます。上限を超えたロットは空きが出るまで待機となり、その間は計測されません。別のデプロイメントを使うか、使っていないロットの除却をGPU事業者に依頼してください。除却したロットは32日後にレポートから外れます。`,
  });
  return [
    {
      en: `Each hourly report will have ${counted(lotCount, "lot")}, not counting attestations that still wait to be sent. On a public network, new lots are refused beyond ${MAX_REPORTED_LOTS}. Ask operators to register larger lots, and to retire unused ones.`,
      ja: `毎時のレポートのロット数は${lotCount}件になります（送信待ちの証明を除く）。公開ネットワークでは、${MAX_REPORTED_LOTS}件を超える新しいロットは証明できません。ロットを大きくまとめ、使っていないロットを除却するようGPU事業者に依頼してください。`,
    },
  ];
}

/** The lots that have a place in the reports. The newest report would lack those that were attested since its hour. */
async function placedLotIds(chain: Chain): Promise<Set<bigint>> {
  const { registry } = chain.contracts;
  const attested = await searchedEvents(chain, registry, registry.filters.Attested());
  const retired = await searchedEvents(chain, registry, registry.filters.LotRetired());
  const lotIds = new Set(attested.flatMap(({ args }) => (Number(args.level) === INVENTORY_LEVEL ? args.lotId : [])));
  const goneCount = await countUntil(chain, retired, (await chainTimeAt(chain)) - RETIRED_SEC);
  for (const { args } of retired.slice(0, goneCount)) lotIds.delete(args.lotId);
  return lotIds;
}

/** How many of these events, the oldest first, happened by a time. It bisects, because each time costs a request. */
async function countUntil({ provider }: Chain, events: readonly Pick<Log, "blockNumber">[], at: bigint) {
  let [low, high] = [0, events.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((await readBlock(provider, events[middle]!.blockNumber)).timestamp <= at) low = middle + 1;
    else high = middle;
  }
  return low;
}
