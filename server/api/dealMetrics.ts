import { LRUCache } from "lru-cache";
import { Gauge, Registry } from "prom-client";

import { LIVE_STATES } from "../protocol/deal.ts";
import { ALL } from "../readmodel/pages.ts";
import type { Sources } from "../readmodel/readmodel.ts";
import { isOfRole, type Deadline } from "../schemas/deadlines.ts";

// The metrics of running facilities and of deadlines, for Prometheus (docs/monitoring).

/** Each lot is valued by the chain's node, so a result serves several scrapes. */
const KEPT_MS = 60_000;

/** Returns the function that makes the text. */
export function dealMetrics(
  sources: Pick<Sources, "facilities" | "lotAuctions" | "lotValues" | "energy" | "deadlines">,
): () => Promise<string> {
  const measure = async (): Promise<string> => {
    const registry = new Registry();
    const gauge = (name: string, help: string, label = "facility") =>
      new Gauge({ name: `rackbond_${name}`, help, labelNames: [label], registers: [registry] });
    const standstill = gauge("facility_standstill_until_seconds", "end of the running standstill, or 0");
    const cure = gauge("facility_dscr_cure_until_seconds", "end of the cure period of a low DSCR, or 0");
    const unwindable = gauge("facility_unwindable_from_seconds", "time from which a scheduled unwind is ready, or 0");
    const inDoubt = gauge("facility_lots_in_doubt", "pledged lots whose rent or hardware is in doubt");
    const forSale = gauge("facility_lots_for_sale", "pledged lots that anyone can buy");
    const overFee = gauge(
      "facility_costs_over_fee",
      "metered operating costs less their fee in whole tokens, while that is an alert; else 0",
    );

    const all = { limit: ALL };
    for (const one of (await sources.facilities(all)).filter(({ state }) => LIVE_STATES.includes(state))) {
      const facility = one.address;
      standstill.set({ facility }, Number(one.standstill?.untilAt ?? 0));
      cure.set({ facility }, Number(one.lowDscr?.cureUntilAt ?? 0));
      unwindable.set({ facility }, Number(one.unwindableAt ?? 0));
      const values = one.hasWorkout ? await sources.lotValues(facility, all) : [];
      inDoubt.set({ facility }, values?.filter(({ rentDoubt }) => rentDoubt !== null).length ?? 0);
      forSale.set({ facility }, (await sources.lotAuctions(facility, all))?.length ?? 0);
      const costs = one.lotIds.length === 0 ? null : (await sources.energy(facility))?.comparison;
      const overAssets = costs?.isOverFee ? BigInt(costs.metered.costAssets) - BigInt(costs.feeAssets) : 0n;
      overFee.set({ facility }, Number(overAssets) / 10 ** one.assetDecimalCount);
    }
    measureDeadlines(registry, await sources.deadlines());
    return await registry.metrics();
  };
  const kept = new LRUCache<"all", string>({ max: 1, ttl: KEPT_MS, fetchMethod: measure });
  return () => kept.forceFetch("all");
}

/** Anyone can open leases, so only the deadlines of facilities and of offices count. */
function measureDeadlines(registry: Registry, deadlines: readonly Deadline[]): void {
  const gauge = (name: string, help: string, ...more: string[]) =>
    new Gauge({
      name: `rackbond_${name}`,
      help,
      labelNames: ["kind", "role", "facility", ...more],
      registers: [registry],
    });
  const next = gauge("deadline_next_seconds", "earliest time by which a role must act, as in /v1/deadlines");
  const near = gauge("deadlines", "deadlines that need attention", "severity");
  // The earliest is set last.
  for (const deadline of deadlines.toReversed()) {
    const { kind, role, severity, facilities, actByAt } = deadline;
    for (const facility of facilities.length === 0 && isOfRole(deadline, "staff") ? [""] : facilities) {
      next.set({ kind, role, facility }, Number(actByAt));
      if (severity !== null) near.inc({ kind, role, facility, severity });
    }
  }
}
