import { join } from "node:path";

import { readAtMost } from "../../base/boundedFile.ts";
import { askPatiently } from "../../base/retryAfter.ts";
import { atMost } from "../../chain/atMost.ts";
import { Failure, codeOf, messageOf } from "../../base/failure.ts";
import { NOT_CHECKED, verifyGpus } from "../../attestation/gpuEvidence.ts";
import { isSignedBy, keyOf } from "../../attestation/nodekey.ts";
import { outboundUrl } from "../../base/outbound.ts";
import { boardsWithoutUeid, withUeidsInOrder, type AttestedDevice } from "../../audit/attestation.ts";
import {
  MAX_EVIDENCE_CHARS,
  evidenceHash,
  evidenceNonce,
  evidenceOf,
  type SignedEvidence,
} from "../../audit/nodeEvidence.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { printable } from "../../protocol/printable.ts";
import { requireModestJson } from "../../protocol/files/json.ts";
import { Refusal, demand } from "../../protocol/refusal.ts";
import { namesOf, type Board } from "../../protocol/telemetry/boardNames.ts";
import { canonicalDeviceName } from "../../protocol/telemetry/identity.ts";
import type { LotChain } from "./lotChain.ts";
import { lotIdOf, validDaysOf, type AttestOptions } from "./options.ts";
import { earlierEvidence } from "./registered.ts";
import type { Gathered } from "./vendorFiles.ts";

// Gets the evidence that the agents of a lot's nodes handed to the oracles. So nobody has to visit a host.

const AT_ONCE = 8;
const TIMEOUT_MS = 60_000;
/** An oracle that stays busy must not cost a wait for each node. */
const stillBusy = new Set<string>();
const DAY_SEC = 86_400n;
const REMEDY = "set --evidence-command on this node's agent, try it with rackbond agent check, and look at its log";

/** The checked evidence of one node. */
interface FromNode {
  readonly nodeId: bigint;
  readonly boards: readonly Board[];
  readonly attested: readonly AttestedDevice[];
  readonly line: string;
}

/**
 * Gets and checks the evidence of all nodes with boards of the lot. If one node has none that is valid, the lot cannot be
 * attested. All such nodes are named, each with its reason.
 */
export async function fromNodes(
  options: AttestOptions,
  boards: readonly Board[],
  chain: LotChain,
  rootFingerprint: string,
): Promise<Gathered> {
  const lotId = lotIdOf(options);
  const boardsOf = Map.groupBy(boards, ({ nodeId }) => nodeId);
  const earlier = await earlierEvidence(options.out, await chain.evidenceHash());
  const keys = new Map(earlier.boards.map((board, index) => [canonicalDeviceName(board.name), earlier.keys[index]]));
  const results = await atMost(AT_ONCE, [...boardsOf], async ([nodeId, own]) => {
    try {
      return await fromNode(options, { nodeId, own, keys }, chain, rootFingerprint);
    } catch (error) {
      process.stderr.write(`node ${nodeId} with ${own.length} boards: ${messageOf(error)}\n`);
      return nodeId;
    }
  });
  const failed = results.filter((result) => typeof result === "bigint");
  const nodeIds = failed.slice(0, 20).join(" ");
  demand(failed.length === 0, "Attestation_NodesMissing", { lotId, nodeCount: failed.length, nodeIds });

  const found = results.filter((result) => typeof result === "object");
  const oldSec = (validDaysOf(options) * DAY_SEC) / 2n;
  for (const { nodeId, attested } of found) {
    const madeAt = attested[0]?.madeAt ?? 0n;
    if (chain.nowAt - madeAt > oldSec)
      process.stderr.write(`node ${nodeId}: its newest evidence is of ${dateOf(madeAt)}; look at its agent's log\n`);
  }
  const named = new Map(found.flatMap((node) => node.boards.map((board) => [board.name, board] as const)));
  return {
    attested: found.flatMap(({ attested }) => attested),
    devices: boards.map((board) => named.get(board.name)!),
    about: { kind: "nodes" },
    lines: found.map(({ line }) => line),
    notChecked: NOT_CHECKED,
  };
}

interface Asked {
  readonly nodeId: bigint;
  readonly own: readonly Board[];
  /** The key of each board in the lot's earlier evidence, by the board's registered name. */
  readonly keys: ReadonlyMap<string, string | undefined>;
}

/** The newest valid evidence of a node among all sources. */
async function fromNode(
  { files: sources, allowPrivate, inOrder, lot }: AttestOptions,
  { nodeId, own, keys }: Asked,
  chain: LotChain,
  rootFingerprint: string,
): Promise<FromNode> {
  const reasons: string[] = [];
  let newest: { signed: SignedEvidence; attested: AttestedDevice[] } | undefined;
  for (const source of sources) {
    try {
      const signed = await evidenceAt(source, nodeId, allowPrivate);
      if (signed === undefined) {
        reasons.push(`${source} has no evidence of it`);
        continue;
      }
      if (signed.text === newest?.signed.text) continue;
      const attested = await checked(signed, { nodeId, lotId: BigInt(lot) }, chain, rootFingerprint);
      if (newest === undefined || attested[0]!.madeAt > newest.attested[0]!.madeAt) newest = { signed, attested };
    } catch (error) {
      reasons.push(`${source}: ${printable(messageOf(error))}`);
    }
  }
  if (newest === undefined) throw new Failure("Evidence_None", `${reasons.join("; ")}. To mend it, ${REMEDY}`);
  const boards = withIds(own, newest.attested, keys, inOrder);
  const names = new Set(boards.flatMap(namesOf));
  const attested = newest.attested.filter(({ ueid }) => names.has(canonicalDeviceName(ueid)));
  return { nodeId, boards, attested, line: JSON.stringify(newest.signed) };
}

/** Refuses evidence that is not of this node, of this lot, and made after the block that it names. */
async function checked(
  { text, signature }: SignedEvidence,
  { nodeId, lotId }: { readonly nodeId: bigint; readonly lotId: bigint },
  chain: LotChain,
  rootFingerprint: string,
): Promise<AttestedDevice[]> {
  const { domain, nowAt } = chain;
  const evidence = evidenceOf(nodeId, text);
  demand(evidence.lotId === lotId, "Evidence_OtherLot", { nodeId, lotId, said: evidence.lotId });
  const isSigned = isSignedBy(keyOf(chain.pointOf(nodeId)), evidenceHash(domain, text), signature as Hex);
  demand(isSigned, "Evidence_BadSignature", { nodeId });
  const { blockNumber, blockHash, evidences } = evidence;
  const block = await chain.blockAt(blockNumber);
  demand(block?.hash === blockHash, "Evidence_OtherBlock", { blockNumber, blockHash, onChain: block?.hash ?? "none" });
  const rules = { nonce: evidenceNonce(domain, evidence), madeAt: BigInt(block.timestamp), nowAt, rootFingerprint };
  return verifyGpus(evidences, rules);
}

/**
 * A node's boards with the attestation ids that their GPUs have now. A board that was attested before is found by its key,
 * so another GPU cannot take its place.
 */
function withIds(
  own: readonly Board[],
  attested: readonly AttestedDevice[],
  keys: Asked["keys"],
  inOrder: boolean,
): readonly Board[] {
  const byKey = new Map(attested.map((device) => [device.boardKey, device]));
  const known = own.map((board) => {
    const key = keys.get(canonicalDeviceName(board.name));
    if (key === undefined) return board;
    const ueid = byKey.get(key)?.ueid;
    if (ueid === undefined) throw missing(board.name, "the GPU that was attested as this board is not in the host");
    return { ...board, ueid };
  });
  const { length: count } = boardsWithoutUeid(known, attested);
  if (count > 0 && !inOrder)
    throw new Failure(
      "Evidence_NoIds",
      `the attestation ids (ueid) of ${count} boards are not known. Add them with rackbond operator names, or use --in-order if nvattest lists the host's GPUs in the order of the lot's boards`,
    );
  if (count > 0 && attested.length !== own.length)
    throw new Failure(
      "Evidence_NoIds",
      `--in-order needs as many GPUs as boards, and the host has ${attested.length} GPUs and ${own.length} boards of the lot. Add the boards' attestation ids (ueid) with rackbond operator names`,
    );
  const boards = count === 0 ? known : withUeidsInOrder(known, attested);
  const ueids = new Set(attested.map(({ ueid }) => canonicalDeviceName(ueid)));
  for (const board of boards)
    if (!namesOf(board).some((name) => ueids.has(name))) throw missing(board.name, "no GPU in the host has its ueid");
  return boards;
}

function missing(name: string, why: string): Refusal {
  const remedy = "if the board was replaced, the operator has to register the new one with rackbond operator swap";
  return new Refusal("Evidence_BoardMissing", { name, why, remedy });
}

/** What an oracle or a folder has of a node; undefined if it has nothing. */
async function evidenceAt(
  source: string,
  nodeId: bigint,
  isPrivateAllowed: boolean,
): Promise<SignedEvidence | undefined> {
  const limitBytes = 2 * MAX_EVIDENCE_CHARS;
  if (!/^[a-z]+:\/\//i.test(source)) {
    try {
      return signedIn(readAtMost(join(source, "evidence", `${nodeId}.json`), limitBytes).toString());
    } catch (error) {
      if (codeOf(error) === "ENOENT") return undefined;
      throw error;
    }
  }
  const base = outboundUrl(source.endsWith("/") ? source : `${source}/`, "a source of evidence");
  const url = new URL(`v1/nodes/${nodeId}/evidence`, base);
  const { status, body } = await askPatiently(url, { timeoutMs: TIMEOUT_MS, limitBytes, isPrivateAllowed }, stillBusy);
  if (status === 404) return undefined;
  if (status !== 200) throw new Failure("Evidence_BadAnswer", `it answered with status ${status}; try another oracle`);
  return signedIn(body.toString("utf8"));
}

function signedIn(content: string): SignedEvidence {
  requireModestJson(content);
  const { text, signature } = JSON.parse(content) as Partial<SignedEvidence>;
  if (typeof text !== "string" || typeof signature !== "string")
    throw new Failure("Evidence_BadAnswer", "what it has is not evidence that a node signed; try another oracle");
  return { text, signature };
}

function dateOf(at: bigint): string {
  return new Date(Number(at) * 1000).toISOString();
}
