import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { openClosing } from "../base/closing.ts";
import { replaceFileSync } from "../base/disk.ts";
import { messageOf } from "../base/failure.ts";
import { takeLock } from "../base/lock.ts";
import { makeToken } from "../base/tokens.ts";
import type { Hex } from "../protocol/bytes.ts";
import { someOf } from "../protocol/files/records.ts";
import { WITHOUT_UP } from "../protocol/telemetry/ownPods.ts";
import { epochStartAt } from "../protocol/units.ts";
import { startGatewayMetrics } from "./gatewayMetrics.ts";
import { startAgentHost, type HostedNode } from "./host.ts";
import { epochUntil } from "./hours.ts";
import { boardNameOf } from "./node.ts";
import { openHours } from "./openHours.ts";
import type { Prometheus } from "./prometheus.ts";
import { startPulledHours } from "./pulledHours.ts";
import { startReceiver, type Receiver } from "./receiver.ts";
import type { WriteLabels } from "./remoteWrite.ts";
import { beginSealing, isSealing, shownJournalBytes } from "./sealing.ts";
import { startSender, type OracleStatus } from "./sender.ts";
import { openTargets } from "./targets.ts";

export interface GatewaySettings {
  /** The hosts for which the gateway signs readings. Metrics of other hosts are ignored. */
  readonly nodes: readonly HostedNode[];
  readonly domain: Hex;
  readonly listen: { readonly host: string; readonly port: number };
  /** Without it, the gateway keeps a token of its own in its folder. */
  readonly token: string | undefined;
  readonly labels: WriteLabels;
  /** With a server to query, the gateway pulls each hour `closeDelaySec` after its end, and accepts no writes. */
  readonly prometheus?: Prometheus | undefined;
  readonly oracles: readonly string[];
  readonly isPrivateAllowed: boolean;
  readonly folder: string;
  readonly maxJournalBytes: number;
  /**
   * An epoch is closed 25 s after all hosts have sent something newer than its end, or this long after its end for the
   * hosts that have. The others get nine minutes. Epochs that were over before their samples came are closed when these are complete.
   */
  readonly closeDelaySec: number;
  /** How long after the end of an epoch the oracles accept its readings: `maxDelaySec` of the telemetry contract. */
  readonly maxDelaySec?: number;
  readonly timeoutMs: number;
  readonly backoffMs: readonly [number, number];
  readonly log: (line: string) => void;
}

export interface RunningGateway {
  readonly url: string;
  readonly receiver: Pick<Receiver, "counts" | "newest">;
  oracles(): Promise<OracleStatus[]>;
  /** Finishes the work under way. Everything is on the disk then. */
  stop(): Promise<void>;
}

export interface GatewayClock {
  nowMs(): number;
  readonly tickMs: number;
}

const SYSTEM_CLOCK: GatewayClock = { nowMs: () => Date.now(), tickMs: 500 };
const BATCH_COUNT = 500;
const SAVE_MS = 60_000;
const MAX_DELAY_SEC = 72 * 3600;

/** The token in the gateway's folder, which the first start makes. */
function keepToken({ folder, log, prometheus }: GatewaySettings): string {
  const file = join(folder, "gateway.token");
  if (!existsSync(file)) replaceFileSync(file, `${makeToken()}\n`);
  if (prometheus === undefined) log(`Prometheus must write with the bearer token in ${file}`);
  return readFileSync(file, "utf8").trim();
}

/** Pulls or receives the metrics of several hosts from Prometheus, and signs a reading for each host and epoch. */
export async function runGateway(settings: GatewaySettings, clock = SYSTEM_CLOCK): Promise<RunningGateway> {
  const { folder, log, nodes, domain, maxJournalBytes, prometheus } = settings;
  const isPulling = prometheus !== undefined;
  const closing = openClosing();
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const remedy = "stop that process, or choose another folder with --data";
    closing.add(
      takeLock(join(folder, "agent.lock"), { code: "Agent_InUse", what: `the gateway's folder ${folder}`, remedy }),
    );
    const agent = startAgentHost({ folder, nodes, domain, maxJournalBytes, isMixed: !isPulling, log });
    closing.add(() => agent.close());
    await beginSealing(settings, agent.spool, clock.nowMs(), log);
    const { oracles, isPrivateAllowed, timeoutMs, backoffMs } = settings;
    const sender = startSender({
      spool: agent.spool,
      folder: join(folder, "sent"),
      oracles,
      isPrivateAllowed,
      timeoutMs,
      backoffMs,
      isSealing: nodes.some(isSealing),
      batchCount: BATCH_COUNT,
      nowMs: () => clock.nowMs(),
      onEvent: (event) => {
        if (event.kind === "failed")
          log(`${event.oracle} did not take the readings: ${event.reason}; trying again in ${event.waitMs} ms`);
        if (event.kind === "rejected")
          log(
            `${event.oracle} refused a reading permanently (${event.code}); it is kept in ${join(folder, "sent", "rejected")}`,
          );
      },
    });
    closing.add(() => sender.stop());
    const times = {
      startMs: clock.nowMs(),
      closeDelaySec: settings.closeDelaySec,
      maxDelaySec: settings.maxDelaySec ?? MAX_DELAY_SEC,
    };
    const hours = openHours({ hostnames: nodes.map(({ hostname }) => hostname), before: agent.openEpochs(), ...times });
    const late = startLateLog(log);
    const nodeIds = new Map(nodes.map(({ hostname, nodeId }) => [hostname, nodeId]));
    const gpuHosts = new Map(
      nodes.flatMap(({ hostname, deviceIndex, registeredNames }) =>
        [...deviceIndex.keys(), ...(registeredNames?.keys() ?? [])].map(
          (name) => [boardNameOf(name, {}), hostname] as const,
        ),
      ),
    );
    const targets = openTargets({ file: join(folder, "targets.json"), log });
    closing.add(() => targets.save());
    const dedicated = new Set(
      nodes.flatMap(({ hostname, allocation }) => (allocation === "dedicated" ? hostname : [])),
    );
    const hostsWithoutUp = () =>
      (prometheus ?? targets).hostsWithoutUp().filter((hostname) => !dedicated.has(hostname));
    const fault = () => {
      const hostnames = hostsWithoutUp();
      if (hostnames.length === 0) return undefined;
      return isPulling
        ? `on ${someOf(hostnames)}, ${WITHOUT_UP}; let the store keep \`up\``
        : `Prometheus writes no \`up\` for ${someOf(hostnames)}, so only exported_pod and jobs allocate their GPUs; keep \`up\` in write_relabel_configs, with the job and instance of the GPUs' series`;
    };
    const logLasting = startLastingLog(log);
    let readingCount = 0;
    const receiver: Receiver = await startReceiver({
      ...settings.listen,
      agent: {
        async take(hostname, atMilliSec, text) {
          await agent.take(hostname, atMilliSec, text);
          hours.saw(hostname, atMilliSec, clock.nowMs());
        },
      },
      hostnames: [...nodeIds.keys()],
      labels: { ...settings.labels, targets, findHost: (gpuId) => gpuHosts.get(boardNameOf(gpuId, {})) },
      token: settings.token ?? keepToken(settings),
      isReadOnly: isPulling,
      nowMs: () => clock.nowMs(),
      log,
      fault,
      onMessage: () => hours.heard(clock.nowMs()),
      isOpen(hostname, atMilliSec) {
        const epoch = epochUntil(atMilliSec);
        const isClosed = epoch <= agent.spool.stateOf(nodeIds.get(hostname) as bigint).epoch;
        if (!isClosed && hours.isAccepted(atMilliSec, clock.nowMs())) return true;
        late.add(hostname, epoch);
        return false;
      },
      metrics: startGatewayMetrics(async () => ({
        counts: receiver.counts(),
        unknownHostCount: receiver.unknownHostCount(),
        withoutUpCount: hostsWithoutUp().length,
        readingCount,
        journal: { ...agent.status(), byteCount: shownJournalBytes(agent.status().byteCount, nodes) },
        rejectedCount: sender.rejectedCount(),
        oracles: await sender.status(),
      })),
    });
    closing.add(() => receiver.close());

    const closeWritten = async () => {
      late.flush(clock.nowMs());
      const due = hours.due(clock.nowMs());
      if (due.size === 0) return 0;
      const readings = await agent.closeHosts(due);
      hours.closed(due, clock.nowMs());
      return readings.length;
    };
    const closeHours = isPulling ? startPulledHours({ prometheus, agent, nodes, log, ...times }) : closeWritten;
    let saveMs = 0;
    const closeDue = async () => {
      const count = await closeHours(clock.nowMs());
      readingCount += count;
      if (count > 0) sender.wake();
      logLasting(fault(), clock.nowMs());
      if (clock.nowMs() < saveMs) return;
      saveMs = clock.nowMs() + SAVE_MS;
      targets.save();
    };
    const stopping = new AbortController();
    const running = (async () => {
      while (!stopping.signal.aborted) {
        await closeDue().catch((error: unknown) => log(`an epoch cannot be closed, trying again: ${messageOf(error)}`));
        await sleep(clock.tickMs, undefined, { signal: stopping.signal }).catch(() => undefined);
      }
    })();
    closing.add(async () => {
      stopping.abort();
      await running;
    });
    return { url: receiver.url, receiver, oracles: () => sender.status(), stop: () => closing.close() };
  } catch (error) {
    await closing.close();
    throw error;
  }
}

/** A scrape's `up` can come a message after its other series. */
const LASTING_MS = 60_000;

/** Logs a fault once, when it has lasted. */
function startLastingLog(log: (line: string) => void) {
  let dueMs: number | undefined;
  return (fault: string | undefined, nowMs: number) => {
    dueMs = fault === undefined ? undefined : (dueMs ?? nowMs + LASTING_MS);
    if (fault === undefined || nowMs < dueMs!) return;
    log(fault);
    dueMs = Infinity;
  };
}

/** The most hours of hosts that are remembered as already logged. */
const MAX_LATE_HOURS = 100_000;
const LATE_LOG_MS = 25_000;

/** Logs the hosts and hours whose samples came too late. Each is logged once, with several in one line. */
function startLateLog(log: (line: string) => void) {
  const logged = new Set<string>();
  let waiting = new Map<bigint, string[]>();
  let nextMs = 0;
  return {
    add(hostname: string, epoch: bigint) {
      const name = `${epoch} ${hostname}`;
      if (logged.has(name)) return;
      if (logged.size >= MAX_LATE_HOURS) logged.clear();
      logged.add(name);
      waiting.set(epoch, [...(waiting.get(epoch) ?? []), hostname]);
    },
    flush(nowMs: number) {
      if (waiting.size === 0 || nowMs < nextMs) return;
      nextMs = nowMs + LATE_LOG_MS;
      const hours = [...waiting]
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([epoch, hostnames]) => {
          const others = hostnames.length > 5 ? ` and ${hostnames.length - 5} others` : "";
          return `${hourText(epoch)} (${hostnames.slice(0, 5).join(", ")}${others})`;
        });
      waiting = new Map();
      log(
        `samples came too late and are not counted, because their hours have readings already or are too old for the oracles: ${hours.join("; ")}`,
      );
    },
  };
}

function hourText(epoch: bigint): string {
  return `${new Date(Number(epochStartAt(epoch)) * 1000).toISOString().slice(0, 16)}Z`;
}
