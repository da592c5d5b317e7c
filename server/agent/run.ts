import { setTimeout as sleep } from "node:timers/promises";
import { mkdirSync } from "node:fs";
import { join } from "node:path";

import { openClosing } from "../base/closing.ts";
import { Failure, messageOf } from "../base/failure.ts";
import { takeLock } from "../base/lock.ts";
import type { Hex } from "../protocol/bytes.ts";
import { Refusal } from "../protocol/refusal.ts";
import { opened } from "../protocol/sealed/seal.ts";
import { parseSent, readingJson } from "../protocol/telemetry/reading.ts";
import { WITHOUT_UP, scrapeLacksUp } from "../protocol/telemetry/ownPods.ts";
import { readUsedSeries, scrapeOf } from "../protocol/telemetry/scrape.ts";
import { MILLI, epochEndAt } from "../protocol/units.ts";
import { watchBoards, type BoardWatch } from "./boardWatch.ts";
import { designPowerOf } from "./check.ts";
import { startEvidence, type EvidenceSettings } from "./evidence.ts";
import { startAgentHost, type AgentHost } from "./host.ts";
import { epochUntil } from "./hours.ts";
import { serveStatus, startMetrics, type AgentMetrics, type Health } from "./metrics.ts";
import type { NodeSettings } from "./node.ts";
import { beginSealing, isSealing, shownJournalBytes } from "./sealing.ts";
import { startSender } from "./sender.ts";
import { isNvidiaSmi, openSource, type ExporterAccess, type Source } from "./source.ts";
import { steadyClock, type SteadyClock } from "./steadyClock.ts";
import { openWall, type WallMeter } from "./wall.ts";
import { watchWall } from "./wallWatch.ts";

export interface AgentSettings {
  readonly node: NodeSettings;
  readonly hostname: string;
  readonly domain: Hex;
  readonly sign: (readingHash: Hex) => Promise<Hex>;
  /** The exporters of this host, or the program nvidia-smi. Their answers together are one scrape. */
  readonly exporters: readonly string[];
  readonly access?: ExporterAccess;
  readonly wall: WallMeter | undefined;
  /** How the GPUs' evidence is collected; undefined if it is not. */
  readonly evidence?: EvidenceSettings | undefined;
  readonly intervalSec: number;
  readonly timeoutMs: number;
  /** An epoch is closed after the first scrape after its end, or at the latest this long after its end. */
  readonly closeDelaySec: number;
  readonly oracles: readonly string[];
  /** Whether oracles may be in a private network. */
  readonly isPrivateAllowed: boolean;
  readonly folder: string;
  readonly maxJournalBytes: number;
  readonly backoffMs: readonly [number, number];
  readonly metrics: { readonly host: string; readonly port: number };
  /** Logs messages for people. */
  readonly log: (line: string) => void;
}

/** The time, and how often it is checked. */
export interface AgentClock {
  nowMs(): number;
  readonly tickMs: number;
}

const SYSTEM_CLOCK: AgentClock = { nowMs: () => Date.now(), tickMs: 250 };
const BATCH_COUNT = 64;
// If the clock went back by more than this, it was wrong before. Scrapes then do not wait until it has caught up.
const LONGEST_STEP_MS = 3_600_000;
// A step of the clock that is this much longer than a scrape can take is a jump.
const JUMP_MS = 120_000;

export interface RunningAgent {
  readonly metricsUrl: string;
  /** Finishes the work under way. Everything is on the disk then. */
  stop(): Promise<void>;
}

/**
 * Runs the agent on a GPU host: it scrapes the exporters, signs a reading for each epoch, and sends it to the oracles.
 */
export async function runAgent(settings: AgentSettings, clock: AgentClock = SYSTEM_CLOCK): Promise<RunningAgent> {
  const { folder, log } = settings;
  const sources = settings.exporters.map((place) => openSource(place, settings.timeoutMs, settings.access));
  const closing = openClosing();
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    closing.add(lock(folder));
    const { node, hostname, domain, sign, maxJournalBytes, isPrivateAllowed, timeoutMs, backoffMs } = settings;
    const nodes = [{ ...node, hostname, sign }];
    const host = startAgentHost({ folder, domain, nodes, maxJournalBytes, log });
    closing.add(() => host.close());
    await beginSealing({ ...settings, nodes }, host.spool, clock.nowMs(), log);
    const { cutByteCount } = host.status();
    if (cutByteCount > 0)
      log(
        `the last record of the journal was incomplete, probably after a crash; its ${cutByteCount} bytes were removed`,
      );

    if (node.allocation === "pod" && settings.exporters.length > 0 && settings.exporters.every(isNvidiaSmi))
      log(
        "nvidia-smi does not say which GPUs have a workload, so none counts as allocated; if one lessee has the whole host, set --allocation dedicated",
      );
    const watch = watchBoards(node, log);
    const metrics = startMetrics(
      async () => ({
        measuredBoards: watch.measuredCount(),
        journalBytes: shownJournalBytes(host.status().byteCount, nodes),
        cutBytes: cutByteCount,
        orphanRecords: host.status().orphanCount,
        rejectedReadings: sender.rejectedCount(),
        evidenceAt: evidence?.collectedAt(),
        oracles: await sender.status(),
      }),
      isSealing(node),
    );
    const sender = startSender({
      spool: host.spool,
      nodeId: node.nodeId,
      folder: join(folder, "sent"),
      oracles: settings.oracles,
      isPrivateAllowed,
      isSealing: isSealing(node),
      batchCount: BATCH_COUNT,
      timeoutMs,
      backoffMs,
      nowMs: () => clock.nowMs(),
      onEvent: (event) => {
        metrics.sent(event);
        if (event.kind === "failed")
          log(`${event.oracle} did not take the readings: ${event.reason}; trying again in ${event.waitMs} ms`);
        if (event.kind === "rejected")
          log(
            `${event.oracle} refused a reading permanently (${event.code}); it is kept in ${join(folder, "sent", "rejected")}`,
          );
      },
    });
    closing.add(() => sender.stop());

    const nowMs = () => clock.nowMs();
    const evidence = settings.evidence && startEvidence({ ...settings, evidence: settings.evidence, nowMs });
    closing.add(() => evidence?.stop());

    await sender.ready;
    const steady = steadyClock({
      hostMs: nowMs,
      askSkews: () => sender.askSkews(),
      longestStepMs: JUMP_MS + 1000 * settings.intervalSec + 2 * timeoutMs,
      askEveryMs: 1000 * settings.intervalSec,
      log,
    });
    let tdpW: bigint | undefined;
    const wallWatch = watchWall(log, async () => (tdpW ??= await designPowerOf(settings, node.lotId)), isSealing(node));
    const scraper = startScraper(settings, sources, steady, metrics, host, { boards: watch, wall: wallWatch });
    const loop = startLoop({
      clock,
      steady,
      settings,
      scrape: () => scraper.scrape(),
      lastTakenMs: () => scraper.lastTakenMs(),
      close: async (epoch) => {
        if (!(await steady.confirm()))
          throw new Failure(
            "Agent_ClockAhead",
            "this host's clock has jumped, and no oracle answers to confirm it; check its time service and the network",
          );
        if (BigInt(Math.floor(steady.knownMs() / 1000)) < epochEndAt(epoch))
          throw new Failure("Agent_ClockAhead", steady.fault() ?? "this host's clock was put back");
        const readings = await host.closeEpoch(epoch);
        metrics.closed(epoch, readings.length);
        if (readings.length > 0) sender.wake();
        if (settings.wall !== undefined)
          for (const sent of readings) await wallWatch.closed(readingJson(opened(parseSent(sent))));
      },
    });
    closing.add(() => loop.stop());
    const health = (): Health => {
      const ageMs = steady.knownMs() - scraper.lastTakenMs();
      const limitMs = 3 * settings.intervalSec * 1000 + timeoutMs;
      if (ageMs > limitMs) return { isWell: false, why: scraper.lastFault() ?? "no scrape has succeeded yet" };
      const fault = watch.fault() ?? steady.fault() ?? loop.lastFault();
      return fault === undefined ? { isWell: true, why: "" } : { isWell: false, why: fault };
    };
    const status = await serveStatus(settings.metrics, metrics.text, health);
    closing.add(() => status.close());
    return { metricsUrl: status.url, stop: () => closing.close() };
  } catch (error) {
    await closing.close();
    throw error;
  }
}

function lock(folder: string): () => void {
  const remedy = "stop that process, or choose another folder with --data";
  return takeLock(join(folder, "agent.lock"), { code: "Agent_InUse", what: `the agent's folder ${folder}`, remedy });
}

function startScraper(
  { hostname, node, wall, timeoutMs, log }: AgentSettings,
  sources: readonly Source[],
  clock: SteadyClock,
  metrics: AgentMetrics,
  host: AgentHost,
  watches: { readonly boards: BoardWatch; readonly wall: ReturnType<typeof watchWall> },
) {
  const { maxGapSec } = node;
  const readWall = wall && openWall(wall, { timeoutMs, maxGapSec, nowMs: () => clock.knownMs() });
  let lastTakenMs = 0;
  let lackedUp = false;
  let newestMs = Number(host.newestOf(hostname));
  let fault: string | undefined;

  const failed = (result: "failed" | "malformed" | "clock" | "refused", why: string) => {
    if (fault !== why) log(why);
    fault = why;
    metrics.scraped(result, 0);
  };

  return {
    lastTakenMs: () => lastTakenMs,
    lastFault: () => fault,
    async scrape() {
      const [wallResult, ...results] = await Promise.allSettled([
        readWall?.(),
        ...sources.map((source) => source.read()),
      ]);
      const atMs = await clock.nowMs();
      watches.wall.read(wallResult);
      // An exporter that fails costs only its own boards their time.
      const broken = results.find((result) => result.status === "rejected");
      if (broken !== undefined && results.every(({ status }) => status === "rejected")) {
        failed("failed", messageOf(broken.reason));
        return;
      }
      const partFault = broken && messageOf(broken.reason);
      if (partFault !== undefined && partFault !== fault) log(partFault);
      if (atMs <= newestMs && newestMs - atMs <= LONGEST_STEP_MS) {
        failed("clock", `the clock was put back by ${newestMs - atMs} ms; scrapes continue when it has caught up`);
        return;
      }
      const text = results.flatMap((result) => (result.status === "fulfilled" ? [result.value] : [])).join("\n");
      const wallEnergyMJ = wallResult.status === "fulfilled" ? wallResult.value : undefined;
      try {
        const series = readUsedSeries(text);
        const read = scrapeOf(series);
        const lacksUp = node.allocation !== "dedicated" && scrapeLacksUp(series);
        if (lacksUp && !lackedUp) log(`${WITHOUT_UP}; let the collector pass on \`up\`, or read the exporter directly`);
        lackedUp = lacksUp;
        await host.take(hostname, BigInt(atMs), text, wallEnergyMJ);
        metrics.dropped(read.drops);
        watches.boards.see(read, atMs);
      } catch (error) {
        failed(error instanceof Refusal ? "malformed" : "refused", messageOf(error));
        return;
      }
      [lastTakenMs, newestMs, fault] = [atMs, atMs, partFault];
      metrics.scraped("taken", atMs);
    },
  };
}

interface Loop {
  readonly clock: AgentClock;
  readonly steady: SteadyClock;
  readonly settings: AgentSettings;
  readonly scrape: () => Promise<void>;
  readonly lastTakenMs: () => number;
  readonly close: (epoch: bigint) => Promise<void>;
}

/** Scrapes at every multiple of the interval, and closes the epochs that are over. */
function startLoop({ clock, steady, settings, scrape, lastTakenMs, close }: Loop) {
  const { intervalSec, closeDelaySec, log } = settings;
  const intervalMs = intervalSec * 1000;
  const stopping = new AbortController();
  let nextScrapeMs = 0;
  let closedEpoch = -1n;
  let fault: string | undefined;
  let retryMs = 0;

  const closeDue = async (nowMs: number) => {
    const over = epochUntil(BigInt(Math.floor(nowMs))) - 1n;
    // Neither mark may outlast a clock that was ahead.
    if (over === closedEpoch || (nowMs < retryMs && retryMs - nowMs <= intervalMs)) return;
    const endMs = Number(epochEndAt(over) * MILLI);
    if (lastTakenMs() <= endMs && nowMs < endMs + closeDelaySec * 1000) return;
    try {
      await close(over);
      closedEpoch = over;
      fault = undefined;
    } catch (error) {
      if (fault !== messageOf(error)) log(`cannot close epoch ${over}, trying again: ${messageOf(error)}`);
      fault = messageOf(error);
      retryMs = nowMs + intervalMs;
    }
  };

  const run = async () => {
    while (!stopping.signal.aborted) {
      const nowMs = await steady.nowMs();
      // If the clock went back, the time of the next scrape moves with it.
      if (nowMs >= nextScrapeMs || nextScrapeMs - nowMs > intervalMs) {
        nextScrapeMs = (Math.floor(nowMs / intervalMs) + 1) * intervalMs;
        await scrape();
      }
      await closeDue(await steady.nowMs());
      await sleep(clock.tickMs, undefined, { signal: stopping.signal }).catch(() => undefined);
    }
  };
  const running = run();

  return {
    lastFault: () => fault,
    async stop() {
      stopping.abort();
      await running;
    },
  };
}
