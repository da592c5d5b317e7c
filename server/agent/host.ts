import { join } from "node:path";

import type { Hex } from "../protocol/bytes.ts";
import { lineOf, parseExposition } from "../protocol/telemetry/exposition.ts";
import { sentJson, type SignedReadingJson } from "../protocol/telemetry/reading.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import { readUsedSeries, scrapeOf } from "../protocol/telemetry/scrape.ts";
import { MILLI, epochEndAt, epochStartAt, u64 } from "../protocol/units.ts";
import { openQueue } from "../base/queue.ts";
import { hourWarnings, type DoubtedHour } from "./hourWarnings.ts";
import { epochUntil } from "./hours.ts";
import { fromOneServer, type TimedScrape } from "./oneServer.ts";
import { openJournal, type JournalStatus, type Segment } from "./journal.ts";
import { asRegistered, boardNameOf, startNode, type NodeSettings, type NodeState } from "./node.ts";
import type { JournalRecord, RecordPlace } from "./segment.ts";
import { openSpool, type Spool } from "./spool.ts";

/** A host whose readings this program makes and signs. */
export interface HostedNode extends NodeSettings {
  readonly hostname: string;
  /** The node's signature over a reading's hash. */
  sign(readingHash: Hex): Promise<Hex>;
}

export interface AgentHostOptions {
  /** The folder of the journal and the spool. Only one process at a time may use it. */
  readonly folder: string;
  readonly nodes: readonly HostedNode[];
  /** The domain of the readings' signatures: one chain, one telemetry contract. */
  readonly domain: Hex;
  /** The most bytes that the journal may take on the disk. */
  readonly maxJournalBytes?: number;
  /** Whether two Prometheus servers, whose clocks differ, may send the scrapes of the same host. */
  readonly isMixed?: boolean;
  /** Gets a warning for each closed hour that may bill less than the GPUs did. */
  readonly log?: (line: string) => void;
}

/** Sums up the scrapes of GPU hosts into one signed reading per host and epoch. No scrape that it accepted is lost. */
export interface AgentHost {
  /**
   * Takes a scrape or a part of one, with the host's wall meter if it has one. Resolves when it is on the disk.
   * Messages with the same host and time are one scrape. Until their epoch is closed, they may come in any order and
   * more than once. A scrape with a malformed row about a board is refused as a whole. Everything is refused while the
   * disk or the journal is full.
   */
  take(hostname: string, atMilliSec: bigint, text: string, wallEnergyMJ?: bigint): Promise<void>;
  /**
   * Signs the readings of an epoch, and of earlier ones that were not closed: one for each host that was seen in it.
   * They are in the spool when this resolves. The first scrape after an epoch shows how the epoch ended, so it should
   * come before this call. Later scrapes of a closed epoch are not used; the next reading counts them as dropped.
   */
  closeEpoch(epoch: bigint): Promise<SignedReadingJson[]>;
  /** Like `closeEpoch`, for some hosts only, each up to its own epoch. The other hosts' scrapes stay in the journal. */
  closeHosts(epochs: ReadonlyMap<string, bigint>): Promise<SignedReadingJson[]>;
  /** The epochs of each host that have scrapes and no reading yet. */
  openEpochs(): ReadonlyMap<string, ReadonlySet<bigint>>;
  /** The time up to which a host's data is known: that of its newest scrape, or the end of its newest reading. */
  newestOf(hostname: string): bigint;
  /** The readings that are not delivered yet. */
  readonly spool: Spool;
  status(): HostStatus;
  close(): Promise<void>;
}

/** The size of the journal, and the number of records without a host. */
export interface HostStatus extends JournalStatus {
  /** Records that were dropped at a close because their host is no longer among the nodes. */
  readonly orphanCount: number;
}

const MAX_JOURNAL_BYTES = 2 * 1024 ** 3;

type Place = RecordPlace & { readonly segment: Segment; readonly atMilliSec: bigint };

export function startAgentHost(options: AgentHostOptions): AgentHost {
  const { folder, nodes, domain, maxJournalBytes } = options;
  const spool = openSpool(join(folder, "spool"));
  const journal = openJournal({
    folder: join(folder, "journal"),
    maxBytes: maxJournalBytes ?? MAX_JOURNAL_BYTES,
    dropped: spool.dropped,
  });
  journal.drop(spool.dropped); // these are left if a crash came between a commit and this step
  let orphanCount = 0;
  const hosted = new Map(nodes.map((node) => [node.hostname, node]));

  /** The records of a file that are in no reading yet. `node` is undefined if the host is no longer among the nodes. */
  function* recordsIn(segment: Segment): Generator<{ place: Place; hostname: string; node: HostedNode | undefined }> {
    const nodeIds = spool.kept.get(segment.name);
    for (const { hostname, atMilliSec, offset, length } of journal.read(segment)) {
      const node = hosted.get(hostname);
      if (nodeIds !== undefined && (node === undefined || !nodeIds.includes(node.nodeId))) continue;
      yield { hostname, node, place: { segment, atMilliSec, offset, length } };
    }
  }

  /**
   * Each host's records up to its epoch, and those after it that can show how the epoch ended. Also the sealed files
   * that hold records of other epochs and hosts, with their nodes.
   */
  const recordsOf = (sealed: readonly Segment[], epochs: ReadonlyMap<string, bigint>) => {
    const places = new Map<string, Place[]>();
    const kept = new Map<string, Set<bigint>>();
    const longestGapSec = Math.max(0, ...nodes.map((node) => node.maxGapSec));
    const lastEpochOf = (epoch: bigint) => epochUntil((epochEndAt(epoch) + BigInt(longestGapSec)) * MILLI);
    const newest = [...epochs.values()].reduce((most, epoch) => (epoch > most ? epoch : most), -1n);
    const later = journal.after(newest).filter(({ epoch }) => epoch <= lastEpochOf(newest));
    for (const segment of [...sealed, ...later]) {
      const isSealed = segment.epoch <= newest;
      for (const { hostname, node, place } of recordsIn(segment)) {
        const epoch = epochs.get(hostname);
        if (node === undefined) {
          if (isSealed) orphanCount++;
          continue;
        }
        if (epoch !== undefined && segment.epoch <= lastEpochOf(epoch)) {
          const known = places.get(hostname) ?? [];
          places.set(hostname, known);
          known.push(place);
        }
        if (isSealed && (epoch === undefined || segment.epoch > epoch))
          kept.set(segment.name, (kept.get(segment.name) ?? new Set()).add(node.nodeId));
      }
    }
    return { places, kept: new Map([...kept].map(([name, nodeIds]) => [name, [...nodeIds]])) };
  };

  /** The scrapes in records that are in the order of their times. They are read one after the other. */
  function* scrapesAt(places: readonly Place[], node: HostedNode): Generator<TimedScrape> {
    for (const [atMilliSec, same] of Map.groupBy(places, (place) => place.atMilliSec)) {
      const { lines, wallEnergyMJ } = collate(same.map((place) => journal.load(place.segment, place)));
      yield { scrape: asRegistered(scrapeOf(lines.flatMap(parseExposition)), node), atMilliSec, wallEnergyMJ };
    }
  }

  /** The newest value of a board's energy counter that is in a reading of the node. */
  const countersOf = (node: HostedNode) => {
    const { accumulators } = spool.stateOf(node.nodeId);
    return (uuid: string) => accumulators.get(boardNameOf(uuid, node))?.observedMJ ?? null;
  };

  const closeHost = async (node: HostedNode, places: Place[], epoch: bigint) => {
    const hours = startNode(node, domain, spool.stateOf(node.nodeId));
    places.sort((a, b) => (a.atMilliSec < b.atMilliSec ? -1 : a.atMilliSec > b.atMilliSec ? 1 : 0));
    const endMilliSec = epochEndAt(epoch) * MILLI;
    const scrapes = scrapesAt(places, node);
    for (const { scrape, atMilliSec, wallEnergyMJ } of options.isMixed === true
      ? fromOneServer([...untilSeen(scrapes, endMilliSec)], { endMilliSec, lastCounterMJ: countersOf(node) })
      : scrapes) {
      hours.observe(scrape, atMilliSec, wallEnergyMJ);
      if (atMilliSec > endMilliSec) break; // the first one after the epoch shows how it ended
    }
    const { hostname } = node;
    const readings: SignedReadingJson[] = [];
    const doubted: DoubtedHour[] = [];
    for (const open of hours.open()) {
      const closed = open <= epoch ? hours.close(open) : undefined;
      if (closed === undefined) continue;
      readings.push(sentJson(closed.reading, await node.sign(closed.hash)));
      const { unmeasuredNames, unlabelledNames, ignoredNames } = closed;
      doubted.push({ hostname, epoch: open, unmeasuredNames, unlabelledNames, ignoredNames });
    }
    const state = hours.state();
    // An hour in which every scrape repeats old values has no reading.
    if (
      state.epoch < epoch &&
      places.some(({ atMilliSec }) => epochUntil(atMilliSec) === epoch && atMilliSec < endMilliSec)
    )
      doubted.push({
        hostname,
        epoch,
        unmeasuredNames: [...node.deviceIndex.keys()],
        unlabelledNames: [],
        ignoredNames: [],
      });
    return { readings, doubted, state };
  };

  const closeNow = async (epochs: ReadonlyMap<string, bigint>): Promise<SignedReadingJson[]> => {
    const sealed = await journal.seal([...epochs.values()].reduce((most, epoch) => (epoch > most ? epoch : most), -1n));
    const states = new Map<bigint, NodeState>();
    const readings: SignedReadingJson[] = [];
    const doubted: DoubtedHour[] = [];
    const { places, kept } = recordsOf(sealed, epochs);
    for (const [hostname, own] of places) {
      const node = hosted.get(hostname) as HostedNode;
      const closed = await closeHost(node, own, epochs.get(hostname) as bigint);
      states.set(node.nodeId, closed.state);
      readings.push(...closed.readings);
      doubted.push(...closed.doubted);
    }
    if (sealed.length === 0 && readings.length === 0) return [];
    const names = new Set(sealed.map(({ name }) => name));
    const dropped = [...names].filter((name) => !kept.has(name));
    const others = [...spool.kept].filter(([name]) => !names.has(name));
    await spool.commit({ states, readings, dropped, kept: new Map([...others, ...kept]) });
    journal.drop(dropped);
    for (const line of hourWarnings(doubted)) options.log?.(line);
    return readings;
  };

  const queue = openQueue();
  return {
    async take(hostname, atMilliSec, text, wallEnergyMJ) {
      if (!hosted.has(hostname)) throw new Refusal("Agent_UnknownHost", { hostname: hostname.slice(0, 80) });
      demand(atMilliSec > 0n && atMilliSec <= MAX_MILLI_SEC, "Agent_BadTime", { atMilliSec });
      if (wallEnergyMJ !== undefined) u64(wallEnergyMJ, "wallEnergyMJ");
      const lines = [...new Set(readUsedSeries(text).map(lineOf))];
      if (lines.length === 0 && wallEnergyMJ === undefined) return;
      await journal.append({ hostname, atMilliSec, wallEnergyMJ, text: lines.join("\n") });
    },

    closeEpoch: (epoch) => queue.run(() => closeNow(new Map(nodes.map(({ hostname }) => [hostname, epoch])))),

    closeHosts: (epochs) => queue.run(() => closeNow(epochs)),

    openEpochs() {
      const open = new Map<string, Set<bigint>>();
      for (const segment of journal.after(-1n)) {
        for (const { hostname, node } of recordsIn(segment)) {
          if (node === undefined || segment.epoch <= spool.stateOf(node.nodeId).epoch) continue;
          open.set(hostname, (open.get(hostname) ?? new Set()).add(segment.epoch));
        }
      }
      return open;
    },

    newestOf(hostname) {
      const node = hosted.get(hostname);
      let newest = node === undefined ? 0n : epochStartAt(spool.stateOf(node.nodeId).epoch + 1n) * MILLI;
      for (const segment of journal.after(-1n)) {
        for (const record of journal.read(segment)) {
          if (record.hostname === hostname && record.atMilliSec > newest) newest = record.atMilliSec;
        }
      }
      return newest;
    },

    spool,
    status: () => ({ ...journal.status, orphanCount }),
    async close() {
      await queue.ended();
      await journal.close();
    },
  };
}

// The end of the year 9999. A later time is a mistake.
const MAX_MILLI_SEC = 253_402_300_800_000n;

// Both servers scrape a host at least this often.
const SEEN_MILLI_SEC = 120_000n;

/** Yields scrapes until one is so long after the epoch's end that both Prometheus servers must have sent one since. */
function* untilSeen(scrapes: Iterable<TimedScrape>, endMilliSec: bigint): Generator<TimedScrape> {
  for (const timed of scrapes) {
    yield timed;
    if (timed.atMilliSec > endMilliSec + SEEN_MILLI_SEC) return;
  }
}

/** Joins the messages of one scrape. Their order does not matter, nor whether some came twice. */
function collate(records: readonly JournalRecord[]): { lines: string[]; wallEnergyMJ: bigint | undefined } {
  const lines = new Set(records.flatMap(({ text }) => (text === "" ? [] : text.split("\n"))));
  const walls = records.flatMap(({ wallEnergyMJ }) => wallEnergyMJ ?? []);
  const wallEnergyMJ = walls.reduce<bigint | undefined>((most, one) => (one > (most ?? -1n) ? one : most), undefined);
  return { lines: [...lines].sort(), wallEnergyMJ };
}
