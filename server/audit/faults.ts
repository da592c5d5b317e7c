import { dataTreeOf, stateLine, type AggregateState, type VerifiedReading } from "../protocol/telemetry/aggregate.ts";
import { ZERO_BYTES32, hexOf, type Hex } from "../protocol/bytes.ts";
import { INTERFACES } from "../protocol/contracts.ts";
import {
  deviceLeafBytes,
  deviceLeafHash,
  leafHashes,
  readingLeafBytes,
  readingLeafHash,
  type DeviceLeaf,
  type ReadingLeaf,
} from "../protocol/telemetry/leaf.ts";
import { unpackMeter } from "../protocol/telemetry/meter.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import { reportCall, reportFrom, type Report, type ReportCall } from "../protocol/telemetry/report.ts";
import { checkDevice } from "../protocol/telemetry/rules.ts";
import { buildTree, proofOf, rootOf, type Tree } from "../protocol/telemetry/tree.ts";
import { EPOCH_SEC } from "../protocol/units.ts";

// Faults that the chain can decide by itself (docs/rules/telemetry.md §7). They are found in public data and returned
// as the call of Faults.sol that proves them. One fault of a kind is enough, because signers are slashed only once per
// kind, configuration and epoch.

/** The preimage of a configuration's digest, from the event ConfigSet. */
export interface ConfigCall {
  readonly configCount: bigint;
  readonly faultyCount: bigint;
  readonly oracles: string[];
}

/** A report as its quorum signed it, from the transaction that submitted it. */
export interface SignedReport {
  readonly report: Report;
  readonly signerBitmap: bigint;
  readonly signatures: Hex;
}

/** A signed report, and the time at which the chain accepted it: 0 if it did not. */
export interface Statement extends SignedReport {
  readonly submittedAt: bigint;
}

/** A statement with its published state and readings. */
export interface FiledStatement extends Statement {
  readonly state: AggregateState;
  readonly readings: readonly VerifiedReading[];
}

/** A P-256 public key. */
export interface Point {
  readonly x: Hex;
  readonly y: Hex;
}

/** Checks whether a node signed a reading: `point` returns the key of a node, undefined if it does not exist. */
export interface Nodes {
  point(nodeId: bigint): Point | undefined;
  isSigned(point: Point, readingHash: Hex, signature: Hex): boolean;
}

/**
 * A fault, and the call of Faults.sol that proves it. The call's last argument, the receiver of the bounty, is not in
 * `args`.
 */
export type FaultProof = {
  readonly epoch: bigint;
  /** The fault in words, with its figures. */
  readonly says: string;
} & (
  | { readonly verb: "proveTwoReports"; readonly args: [ConfigCall, StatementCall, StatementCall] }
  | { readonly verb: "proveFalseLeaf"; readonly args: [ConfigCall, StatementCall, LeafCall] }
  | { readonly verb: "proveDoubled"; readonly args: [ConfigCall, StatementCall, LeafCall, LeafCall] }
  | { readonly verb: "proveFalseSignature"; readonly args: [ConfigCall, StatementCall, LeafCall, Hex, Hex] }
);

interface StatementCall {
  readonly report: ReportCall;
  readonly submittedAt: bigint;
  readonly signerBitmap: bigint;
  readonly signatures: Hex;
}

interface LeafCall {
  readonly words: [Hex, Hex, Hex, Hex];
  readonly proof: Hex[];
}

/**
 * The signed report of an epoch, from the input of the transaction that submitted it, directly or through other
 * contracts.
 */
export function statementIn(input: string, epoch: bigint): SignedReport {
  for (const statement of statementsIn(input)) if (statement.report.epoch === epoch) return statement;
  throw new Refusal("Fault_NoStatement", { epoch });
}

/** Every signed report in a transaction's input. */
export function* statementsIn(input: string): Generator<SignedReport, void, undefined> {
  const selector = INTERFACES.telemetry.getFunction("submit").selector.slice(2);
  for (let at = input.indexOf(selector); at !== -1; at = input.indexOf(selector, at + 2)) {
    const statement = decoded(`0x${input.slice(at)}`);
    if (statement !== undefined) yield statement;
  }
}

function decoded(data: string): SignedReport | undefined {
  try {
    const { report, signerBitmap, signatures } = INTERFACES.telemetry.decodeFunctionData("submit", data).toObject() as {
      report: Parameters<typeof reportFrom>[0];
      signerBitmap: bigint;
      signatures: Hex;
    };
    return { report: reportFrom(report), signerBitmap, signatures };
  } catch {
    return undefined; // the selector's bytes occurred by chance
  }
}

/** Proves that a signer signed two different reports for one configuration and epoch. Undefined if nobody did. */
export function twoReports(config: ConfigCall, a: Statement, b: Statement): FaultProof | undefined {
  const { epoch, configDigest } = a.report;
  const isSameInstance = epoch === b.report.epoch && configDigest === b.report.configDigest;
  const isSameReport = JSON.stringify(textsOf(a.report)) === JSON.stringify(textsOf(b.report));
  const both = a.signerBitmap & b.signerBitmap;
  if (!isSameInstance || isSameReport || both === 0n) return undefined;
  const says = `two reports of epoch ${epoch}, both signed by ${signersIn(both)}`;
  return { verb: "proveTwoReports", epoch, says, args: [config, statementCall(a), statementCall(b)] };
}

function textsOf(report: Report): string[] {
  return Object.values(reportCall(report)).map(String);
}

function signersIn(bitmap: bigint): string {
  const indexes = Array.from(bitmap.toString(2))
    .reverse()
    .flatMap((bit, index) => (bit === "1" ? [index] : []));
  return `oracles ${indexes.join(", ")}`;
}

/**
 * Finds the faults of a report in its published readings: at most one of each kind. Refuses readings that do not match
 * the report's roots: no leaf can prove such a fault, so it needs a dispute.
 */
export function findFaults(config: ConfigCall, filed: FiledStatement, nodes: Nodes): FaultProof[] {
  const placed = deviceTree(filed);
  const found = [
    falseLeaf(config, filed, placed),
    doubled(config, filed, placed),
    falseSignature(config, filed, nodes),
  ];
  return found.filter((fault) => fault !== undefined);
}

function falseLeaf(config: ConfigCall, filed: FiledStatement, { leaves, tree }: Placed): FaultProof | undefined {
  const { report } = filed;
  const meters = new Map(report.meters.map((meter) => [meter.lotId, meter]));
  for (const leaf of leaves) {
    const { lotId, device, nodeId, epoch } = leaf;
    const meter = meters.get(lotId);
    let reason = meter === undefined ? `lot ${lotId} is not in the report` : undefined;
    if (leaf.leafIndex >= report.devicesReportingCount) reason = `only ${report.devicesReportingCount} GPUs reported`;
    if (meter !== undefined) {
      try {
        checkDevice({ nodeId, epoch }, device, { gpuCount: unpackMeter(meter).gpuCount, tdpW: meter.tdpW }, EPOCH_SEC);
      } catch (error) {
        if (!(error instanceof Refusal)) throw error;
        reason = error.message;
      }
    }
    if (reason === undefined) continue;
    const says = `leaf ${leaf.leafIndex} is false: ${reason}`;
    const args: [ConfigCall, StatementCall, LeafCall] = [config, statementCall(filed), deviceCall(tree, leaf)];
    return { verb: "proveFalseLeaf", epoch: report.epoch, says, args };
  }
  return undefined;
}

function doubled(config: ConfigCall, filed: FiledStatement, { leaves, tree }: Placed): FaultProof | undefined {
  const { epoch } = filed.report;
  const seen = new Map<string, DeviceLeaf>();
  for (const leaf of leaves) {
    const { deviceId, deviceIndex } = leaf.device;
    for (const name of [
      `GPU ${deviceId} of lot ${leaf.lotId}`,
      `the GPU at index ${deviceIndex} of lot ${leaf.lotId}`,
    ]) {
      const other = seen.get(name);
      if (other !== undefined) {
        const says = `${name} is in the report twice, in leaves ${other.leafIndex} and ${leaf.leafIndex}`;
        const calls = [deviceCall(tree, other), deviceCall(tree, leaf)] as const;
        return { verb: "proveDoubled", epoch, says, args: [config, statementCall(filed), ...calls] };
      }
      seen.set(name, leaf);
    }
  }
  return undefined;
}

function falseSignature(config: ConfigCall, filed: FiledStatement, nodes: Nodes): FaultProof | undefined {
  const { epoch, dataHash } = filed.report;
  const leaves: ReadingLeaf[] = filed.readings.map(({ reading, readingHash, signature }, leafIndex) => {
    const { lotId, nodeId } = reading;
    return { leafIndex, epoch, lotId, nodeId, readingHash, signature };
  });
  const tree = dataTreeOf(epoch, leafHashes(leaves, readingLeafHash), stateLine(filed.state));
  requireRoot(epoch, rootOf(tree), dataHash);
  for (const leaf of leaves) {
    const { leafIndex, nodeId, readingHash, signature } = leaf;
    const point = nodes.point(nodeId);
    if (point !== undefined && isSigned(nodes, point, readingHash, signature)) continue;
    const says = `node ${nodeId} ${point === undefined ? "does not exist" : "did not sign its reading"}`;
    const call = { words: wordsOf(readingLeafBytes(leaf)), proof: proofOf(tree, leafIndex) };
    const { x, y } = point ?? { x: ZERO_BYTES32, y: ZERO_BYTES32 };
    return { verb: "proveFalseSignature", epoch, says, args: [config, statementCall(filed), call, x, y] };
  }
  return undefined;
}

// A signature that is out of range or has s in the upper half is invalid.
function isSigned(nodes: Nodes, point: Point, readingHash: Hex, signature: Hex): boolean {
  try {
    return nodes.isSigned(point, readingHash, signature);
  } catch (error) {
    if (error instanceof Refusal) return false;
    throw error;
  }
}

/**
 * The device-hour leaves of readings, in the order of the tree. Impossible figures are not refused: they may be the
 * fault.
 */
export function deviceLeavesOf(epoch: bigint, readings: readonly Pick<VerifiedReading, "reading">[]): DeviceLeaf[] {
  return readings
    .flatMap(({ reading }) => reading.devices.map((device) => ({ reading, device })))
    .sort((a, b) => {
      const [lotId, otherLotId] = [a.reading.lotId, b.reading.lotId];
      if (lotId !== otherLotId) return lotId < otherLotId ? -1 : 1;
      return a.device.deviceIndex - b.device.deviceIndex;
    })
    .map(({ reading, device }, leafIndex) => {
      const { lotId, nodeId, sequenceIndex } = reading;
      return { leafIndex, epoch, lotId, nodeId, sequenceIndex, device };
    });
}

/** Device-hour leaves and the tree over them. */
interface Placed {
  readonly leaves: DeviceLeaf[];
  readonly tree: Tree;
}

function deviceTree({ report, readings }: FiledStatement): Placed {
  const leaves = deviceLeavesOf(report.epoch, readings);
  const tree = buildTree(leafHashes(leaves, deviceLeafHash));
  requireRoot(report.epoch, rootOf(tree), report.readingsRoot);
  return { leaves, tree };
}

function requireRoot(epoch: bigint, found: Hex, root: Hex): void {
  demand(found === root, "Fault_OtherRoot", { epoch, root, found });
}

function deviceCall(tree: Tree, leaf: DeviceLeaf): LeafCall {
  return { words: wordsOf(deviceLeafBytes(leaf)), proof: proofOf(tree, leaf.leafIndex) };
}

function wordsOf(bytes: Uint8Array): [Hex, Hex, Hex, Hex] {
  const word = (index: number) => hexOf(bytes.subarray(32 * index, 32 * index + 32));
  return [word(0), word(1), word(2), word(3)];
}

/** A statement as Faults takes it. */
export function statementCall({ report, submittedAt, signerBitmap, signatures }: Statement): StatementCall {
  return { report: reportCall(report), submittedAt, signerBitmap, signatures };
}
