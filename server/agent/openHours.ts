import { MILLI, epochEndAt } from "../protocol/units.ts";
import { epochUntil } from "./hours.ts";

export interface OpenHoursOptions {
  readonly hostnames: readonly string[];
  /** The hours of each host that have samples from before the start. */
  readonly before: ReadonlyMap<string, ReadonlySet<bigint>>;
  readonly startMs: number;
  /** So long after an hour's end, the hosts that are complete no longer wait for the others. */
  readonly closeDelaySec: number;
  /** How long after the end of an hour the oracles accept its readings. */
  readonly maxDelaySec: number;
}

/** Decides when the hours of a gateway's hosts are closed. Stores nothing on the disk. */
export interface OpenHours {
  /** Notes that a message arrived, whatever it contained. */
  heard(nowMs: number): void;
  /** Notes that a host's sample was stored. */
  saw(hostname: string, atMilliSec: bigint, nowMs: number): void;
  /** Whether the oracles still accept a reading that contains a sample of this time. */
  isAccepted(atMilliSec: bigint, nowMs: number): boolean;
  /** The hosts whose hours are due, with the last hour of each. Empty if it is better to wait for more hosts. */
  due(nowMs: number): ReadonlyMap<string, bigint>;
  /** Notes that each host's hours are closed up to the given epoch. */
  closed(epochs: ReadonlyMap<string, bigint>, nowMs: number): void;
}

/**
 * A late host is signed with what has arrived so long after the hour. The oracles report a minute later, and would count
 * its whole hour as downtime.
 */
export const LATE_WAIT_SEC = 540;
/** An hour is complete if nothing came for it for this long, although newer samples came. */
const SETTLE_MS = 25_000;
/**
 * Once an hour's report is made, nothing is lost by waiting for the rest of its samples, which Prometheus sends when it
 * is back. A host that has sent nothing this long after that is assumed to have been switched off.
 */
const AWAY_MS = 900_000;
/** Prometheus was away if no message came for this long. */
const SILENCE_MS = 120_000;
/** A late hour is closed this long before the oracles stop accepting it. */
const DELIVERY_SEC = 600;

interface OpenHour {
  /** When the newest sample of the hour came, or the first one that is newer than the hour. */
  changedMs: number;
  /** The hour could not be closed in time for the oracles' report. */
  isMissed: boolean;
}

interface Host {
  newestMilliSec: bigint;
  readonly hours: Map<bigint, OpenHour>;
}

export function openHours({ hostnames, before, startMs, closeDelaySec, maxDelaySec }: OpenHoursOptions): OpenHours {
  const endMs = (epoch: bigint) => Number(epochEndAt(epoch) * MILLI);
  const dueMs = (epoch: bigint) => endMs(epoch) + closeDelaySec * 1000;
  const lastMs = (epoch: bigint) => endMs(epoch) + Math.max(closeDelaySec, LATE_WAIT_SEC) * 1000;
  const overAt = (nowMs: number) => epochUntil(BigInt(Math.floor(nowMs))) - 1n;
  const hosts = new Map<string, Host>(
    hostnames.map((hostname) => {
      const epochs = [...(before.get(hostname) ?? [])];
      const hours = epochs.map((epoch) => [epoch, { changedMs: startMs, isMissed: lastMs(epoch) < startMs }] as const);
      return [hostname, { newestMilliSec: 0n, hours: new Map(hours) }];
    }),
  );
  let lastClose = { over: -1n, atMs: 0 };
  let heardMs = 0;
  let backMs = 0; // when messages began to arrive again

  /** The last hour of a host that is due; undefined if there is none. */
  const dueEpoch = ({ newestMilliSec, hours }: Host, over: bigint, nowMs: number): bigint | undefined => {
    const past = [...hours].filter(([epoch]) => epoch <= over).sort(([a], [b]) => (a < b ? -1 : 1));
    const [oldest] = past;
    if (oldest === undefined) return undefined;
    const changedMs = Math.max(...past.map(([, hour]) => hour.changedMs));
    const isEnding = nowMs >= endMs(oldest[0]) + (maxDelaySec - DELIVERY_SEC) * 1000;
    const isHeard = nowMs < heardMs + SILENCE_MS;
    const isOff = isHeard && nowMs >= Math.max(changedMs, backMs) + AWAY_MS;
    // After a start, hosts get a moment to send what is missing.
    const isUp = nowMs >= Math.max(lastMs(over), startMs + SETTLE_MS);
    const isOnTime = past.every(([, { isMissed }]) => !isMissed);
    if (isEnding || isOff || (isOnTime && isUp)) return past.at(-1)?.[0];
    const open = past.findIndex(
      ([epoch, hour]) => newestMilliSec <= epochEndAt(epoch) * MILLI || nowMs < hour.changedMs + SETTLE_MS,
    );
    return past.slice(0, open === -1 ? past.length : open).at(-1)?.[0];
  };

  return {
    heard(nowMs) {
      if (nowMs >= heardMs + SILENCE_MS) backMs = nowMs;
      heardMs = nowMs;
    },

    saw(hostname, atMilliSec, nowMs) {
      const host = hosts.get(hostname);
      if (host === undefined) return;
      const epoch = epochUntil(atMilliSec);
      const isMissed = nowMs > lastMs(epoch) || host.hours.get(epoch)?.isMissed === true;
      host.hours.set(epoch, { changedMs: nowMs, isMissed });
      if (atMilliSec <= host.newestMilliSec) return;
      if (epoch > epochUntil(host.newestMilliSec)) {
        for (const [other, hour] of host.hours) if (other < epoch) hour.changedMs = nowMs;
      }
      host.newestMilliSec = atMilliSec;
    },

    isAccepted: (atMilliSec, nowMs) => nowMs <= endMs(epochUntil(atMilliSec)) + maxDelaySec * 1000,

    due(nowMs) {
      const over = overAt(nowMs);
      const all = [...hosts];
      const due = new Map(
        all.flatMap(([hostname, host]) => {
          const epoch = dueEpoch(host, over, nowMs);
          return epoch === undefined ? [] : [[hostname, epoch] as const];
        }),
      );
      if (due.size === 0) return due;
      // Every close reads the journal. So the hosts are closed together, when all have sent something newer, or when
      // their time is up. After that, late hours are closed together too.
      const isWhole = all.every(
        ([hostname, { newestMilliSec, hours }]) =>
          newestMilliSec > epochEndAt(over) * MILLI && (due.get(hostname) === over || !hours.has(over)),
      );
      const isUp = nowMs >= dueMs(over) && (lastClose.over !== over || nowMs >= lastClose.atMs + SETTLE_MS);
      const isLast = nowMs >= lastMs(over) && lastClose.atMs < lastMs(over);
      return isWhole || isUp || isLast ? due : new Map();
    },

    closed(epochs, nowMs) {
      for (const [hostname, last] of epochs) {
        const hours = hosts.get(hostname)?.hours;
        for (const epoch of [...(hours?.keys() ?? [])]) if (epoch <= last) hours?.delete(epoch);
      }
      lastClose = { over: overAt(nowMs), atMs: nowMs };
    },
  };
}
