import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";

import { Failure, messageOf } from "../base/failure.ts";
import { outboundUrl } from "../base/outbound.ts";
import type { SignedReadingJson } from "../protocol/telemetry/reading.ts";
import { sendDelayMs } from "../base/hourPace.ts";
import { post, sealingRefusal, skewNow, timingNow, type Verdict } from "./delivery.ts";
import { replaceFileSync } from "../base/disk.ts";
import type { Spool } from "./spool.ts";

export interface SenderOptions {
  readonly spool: Spool;
  /** The folder for the progress of each oracle, and for readings that an oracle rejected. */
  readonly folder: string;
  /** The oracles' addresses. */
  readonly oracles: readonly string[];
  readonly isPrivateAllowed: boolean;
  /** The node whose turn a new reading waits for, within the spread that an oracle asks for. A gateway has none. */
  readonly nodeId?: bigint;
  /**
   * Whether hosts seal now. Sealed readings then wait for an oracle that takes none. Otherwise they are set aside, so
   * that the open ones behind them get through.
   */
  readonly isSealing?: boolean;
  /** The most readings in one message. */
  readonly batchCount: number;
  readonly timeoutMs: number;
  readonly nowMs: () => number;
  /** The waits after failures: the first one, and the longest, up to which they double. */
  readonly backoffMs: readonly [number, number];
  /** Called after every message, and for every reading that an oracle rejected. */
  readonly onEvent?: (event: SenderEvent) => void;
}

export type SenderEvent =
  | { readonly kind: "delivered"; readonly oracle: string; readonly count: number }
  | { readonly kind: "failed"; readonly oracle: string; readonly reason: string; readonly waitMs: number }
  | { readonly kind: "rejected"; readonly oracle: string; readonly code: string; readonly reading: SignedReadingJson };

/** The state of the deliveries to one oracle. */
export interface OracleStatus {
  readonly oracle: string;
  readonly unsentCount: number;
  /** Whether the last message was answered; undefined before the first. */
  readonly isUp: boolean | undefined;
  /**
   * The oracle's clock minus ours at its last answer. It is exact to a second, because the Date header has whole
   * seconds.
   */
  readonly skewSec: number | undefined;
}

/** Sends the readings of a spool to every oracle: oldest first, at least once, each oracle at its own pace. */
export interface Sender {
  /** Resolves when every oracle has returned its time or failed to answer. */
  readonly ready: Promise<void>;
  /** Must be called when there may be new readings. */
  wake(): void;
  status(): Promise<OracleStatus[]>;
  /** Asks every oracle for its time now: its clock minus ours in seconds, or undefined if it does not answer. */
  askSkews(): Promise<(number | undefined)[]>;
  /** The number of readings that an oracle refused permanently. Each is in a file. */
  rejectedCount(): number;
  stop(): Promise<void>;
}

/** The position of the first reading that an oracle has not answered for. */
interface Cursor {
  readonly closeIndex: number;
  readonly lineIndex: number;
}

interface Placed extends Cursor {
  readonly signed: SignedReadingJson;
}

export function startSender(options: SenderOptions): Sender {
  const { spool, folder } = options;
  const rejectedFolder = join(folder, "rejected");
  for (const place of [folder, rejectedFolder]) mkdirSync(place, { recursive: true, mode: 0o700 });
  const lanes = options.oracles.map((text) => startLane(text, options, rejectedFolder, () => sweep()));

  /** Deletes the readings that every oracle has answered for. */
  function sweep(): void {
    if (lanes.length === 0) return;
    const done = Math.min(...lanes.map((lane) => lane.cursor().closeIndex));
    for (const closeIndex of spool.closes()) if (closeIndex < done) spool.remove(closeIndex);
  }

  return {
    ready: Promise.all(lanes.map((lane) => lane.ready)).then(() => undefined),
    wake: () => lanes.forEach((lane) => lane.wake()),
    status: () => Promise.all(lanes.map((lane) => lane.status())),
    askSkews: () => Promise.all(lanes.map((lane) => lane.askSkew())),
    rejectedCount: () => readdirSync(rejectedFolder).filter((name) => name.endsWith(".json")).length,
    async stop() {
      await Promise.all(lanes.map((lane) => lane.stop()));
    },
  };
}

function startLane(text: string, options: SenderOptions, rejectedFolder: string, onMoved: () => void) {
  const { spool, backoffMs, onEvent } = options;
  const url = outboundUrl(text.endsWith("/") ? text : `${text}/`, "an oracle's address");
  const oracle = `${url.origin}${url.pathname.replace(/\/$/, "")}`;
  const id = createHash("sha256").update(oracle).digest("hex").slice(0, 16);
  const cursorFile = join(options.folder, `cursor-${id}.json`);
  let cursor = readCursor(cursorFile);
  if (cursor.closeIndex > spool.closeIndex + 1) {
    const message = `${cursorFile} names readings that the agent's folder does not have: the file belongs to another agent, or readings were lost; restore the whole folder, or delete this file to send all readings again`;
    throw new Failure("Spool_Damaged", message);
  }
  let isStopping = false;
  let isUp: boolean | undefined;
  let skewSec: number | undefined;
  let spreadSec: number | undefined;
  let failureCount = 0;
  let batchCount = options.batchCount;
  let isBatchServed = true;
  let takesPacked = false;
  let ring: () => void = () => undefined;
  let isRung = true;

  const pause = async (ms: number) => {
    if (isStopping || (isRung && ms === Infinity)) return;
    await new Promise<void>((resolve) => {
      const timer = ms === Infinity ? undefined : setTimeout(resolve, ms);
      ring = () => {
        if (ms !== Infinity && !isStopping) return; // a new reading does not shorten the wait after a failure
        clearTimeout(timer);
        resolve();
      };
    });
    ring = () => undefined;
  };

  const moveTo = (next: Cursor) => {
    replaceFileSync(cursorFile, `${JSON.stringify({ oracle, ...next })}\n`);
    cursor = next;
  };

  const setAside = ({ closeIndex, lineIndex, signed }: Placed, { code, detail }: Verdict & { kind: "rejected" }) => {
    const file = join(rejectedFolder, `${closeIndex}-${lineIndex}-${id}.json`);
    replaceFileSync(file, `${JSON.stringify({ oracle, code, detail, ...signed })}\n`);
    onEvent?.({ kind: "rejected", oracle, code, reading: signed });
  };

  const fail = async (reason: string, retryAfterMs: number | undefined) => {
    isUp = false;
    const longest = Math.min(backoffMs[1], backoffMs[0] * 2 ** Math.min(failureCount++, 20));
    // A random part keeps a thousand agents from coming back at the same time. The wait is never shorter than the
    // oracle asks.
    const waitMs = Math.round(Math.max(retryAfterMs ?? 0, longest * (0.5 + Math.random() / 2)));
    onEvent?.({ kind: "failed", oracle, reason, waitMs });
    await pause(waitMs);
  };

  const sendBatch = async (batch: readonly Placed[]) => {
    const readings = batch.map(({ signed }) => signed);
    const { timeoutMs, isPrivateAllowed } = options;
    const answer = await post(url, isBatchServed ? readings : readings.slice(0, 1), {
      timeoutMs,
      isPrivateAllowed,
      isBatch: isBatchServed,
      takesPacked,
      nowMs: options.nowMs(),
    });
    takesPacked = answer.takesPacked === true;
    if (answer.skewSec !== undefined) skewSec = answer.skewSec;
    spreadSec = answer.spreadSec ?? spreadSec;
    if (answer.kind === "noBatch") isBatchServed = false;
    else if (answer.kind === "tooLarge") batchCount = Math.max(1, Math.floor(readings.length / 2));
    else if (answer.kind === "failed") await fail(answer.reason, answer.retryAfterMs);
    else await settle(batch, answer.verdicts);
  };

  /** Sends what an oracle may get of a batch. It is asked each time, because its version can change. */
  const offer = async (batch: readonly Placed[]) => {
    const sealedIndex = batch.findIndex(({ signed }) => signed.reading.seal !== undefined);
    const refusal = sealedIndex < 0 ? undefined : await sealingRefusal(url, options);
    if (refusal === undefined) await sendBatch(batch);
    else if (sealedIndex > 0) await sendBatch(batch.slice(0, sealedIndex));
    else if (options.isSealing === true) await fail(refusal, undefined);
    else await settle(batch, [{ kind: "rejected", code: "Agent_CannotSeal", detail: refusal }]);
  };

  const settle = async (batch: readonly Placed[], verdicts: readonly Verdict[]) => {
    let next: Cursor = cursor;
    let deliveredCount = 0;
    let later: (Verdict & { kind: "later" }) | undefined;
    for (const [i, verdict] of verdicts.entries()) {
      const placed = batch[i]!;
      if (verdict.kind === "later") {
        later = verdict;
        break; // oldest first: the readings after it are sent again with it, and are known by then
      }
      if (verdict.kind === "rejected") setAside(placed, verdict);
      else deliveredCount++;
      next = { closeIndex: placed.closeIndex, lineIndex: placed.lineIndex + 1 };
    }
    if (next !== cursor) moveTo(next);
    if (deliveredCount > 0) onEvent?.({ kind: "delivered", oracle, count: deliveredCount });
    if (later !== undefined) {
      await fail(later.reason, later.retryAfterMs);
      return;
    }
    isUp = true;
    failureCount = 0;
  };

  const ready = timingNow(url, options).then((asked) => {
    skewSec ??= asked.skewSec;
    spreadSec ??= asked.spreadSec;
  });

  const run = async () => {
    while (!isStopping) {
      isRung = false;
      try {
        const { batch, lastClose } = await nextBatch(spool, cursor, isBatchServed ? batchCount : 1);
        if (batch.length > 0) await offer(batch);
        else {
          if (lastClose >= cursor.closeIndex) moveTo({ closeIndex: lastClose + 1, lineIndex: 0 });
          onMoved();
          await pause(Infinity);
          const delayMs = sendDelayMs(options.nodeId ?? 0n, spreadSec ?? 0);
          if (delayMs > 0) await pause(delayMs);
        }
      } catch (error) {
        await fail(messageOf(error), undefined);
      }
    }
  };
  const running = run();

  return {
    ready,
    async askSkew() {
      const asked = await skewNow(url, options);
      skewSec = asked ?? skewSec;
      return asked;
    },
    cursor: () => cursor,
    wake() {
      isRung = true;
      ring();
    },
    async status(): Promise<OracleStatus> {
      return { oracle, unsentCount: await countFrom(spool, cursor), isUp, skewSec };
    },
    async stop() {
      isStopping = true;
      ring();
      await running;
    },
  };
}

/** The readings from a position on, at most `count`. If there are none, the oracle has everything up to `lastClose`. */
async function nextBatch(spool: Spool, from: Cursor, count: number): Promise<{ batch: Placed[]; lastClose: number }> {
  const batch: Placed[] = [];
  const closes = spool.closes();
  for (const closeIndex of closes) {
    if (closeIndex < from.closeIndex) continue;
    let lineIndex = 0;
    for await (const signed of spool.read(closeIndex)) {
      const isBefore = closeIndex === from.closeIndex && lineIndex < from.lineIndex;
      if (!isBefore) batch.push({ closeIndex, lineIndex, signed });
      if (batch.length === count) return { batch, lastClose: closeIndex };
      lineIndex++;
    }
  }
  return { batch, lastClose: closes.at(-1) ?? -1 };
}

async function countFrom(spool: Spool, from: Cursor): Promise<number> {
  let count = 0;
  for (const closeIndex of spool.closes()) {
    if (closeIndex < from.closeIndex) continue;
    const past = closeIndex === from.closeIndex ? from.lineIndex : 0;
    count += Math.max(0, (await spool.count(closeIndex)) - past);
  }
  return count;
}

function readCursor(file: string): Cursor {
  if (!existsSync(file)) return { closeIndex: 0, lineIndex: 0 };
  try {
    const { closeIndex, lineIndex } = JSON.parse(readFileSync(file, "utf8")) as Cursor;
    if (![closeIndex, lineIndex].every((one) => Number.isSafeInteger(one) && one >= 0))
      throw new Error("it has no valid position");
    return { closeIndex, lineIndex };
  } catch (error) {
    throw new Failure(
      "Spool_Damaged",
      `cannot read ${file}: ${messageOf(error)}; delete it to send all readings again`,
      { cause: error },
    );
  }
}
