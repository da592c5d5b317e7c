import { LRUCache } from "lru-cache";

import { readOfferedLot } from "../../actions/sponsor/creationChecks.ts";
import { atMost } from "../../chain/atMost.ts";
import type { BlockRow } from "../../chain/events.ts";
import { sumSecurity } from "../../model/debtLimits.ts";
import { measureGap } from "../../model/loanGap.ts";
import { scheduleOf } from "../../model/schedule.ts";
import { replayFor } from "../../older/replay.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import { PAYING_STATES } from "../../protocol/deal.ts";
import { GAP_ISSUES } from "../../protocol/financing/knownIssues.ts";
import { HOUR_SEC } from "../../protocol/seconds.ts";
import type { Facility } from "../../schemas/api.ts";
import { replayedEventsOf } from "../audit/paperEvents.ts";
import type { InView } from "../views.ts";

// Measures the gap of a loan as the chain has it today, because that decides two of its known issues.

const AT_ONCE = 8;

type ContractsAfter = (block: Pick<BlockRow, "hash">) => Contracts;

/**
 * Returns a function that takes the issues of a gap from a loan that has none. A result is kept for the chain's hour, or
 * until the loan's state or lots change. A loan that cannot be measured, or that may take any lots, keeps these issues.
 */
export function keptLoanGaps(view: InView, contractsAfter: ContractsAfter) {
  const kept = new LRUCache<string, { hasGap: boolean }, Facility>({
    max: 1024,
    ignoreFetchAbort: true,
    fetchMethod: async (_key, _stale, { context }) => ({ hasGap: await hasGap(view, contractsAfter, context) }),
  });
  return async (facility: Facility, nowAt: bigint): Promise<Facility> => {
    const { address, state, lotIds, knownIssues } = facility;
    if (!facility.hasAgentPowers || facility.ownership !== "loan" || facility.listedLotIds.length === 0)
      return facility;
    const key = [address, state, lotIds.length, nowAt / BigInt(HOUR_SEC)].join();
    const found = await kept.fetch(key, { context: facility }).catch(() => undefined);
    if (found?.hasGap !== false) return facility;
    return { ...facility, knownIssues: knownIssues.filter((number) => !GAP_ISSUES.includes(number)) };
  };
}

async function hasGap(view: InView, contractsAfter: ContractsAfter, facility: Facility): Promise<boolean> {
  const { address, asset, state } = facility;
  if (state === "Closed" || state === "Refunding") return false;
  const { head, events } = await view(async (now) => ({
    head: now.head,
    events: await replayedEventsOf(now, address),
  }));
  const contracts = contractsAfter(head);
  const isDrawn = PAYING_STATES.includes(state);
  const place = { asset, fundedAt: head.time, nowAt: head.time };
  const lots = await atMost(AT_ONCE, isDrawn ? facility.lotIds : facility.listedLotIds, async (lotId) => {
    const listing = { lotId: BigInt(lotId), leaseId: await contracts.facility(address).listedLeaseOf(lotId) };
    return await readOfferedLot({ contracts }, listing, place);
  });
  const { terms, classes, reserveAssets } = replayFor(facility)(events).facility;
  const planned = terms.classes.map((one) => ({
    outstandingAssets: one.targetAssets,
    schedule: scheduleOf(one, one.targetAssets),
  }));
  const gap = measureGap({
    terms,
    fromAt: head.time,
    nextIndex: facility.paymentCount,
    seniors: (isDrawn ? classes : planned).slice(0, -1),
    reserveAssets: isDrawn ? reserveAssets : terms.initialReserveAssets,
    ...sumSecurity(terms, lots),
  });
  return gap.assets > 0n;
}
