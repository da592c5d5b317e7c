import { concat } from "ethers";

import { afterReport, reportedLots } from "../chain/registry.ts";
import type { OracleConfig, TelemetryHead } from "../chain/telemetryHead.ts";
import type { KeySigner } from "../keys/key.ts";
import { REPORT_STRUCT } from "../oracle/filing.ts";
import type { OracleHost } from "../oracle/oracleHost.ts";
import { startReadings } from "../oracle/readings.ts";
import { stateOf } from "../oracle/reportDrafts.ts";
import { bytesOf, type Hex } from "../protocol/bytes.ts";
import { INTERFACES } from "../protocol/contracts.ts";
import { Refusal } from "../protocol/refusal.ts";
import {
  aggregate,
  initialState,
  stateJson,
  type AggregateState,
  type VerifiedReading,
} from "../protocol/telemetry/aggregate.ts";
import type { DecisionSignature } from "../protocol/telemetry/ballot.ts";
import { distinctReadings } from "../protocol/telemetry/distinct.ts";
import { packReading } from "../protocol/telemetry/packed.ts";
import { checkReadingSet, readingSetLines } from "../protocol/telemetry/publication.ts";
import { quorumCount } from "../protocol/telemetry/quorum.ts";
import { parseSent, readingHash, type SignedReadingJson } from "../protocol/telemetry/reading.ts";
import {
  buildReport,
  filingCall,
  reportCall,
  reportHashOf,
  reportJson,
  type Filing,
  type Report,
} from "../protocol/telemetry/report.ts";
import { totalsByLot } from "../protocol/sealed/totals.ts";
import { domainSeparator } from "../protocol/typed.ts";
import { epochEndAt } from "../protocol/units.ts";
import { saveReportedReadings } from "../store/ballots.ts";
import { insertReadings, newestEpochOf } from "../store/queries.ts";
import { saveReport, saveSignatures } from "../store/reports.ts";

// Reports many hours at once, for a program that has the keys of all oracles. The reports are those that the oracles
// would decide on; only their votes are left out.

/** Puts calls of the telemetry contract into one block, in order. They depend on that block's time. */
export type FileCalls = (callsAt: (blockAt: bigint) => Hex[]) => Promise<void>;

export interface BulkReporter {
  /** Whether the hours after the head can be reported in bulk: the oracles have not begun with one, and may report. */
  isFree(): Promise<boolean>;
  /**
   * Reports all hours after the head up to `lastEpoch`, and returns why readings were left out. The last hour must have
   * ended in the blocks that were followed, and the oracles must not run.
   */
  report(lastEpoch: bigint, readings: readonly SignedReadingJson[], file: FileCalls): Promise<Refusal[]>;
}

interface SignedReport {
  readonly report: Report;
  readonly reportHash: Hex;
  readonly signatures: readonly DecisionSignature[];
  readonly readings: readonly VerifiedReading[];
  /** The state after the report. */
  readonly state: AggregateState;
}

/** The API shows the readings and signatures that this oracle stores. */
const FIRST_ORACLE_ID = 0;

/** `signers` are the oracles' keys, by oracle id. */
export function openBulkReporter(host: OracleHost, signers: readonly KeySigner[], readingDomain: Hex): BulkReporter {
  const { store, files, registry, maxDelaySec } = host;
  const rules = startReadings({
    oracleId: FIRST_ORACLE_ID,
    store,
    registry,
    readingDomain,
    maxDelaySec,
    skewSec: 0n,
    isSealingAllowed: () => host.sealingObstacle() === null,
  });
  const separator = domainSeparator(host.reportDomain);

  const stateAt = async ({ newest, firstEpoch, lastEpoch }: TelemetryHead): Promise<AggregateState> => {
    if (newest === undefined) return initialState(firstEpoch);
    const { dataHash } = newest.report;
    const { state } = await checkReadingSet(readingDomain, dataHash, files.open("readings", dataHash));
    return { ...state, epoch: lastEpoch };
  };

  /** The signatures of the first 2f+1 signers. */
  const sign = async (value: Hex, config: OracleConfig): Promise<DecisionSignature[]> => {
    const preimage = bytesOf(`0x1901${separator.slice(2)}${value.slice(2)}`); // EIP-712
    const quorum = config.signers
      .flatMap((address, signerIndex) => {
        const signer = signers.find((one) => one.address.toLowerCase() === address.toLowerCase());
        return signer === undefined ? [] : [{ signer, signerIndex }];
      })
      .slice(0, quorumCount(config.faultyCount));
    return await Promise.all(
      quorum.map(async ({ signer, signerIndex }) => ({ signerIndex, value, signature: await signer.sign(preimage) })),
    );
  };

  /** Makes and signs the report that follows another one. */
  const next = async (
    before: Pick<SignedReport, "state" | "reportHash">,
    given: readonly SignedReadingJson[],
    config: OracleConfig,
    refusals: Refusal[],
  ): Promise<SignedReport> => {
    const epoch = before.state.epoch + 1n;
    // The report before is not filed yet.
    const directory = afterReport(await registry.at(epochEndAt(epoch)), before.state.lots);
    const valid = given.flatMap(({ signature, ...sent }) => {
      const reading = parseSent(sent);
      const verified = { reading, readingHash: readingHash(readingDomain, reading), signature: signature as Hex };
      try {
        rules.check(verified, directory, true);
        return [verified];
      } catch (error) {
        if (!(error instanceof Refusal)) throw error;
        refusals.push(error);
        return [];
      }
    });
    const readings = distinctReadings(valid);
    rules.note(readings.map(({ reading, readingHash: hash }) => ({ reading, hash })));
    const lots = reportedLots(directory, epochEndAt(epoch));
    const aggregation = aggregate(
      epoch,
      stateOf(before.state, lots, directory),
      lots,
      readings,
      totalsByLot(lots, readings),
    );
    const report = buildReport(aggregation, config.configDigest, before.reportHash, host.methodologyHash);
    const reportHash = reportHashOf(REPORT_STRUCT, report);
    const signatures = await sign(reportHash, config);
    return { report, reportHash, signatures, readings, state: aggregation.state };
  };

  /** Stores what must exist once the reports are on-chain: their reading sets and their signatures. */
  const publish = async (signed: readonly SignedReport[], config: OracleConfig): Promise<void> => {
    const rows = signed.flatMap(({ report: { epoch }, reportHash, signatures }) =>
      signatures.map(({ signerIndex, signature }) => {
        return { epoch, reportHash, signer: config.signers[signerIndex]!.toLowerCase() as Hex, signature };
      }),
    );
    await Promise.all([
      ...signed.map(({ report, state, readings }) =>
        files.put("readings", report.dataHash, readingSetLines(report.epoch, state, readings)),
      ),
      saveSignatures(store.db, FIRST_ORACLE_ID, rows),
    ]);
  };

  /** Stores what the oracles would know now. After a crash before this, they read it from the published files. */
  const note = async (signed: readonly SignedReport[], { report, reportHash, state }: SignedReport): Promise<void> => {
    const all = signed.flatMap(({ readings }) => readings);
    const newest = new Map(all.map(({ reading, readingHash: hash }) => [reading.nodeId, { reading, hash }]));
    const rows = all.map(({ reading, readingHash: hash, signature }) => ({
      epoch: reading.epoch,
      nodeId: reading.nodeId,
      lotId: reading.lotId,
      sequence: reading.sequenceIndex,
      readingHash: hash,
      body: packReading(reading),
      signature,
      receivedAt: epochEndAt(reading.epoch),
    }));
    const json = reportJson(report);
    const row = { epoch: report.epoch, reportHash, body: JSON.stringify(json), meters: json.meters };
    await store.transaction(async (tx) => {
      await insertReadings(tx, FIRST_ORACLE_ID, rows);
      for (const oracleId of signers.keys()) {
        await saveReportedReadings(tx, oracleId, [...newest.values()]);
        await saveReport(tx, oracleId, { ...row, carry: stateJson(state) });
      }
    });
  };

  return {
    async isFree() {
      const { config, isHalted, lastEpoch } = await host.head();
      const heldEpoch = await newestEpochOf(store.db, FIRST_ORACLE_ID);
      return config !== undefined && !isHalted && (heldEpoch ?? lastEpoch) <= lastEpoch;
    },

    async report(lastEpoch, readings, file) {
      const head = await host.head();
      const { config, prior } = head;
      if (config === undefined) throw new Refusal("Epoch_NotReported", { epoch: head.lastEpoch + 1n, waitedMs: 0 });
      await rules.reload();
      const byEpoch = Map.groupBy(readings, ({ reading }) => BigInt(reading.epoch));
      const first = { state: await stateAt(head), reportHash: prior.reportHash };
      const signed: SignedReport[] = [];
      const refusals: Refusal[] = [];
      for (let epoch = head.lastEpoch + 1n; epoch <= lastEpoch; epoch++)
        signed.push(await next(signed.at(-1) ?? first, byEpoch.get(epoch) ?? [], config, refusals));
      await publish(signed, config);
      await file((blockAt) => callsOf(signed, prior, blockAt));
      await note(signed, signed.at(-1)!);
      return refusals;
    },
  };
}

/** The calls that file reports in one block. Each names the filing before it, with the time of that filing's block. */
function callsOf(signed: readonly SignedReport[], first: Filing, submittedAt: bigint): Hex[] {
  let prior = first;
  return signed.map(({ report, reportHash, signatures }) => {
    const bitmap = signatures.reduce((bits, { signerIndex }) => bits | (1n << BigInt(signerIndex)), 0n);
    const packed = concat(signatures.map(({ signature }) => signature));
    const args = [reportCall(report), filingCall(prior), bitmap, packed] as const;
    prior = { reportHash, submittedAt, meters: report.meters };
    return INTERFACES.telemetry.encodeFunctionData("submit", [...args]) as Hex;
  });
}
