import type { LotDetail } from "../../../server/schemas/api.ts";
import type { NodeRecord } from "../../../server/schemas/registry.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { nodeKeyHash } from "../../../server/protocol/telemetry/identity.ts";
import { identified, type NamedDevice } from "../../../server/protocol/telemetry/identityTree.ts";
import type { DeviceProof, ReportFacts } from "../../../server/protocol/telemetry/proof.ts";
import type { ProofOrigin } from "../../../server/audit/proofFile.ts";
import type { ProofEvidence } from "../../../server/audit/proofSteps.ts";
import { readingDomain } from "../../../server/protocol/telemetry/reading.ts";
import { servedBoards, type ReadPath } from "../../../server/audit/servedLots.ts";
import { ApiProblem, fetchAnswer, askFile } from "../../api/api.tsx";

// The facts that a proof is compared with: what the API says about the chain, or what the visitor read there and typed
// in.

/** Facts as they are typed. An empty text means that the fact is not known. */
export interface TypedFacts {
  readingsRoot: string;
  dataHash: string;
  devicesReportingCount: string;
  publicX: string;
  publicY: string;
}

export const NO_FACTS: TypedFacts = {
  readingsRoot: "",
  dataHash: "",
  devicesReportingCount: "",
  publicX: "",
  publicY: "",
};

/** The domain in which readings are signed; it depends on the chain and the telemetry contract. */
export function domainIn(origin: ProofOrigin | undefined): Pick<ProofEvidence, "domain"> {
  return origin === undefined ? {} : { domain: readingDomain(BigInt(origin.chainId), origin.telemetry) };
}

/** A report as a proof names it. */
type NamedReport = Record<"epoch" | "reportHash" | "transactionHash", string>;

/** What the API says about a report; nothing if it lacks the hour. */
export async function reportOfApi({ epoch, ...named }: NamedReport): Promise<ProofEvidence> {
  const detail = await found(fetchAnswer("/v1/epochs/:epoch", { params: { epoch } }));
  if (detail === undefined) return {};
  if (detail.report === null) return { standing: null };
  const state = detail.state === "Final" ? "Final" : "Submitted";
  const { reportHash, transactionHash } = detail;
  const isNamed = reportHash === named.reportHash && transactionHash === named.transactionHash;
  const report = factsIn({ ...detail.report, epoch });
  return isNamed ? { standing: state, report, filing: { reportHash, transactionHash } } : { standing: null, report };
}

/** What the API says about the size of a lot. */
export async function lotOfApi(lotId: string): Promise<ProofEvidence> {
  const lot = await found(fetchAnswer("/v1/lots/:lotId", { params: { lotId } }));
  return { gpuCount: lot?.gpuCount ?? 0 };
}

/**
 * What the API says about the chain. Identities are checked against their root, so they need not come from a trusted
 * source. They are left out for a lot of more than `mostGpuCount` GPUs.
 */
export async function evidenceOfApi(
  proof: DeviceProof,
  origin: ProofOrigin,
  mostGpuCount = Infinity,
): Promise<ProofEvidence> {
  const { epoch, lotId, nodeId } = proof.leaf;
  const [filed, node, lot] = await Promise.all([
    reportOfApi({ ...proof, epoch }),
    nodeOf(nodeId),
    found(fetchAnswer("/v1/lots/:lotId", { params: { lotId } })),
  ]);
  const hasHour = filed.standing !== undefined;
  const isRead = hasHour && lot !== undefined && lot.gpuCount <= mostGpuCount;
  const root = isRead ? await rootOf(lot, proof.leaf.device.deviceId as Hex, BigInt(epoch)) : undefined;
  const named = root === undefined ? undefined : await identitiesUnder(root);
  const devices = named && identified(named, await nodeKeys(lotId, proof));
  return {
    ...domainIn(origin),
    ...filed,
    // An API that lacks the hour may not have seen the registration of its node yet.
    ...(node !== undefined && (node !== null || hasHour) && { nodeKey: node }),
    ...(root !== undefined && devices !== undefined && { identity: { root, devices } }),
    boardName: named?.[proof.leaf.device.deviceIndex]?.name,
  };
}

function factsIn(report: {
  epoch: string;
  readingsRoot: string;
  dataHash: string;
  devicesReportingCount: string;
}): ReportFacts {
  return {
    epoch: BigInt(report.epoch),
    readingsRoot: report.readingsRoot as Hex,
    dataHash: report.dataHash as Hex,
    devicesReportingCount: BigInt(report.devicesReportingCount),
  };
}

/** The facts that the visitor typed, as far as they are complete and have the right form. */
export function evidenceOfFacts(epoch: string, origin: ProofOrigin | undefined, facts: TypedFacts): ProofEvidence {
  const { readingsRoot, dataHash, devicesReportingCount, publicX, publicY } = facts;
  const isReport = [readingsRoot, dataHash].every(isHash) && /^[0-9]{1,10}$/.test(devicesReportingCount);
  return {
    ...domainIn(origin),
    // Someone who reads the report's event on the chain knows that the report is there.
    ...(isReport && { report: factsIn({ ...facts, epoch }), standing: "Submitted" as const }),
    ...(isHash(publicX) && isHash(publicY) && { nodeKey: { x: publicX, y: publicY } }),
  };
}

function isHash(text: string): text is Hex {
  return /^0x[0-9a-f]{64}$/.test(text);
}

/** An answer, or undefined if the API does not find it (404). */
export async function found<T>(asked: Promise<T>): Promise<T | undefined> {
  try {
    return await asked;
  } catch (error) {
    if (error instanceof ApiProblem && error.status === 404) return undefined;
    throw error;
  }
}

async function nodeOf(nodeId: string): Promise<{ x: Hex; y: Hex } | null | undefined> {
  const after = String(BigInt(nodeId) - 1n);
  const page = await found(fetchAnswer("/v1/nodes", { query: { after, limit: 1 } }));
  if (page === undefined) return undefined;
  const node = page.items.find((one) => one.nodeId === nodeId);
  return node === undefined ? null : { x: node.publicX as Hex, y: node.publicY as Hex };
}

/** The identity root that the lot had in an hour. */
async function rootOf({ lotId, identityRoot }: LotDetail, anchor: Hex, epoch: bigint): Promise<Hex> {
  const search = await found(fetchAnswer("/v1/search/identity/:anchor", { params: { anchor } }));
  const endAt = (epoch + 1n) * 3600n;
  const place = search?.places.find(
    (one) =>
      one.lotId === lotId && BigInt(one.fromAt) <= endAt && (one.untilAt === null || BigInt(one.untilAt) > endAt),
  );
  return (place?.identityRoot ?? identityRoot) as Hex;
}

/**
 * The anchor under which a lot registered a board, by another name that the lot's operator published for it. Undefined if
 * there is none.
 */
export async function registeredAnchor(lotId: string, anchor: string): Promise<string | undefined> {
  const search = await found(fetchAnswer("/v1/search/identity/:anchor", { params: { anchor } }));
  return search?.claims.find((one) => one.lotId === lotId && one.saidByLotIds.includes(lotId))?.anchor;
}

/** The key hashes of a lot's nodes, by node id. */
async function nodeKeys(lotId: string, proof: DeviceProof): Promise<Map<bigint, Hex>> {
  const nodes: NodeRecord[] = [];
  let after: string | null = null;
  do {
    const query: Record<string, string | number> = { lotId, limit: 200, ...(after !== null && { after }) };
    const page = await found(fetchAnswer("/v1/nodes", { query }));
    nodes.push(...(page?.items ?? []));
    after = page?.next ?? null;
  } while (after !== null);
  const own = await nodeOf(proof.leaf.nodeId);
  return new Map([
    ...(own === undefined || own === null ? [] : [[BigInt(proof.leaf.nodeId), nodeKeyHash(own.x, own.y)] as const]),
    ...nodes.map(({ nodeId, nodeKeyHash: hash }) => [BigInt(nodeId), hash as Hex] as const),
  ]);
}

/** The text at a path of this server; undefined if there is nothing. */
export const readPath: ReadPath = async (path) => await (await found(askFile(path)))?.text();

/** The devices published under an identity root; undefined if this server does not have them. */
export function identitiesUnder(root: string): Promise<NamedDevice[] | undefined> {
  return servedBoards(readPath, root);
}
