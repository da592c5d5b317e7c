import { Failure } from "../../base/failure.ts";
import { hexOf, type Hex } from "../../protocol/bytes.ts";
import type { AbsenceProof, DeviceProof } from "../../protocol/telemetry/proof.ts";
import type { LotProof } from "../../audit/proofLot.ts";
import type { LotHour } from "../../schemas/api.ts";
import { MILLI } from "../../protocol/units.ts";
import { proofOf, rangeProofOf, rootOf } from "../../protocol/telemetry/tree.ts";
import { NO_ACTIVITY, leafOfAnchor, leavesBefore, readerOf, type ProofIndex } from "./proofIndex.ts";
import type { Proofs } from "./proofIndexes.ts";
import type { ReportArgs } from "./epochs.ts";

// Proofs of what a report says, from the published reading set. A set is used only if its two roots are those on-chain.

/** A report as in its event, with its hash and its transaction. */
export interface PlacedReport {
  readonly args: ReportArgs;
  readonly reportHash: string;
  readonly transactionHash: string;
}

/** The index of a report's readings; undefined if they are not stored here. */
export async function indexFor(proofs: Proofs, { args }: PlacedReport): Promise<ProofIndex | undefined> {
  const { epoch, dataHash, readingsRoot } = args;
  const index = await proofs.indexOf(dataHash as Hex);
  if (index === undefined) return undefined;
  const found = rootOf(index.tree);
  if (found === readingsRoot && index.epoch === BigInt(epoch)) return index;
  const message = `the readings of epoch ${index.epoch} give the root ${found}, but the report on the chain has ${readingsRoot} for epoch ${epoch}; check that hour with: rackbond audit`;
  throw new Failure("Epoch_NotReproduced", message);
}

function anchorOf({ args, reportHash, transactionHash }: PlacedReport, { tree }: ProofIndex) {
  return { leafCount: tree.count, root: args.readingsRoot, reportHash, transactionHash };
}

function leafHashAt({ tree: { count, nodes } }: ProofIndex, leafIndex: number): Hex {
  const at = 32 * (2 * count - 2 - leafIndex);
  return hexOf(nodes.subarray(at, at + 32));
}

/** The proof of what a device did in the epoch; undefined if the device is not in the report. */
export function deviceProofIn(index: ProofIndex, report: PlacedReport, deviceId: Hex): DeviceProof | undefined {
  const leafIndex = leafOfAnchor(index, deviceId);
  if (leafIndex === undefined) return undefined;
  const reader = readerOf(index);
  const { tree, dataTree, readingOf } = index;
  const place = readingOf[leafIndex]!;
  return {
    leaf: reader.leafAt(leafIndex),
    leafHash: leafHashAt(index, leafIndex),
    proof: proofOf(tree, leafIndex),
    ...anchorOf(report, index),
    signed: {
      ...reader.signedAt(place),
      leafIndex: place,
      leafCount: dataTree.count,
      proof: proofOf(dataTree, place),
      dataHash: report.args.dataHash,
    },
  };
}

/** The proof that a device of a lot is not in the report; undefined if it is there. */
export function absenceProofIn(
  index: ProofIndex,
  report: PlacedReport,
  lotId: bigint,
  deviceIndex: number,
): AbsenceProof | undefined {
  const { tree, lotIds, deviceIndexes } = index;
  const next = leavesBefore(index, lotId, deviceIndex);
  if (lotIds[next] === lotId && deviceIndexes[next] === deviceIndex) return undefined;
  const reader = readerOf(index);
  const placedAt = (leafIndex: number) =>
    leafIndex < 0 || leafIndex >= tree.count
      ? null
      : { leaf: reader.leafAt(leafIndex), proof: proofOf(tree, leafIndex) };
  return {
    lotId: String(lotId),
    deviceIndex,
    ...anchorOf(report, index),
    below: placedAt(next - 1),
    above: placedAt(next),
  };
}

/** The lines of a lot's proof, each in JSON: a header, then every leaf of the lot with one neighbour on either side. */
export function* lotProofLines(index: ProofIndex, report: PlacedReport, lotId: bigint): Generator<string> {
  const { tree } = index;
  const firstIndex = Math.max(0, leavesBefore(index, lotId, 0) - 1);
  const endIndex = Math.min(tree.count, leavesBefore(index, lotId + 1n, 0) + 1);
  const rangeCount = endIndex - firstIndex;
  const head: LotProof = {
    lotId: String(lotId),
    epoch: report.args.epoch,
    firstIndex,
    rangeCount,
    proof: rangeCount === 0 ? [] : rangeProofOf(tree, firstIndex, endIndex - 1),
    ...anchorOf(report, index),
  };
  yield JSON.stringify(head);
  const reader = readerOf(index);
  for (let leafIndex = firstIndex; leafIndex < endIndex; leafIndex++) yield JSON.stringify(reader.leafAt(leafIndex));
}

/** SM activity of a lot's boards in the epoch; all zeros if none of them reported. */
export function lotHourIn({ epoch, activities }: Pick<ProofIndex, "epoch" | "activities">, lotId: bigint): LotHour {
  const { reportingCount, smActiveMilliSec, engineBusyCount, engineBusyMilliSec, sealedCount, sealedEngineBusyCount } =
    activities.get(lotId) ?? NO_ACTIVITY;
  return {
    lotId: String(lotId),
    epoch: String(epoch),
    reportingCount,
    smActiveGpuSec: String(smActiveMilliSec / MILLI),
    engineBusyCount,
    engineBusyGpuSec: String(engineBusyMilliSec / MILLI),
    ...(sealedCount > 0 && { sealed: { boardCount: sealedCount, engineBusyCount: sealedEngineBusyCount } }),
  };
}
