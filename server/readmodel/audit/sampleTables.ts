import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { max, min } from "../../protocol/bigints.ts";
import type { EpochDetail } from "../../schemas/api.ts";
import {
  verifyAbsence,
  type AbsenceProof,
  type DeviceProof,
  type ReportFacts,
} from "../../protocol/telemetry/proof.ts";
import { proofFileText, type ProofOrigin } from "../../audit/proofFile.ts";
import { proveHour } from "../../audit/proofSteps.ts";
import { SAMPLE_METHOD, drawSample, gpuHourCount, type DrawnHour, type LotSpan } from "../../audit/sample.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { identityAnchor } from "../../protocol/telemetry/identity.ts";
import { isSealed, readingDomain } from "../../protocol/telemetry/reading.ts";
import { EPOCH_SEC, MJ_PER_WH, epochStartAt } from "../../protocol/units.ts";
import { noteGap } from "../asOf.ts";
import { filedSql, isStanding } from "../telemetry/epochs.ts";
import { columnsOf, type Checked, type PaperCell, type PaperPeriod, type PaperTable } from "./paperTable.ts";

// The sample of working papers: GPU-hours of the lots on which the facility had a lien, each with its proof.

/** What the proofs are made of. */
export interface SampleSources {
  readonly origin: ProofOrigin;
  epoch(epoch: bigint): Promise<Pick<EpochDetail, "report" | "reportHash" | "state"> | undefined>;
  deviceProof(epoch: bigint, deviceId: Hex): Promise<DeviceProof | undefined>;
  absenceProof(epoch: bigint, lotId: bigint, deviceIndex: number): Promise<AbsenceProof | undefined>;
  /** The name of the board at a place of a lot at the end of an hour; undefined if the identities are not here. */
  boardName(hour: DrawnHour): Promise<string | undefined>;
  nodeKey(nodeId: bigint): Promise<{ readonly x: Hex; readonly y: Hex } | undefined>;
}

/** The whole hours of a period in which the facility held a lot's lien, as far as the oracles have reported. */
export async function populationOf(
  { db }: View,
  facility: string,
  { fromAt, untilAt }: PaperPeriod,
): Promise<LotSpan[]> {
  const filed = filedSql("e");
  const { rows: ends } = await db.query<{ first: bigint | null; last: bigint | null }>(
    `select min(${filed.text("epoch")}::int8) "first", max(${filed.text("epoch")}::int8) "last"
     from events e where ${filed.is} and ${isStanding("e")}`,
  );
  const { first = null, last = null } = ends[0] ?? {};
  if (first === null || last === null) return [];
  const lien = eventSql("registry", ["LienTaken", "LienReleased"], "e");
  const registered = eventSql("registry", "LotRegistered", "r");
  const { rows } = await db.query<{
    lotId: bigint;
    gpuCount: bigint;
    isTaken: boolean;
    at: bigint;
    endAt: bigint | null;
  }>(
    `select ${lien.text("lotId")}::int8 "lotId", ${registered.text("lot.gpuCount")}::int8 "gpuCount",
       e.name = 'LienTaken' "isTaken", b.time at,
       lead(b.time) over (partition by ${lien.text("lotId")} order by e.block, e.log_index) "endAt"
     from events e join blocks b on b.number = e.block
       join events r on ${registered.is} and ${registered.text("lotId")} = ${lien.text("lotId")}
     where ${lien.is} and ${lien.text("holder")} = $1 order by 1, e.block, e.log_index`,
    [facility],
  );
  return rows.flatMap(({ lotId, gpuCount, isTaken, at, endAt }) => {
    const fromEpoch = max(first, (max(at, fromAt) + EPOCH_SEC - 1n) / EPOCH_SEC);
    const toEpoch = min(last, min(endAt ?? untilAt, untilAt) / EPOCH_SEC - 1n);
    return isTaken && fromEpoch <= toEpoch ? [{ lotId, gpuCount, fromEpoch, toEpoch }] : [];
  });
}

export function populationTable(spans: readonly LotSpan[]): PaperTable {
  const rows = spans.map((span) => ({
    cells: [
      { count: span.lotId },
      { timeAt: epochStartAt(span.fromEpoch) },
      { timeAt: epochStartAt(span.toEpoch) },
      { count: span.gpuCount },
      { count: gpuHourCount(span) },
    ],
  }));
  const count = spans.reduce((sum, span) => sum + gpuHourCount(span), 0n);
  return {
    name: "population",
    title: "Population of the sample",
    lead: "The whole hours of the period in which the facility held the lien on a lot, up to the newest report.",
    columns: columnsOf({ Lot: 1, "First hour (UTC)": 2, "Last hour (UTC)": 2, GPUs: 1, "GPU-hours": 1 }),
    rows: [...rows, { cells: ["Total", null, null, null, { count }], isTotal: true }],
  };
}

/** What became of a drawn hour. An exception is an hour about which nothing could be proven. */
interface Outcome {
  readonly result: string;
  readonly isException: boolean;
  readonly proof?: DeviceProof;
  readonly fileText?: string;
  readonly neighbours?: readonly DeviceProof["leaf"][];
}

interface Drawing {
  readonly spans: readonly LotSpan[];
  readonly seed: string;
  readonly count: number;
  /** Names a GPU's host, for a reader who may see only the GPUs of the spans. */
  readonly hostAt?: ((name: string, epoch: bigint) => string | undefined) | undefined;
}

/** Draws the sample and proves each of its hours. The files of the proofs are added to `attachments`. */
export async function sampleTable(
  sources: SampleSources,
  { spans, seed, count, hostAt }: Drawing,
  attachments: Map<string, string>,
): Promise<Checked> {
  const rows: { cells: PaperCell[] }[] = [];
  let exceptionCount = 0;
  for (const hour of drawSample(spans, seed, count)) {
    const { drawIndex, position, lotId, epoch, deviceIndex } = hour;
    const name = await sources.boardName(hour);
    const { result, isException, proof, fileText, neighbours = [] } = await outcomeOf(sources, hour, name);
    if (isException) exceptionCount++;
    if (name === undefined) noteGap();
    const path = `proofs/${String(drawIndex).padStart(3, "0")}.json`;
    // A proof of absence shows the neighbouring GPUs, which can be another lender's.
    const isAttached =
      fileText !== undefined && (hostAt === undefined || neighbours.every((leaf) => isIn(spans, leaf)));
    if (isAttached) attachments.set(path, fileText);
    const place = [
      { count: drawIndex },
      { count: position },
      { timeAt: epochStartAt(epoch) },
      { count: lotId },
      { count: deviceIndex },
    ];
    const anchors = [isAttached ? path : null, proof?.reportHash ?? null, proof?.transactionHash ?? null];
    const host = hostAt ? [hostAt(name ?? "", epoch) ?? null] : [];
    rows.push({ cells: [...place, name ?? null, ...figuresOf(proof), result, ...anchors, ...host] });
  }
  const table = {
    name: "sample",
    title: "Sampled GPU-hours",
    lead: `Seed: ${seed}. ${SAMPLE_METHOD} "Proven" means that the node's signature, the leaf and its path to the report on the chain were checked.`,
    columns: columnsOf({
      Draw: 1,
      Number: 1.5,
      "Hour (UTC)": 2.8,
      Lot: 0.9,
      Index: 1.1,
      GPU: 7,
      "Available (s)": 1.7,
      "Allocated (s)": 1.7,
      "Energy (Wh)": 1.5,
      Result: 3.4,
      Proof: 3.4,
      Report: 0,
      Transaction: 0,
      ...(hostAt && { Host: 2 }),
    }),
    rows,
  };
  return { table, exceptionCount };
}

function isIn(spans: readonly LotSpan[], { lotId, epoch, device }: DeviceProof["leaf"]): boolean {
  const span = spans.find(
    (one) => one.lotId === BigInt(lotId) && one.fromEpoch <= BigInt(epoch) && BigInt(epoch) <= one.toEpoch,
  );
  return span?.deviceIndexes?.includes(device.deviceIndex) === true;
}

function figuresOf(proof: DeviceProof | undefined): PaperCell[] {
  if (proof === undefined) return [null, null, null];
  const { availableSec, allocatedSec, energyStartMJ, energyEndMJ } = proof.leaf.device;
  if (isSealed(proof.leaf.device)) return [{ count: BigInt(availableSec) }, "sealed", "sealed"];
  const energyWh = (BigInt(energyEndMJ) - BigInt(energyStartMJ)) / MJ_PER_WH;
  return [{ count: BigInt(availableSec) }, { count: BigInt(allocatedSec) }, { count: energyWh }];
}

async function outcomeOf(sources: SampleSources, hour: DrawnHour, name: string | undefined): Promise<Outcome> {
  const { epoch, lotId, deviceIndex } = hour;
  const filed = await sources.epoch(epoch);
  if (filed === undefined || filed.report === null) return { result: "NO REPORT for the hour", isException: true };
  const report: ReportFacts = {
    epoch,
    readingsRoot: filed.report.readingsRoot as Hex,
    dataHash: filed.report.dataHash as Hex,
    devicesReportingCount: BigInt(filed.report.devicesReportingCount),
  };
  const absence = await sources.absenceProof(epoch, lotId, deviceIndex);
  if (absence !== undefined)
    return {
      ...absenceOutcome(report, absence),
      neighbours: [absence.below?.leaf ?? [], absence.above?.leaf ?? []].flat(),
    };
  const proof = name === undefined ? undefined : await sources.deviceProof(epoch, identityAnchor(name));
  if (proof === undefined) {
    noteGap();
    return { result: "FILES MISSING on this server", isException: true };
  }
  if (proof.leaf.lotId !== String(lotId))
    return { result: `REPORTED BY LOT ${proof.leaf.lotId} TOO`, isException: true };
  const { origin } = sources;
  const isFinal = filed.state === "Final";
  const { verdict, steps } = await proveHour(proof, {
    domain: readingDomain(BigInt(origin.chainId), origin.telemetry),
    report,
    standing: isFinal ? "Final" : "Submitted",
    nodeKey: (await sources.nodeKey(BigInt(proof.leaf.nodeId))) ?? null,
  });
  const failed = steps.filter(({ state }) => state === "failed").map((step) => step.name);
  const result = verdict !== "proven" ? `FAILED: ${failed.join(", ")}` : isFinal ? "proven" : "proven, not yet final";
  return { result, isException: verdict !== "proven", proof, fileText: proofFileText(origin, proof) };
}

function absenceOutcome(report: ReportFacts, absence: AbsenceProof): Outcome {
  const fileText = JSON.stringify(absence, null, 2);
  try {
    verifyAbsence(report, absence);
    return { result: "did not report, proven", isException: false, fileText };
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    return { result: `FAILED: ${error.code}`, isException: true, fileText };
  }
}
