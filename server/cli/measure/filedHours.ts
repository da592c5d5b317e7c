import { ZeroAddress } from "ethers";

import { headBlock, insertBlocks, insertEvents } from "../../chain/events.ts";
import { ZERO_BYTES32 } from "../../protocol/bytes.ts";
import { keccakText } from "../../protocol/keccak.ts";
import { stateJson, type Aggregation, type VerifiedReading } from "../../protocol/telemetry/aggregate.ts";
import { packReading } from "../../protocol/telemetry/packed.ts";
import { buildReport, reportCall, reportJson } from "../../protocol/telemetry/report.ts";
import { epochEndAt } from "../../protocol/units.ts";
import type { PlacedReport } from "../../readmodel/telemetry/proofs.ts";
import type { Db } from "../../store/db.ts";
import { insertReadings } from "../../store/queries.ts";
import { saveReport } from "../../store/reports.ts";

// Writes the rows that oracle 0 has of an hour, without a vote or a chain.

export async function storeReadings(db: Db, readings: readonly VerifiedReading[]): Promise<void> {
  const rows = readings.map(({ reading, ...signed }) => {
    const { epoch, nodeId, lotId, sequenceIndex: sequence } = reading;
    return { ...signed, epoch, nodeId, lotId, sequence, body: packReading(reading), receivedAt: epochEndAt(epoch) };
  });
  await insertReadings(db, 0, rows);
}

/** An hour's report as its event has it. */
export function placedReportOf(hour: Aggregation): PlacedReport {
  const text = JSON.stringify(reportCall(reportOf(hour)), (_, value: unknown) =>
    typeof value === "bigint" ? String(value) : value,
  );
  return {
    args: JSON.parse(text) as PlacedReport["args"],
    reportHash: keccakText(text),
    transactionHash: ZERO_BYTES32,
  };
}

/** Stores the event of an hour's report, and the oracle's copy of it. */
export async function storeReport(db: Db, hour: Aggregation): Promise<PlacedReport> {
  const { epoch, state } = hour;
  const placed = placedReportOf(hour);
  const [reportHash, json] = [placed.reportHash as typeof ZERO_BYTES32, reportJson(reportOf(hour))];
  const [block, time] = [((await headBlock(db))?.number ?? 0n) + 1n, epochEndAt(epoch)];
  const args = { epoch: String(epoch), report: placed.args, reportHash, submittedAt: String(time), signerBitmap: "7" };
  await insertBlocks(db, [{ number: block, hash: reportHash, time }]);
  await insertEvents(db, [
    { block, logIndex: 0, txHash: ZERO_BYTES32, address: ZeroAddress, contract: "telemetry", name: "Submitted", args },
  ]);
  await saveReport(db, 0, {
    epoch,
    reportHash,
    body: JSON.stringify(json),
    meters: json.meters,
    carry: stateJson(state),
  });
  return placed;
}

function reportOf(hour: Aggregation) {
  return buildReport(hour, ZERO_BYTES32, ZERO_BYTES32, ZERO_BYTES32);
}
