import { Failure } from "../../base/failure.ts";
import type { LotHour } from "../../schemas/api.ts";
import { parseLeaf, type AbsenceProof, type DeviceLeafJson, type DeviceProof } from "../../protocol/telemetry/proof.ts";
import type { LotProof } from "../../audit/proofLot.ts";
import { hexOf, type Hex } from "../../protocol/bytes.ts";
import { keccakText } from "../../protocol/keccak.ts";
import { jsonOf } from "../../protocol/telemetry/fields.ts";
import { deviceLeafHash, stateLeafHash, type DeviceLeaf } from "../../protocol/telemetry/leaf.ts";
import { parseReadingSet } from "../../protocol/telemetry/publication.ts";
import { DEVICE_FIELDS, readingJson } from "../../protocol/telemetry/reading.ts";
import { proofOf, verifyProof } from "../../protocol/telemetry/tree.ts";
import { readingLeafHashIn, type ArchivedSet } from "../../store/archive/archivedSet.ts";
import { treeTopOf, type TreeTop } from "../../store/archive/treeTop.ts";
import { NO_ACTIVITY, leavesBefore, readerOf, sealedActivities, withDevice, type ProofIndex } from "./proofIndex.ts";
import type { Proofs } from "./proofIndexes.ts";
import { absenceProofIn, deviceProofIn, indexFor, lotHourIn, lotProofLines, type PlacedReport } from "./proofs.ts";

type Soon<T> = T | Promise<T>;

/** The proofs of a report. They are the same from an index in memory and from the archive. */
export interface ProvenHour {
  readonly leafCount: number;
  leavesBefore(lotId: bigint, deviceIndex: number): Soon<number>;
  leafAt(leafIndex: number): Soon<DeviceLeaf>;
  pathOf(leafIndex: number): Soon<Hex[]>;
  deviceProof(deviceId: Hex): Soon<DeviceProof | undefined>;
  absenceProof(lotId: bigint, deviceIndex: number): Soon<AbsenceProof | undefined>;
  lotProof(lotId: bigint): Soon<Iterable<string> | AsyncIterable<string>>;
  lotHour(lotId: bigint): Soon<LotHour>;
}

/**
 * Proves something of a report; undefined if its readings are not stored here. If the archive fails, the published file
 * is used while it is there.
 */
export async function proveIn<T>(
  proofs: Proofs,
  report: PlacedReport,
  prove: (hour: ProvenHour) => Soon<T>,
): Promise<T | undefined> {
  let failure: Failure | undefined;
  try {
    const archived = await proofs.archivedOf?.(report.args.dataHash as Hex);
    if (archived !== undefined) return await prove(archivedHour(archived.set, archived.domain, report));
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    failure = error;
  }
  const index = await indexFor(proofs, report);
  if (index === undefined && failure !== undefined) throw failure;
  return index && (await prove(indexedHour(index, report)));
}

/** The place of a device among the leaves, with its leaf if it reported. */
export async function seek(hour: ProvenHour, lotId: bigint, deviceIndex: number) {
  const leafIndex = await hour.leavesBefore(lotId, deviceIndex);
  const next = leafIndex < hour.leafCount ? await hour.leafAt(leafIndex) : undefined;
  return { leafIndex, leaf: next?.lotId === lotId && next.device.deviceIndex === deviceIndex ? next : undefined };
}

function indexedHour(index: ProofIndex, report: PlacedReport): ProvenHour {
  const reader = readerOf(index);
  return {
    leafCount: index.tree.count,
    leavesBefore: (lotId, deviceIndex) => leavesBefore(index, lotId, deviceIndex),
    leafAt: (leafIndex) => parseLeaf(reader.leafAt(leafIndex)),
    pathOf: (leafIndex) => proofOf(index.tree, leafIndex),
    deviceProof: (deviceId) => deviceProofIn(index, report, deviceId),
    absenceProof: (lotId, deviceIndex) => absenceProofIn(index, report, lotId, deviceIndex),
    lotProof: (lotId) => lotProofLines(index, report, lotId),
    lotHour: (lotId) => lotHourIn(index, lotId),
  };
}

function archivedHour(set: ArchivedSet, domain: Hex, { args, reportHash, transactionHash }: PlacedReport): ProvenHour {
  const { top } = set;
  const [epoch, leafCount, readingCount] = [BigInt(top.epoch), top.devices.rowCount, top.readings.rowCount];
  const deviceHashAt = async (leafIndex: number) => deviceLeafHash(await set.leafAt(leafIndex));
  const dataHashAt = async (leafIndex: number) =>
    leafIndex < readingCount
      ? await readingLeafHashIn(set, domain, leafIndex)
      : stateLeafHash({ leafIndex, epoch, lineHash: keccakText(top.stateLine) });
  const tree = treeTopOf(top.tree, leafCount, deviceHashAt);
  const dataTree = treeTopOf(top.dataTree, readingCount + 1, dataHashAt);
  const differs = () =>
    new Failure(
      "Epoch_NotReproduced",
      `the archived readings do not give the roots of epoch ${args.epoch} on the chain; check that hour with: rackbond audit`,
    );
  if (tree.root !== args.readingsRoot || dataTree.root !== args.dataHash || top.epoch !== args.epoch) throw differs();
  const anchor = { leafCount, root: args.readingsRoot, reportHash, transactionHash };

  const checkedPath = async (own: TreeTop, leafIndex: number, leafHash: Uint8Array) => {
    const path = await own.proofOf(leafIndex, leafIndex);
    if (!verifyProof(own.root, own.count, leafIndex, leafHash, path)) throw differs();
    return path;
  };
  const pathOf = async (leafIndex: number) => await checkedPath(tree, leafIndex, await deviceHashAt(leafIndex));
  const placedAt = async (leafIndex: number) =>
    leafIndex < 0 || leafIndex >= leafCount
      ? null
      : { leaf: leafJson(await set.leafAt(leafIndex)), proof: await pathOf(leafIndex) };

  const hour: ProvenHour = {
    leafCount,
    leavesBefore: (lotId, deviceIndex) => set.leavesBefore(lotId, deviceIndex),
    leafAt: (leafIndex) => set.leafAt(leafIndex),
    pathOf,

    async deviceProof(deviceId) {
      const leafIndex = await set.leafOfAnchor(deviceId);
      if (leafIndex === undefined) return undefined;
      const { readingIndex, ...leaf } = await set.leafAt(leafIndex);
      const { reading, signature } = await set.signedAt(readingIndex);
      return {
        leaf: leafJson(leaf),
        leafHash: hexOf(deviceLeafHash(leaf)),
        proof: await pathOf(leafIndex),
        ...anchor,
        signed: {
          reading: readingJson(reading),
          signature,
          leafIndex: readingIndex,
          leafCount: dataTree.count,
          proof: await checkedPath(dataTree, readingIndex, await dataHashAt(readingIndex)),
          dataHash: args.dataHash,
        },
      };
    },

    async absenceProof(lotId, deviceIndex) {
      const { leafIndex, leaf } = await seek(hour, lotId, deviceIndex);
      if (leaf !== undefined) return undefined;
      const [below, above] = [await placedAt(leafIndex - 1), await placedAt(leafIndex)];
      return { lotId: String(lotId), deviceIndex, ...anchor, below, above };
    },

    async lotProof(lotId) {
      const firstIndex = Math.max(0, (await set.leavesBefore(lotId, 0)) - 1);
      const endIndex = Math.min(leafCount, (await set.leavesBefore(lotId + 1n, 0)) + 1);
      const rangeCount = endIndex - firstIndex;
      const proof = rangeCount === 0 ? [] : await tree.proofOf(firstIndex, endIndex - 1);
      const head: LotProof = { lotId: String(lotId), epoch: args.epoch, firstIndex, rangeCount, proof, ...anchor };
      return (async function* () {
        yield JSON.stringify(head);
        for (let at = firstIndex; at < endIndex; at++) yield JSON.stringify(leafJson(await set.leafAt(at)));
      })();
    },

    async lotHour(lotId) {
      const { state } = await parseReadingSet([top.stateLine]);
      let activity = sealedActivities(state).get(lotId) ?? NO_ACTIVITY;
      const endIndex = await set.leavesBefore(lotId + 1n, 0);
      for (let at = await set.leavesBefore(lotId, 0); at < endIndex; at++)
        activity = withDevice(activity, (await set.leafAt(at)).device);
      return lotHourIn({ epoch, activities: new Map([[lotId, activity]]) }, lotId);
    },
  };
  return hour;
}

function leafJson({ leafIndex, epoch, lotId, nodeId, sequenceIndex, device }: DeviceLeaf): DeviceLeafJson {
  return {
    leafIndex,
    epoch: String(epoch),
    lotId: String(lotId),
    nodeId: String(nodeId),
    sequenceIndex: String(sequenceIndex),
    device: jsonOf(DEVICE_FIELDS, device),
  };
}
