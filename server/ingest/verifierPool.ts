import { Worker } from "node:worker_threads";

import { SMALL_NURSERY } from "../base/apart.ts";
import { Failure, messageOf } from "../base/failure.ts";
import type { Roster } from "../chain/roster.ts";
import type { Hex } from "../protocol/bytes.ts";
import { Refusal, type RefusalFacts } from "../protocol/refusal.ts";
import type { BatchForm } from "./sinks.ts";
import { openTimeShares, type Sender } from "./timeShares.ts";
import { textsOf } from "./batch.ts";
import { SEALED_FORM } from "../protocol/telemetry/packed.ts";
import type { Window } from "../protocol/telemetry/rules.ts";
import { ReadingVerifier } from "./verifyReading.ts";

/** A batch to be verified. */
export interface BatchJob {
  readonly jobId: number;
  readonly rosterId: number;
  readonly bytes: Uint8Array;
  readonly form: BatchForm;
  readonly domain: Hex;
  readonly window: Window;
  readonly nowAt: bigint;
  readonly isSealingAllowed?: boolean;
  readonly failureCount: number;
  readonly trustedNodes: Int32Array;
  readonly sender?: Sender;
}

/** Sends a roster to a thread. */
export interface RosterMessage {
  readonly rosterId: number;
  readonly roster: Roster;
  readonly keptCount: number;
}

/** The result of a batch, in a few arrays that are cheap to pass between threads; or the refusal of the whole batch. */
export interface BatchAnswer {
  readonly jobId: number;
  readonly whole: RefusedText | null;
  /** For each reading, its node's index in the roster, or −1 if the reading was refused. */
  readonly nodes: Int32Array;
  /** The readings that passed: their packed bytes one after the other, the end of each, their hashes and signatures. */
  readonly bodies: Uint8Array;
  readonly bodyEnds: Uint32Array;
  readonly hashes: Uint8Array;
  readonly signatures: Uint8Array;
  readonly refused: ReadonlyMap<number, RefusedText>;
  /** The number of signatures that failed verification. */
  readonly failedCount: number;
  /** The nodes that these signatures claimed to be from. */
  readonly falseNodes: ReadonlySet<number>;
}

/** A refusal in the form in which it passes between threads. */
export interface RefusedText {
  readonly code: string;
  readonly facts: RefusalFacts;
}

function attempt<T>(work: () => T): T | RefusedText {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    return { code: error.code, facts: error.facts };
  }
}

/** Checks all readings of a batch, one in each step. */
export function* verifyInSteps(verifier: ReadingVerifier, roster: Roster, job: BatchJob): Generator<void, BatchAnswer> {
  const { jobId, domain, window, nowAt, failureCount, bytes, isSealingAllowed = false } = job;
  const failed = { count: 0 };
  const falseNodes = new Set<number>();
  const allowance = { failureCount, failed, falseNodes, trustedNodes: new Set(job.trustedNodes) };
  const texts = attempt(() => textsOf(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length), job.form));
  if (!Array.isArray(texts)) return { ...roomFor(0, 0), jobId, whole: texts, failedCount: 0, falseNodes };
  const context = { roster, domain, window, nowAt, isSealingAllowed, isAlone: texts.length === 1 };
  // A packed reading is never longer than what was sent. Each is copied at once, so that its objects are soon garbage.
  const room = roomFor(texts.length, bytes.length);
  let [passed, end] = [0, 0];
  for (const [place, text] of texts.entries()) {
    if (place > 0) yield;
    const verdict = attempt(() => {
      if (text instanceof Refusal) throw text;
      return verifier.verify(text, context, allowance);
    });
    if ("code" in verdict) {
      room.refused.set(place, verdict);
      continue;
    }
    room.nodes[place] = verdict.node;
    room.bodies.set(verdict.body, end);
    room.hashes.set(verdict.readingHash, 32 * passed);
    room.signatures.set(verdict.signature, 64 * passed);
    room.bodyEnds[passed++] = end += verdict.body.length;
  }
  return {
    ...room,
    bodies: room.bodies.subarray(0, end),
    bodyEnds: room.bodyEnds.subarray(0, passed),
    hashes: room.hashes.subarray(0, 32 * passed),
    signatures: room.signatures.subarray(0, 64 * passed),
    jobId,
    whole: null,
    failedCount: failed.count,
    falseNodes,
  };
}

function roomFor(count: number, byteCount: number) {
  return {
    nodes: new Int32Array(count).fill(-1),
    bodies: new Uint8Array(byteCount),
    bodyEnds: new Uint32Array(count),
    hashes: new Uint8Array(32 * count),
    signatures: new Uint8Array(64 * count),
    refused: new Map<number, RefusedText>(),
  };
}

/** The buffers of an answer that are handed to the other thread instead of copied. */
export function transferOf({ nodes, bodies, bodyEnds, hashes, signatures }: BatchAnswer): ArrayBuffer[] {
  return [nodes, bodies, bodyEnds, hashes, signatures].map(({ buffer }) => buffer as ArrayBuffer);
}

/** Threads that verify readings, shared by all oracles of a program. */
export interface VerifierPool {
  /** Sends a roster to every thread and returns its id. Only the newest `KEPT_ROSTERS` are kept. */
  use(roster: Roster): number;
  verify(job: Omit<BatchJob, "jobId">): Promise<BatchAnswer>;
  stop(): Promise<void>;
}

const KEPT_ROSTERS = 8;
/** The memory limit of a thread. If it needs more, it got a batch that should not have been accepted. */
const THREAD_HEAP_MB = 512;

/** The size of a usual host's reading as JSON. */
const LIGHT_BYTES = 4_096;

interface Thread {
  readonly worker: Worker;
  readonly jobs: Map<number, { resolve: (answer: BatchAnswer) => void; reject: (error: Error) => void }>;
}

/** Whether a job is too small to be worth the way to a thread and back. A sealed reading takes ten times as long. */
function isLight({ bytes, form }: Pick<BatchJob, "bytes" | "form">): boolean {
  if (bytes.length > LIGHT_BYTES) return false;
  return form === "packed" ? bytes[0] !== SEALED_FORM : !Buffer.from(bytes).includes('"seal"');
}

/**
 * Starts up to this many threads, each when the others are busy, because one takes 40 MiB. Light jobs are checked on the
 * caller's thread, and with 0 all are.
 */
export function openVerifierPool(threadCount: number): VerifierPool {
  const rosters = new Map<number, Roster>();
  const own = new Map<number, ReadingVerifier>();
  let lastId = 0;
  let isStopping = false;
  const threads = new Set<Thread>();
  const inTurns = openTimeShares();

  function startThread(): Thread {
    const thread: Thread = { worker: newWorker(), jobs: new Map() };
    watch(thread);
    threads.add(thread);
    return thread;
  }

  function newWorker(): Worker {
    const worker = new Worker(new URL("verifierThread.ts", import.meta.url), {
      execArgv: [],
      resourceLimits: { ...SMALL_NURSERY, maxOldGenerationSizeMb: THREAD_HEAP_MB },
    });
    worker.unref();
    for (const [rosterId, roster] of rosters) worker.postMessage({ rosterId, roster, keptCount: KEPT_ROSTERS });
    return worker;
  }

  function watch(thread: Thread): void {
    let reason: Error | undefined;
    thread.worker.on("message", (answer: BatchAnswer) => {
      thread.jobs.get(answer.jobId)?.resolve(answer);
      thread.jobs.delete(answer.jobId);
    });
    thread.worker.on("error", (error) => (reason = error instanceof Error ? error : new Error(String(error))));
    thread.worker.on("exit", () => {
      const failure = new Failure(
        "Ingest_ThreadLost",
        `a thread that verifies readings ended and is started again: ${messageOf(reason ?? "no error was reported")}; if this repeats, check the machine's memory`,
      );
      for (const { reject } of thread.jobs.values()) reject(failure);
      threads.delete(thread);
    });
  }

  return {
    use(roster) {
      const rosterId = ++lastId;
      rosters.set(rosterId, roster);
      for (const past of [...rosters.keys()].slice(0, -KEPT_ROSTERS)) {
        rosters.delete(past);
        own.delete(past);
      }
      for (const { worker } of threads) worker.postMessage({ rosterId, roster, keptCount: KEPT_ROSTERS });
      return rosterId;
    },
    verify(job) {
      const jobId = ++lastId;
      const roster = rosters.get(job.rosterId);
      if (roster !== undefined && (threadCount === 0 || isStopping || isLight(job))) {
        const verifier = own.get(job.rosterId) ?? new ReadingVerifier(roster);
        own.set(job.rosterId, verifier);
        return inTurns(verifyInSteps(verifier, roster, { jobId, ...job }), job.sender);
      }
      const [idlest] = [...threads].sort((a, b) => a.jobs.size - b.jobs.size);
      const isEnough = idlest !== undefined && (idlest.jobs.size === 0 || threads.size >= threadCount);
      const thread = isEnough ? idlest : startThread();
      return new Promise((resolve, reject) => {
        thread.jobs.set(jobId, { resolve, reject });
        const bytes = new Uint8Array(job.bytes); // a copy, because sending a view would send its whole buffer
        thread.worker.postMessage({ ...job, bytes, jobId }, [bytes.buffer]);
      });
    },
    async stop() {
      isStopping = true;
      await Promise.all([...threads].map(({ worker }) => worker.terminate()));
    },
  };
}
