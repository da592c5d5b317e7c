import { Worker } from "node:worker_threads";

import { hexlify } from "ethers";

import type { Hex } from "../server/protocol/bytes.ts";
import { INTERFACES, type Contracts } from "../server/protocol/contracts.ts";
import { DAY_SEC, HOUR_SEC } from "../server/protocol/seconds.ts";
import { quorumCount } from "../server/protocol/telemetry/quorum.ts";
import { filingCall } from "../server/protocol/telemetry/report.ts";
import { domainOf, domainSeparator, structOf } from "../server/protocol/typed.ts";
import { Authority__factory } from "../types/factories/governance/Authority__factory.ts";
import { Telemetry__factory } from "../types/factories/telemetry/Telemetry__factory.ts";
import { reportedLots, stretchesOf, type ReportedLot, type Stretch } from "./meters.ts";
import { oracleKeys } from "./parties.ts";
import { metersBefore, packed, selectorOf, type ReportBatch, type ReportPlan } from "./reports.ts";
import type { Scenario } from "./scenario.ts";
import type { Stage } from "./stage.ts";
import { calendarOf, later } from "../server/model/dealTerms.ts";

/** Reports come in batches of three days, so a meter is certainly Final after so many days. */
export const FINAL_DAYS = 4;

/** A report is refused after three days, so one transaction carries at most three days of reports. */
const BATCH_SEC = 3 * DAY_SEC;
/** How many batches are signed ahead of the chain. */
const AHEAD = 4;

/** Plays the oracles. Every hour has a report, signed by three of four; a transaction has up to 72 reports. */
export interface Reporter {
  /** The times at which batches are sent. */
  batchesAt: readonly number[];
  /** Sends all batches that are due by this time. */
  reportUntil(timeAt: number): Promise<void>;
  /**
   * Stores the lots' meters at a time (the start of an hour) on-chain, where contracts read them. The meters must be
   * Final.
   */
  record(timeAt: number): Promise<void>;
  reportCount(): number;
  stop(): Promise<void>;
}

/** The chain to which reports go, and who sends and records them. */
type Scene = Pick<Stage, "chain" | "addresses" | "as"> & { parties: Pick<Stage["parties"], "admin" | "keeper"> };

/** The reporter of a deal. It signs in a thread of its own. */
export async function startReporter(
  stage: Scene & Pick<Stage, "deal">,
  scenario: Scenario,
  monthCount: number,
): Promise<Reporter> {
  const { deal } = stage;
  const batchesAt = gridOf(calendarOf(deal).startAt, monthCount);
  const plan = await planOf(
    stage.as(stage.parties.admin),
    reportedLots(deal),
    stretchesOf(deal, scenario, monthCount),
    batchesAt,
  );
  const worker = new Worker(new URL("reportThread.ts", import.meta.url), { workerData: plan });
  const stop = async () => {
    await worker.terminate();
  };
  return { ...reporterOf(stage, plan, arrivals(worker)), stop };
}

/** Sends and records the reports of a plan. `batches` gives the next signed batch. */
export function reporterOf(
  { chain, parties, addresses, as }: Scene,
  plan: ReportPlan,
  batches: () => ReportBatch | Promise<ReportBatch>,
): Omit<Reporter, "stop"> {
  const [lots, stretches] = [plan.lots, plan.stretches];
  const sent: ReportBatch[] = [];
  const recorded = new Set<number>();
  let next = 0;
  return {
    batchesAt: plan.batchesAt,
    async reportUntil(timeAt) {
      for (; next < plan.batchesAt.length && plan.batchesAt[next]! <= timeAt; next++) {
        const batch = await batches();
        chain.moveTo(batch.at);
        await chain.sendRaw(parties.admin.address, addresses.authority, batch.calldata);
        sent.push({ ...batch, calldata: new Uint8Array(0) });
      }
    },
    async record(timeAt) {
      const epoch = timeAt / HOUR_SEC - 1;
      if (recorded.has(epoch)) return;
      recorded.add(epoch);
      const batch = sent.findLast(({ firstEpoch }) => firstEpoch <= epoch);
      if (batch === undefined) return; // before the first report every counter is known to be zero
      const place = 32 * (epoch - batch.firstEpoch);
      const filing = {
        reportHash: hexlify(batch.hashes.subarray(place, place + 32)) as Hex,
        submittedAt: BigInt(batch.at),
        meters: packed(lots, metersBefore(lots, stretches, epoch + 1)),
      };
      const { telemetry } = as(parties.keeper);
      await chain.send(() =>
        telemetry.record(
          epoch,
          filingCall(filing),
          lots.map((_, index) => index),
        ),
      );
    },
    reportCount: () => sent.reduce((sum, { hashes }) => sum + hashes.length / 32, 0),
  };
}

export async function planOf(
  { telemetry }: Contracts,
  lots: ReportedLot[],
  stretches: Stretch[],
  batchesAt: number[],
): Promise<ReportPlan> {
  const report = structOf(Telemetry__factory.abi, "submit", "report");
  const authority = Authority__factory.createInterface();
  const keys = oracleKeys().map(({ key }) => key);
  return {
    telemetry: (await telemetry.getAddress()) as Hex,
    configDigest: (await telemetry.configDigest()) as Hex,
    domainSeparator: domainSeparator(domainOf(await telemetry.eip712Domain())),
    reportTypeHash: report.typeHash,
    submitSelector: selectorOf(INTERFACES.telemetry, "submit"),
    executeSelector: selectorOf(authority, "execute"),
    multicallSelector: selectorOf(authority, "multicall"),
    keys: keys.slice(0, quorumCount((keys.length - 1) / 3)),
    lots,
    stretches,
    batchesAt,
  };
}

/**
 * The times of the batches: the end of each month, a day after it (by then the month is Final and is settled), and
 * every three days between.
 */
function gridOf(startAt: number, monthCount: number): number[] {
  return Array.from({ length: monthCount }, (_, month) => {
    const [fromAt, untilAt] = [later(startAt, month), later(startAt, month + 1)];
    const times = [];
    for (let at = fromAt + DAY_SEC; at < untilAt; at += BATCH_SEC) times.push(at);
    return [...times, untilAt];
  }).flat();
}

/** Returns a function that gives the thread's batches in order. A few more batches are requested than were taken. */
function arrivals(worker: Worker): () => Promise<ReportBatch> {
  const arrived: ReportBatch[] = [];
  let waiting: { take: (batch: ReportBatch) => void; fail: (error: Error) => void } | undefined;
  let failure: Error | undefined;
  worker.on("message", (batch: ReportBatch | undefined) => {
    if (batch === undefined) return;
    if (waiting === undefined) arrived.push(batch);
    else waiting.take(batch);
    waiting = undefined;
  });
  worker.on("error", (error: Error) => {
    failure = error;
    waiting?.fail(error);
  });
  for (let asked = 0; asked < AHEAD; asked++) worker.postMessage("next");
  return async () => {
    worker.postMessage("next");
    const batch = arrived.shift();
    if (batch !== undefined) return batch;
    if (failure !== undefined) throw failure;
    return await new Promise<ReportBatch>((take, fail) => (waiting = { take, fail }));
  };
}
