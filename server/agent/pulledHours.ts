import { codeOf, messageOf } from "../base/failure.ts";
import { utcText } from "../protocol/calendar.ts";
import { someOf } from "../protocol/files/records.ts";
import { HOUR_SEC } from "../protocol/seconds.ts";
import type { AgentHost, HostedNode } from "./host.ts";
import { LATE_WAIT_SEC } from "./openHours.ts";
import type { Prometheus } from "./prometheus.ts";

export interface PulledHoursOptions {
  readonly prometheus: Prometheus;
  readonly agent: AgentHost;
  readonly nodes: readonly HostedNode[];
  readonly startMs: number;
  readonly closeDelaySec: number;
  readonly maxDelaySec: number;
  readonly log: (line: string) => void;
}

/** Oracles wait only minutes for a reading, so a failed query is soon repeated. */
const RETRY_MS = 10_000;

/**
 * Returns the function that pulls and signs a gateway's oldest open hour, if one is due, and gives the number of its
 * readings. The first hour is the one after the newest reading, or else the running one. A late host holds up
 * no other.
 */
export function startPulledHours(options: PulledHoursOptions): (nowMs: number) => Promise<number> {
  const { prometheus, agent, nodes, closeDelaySec, maxDelaySec, log } = options;
  const epochBefore = (nowMs: number, sec: number) => Math.floor((nowMs / 1000 - sec) / HOUR_SEC);
  const hosts = nodes.map(({ hostname, nodeId, deviceIndex, registeredNames = new Map<string, string>() }) => {
    const others = [...registeredNames].flatMap(([other, name]) => (deviceIndex.has(name) ? [other] : []));
    return { hostname, nodeId, uuids: [...deviceIndex.keys(), ...others] };
  });
  const signedBy = ({ nodeId }: { nodeId: bigint }) => Number(agent.spool.stateOf(nodeId).epoch);
  const signed = Math.max(...nodes.map(signedBy));
  // The gateway may have stopped while it waited for these hosts.
  const left = hosts.filter((host) => signedBy(host) === signed - 1);
  let waiting = left.length > 0 ? { epoch: signed, hosts: left } : undefined;
  let epoch = waiting?.epoch ?? (signed < 0 ? epochBefore(options.startMs, closeDelaySec) : signed + 1);
  let failed = { untilMs: 0, message: "" };

  return async (nowMs) => {
    const oldest = epochBefore(nowMs, maxDelaySec);
    if (epoch < oldest) log(`hours that are too old for the oracles are left out: ${oldest - epoch}`);
    epoch = Math.max(epoch, oldest);
    if (epoch >= epochBefore(nowMs, closeDelaySec) || nowMs < failed.untilMs) return 0;
    const hour = `the hour from ${utcText(BigInt(epoch * HOUR_SEC))}`;
    let count = 0;
    try {
      const open = waiting?.epoch === epoch ? waiting.hosts : hosts;
      const mayWait = epoch >= epochBefore(nowMs, LATE_WAIT_SEC);
      const late = mayWait ? await prometheus.lateHosts(BigInt(epoch), open, nowMs / 1000) : new Map();
      const due = open.filter(({ hostname }) => !late.has(hostname));
      if (due.length > 0) {
        await prometheus.pull(BigInt(epoch), due, (...scrape) => agent.take(...scrape), nowMs / 1000, 0);
        count = (await agent.closeHosts(new Map(due.map(({ hostname }) => [hostname, BigInt(epoch)])))).length;
      }
      if (late.size > 0) {
        waiting = { epoch, hosts: open.filter(({ hostname }) => late.has(hostname)) };
        const message = `${hour} waits for ${someOf(waiting.hosts.map(({ hostname }) => hostname))}; samples that are more than ${LATE_WAIT_SEC} seconds late count as downtime`;
        if (message !== failed.message) log(message);
        failed = { untilMs: Math.min(nowMs + RETRY_MS, ((epoch + 1) * HOUR_SEC + LATE_WAIT_SEC) * 1000), message };
        return count;
      }
      const seenCount = nodes.filter((node) => signedBy(node) >= epoch).length;
      if (seenCount < nodes.length)
        log(`Prometheus has samples of only ${seenCount} of ${nodes.length} hosts in ${hour}`);
    } catch (error) {
      const message = messageOf(error);
      if (codeOf(error) !== "Prometheus_NoRecord") {
        if (message !== failed.message) log(`${hour} stays open: ${message}`);
        failed = { untilMs: nowMs + RETRY_MS, message };
        return 0;
      }
      log(message);
    }
    failed = { untilMs: 0, message: "" };
    epoch++;
    return count;
  };
}
