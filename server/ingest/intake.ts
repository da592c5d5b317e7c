import { RetryLater } from "../base/retryLater.ts";
import { messageOf } from "../base/failure.ts";
import { spreadSecOf } from "../base/hourPace.ts";
import { waitingLotIds, type Directory, type Registry } from "../chain/registry.ts";
import { headBlock } from "../chain/events.ts";
import { rosterOf } from "../chain/roster.ts";
import type { Store } from "../store/store.ts";
import type { Hex } from "../protocol/bytes.ts";
import { Refusal } from "../protocol/refusal.ts";
import { epochEndAt, epochOf, epochStartAt } from "../protocol/units.ts";
import type { ReadingSink, Taken } from "./sinks.ts";
import { BUDGET_LIMITS } from "./budget.ts";
import { QUEUE_LIMITS, startIngest, type Ingest } from "./ingest.ts";
import type { Window } from "../protocol/telemetry/rules.ts";
import { openVerifierPool } from "./verifierPool.ts";

export interface IntakeOptions extends Pick<ReadingSink, "sealingObstacle"> {
  readonly store: Store;
  readonly registry: Registry;
  /** The oracles of this process, each of which gets every reading: one, or all if they all run here. */
  readonly oracleIds: readonly number[];
  readonly domain: Hex;
  readonly window: Window;
  /** The clock, unix seconds; asked for each batch and each commit. */
  readonly now: () => bigint | Promise<bigint>;
  /** The time of the newest block that `registry` knows of, if the database can be ahead of it. */
  readonly followedAt?: () => bigint;
  /** How long the oracles wait for an hour's readings; by default not at all. */
  readonly graceSec?: number;
  readonly threadCount: number;
  readonly readingsPerMinute: number;
  readonly nodeBurstCount?: number | undefined;
  readonly waitingBytes: number;
  readonly log: (line: string) => void;
}

export interface Intake extends ReadingSink {
  stop(): Promise<void>;
}

/** Accepts batches of readings. They are checked against the registry as it was at the end of the last full hour. */
export function openIntake(options: IntakeOptions): Intake {
  const { store, registry, domain, window, log, waitingBytes, sealingObstacle } = options;
  const isSealingAllowed = () => sealingObstacle?.() === null;
  const now = () => nowAt;
  const verifiers = openVerifierPool(options.threadCount);
  let nowAt = 0n;
  let heldBytes = 0; // of batches that wait for the registry
  let known: Directory | undefined;
  let knownWaiting: ReadonlySet<bigint> | undefined;
  let ingests: readonly Ingest[] = [];

  const refresh = async (): Promise<void> => {
    nowAt = await options.now();
    const endAt = epochStartAt(epochOf(nowAt + window.skewSec));
    const directory = await registry.at(endAt);
    // A place becomes free without an event, 32 days after a retirement.
    const waiting = waitingLotIds(directory, endAt);
    if (directory === known && waiting === knownWaiting) return;
    const roster = rosterOf(directory, waiting);
    if (known !== undefined) for (const ingest of ingests) ingest.useRoster(roster);
    else {
      const { readingsPerMinute, nodeBurstCount = BUDGET_LIMITS.nodeBurstCount } = options;
      const budget = { ...BUDGET_LIMITS, readingsPerMinute, nodeBurstCount };
      const queue = { ...QUEUE_LIMITS, waitingBytes };
      ingests = options.oracleIds.map((oracleId) =>
        startIngest({
          oracleId,
          store,
          roster,
          domain,
          verifiers,
          window,
          now,
          storedAt: options.now,
          budget,
          queue,
          log,
          isSealingAllowed,
        }),
      );
    }
    [known, knownWaiting] = [directory, waiting];
  };

  /**
   * A reading may be refused only because this oracle does not know the newest registry or identities yet. The refusal
   * is then replaced by `Ingest_Behind`, so that the sender tries again.
   */
  const soften = async (all: Taken[], knownAt: bigint | undefined): Promise<Taken[]> => {
    if (!all.some(isOfRegistry)) return all;
    const followedAt = knownAt ?? (await headBlock(store.db))?.time ?? 0n;
    const isLacking = [...(known?.lots.values() ?? [])].some(
      ({ attestedAt, isRetired, devices }) => attestedAt !== undefined && !isRetired && devices.length === 0,
    );
    return all.map((taken) => {
      if (!isOfRegistry(taken)) return taken;
      const { nodeId, epoch } = taken.refusal.facts as { nodeId: bigint; epoch: bigint };
      const endAt = epochEndAt(epoch);
      const isOpen = nowAt <= endAt + window.maxDelaySec + window.skewSec;
      const needsIdentities = isLacking && taken.refusal.code !== "Reading_LotWaits";
      if (!isOpen || (followedAt >= endAt && !needsIdentities)) return taken;
      const facts = { nodeId, epoch, followedAt, refusedAs: taken.refusal.code };
      return { outcome: "refused", refusal: new Refusal("Ingest_Behind", facts) };
    });
  };

  return {
    sealingObstacle,
    spreadSec: () => known && spreadSecOf(known.nodes.size, options.graceSec ?? 0),
    trustedCount: (from) => ingests[0]?.trustedCount(from) ?? 0,
    admit(from, byteCount) {
      for (const ingest of ingests) ingest.admit(from, byteCount);
    },
    async take(bytes, form, from) {
      const knownAt = options.followedAt?.();
      if (heldBytes > waitingBytes)
        throw new RetryLater("Ingest_Full", "the server is reading the registry; try again later", false, 1000);
      heldBytes += bytes.length;
      try {
        await refresh().finally(() => (heldBytes -= bytes.length));
      } catch (error) {
        log(`cannot read the registry from the database: ${messageOf(error)}`);
        throw new RetryLater("Ingest_NoDatabase", "the database is not available; try again later", false, 1000);
      }
      const [first = [], ...others] = await Promise.all(ingests.map((ingest) => ingest.take(bytes, form, from)));
      return await soften(
        first.map((taken, place) => others.reduce((worst, other) => heavier(worst, other[place]), taken)),
        knownAt,
      );
    },
    stop: () => verifiers.stop(),
  };
}

/** Refusals that depend on the registry and the published identities. */
const OF_REGISTRY = new Set(["Reading_UnknownNode", "Reading_WrongLot", "Reading_WrongDevice", "Reading_LotWaits"]);

function isOfRegistry(taken: Taken): taken is Taken & { outcome: "refused" } {
  return taken.outcome === "refused" && OF_REGISTRY.has(taken.refusal.code);
}

const WEIGHT = { duplicate: 0, inserted: 1, equivocation: 2, refused: 3 } as const;

/**
 * The outcome that is returned if oracles differ: a refusal before an equivocation, a new reading before a known one.
 */
function heavier(one: Taken, other: Taken | undefined): Taken {
  return other !== undefined && WEIGHT[other.outcome] > WEIGHT[one.outcome] ? other : one;
}
