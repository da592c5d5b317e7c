import { setTimeout as sleep } from "node:timers/promises";

import { RetryLater } from "../base/retryLater.ts";
import { messageOf } from "../base/failure.ts";
import { insertPacked, type Outcome, type UndatedRow } from "../store/queries.ts";
import type { Roster } from "../chain/roster.ts";
import type { Store } from "../store/store.ts";
import { hexOf, type Hex } from "../protocol/bytes.ts";
import { packedHead } from "../protocol/telemetry/packed.ts";
import type { SignedReadingJson } from "../protocol/telemetry/reading.ts";
import { Refusal } from "../protocol/refusal.ts";
import type { BatchForm, Taken } from "./sinks.ts";
import { BUDGET_LIMITS, Budget, type BudgetLimits } from "./budget.ts";
import { openGathering } from "./gathering.ts";
import { openChains, type Chains } from "./readingChains.ts";
import { openTimeShares } from "./timeShares.ts";
import type { Window } from "../protocol/telemetry/rules.ts";
import type { BatchAnswer, VerifierPool } from "./verifierPool.ts";

export interface IngestOptions {
  readonly oracleId: number;
  readonly store: Store;
  /** Who may report what, according to the registry. */
  readonly roster: Roster;
  readonly domain: Hex;
  readonly verifiers: VerifierPool;
  readonly window: Window;
  /** The oracle's clock, unix seconds. */
  readonly now: () => bigint;
  /** The clock, read anew. A reading that is stored after the cut-off must not count as held at it. */
  readonly storedAt?: () => bigint | Promise<bigint>;
  readonly isSealingAllowed?: () => boolean;
  readonly budget?: BudgetLimits;
  /** The monotonic clock that refills the budget and ends the pause after a database failure. */
  readonly clockMs?: () => number;
  readonly queue?: QueueLimits;
  readonly log?: (line: string) => void;
}

/** Limits on waiting batches. Beyond them a sender is asked to try again later, before its batch is read. */
export interface QueueLimits {
  readonly waitingBytes: number;
  readonly batchesPerAddress: number;
}

/** Accepts signed readings: checks them, compares each with the node's previous one, and stores them. */
export interface Ingest {
  /**
   * Throws `RetryLater` if a batch of this size from this address would not be accepted now. Call it before reading the
   * batch.
   */
  admit(from: string, byteCount: number): void;
  /**
   * Accepts a batch. A refused reading does not affect the others. Throws `RetryLater` if the batch may not have been
   * stored: the sender must then send it again.
   */
  take(bytes: Uint8Array, form: BatchForm, from: string): Promise<Taken[]>;
  /** The same for readings that are already parsed. */
  takeReadings(readings: readonly SignedReadingJson[], from: string): Promise<Taken[]>;
  /** Checks readings against another state of the registry from now on. */
  useRoster(roster: Roster): void;
  /** The number of nodes whose last new reading came from this address. */
  trustedCount(from: string): number;
  /** Figures for the metrics. */
  figures(): { waitingBytes: number; takenCount: number; refusedCount: number; failedSignatureCount: number };
}

export const QUEUE_LIMITS: QueueLimits = { waitingBytes: 64 * 1024 * 1024, batchesPerAddress: 64 };
/** Waiting batches are stored together, up to this many rows in one transaction. */
const GROUP_COUNT = 4_000;
/** A single reading waits this long for the others that are being verified, so that they share its commit. */
const COMMIT_DELAY_MS = 10;
/** An address may have one more batch under way for this many nodes behind it. */
const NODES_PER_BATCH = 4;
/** A full queue still admits an address that holds at most this part of an equal share. */
const MODEST_PART = 1 / 4;
/** A signed reading has at least its signature and the hash of the previous one. */
const MIN_READING_BYTES = 96;
const RETRY_MS = 1_000;
const LONGEST_RETRY_MS = 15_000;

interface Waiting {
  readonly rows: UndatedRow[];
  readonly resolve: (outcomes: Outcome[]) => void;
  readonly reject: (error: Error) => void;
}

export function startIngest(options: IngestOptions): Ingest {
  const { oracleId, store, verifiers, now, clockMs = () => performance.now(), log = () => {} } = options;
  const limits = options.queue ?? QUEUE_LIMITS;
  const budget = new Budget(options.budget ?? BUDGET_LIMITS, clockMs());
  const chains: Chains = openChains(store, oracleId);
  const gather = openGathering();
  const inTurns = openTimeShares();
  const inFlight = new Map<string, { count: number; bytes: number }>();
  const figures = { waitingBytes: 0, takenCount: 0, refusedCount: 0, failedSignatureCount: 0 };
  let rosterId = verifiers.use(options.roster);
  let { nodeIds } = options.roster;

  // Waiting batches are stored with one commit. While the database does not answer, no readings are accepted, and the
  // pauses between attempts grow.
  const waiting: Waiting[] = [];
  let openCount = 0;
  let isWriting = false;
  let downUntilMs = 0;
  let downCount = 0;

  const write = async (): Promise<void> => {
    if (isWriting) return;
    isWriting = true;
    if (openCount > 1 && waiting[0]?.rows.length === 1) await sleep(COMMIT_DELAY_MS);
    while (waiting.length > 0) {
      let count = 0;
      const group: Waiting[] = [];
      while (waiting.length > 0 && (count === 0 || count + waiting[0]!.rows.length <= GROUP_COUNT)) {
        const next = waiting.shift()!;
        count += next.rows.length;
        group.push(next);
      }
      try {
        const receivedAt = await (options.storedAt ?? now)();
        const outcomes = await store.transaction((tx) =>
          insertPacked(
            tx,
            oracleId,
            group.flatMap(({ rows }) => rows.map((row) => Object.assign(row, { receivedAt }))),
          ),
        );
        downCount = 0;
        let from = 0;
        for (const { rows, resolve } of group) resolve(outcomes.slice(from, (from += rows.length)));
      } catch (error) {
        log(`cannot store readings, their senders will try again: ${messageOf(error)}`);
        downCount++;
        const retryMs = Math.min(LONGEST_RETRY_MS, RETRY_MS * 2 ** Math.min(downCount - 1, 8));
        downUntilMs = clockMs() + retryMs;
        const failure = new RetryLater(
          "Ingest_NoDatabase",
          "the database is not available; try again later",
          false,
          retryMs,
        );
        // The batches behind this one would fail too. Their senders keep the readings and send them again.
        for (const { reject } of [...group, ...waiting.splice(0)]) reject(failure);
      }
    }
    isWriting = false;
  };

  const durable = (rows: UndatedRow[]): Promise<Outcome[]> =>
    rows.length === 0
      ? Promise.resolve([])
      : new Promise((resolve, reject) => {
          waiting.push({ rows, resolve, reject });
          void write();
        });

  const admit = (from: string, byteCount: number) => {
    const nowMs = clockMs();
    const downMs = downUntilMs - nowMs;
    if (downMs > 0)
      throw new RetryLater("Ingest_NoDatabase", "the database is not available; try again later", false, downMs);
    const waitMs = budget.waitMs(from, nowMs);
    if (waitMs > 0)
      throw new RetryLater(
        "Ingest_TooMany",
        "this address sent too many readings, or too many invalid ones; try again later",
        true,
        waitMs,
      );
    const own = inFlight.get(from);
    const batchCount = limits.batchesPerAddress + Math.floor(budget.trustedCount(from) / NODES_PER_BATCH);
    if ((own?.count ?? 0) >= batchCount)
      throw new RetryLater(
        "Ingest_TooManyAtOnce",
        `more than ${batchCount} batches from this address at the same time; wait for an answer first`,
        true,
        1000,
      );
    const isModest = (own?.bytes ?? 0) + byteCount <= (MODEST_PART * limits.waitingBytes) / inFlight.size;
    if (!isModest && figures.waitingBytes + byteCount > limits.waitingBytes)
      throw new RetryLater(
        "Ingest_Full",
        "the server is processing as many readings as it can hold; try again later",
        false,
        1000,
      );
  };

  const take = async (bytes: Uint8Array, form: BatchForm, from: string): Promise<Taken[]> => {
    admit(from, bytes.length);
    figures.waitingBytes += bytes.length;
    const own = inFlight.get(from) ?? { count: 0, bytes: 0 };
    inFlight.set(from, own);
    openCount++;
    own.count++;
    own.bytes += bytes.length;
    try {
      await chains.warmUp(nodeIds).catch((error: unknown) => {
        throw new RetryLater(
          "Ingest_NoDatabase",
          `the database is not available: ${messageOf(error)}; try again later`,
          false,
          RETRY_MS,
        );
      });
      const nowAt = now();
      await gather(bytes.length, nodeIds.length);
      const lease = budget.lease(from, clockMs(), bytes.length / MIN_READING_BYTES);
      const { domain, window } = options;
      const isSealingAllowed = options.isSealingAllowed?.() === true;
      const sender = { address: from, nodeCount: budget.trustedCount(from) };
      const answer = await verifiers
        .verify({ rosterId, bytes, form, domain, window, nowAt, isSealingAllowed, sender, ...lease })
        .catch((error: unknown) => {
          log(messageOf(error));
          throw new RetryLater(
            "Ingest_ThreadLost",
            "the readings could not be verified because of an internal error; try again later",
            false,
            RETRY_MS,
          );
        });
      const { failedCount, falseNodes } = answer;
      budget.settle(from, { readingCount: answer.nodes.length, failedCount, falseNodes }, clockMs());
      figures.failedSignatureCount += failedCount;
      if (answer.whole !== null) throw new Refusal(answer.whole.code, answer.whole.facts);
      return await keep(answer, from);
    } finally {
      figures.waitingBytes -= bytes.length;
      openCount--;
      own.bytes -= bytes.length;
      if (--own.count === 0) inFlight.delete(from);
    }
  };

  /** Checks a verified batch against each node's budget and last reading, one reading in each step. */
  function* admitRows(answer: BatchAnswer, from: string) {
    const results: Taken[] = new Array<Taken>(answer.nodes.length);
    const rows: UndatedRow[] = [];
    const places: number[] = [];
    const chain = chains.begin();
    const counts = new Map<number, number>();
    let passed = 0;
    for (const [place, node] of answer.nodes.entries()) {
      if (place > 0) yield;
      try {
        const refused = answer.refused.get(place);
        if (refused !== undefined) throw new Refusal(refused.code, refused.facts);
        const row = rowOf(answer, passed++);
        const [earlierCount, nowMs] = [counts.get(node) ?? 0, clockMs()];
        if (!budget.admit(from, node, nowMs, earlierCount))
          throw new Refusal("Reading_TooOften", { nodeId: row.nodeId, epoch: row.epoch });
        counts.set(node, earlierCount + 1);
        // Beyond this batch, only a node's first reading of an hour counts against it. Anyone can repeat a published one.
        budget.charge(node, -1, nowMs);
        chain.check(row);
        rows.push(row);
        places.push(place);
      } catch (error) {
        if (!(error instanceof Refusal)) throw error;
        results[place] = { outcome: "refused", refusal: error };
        figures.refusedCount++;
      }
    }
    return { results, rows, places };
  }

  const keep = async (answer: BatchAnswer, from: string): Promise<Taken[]> => {
    // Every address gets the shortest turn here, because votes need this thread too.
    const { results, rows, places } = await inTurns(admitRows(answer, from), { address: from, nodeCount: 0 });
    const outcomes = await durable(rows);
    outcomes.forEach((outcome, i) => {
      const { nodeId, epoch, readingHash } = rows[i]!;
      results[places[i]!] = { outcome, nodeId, epoch, readingHash: hexOf(readingHash) };
      if (outcome !== "inserted") return;
      budget.charge(answer.nodes[places[i]!]!, 1, clockMs());
      chains.follow(rows[i]!);
      budget.noteNew(from, nodeId);
    });
    figures.takenCount += outcomes.length;
    return results;
  };

  return {
    admit,
    take,
    takeReadings: (readings, from) =>
      take(Buffer.from(readings.map((reading) => JSON.stringify(reading)).join("\n")), "lines", from),
    useRoster(roster) {
      nodeIds = roster.nodeIds;
      rosterId = verifiers.use(roster);
      budget.forgetNodes();
      chains.keepOnly(nodeIds);
    },
    trustedCount: (from) => budget.trustedCount(from),
    figures: () => ({ ...figures }),
  };
}

function rowOf(answer: BatchAnswer, passed: number): UndatedRow {
  const { bodies, bodyEnds, hashes, signatures } = answer;
  const body = bodies.subarray(passed === 0 ? 0 : bodyEnds[passed - 1], bodyEnds[passed]);
  const { nodeId, lotId, epoch, sequenceIndex } = packedHead(body);
  const readingHash = hashes.subarray(32 * passed, 32 * passed + 32);
  const signature = signatures.subarray(64 * passed, 64 * passed + 64);
  return { epoch, nodeId, lotId, sequence: sequenceIndex, readingHash, body, signature };
}
