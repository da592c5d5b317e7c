import { MissingHistory } from "../protocol/history.ts";
import type { ContractEvent } from "./registryHistory.ts";

// Checks that a node has given all events. An audit of the rest would find differences where there are none, or pass
// hours that it has not seen.

/** What registry and telemetry have counted in their state. */
export type ChainCounters = Readonly<Record<"lastEpoch" | "nodeCount" | "lotCount", bigint>>;

const FILINGS = ["Submitted", "Skipped"];

/** Names the first event that the counters imply, and that is not among these. */
export function missingEvent(events: readonly ContractEvent[], counters: ChainCounters): string | undefined {
  const [startEpoch] = idsIn(events, "telemetry", ["Opened"], "epoch");
  if (startEpoch === undefined) return "the events of the deployment";
  const series = [
    ["filed epoch", idsIn(events, "telemetry", FILINGS, "epoch"), startEpoch, counters.lastEpoch],
    ["registered node", idsIn(events, "registry", ["NodeRegistered"], "nodeId"), 1n, counters.nodeCount],
    ["registered lot", idsIn(events, "registry", ["LotRegistered"], "lotId"), 1n, counters.lotCount],
  ] as const;
  for (const [what, ids, first, last] of series)
    for (let id = first; id <= last; id++) if (!ids.has(id)) return `the event that ${what} ${id}`;
  return undefined;
}

/** The error for an epoch that was asked for, and that these events do not reach. None is due before the deployment. */
export function unreached(events: readonly ContractEvent[], epoch: bigint | undefined): MissingHistory | undefined {
  if (epoch === undefined || [...idsIn(events, "telemetry", FILINGS, "epoch")].some((one) => one >= epoch))
    return undefined;
  const [startEpoch] = idsIn(events, "telemetry", ["Opened"], "epoch");
  if (startEpoch !== undefined && epoch < startEpoch) return undefined;
  return new MissingHistory(`it is behind, or epoch ${epoch} is not filed yet`);
}

function idsIn(events: readonly ContractEvent[], contract: string, names: readonly string[], field: string) {
  const chosen = events.filter((event) => event.contract === contract && names.includes(event.name));
  return new Set(chosen.map(({ args }) => args[field] as bigint));
}
