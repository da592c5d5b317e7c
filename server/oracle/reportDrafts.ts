import { setTimeout as sleep } from "node:timers/promises";

import { LRUCache } from "lru-cache";

import { Failure, messageOf } from "../base/failure.ts";
import { afterReport, lacksIdentities, reportedLots, type Directory, type Registry } from "../chain/registry.ts";
import type { TelemetryHead } from "../chain/telemetryHead.ts";
import { ASKED_AT_ONCE, FILE_FACTOR, type Peer } from "./peers.ts";
import {
  aggregate,
  type AggregateState,
  type Aggregation,
  type VerifiedReading,
} from "../protocol/telemetry/aggregate.ts";
import type { Hex } from "../protocol/bytes.ts";
import type { Verdict } from "../protocol/telemetry/consensus.ts";
import { distinctReadings } from "../protocol/telemetry/distinct.ts";
import type { Lot } from "../protocol/telemetry/lot.ts";
import { compactReading } from "../protocol/telemetry/packed.ts";
import { Refusal } from "../protocol/refusal.ts";
import { lacksKey } from "../protocol/sealed/seal.ts";
import { totalsByLot } from "../protocol/sealed/totals.ts";
import { buildReport, reportHashOf, reportJson, type Report } from "../protocol/telemetry/report.ts";
import type { TypedStruct } from "../protocol/typed.ts";
import { epochEndAt, epochStartAt } from "../protocol/units.ts";
import type { History } from "./reportedSets.ts";
import { isValid, type HeldReading, type Readings } from "./readings.ts";

export interface DraftOptions {
  readonly history: History;
  readonly readings: Readings;
  readonly registry: Registry;
  readonly peers: () => readonly Peer[];
  readonly methodologyHash: Hex;
  readonly reportStruct: TypedStruct;
  readonly graceSec: bigint;
  readonly now: () => bigint;
  readonly log?: (line: string) => void;
}

/** A report and its hash, the value that oracles vote on. */
export interface Draft {
  readonly value: Hex;
  readonly report: Report;
}

export interface Judgement {
  readonly verdict: Verdict;
  /** What is wrong with the report. */
  readonly reason?: Refusal;
}

/** Makes the reports that this oracle proposes, and recomputes those of other oracles. */
export interface Drafts {
  /**
   * Makes the report of the next epoch from all valid readings that this oracle and its peers hold, and publishes its
   * reading set. Peers are asked, also again after a failure, until `patienceMs` have passed.
   */
  propose(head: TelemetryHead, configDigest: Hex, patienceMs?: number, extraMs?: number): Promise<Draft>;
  /** Recomputes a report from its published reading set. Throws if the set, a key or identities cannot be had now. */
  judge(report: Report, head: TelemetryHead, configDigest: Hex, extraMs?: number): Promise<Judgement>;
}

const MAX_TRIES = 4;
const MAX_PAUSE_MS = 1_000;

export function startDrafts(options: DraftOptions): Drafts {
  const { history, readings, registry, reportStruct } = options;
  /** Each set jumps the peers' lines only once. Otherwise a faulty proposer could keep all other roots waiting. */
  const hastened = new LRUCache<Hex, true>({ max: 100 });
  /** Our own readings are loaded ahead only at the first try for a set, so that a withheld set stays cheap. */
  const sought = new LRUCache<Hex, true>({ max: 100 });

  /**
   * Does a job on the history at this head. The history is moved only at the start, so a job that a peer delays cannot
   * move it back under a later one. Undefined if it has moved meanwhile: the job may then have passed a fallen counter.
   */
  const onHead = async <T>(head: TelemetryHead, job: (before: AggregateState) => Promise<T>) => {
    const moving = history.stateAt(head);
    const { moveCount } = history;
    const before = await moving;
    // The intake may already have acknowledged readings under identities that were uploaded a moment ago.
    await registry.refresh?.();
    const result = await job(before);
    return history.moveCount === moveCount ? result : undefined;
  };

  /** The registry for the report that follows this head, whatever the database has stored since. */
  const directoryAfter = async ({ lastEpoch, prior }: TelemetryHead) =>
    afterReport(await registry.at(epochEndAt(lastEpoch + 1n)), prior.meters);

  const compute = async (
    head: TelemetryHead,
    before: AggregateState,
    configDigest: Hex,
    verified: readonly VerifiedReading[],
  ): Promise<{ report: Report; aggregation: Aggregation }> => {
    const epoch = head.lastEpoch + 1n;
    const periodEndAt = epochEndAt(epoch);
    const directory = await directoryAfter(head);
    const lots = reportedLots(directory, periodEndAt);
    const state = stateOf(before, lots, directory);
    const aggregation = aggregate(epoch, state, lots, verified, totalsByLot(lots, verified));
    const report = buildReport(aggregation, configDigest, head.prior.reportHash, options.methodologyHash);
    return { report, aggregation };
  };

  /** The readings that peers gave, and the nodes that each answered for. The next proposal goes on from there. */
  let fetched = { epoch: -1n, found: new Map<bigint, VerifiedReading>(), tried: new Map<Peer, Set<bigint>>() };

  /** A valid reading of each node that peers hold one of, and this oracle none. */
  const fromPeers = async (
    epoch: bigint,
    own: readonly HeldReading[],
    untilMs: number,
    extraMs: number,
  ): Promise<VerifiedReading[]> => {
    // The extension ends with the patience. Otherwise a silent peer would make the proposal late in every round.
    const extensionMs = () => Math.max(0, Math.min(extraMs, untilMs - performance.now()));
    const known = new Set(own.map(({ reading }) => reading.nodeId));
    const directory = await registry.at(epochEndAt(epoch));
    const { nodes } = directory;
    if (known.size === nodes.size) return [];
    if (fetched.epoch !== epoch) fetched = { epoch, found: new Map(), tried: new Map() };
    const { tried } = fetched;
    // A copy, because an earlier proposal may still be adding to its own.
    const found = new Map(
      [...fetched.found].filter(
        ([nodeId, one]) => !known.has(nodeId) && isValid(() => readings.check(one, directory, true)),
      ),
    );
    fetched.found = found;
    const isWanted = (nodeId: bigint) => nodes.has(nodeId) && !known.has(nodeId) && !found.has(nodeId);
    const ask = async (peer: Peer) => {
      const listed = new Map((await peer.inventory(epoch, isWanted, extensionMs())).map((one) => [one.nodeId, one]));
      const held = [...listed.values()].filter(({ nodeId }) => isWanted(nodeId));
      const answered = tried.get(peer) ?? new Set();
      tried.set(peer, answered);
      held.sort((a, b) => Number(answered.has(a.nodeId)) - Number(answered.has(b.nodeId)));
      let fault: string | undefined;
      const keyErrors = new Map<Peer, unknown>();
      for (let from = 0; from < held.length; from += ASKED_AT_ONCE) {
        if (from > 0 && performance.now() > untilMs) return "the time for asking it is over";
        const page = held.slice(from, from + ASKED_AT_ONCE);
        const asked = page.map(({ readingHash }) => readingHash);
        const awaited = new Set(page.map(({ nodeId }) => String(nodeId)));
        const given = (await peer.readings(epoch, asked, extensionMs())).filter(
          ({ reading }) => reading.epoch === String(epoch) && awaited.delete(reading.nodeId),
        );
        const valid = await readings.adopt(
          given,
          options.now(),
          (of, error) => keyErrors.set(of, error),
          extensionMs(),
        );
        for (const { nodeId } of page) answered.add(nodeId);
        for (const one of valid) found.set(one.reading.nodeId, { ...one, reading: compactReading(one.reading) });
        if (valid.length < asked.length) fault = "it did not send valid readings for all that it listed";
      }
      // The error is thrown last, so that missing keys do not cost the readings that need none.
      if (fault !== undefined && keyErrors.has(peer)) throw keyErrors.get(peer);
      return fault;
    };
    /** Returns why the peer's readings are incomplete, if they are. */
    const insist = async (peer: Peer, tryCount: number): Promise<string | undefined> => {
      try {
        return await ask(peer);
      } catch (error) {
        const leftMs = untilMs - performance.now();
        if (leftMs <= 0 || tryCount === MAX_TRIES) return messageOf(error);
        await sleep(Math.min(leftMs / 8, MAX_PAUSE_MS));
        return await insist(peer, tryCount + 1);
      }
    };
    const faults = await Promise.all(options.peers().map((peer) => insist(peer, 1)));
    for (const [index, fault] of faults.entries()) {
      if (fault !== undefined)
        options.log?.(`the proposal for epoch ${epoch} may lack readings of oracle ${index}: ${fault}`);
    }
    return [...found.values()];
  };

  const judged = async (
    report: Report,
    head: TelemetryHead,
    before: AggregateState,
    configDigest: Hex,
    extraMs: number,
  ): Promise<Judgement> => {
    const epoch = head.lastEpoch + 1n;
    const expected = { configDigest, epoch, prevReportHash: head.prior.reportHash };
    requireSame(report, { ...report, ...expected, methodologyHash: options.methodologyHash });
    const directory = await directoryAfter(head);
    const boardCount = reportedLots(directory, epochEndAt(epoch)).reduce((sum, { gpuCount }) => sum + gpuCount, 0n);
    const early = sought.has(report.dataHash) ? undefined : await readings.valid(epoch);
    sought.set(report.dataHash, true);
    // Our sealed readings carry their keys, which must not be stored with the set.
    const open = early?.filter(({ reading }) => reading.seal === undefined);
    const set = await history.set(report.dataHash, boardCount, "proposed", FILE_FACTOR * extraMs, open);
    const lotIds = new Set(set.readings.map(({ reading }) => reading.lotId));
    const unknown = [...lotIds].filter((lotId) => lacksIdentities(directory.lots.get(lotId), epochEndAt(epoch)));
    if (unknown.length > 0) {
      if (!hastened.has(report.dataHash)) registry.hasten?.(directory, unknown);
      hastened.set(report.dataHash, true);
      throw new Failure(
        "Oracle_NoIdentities",
        `the identities of lot ${unknown[0]} are missing; the peers are asked; if none has them, ask the operator to run: rackbond operator publish`,
      );
    }
    const own = early ?? (await readings.valid(epoch));
    const known = new Map(own.map((one) => [one.readingHash, one]));
    for (const one of set.readings) {
      const held = known.get(one.readingHash);
      // `valid` has just checked the objects that it returned.
      if (held !== one) readings.check(one, directory, held?.signature === one.signature);
    }
    const keyed = await readings.withKeys(set.readings, extraMs);
    for (const one of keyed.filter(({ reading }) => reading.seal !== undefined)) {
      if (lacksKey(one.reading))
        throw new Failure(
          "Oracle_NoKey",
          `no oracle gave the key of node ${one.reading.nodeId}; it is asked for again; if this lasts, check the connection to the peers`,
        );
      readings.check(one, directory, true);
    }
    const { report: recomputed } = await compute(head, before, configDigest, keyed);
    requireSame(report, recomputed);
    await history.publish(report.dataHash, set);
    const cutOffAt = epochEndAt(epoch) + options.graceSec;
    const nodeIds = new Set(set.readings.map(({ reading }) => reading.nodeId));
    const absent = own.filter(({ reading, receivedAt }) => receivedAt <= cutOffAt && !nodeIds.has(reading.nodeId));
    if (absent.length === 0) return { verdict: "valid" };
    const excused = excusedNodesOf(directory, epoch);
    const missing = absent.find(({ reading }) => !excused.has(reading.nodeId));
    if (missing === undefined) return { verdict: "valid" };
    const { nodeId } = missing.reading;
    return {
      verdict: "omits",
      reason: new Refusal("Report_OmitsReading", { epoch, nodeId, readingHash: missing.readingHash }),
    };
  };

  return {
    async propose(head, configDigest, patienceMs = 0, extraMs = 0) {
      const untilMs = performance.now() + patienceMs;
      const epoch = head.lastEpoch + 1n;
      const draft = await onHead(head, async (before) => {
        const own = await readings.valid(epoch);
        const all = distinctReadings<VerifiedReading>([...own, ...(await fromPeers(epoch, own, untilMs, extraMs))]);
        const { report, aggregation } = await compute(head, before, configDigest, all);
        await history.publish(report.dataHash, { epoch, state: aggregation.state, readings: all });
        return { value: reportHashOf(reportStruct, report), report };
      });
      if (draft === undefined) throw new Refusal("Oracle_HeadMoved", { epoch });
      return draft;
    },

    async judge(report, head, configDigest, extraMs = 0) {
      try {
        return (
          (await onHead(head, (before) => judged(report, head, before, configDigest, extraMs))) ?? {
            verdict: "invalid",
          }
        );
      } catch (error) {
        if (error instanceof Refusal) return { verdict: "invalid", reason: error };
        throw error;
      }
    },
  };
}

/**
 * The nodes whose readings an honest proposer can lack, if their operator wants it to: those of a lot that was swapped
 * in this epoch, whose identities it can withhold, and those with a board that the lot also lists for a lower node.
 */
function excusedNodesOf({ lots }: Directory, epoch: bigint): Set<bigint> {
  const excused = new Set<bigint>();
  for (const { devices, swappedAt = 0n } of lots.values())
    for (const copies of Map.groupBy(devices, ({ deviceId }) => deviceId).values()) {
      const lowest = copies.reduce((least, one) => (one.nodeId < least.nodeId ? one : least));
      for (const { nodeId } of copies)
        if (swappedAt > epochStartAt(epoch) || nodeId > lowest.nodeId) excused.add(nodeId);
    }
  return excused;
}

/** The state that a report continues, without the retired lots that are no longer in reports. */
export function stateOf(state: AggregateState, lots: readonly Lot[], directory: Directory): AggregateState {
  const namedIds = new Set(lots.map(({ lotId }) => lotId));
  const isKept = (lotId: bigint) => namedIds.has(lotId) || directory.lots.get(lotId)?.isRetired !== true;
  return { ...state, lots: state.lots.filter(({ lotId }) => isKept(lotId)) };
}

/** Refuses a report that differs from the expected one, and names the first field that differs. */
function requireSame(proposed: Report, expected: Report): void {
  const [a, b] = [reportJson(proposed), reportJson(expected)];
  for (const field of Object.keys(b) as (keyof typeof b)[]) {
    const [given, own] = [JSON.stringify(a[field]), JSON.stringify(b[field])];
    if (given === own) continue;
    throw new Refusal("Oracle_ReportDiffers", {
      epoch: expected.epoch,
      field,
      own: own.slice(0, 400),
      proposed: given.slice(0, 400),
    });
  }
}
