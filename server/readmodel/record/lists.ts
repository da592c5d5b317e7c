import { apply, type Facts, type RegistryEvent } from "../../chain/registryFacts.ts";
import type { Hex } from "../../protocol/bytes.ts";
import type { KeptRoot } from "../../protocol/hardware/keptRoot.ts";
import { epochEndAt } from "../../protocol/units.ts";
import type { RootRow } from "../registry/boardSearch.ts";
import { findRoot, type GpuList, type HourList } from "./sums.ts";

// Which GPUs a lot had in an hour, and which of them the oracles were allowed to count.

/** The events after a lot's registration that decide whether its readings count. */
export const STANDING_NAMES = [
  "DevicesSwapped",
  "Attested",
  "AttestationVoided",
  "DuplicateProven",
  "Unfrozen",
] as const;

/** A lot's level 1, from one of these events to the next. */
export interface Standing {
  readonly fromAt: bigint;
  readonly attestedUntilAt: bigint;
  readonly kept: KeptRoot | undefined;
  readonly isFrozen: boolean;
}

export interface LotHistory {
  readonly roots: readonly RootRow[];
  readonly standings: readonly Standing[];
}

/** Replays a lot's events by the oracles' own rules. */
export function traceStandings({ lotId, identityRoot }: RootRow, events: readonly RegistryEvent[]): Standing[] {
  const lots: Facts["lots"] = new Map();
  const unused = { siteId: 0n, gpuCount: 0n, tdpW: 0n, isRetired: false, retiredAt: undefined };
  lots.set(lotId, { ...unused, identityRoot, attestations: [], isFrozen: false });
  const facts: Facts = { sites: new Map(), nodes: new Map(), firstNodes: new Map(), lots };
  return events.map((event) => {
    apply(facts, event);
    const { attestations, kept, isFrozen } = lots.get(lotId)!;
    return { fromAt: event.time, attestedUntilAt: attestations.at(-1)?.untilAt ?? 0n, kept, isFrozen };
  });
}

const NO_GPUS: GpuList = new Map();

/** Returns the function that finds an hour's list, for ascending hours. It finds none once the lot is retired. */
export function openLists({ roots, standings }: LotHistory, readList: (root: Hex) => Promise<GpuList | undefined>) {
  let seenCount = 0;
  let published: { root: Hex; list: GpuList } | undefined;
  let attested: { root: Hex; list: GpuList | undefined } | undefined;

  return async (epoch: bigint): Promise<HourList | undefined> => {
    const root = findRoot(roots, epoch);
    if (root === undefined) return undefined;
    const count = roots.lastIndexOf(root) + 1;
    for (const { identityRoot } of roots.slice(seenCount, count).reverse()) {
      const list = await readList(identityRoot);
      if (list === undefined) continue;
      published = { root: identityRoot, list };
      break;
    }
    seenCount = count;
    const hour = { listedAt: Number(root.fromAt), list: published?.list };
    if (published?.root !== root.identityRoot) return { ...hour, standIn: published?.root };

    const endAt = epochEndAt(epoch);
    const { attestedUntilAt = 0n, kept, isFrozen = false } = standings.findLast(({ fromAt }) => fromAt <= endAt) ?? {};
    // No attestation would let a frozen lot report, so it waits for none.
    if (isFrozen || endAt < attestedUntilAt) return hour;
    if (kept === undefined || kept.untilAt <= endAt) return { ...hour, attested: NO_GPUS };
    if (attested?.root !== kept.identityRoot)
      attested = { root: kept.identityRoot, list: await readList(kept.identityRoot) };
    return attested.list === undefined ? { ...hour, standIn: published.root } : { ...hour, attested: attested.list };
  };
}
