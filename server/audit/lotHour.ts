import type { Hex } from "../protocol/bytes.ts";
import { linesOf } from "../protocol/lines.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import type { ViewingKeys } from "../protocol/sealed/keys.ts";
import { checkHidden, checkHiddenGrowth, lacksKey, opened } from "../protocol/sealed/seal.ts";
import type { SealedTotals } from "../protocol/sealed/sums.ts";
import { checkTotals } from "../protocol/sealed/totals.ts";
import {
  aggregate,
  dataTreeOf,
  stateLine,
  type LotState,
  type VerifiedReading,
} from "../protocol/telemetry/aggregate.ts";
import { readingLeafHash } from "../protocol/telemetry/leaf.ts";
import type { Lot } from "../protocol/telemetry/lot.ts";
import { emptyMeter, subtractMeter, unpackMeter, type LotMeter, type Meter } from "../protocol/telemetry/meter.ts";
import { factorsOf } from "../protocol/telemetry/methodology.ts";
import { FILE_LIMITS, parseReadingSet } from "../protocol/telemetry/publication.ts";
import { parseReading, readingHash, readingJson, type Reading } from "../protocol/telemetry/reading.ts";
import { checkAfter, checkReading } from "../protocol/telemetry/rules.ts";
import { rootOf } from "../protocol/telemetry/tree.ts";
import { checkMethodology } from "./audit.ts";
import { compareMeters } from "./auditHistory.ts";
import { requireSigned, startSteps, type ProofStep } from "./proofSteps.ts";
import { checkExactTotals, viewed, viewedBefore } from "./viewing.ts";

// Proves one hour of a lot, with sealed hosts or without, from two reports and their published files. It also runs in a
// browser. Whether the boards are those that the lot registered is left to the audit.

/** `hidden` needs a viewing key for any sealed host, and `totals` one for each. */
export const LOT_HOUR_STEPS = ["publication", "signatures", "readings", "sum", "meter", "hidden", "totals"] as const;
export type LotHourStepName = (typeof LOT_HOUR_STEPS)[number];

type Whole = bigint | number | string;
type Soon<T> = T | Promise<T>;

/** A report, from the chain or as the API gives it. The proof is worth as much as its source. */
export interface HourReport {
  readonly epoch: Whole;
  readonly dataHash: string;
  readonly methodologyHash: string;
  readonly devicesReportingCount: Whole;
  readonly meters: readonly (Record<"lotId" | "tdpW", Whole> &
    Record<`${"time" | "energy" | "resource"}Word`, string>)[];
}

export interface LotHourEvidence {
  readonly lotId: Whole;
  /** The site where the lot was at the end of the hour. */
  readonly siteId: Whole;
  /** The domain that readings are signed in. */
  readonly domain: Hex;
  readonly report: HourReport;
  /** The newest report before it; null for the first of all. */
  readonly before: HourReport | null;
  /** The bytes of a published file. They are checked against the hash. */
  readonly file: (
    kind: "readings" | "methodologies",
    hash: Hex,
  ) => Soon<AsyncIterable<Uint8Array> | Iterable<Uint8Array>>;
  /** The registered key of a node; undefined if there is no such node. */
  readonly nodeKey: (nodeId: bigint) => Soon<{ readonly x: Hex; readonly y: Hex } | undefined>;
  readonly keys?: ViewingKeys | undefined;
}

export interface ProvenLotHour {
  /** `proven`: no step failed. Those that need a viewing key may be open. */
  readonly verdict: "proven" | "broken";
  readonly steps: readonly ProofStep<LotHourStepName>[];
  /** The hosts that reported, and the sealed ones among them. */
  readonly hostCount: number;
  readonly sealedCount: number;
  /** As published. `cappedE4MJ` is the oracles' word unless the step `totals` passed. */
  readonly totals?: SealedTotals | undefined;
  /** What the hour added to the meter, if the step `meter` passed. */
  readonly growth?: Meter | undefined;
  /** The sealed readings that the keys opened, with all their figures. */
  readonly opened: readonly Reading[];
}

/** What a report and its reading set say about one lot. */
interface LotPart {
  readonly epoch: bigint;
  readonly words: LotMeter;
  readonly state: LotState;
  readonly readings: readonly VerifiedReading[];
}

/** Proves a lot's hour step by step. False files fail a step. Refuses a lot that is not in the report. */
export async function proveLotHour(evidence: LotHourEvidence): Promise<ProvenLotHour> {
  const { report, nodeKey, keys } = evidence;
  const [lotId, epoch] = [BigInt(evidence.lotId), BigInt(report.epoch)];
  demand(wordsOf(report, lotId) !== undefined, "Proof_LotNotReported", { lotId, epoch });
  const { run, steps } = startSteps(LOT_HOUR_STEPS);
  const read = await run("publication", () => readFiles(evidence));
  if (read === undefined) return { verdict: "broken", steps: steps(), hostCount: 0, sealedCount: 0, opened: [] };

  const { lot, hour, before } = read;
  const readings = hour.readings.map(({ reading }) => reading);
  const sealed = readings.filter(({ seal }) => seal !== undefined);
  const totals = hour.state.sealed;
  const earlier = new Map(before?.readings.map((one) => [one.reading.nodeId, one]));
  await run("signatures", async () => {
    for (const { reading, readingHash: hash, signature } of hour.readings)
      await requireSigned(reading, hash, signature, (await nodeKey(reading.nodeId)) ?? null);
  });
  await run("readings", () => {
    for (const reading of readings) {
      checkReading(reading, epoch, lot);
      const last = earlier.get(reading.nodeId);
      if (last !== undefined) checkAfter(reading, last.reading, last.readingHash);
    }
  });
  await run("sum", () => {
    demand((sealed.length === 0) === (totals === undefined), "Aggregate_TotalsUnmatched", { epoch, lotId });
    if (totals !== undefined) checkTotals(lot, sealed, totals);
  });
  const growth = await run("meter", () => growthOf(lot, hour, before));

  const { keyed, refusal } = viewAll(lot, readings, earlier, keys);
  if (keyed.length > 0 || refusal !== undefined) await run("hidden", () => refusal && Promise.reject(refusal));
  if (totals !== undefined && keyed.length === sealed.length)
    await run("totals", () => checkExactTotals(lot, keyed, totals));
  return {
    verdict: steps().some(({ state }) => state === "failed") ? "broken" : "proven",
    steps: steps(),
    hostCount: readings.length,
    sealedCount: sealed.length,
    totals,
    growth,
    opened: keyed.map((one) => parseReading(readingJson(opened(one)))), // plain objects, which a worker can post
  };
}

/** The sealed readings that open, and the first fault in hidden figures. One false reading does not hide the others. */
function viewAll(
  lot: Lot,
  readings: readonly Reading[],
  earlier: ReadonlyMap<bigint, VerifiedReading>,
  keys: ViewingKeys | undefined,
) {
  const keyed: Reading[] = [];
  let refusal: Refusal | undefined;
  for (const published of readings) {
    try {
      const reading = viewed(published, keys);
      if (lacksKey(reading)) continue;
      if (reading.seal !== undefined) keyed.push(reading);
      checkHidden(reading, lot);
      const last = earlier.get(reading.nodeId);
      if (last !== undefined) checkHiddenGrowth(reading, viewedBefore(last.reading, keys));
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      refusal ??= error;
    }
  }
  return { keyed, refusal };
}

/** Recomputes the meter and its remainders. Refuses a report or a published state that has others. */
function growthOf(lot: Lot, hour: LotPart, before: LotPart | undefined): Meter {
  const { lotId } = lot;
  const { epoch, state } = hour;
  const meter = before === undefined ? emptyMeter(lot.gpuCount) : unpackMeter(before.words);
  const start = { epoch: before?.epoch ?? epoch - 1n, lots: before === undefined ? [] : [{ ...before.state, meter }] };
  const own = aggregate(epoch, start, [lot], hour.readings, new Map([[lotId, state.sealed]])).state;
  compareMeters(own.lots[0]!.meter, unpackMeter(hour.words), (counter, expected, found) => {
    throw new Refusal("Proof_OtherMeter", { lotId, counter, expected, found });
  });
  demand(stateLine(own) === stateLine({ epoch, lots: [state] }), "Proof_OtherState", { lotId, epoch });
  return subtractMeter(state.meter, meter);
}

async function readFiles(evidence: LotHourEvidence) {
  const { report, file, siteId } = evidence;
  const hash = report.methodologyHash as Hex;
  const methodology = await checkMethodology(
    hash,
    linesOf(await file("methodologies", hash), FILE_LIMITS.methodologies),
  );
  const hour = (await partOf(evidence, report))!;
  const { lotId, tdpW } = hour.words;
  const lot = { lotId, tdpW, gpuCount: unpackMeter(hour.words).gpuCount, site: factorsOf(methodology, BigInt(siteId)) };
  return { lot, hour, before: evidence.before === null ? undefined : await partOf(evidence, evidence.before) };
}

function wordsOf({ meters }: HourReport, lotId: bigint): LotMeter | undefined {
  const found = meters.find((meter) => BigInt(meter.lotId) === lotId);
  return found && ({ ...found, lotId, tdpW: BigInt(found.tdpW) } as LotMeter);
}

/**
 * Reads a whole set, so that no reading of the lot can be left out, but keeps only 32 bytes of each other one.
 * Undefined if the lot is not in the report.
 */
async function partOf(evidence: LotHourEvidence, report: HourReport): Promise<LotPart | undefined> {
  const words = wordsOf(report, BigInt(evidence.lotId));
  if (words === undefined) return undefined;
  const [epoch, dataHash] = [BigInt(report.epoch), report.dataHash as Hex];
  const maxDeviceCount = Number(report.devicesReportingCount);
  const set = await parseReadingSet(linesOf(await evidence.file("readings", dataHash), FILE_LIMITS.readings));
  demand(set.epoch === epoch, "Proof_OtherEpoch", { epoch: set.epoch, expectedEpoch: epoch });
  const hashes = new Uint8Array(32 * maxDeviceCount);
  const readings: VerifiedReading[] = [];
  let [leafIndex, deviceCount] = [0, 0];
  for await (const { reading, signature } of set.readings) {
    const { lotId, nodeId, devices } = reading;
    deviceCount += devices.length;
    demand(deviceCount <= maxDeviceCount, "ReadingSet_TooLarge", { epoch, deviceCount, maxDeviceCount });
    const signed = { readingHash: readingHash(evidence.domain, reading), signature };
    hashes.set(readingLeafHash({ leafIndex, epoch, lotId, nodeId, ...signed }), 32 * leafIndex++);
    if (lotId === words.lotId) readings.push({ reading, ...signed });
  }
  const found = rootOf(dataTreeOf(epoch, hashes.subarray(0, 32 * leafIndex), stateLine(set.state)));
  demand(found === dataHash, "ReadingSet_WrongHash", { epoch, dataHash, found });
  const state = set.state.lots.find(({ lotId }) => lotId === words.lotId);
  demand(state !== undefined, "Proof_OtherState", { lotId: words.lotId, epoch });
  return { epoch, words, state, readings };
}
