import { readFile } from "node:fs/promises";
import { join } from "node:path";

import { guardAttestation, type Passed } from "../../actions/auditor/gate.ts";
import { findFinanced } from "../../actions/duplicates/taken.ts";
import { requireModel, type AttestedDevice } from "../../audit/attestation.ts";
import { INVENTORY_LEVEL, type Seen } from "../../audit/inventory.ts";
import { isHolding, isInUse } from "../../audit/listings.ts";
import { Failure } from "../../base/failure.ts";
import { ZERO_BYTES32, type Hex } from "../../protocol/bytes.ts";
import { answerOrRefusal } from "../../protocol/contracts.ts";
import { keccakText } from "../../protocol/keccak.ts";
import { isLocalChain } from "../../protocol/localChain.ts";
import { Refusal, demand } from "../../protocol/refusal.ts";
import { namesOf, parseBoards, type Board } from "../../protocol/telemetry/boardNames.ts";
import { nodeKeyHash } from "../../protocol/telemetry/identity.ts";
import { namedIdentityRoot, parseIdentities, type NamedDevice } from "../../protocol/telemetry/identityTree.ts";
import { fileSources } from "../../store/fileSources.ts";
import { deviceLists } from "../deviceLists.ts";
import { VENDOR_LEVEL, throwInWords, type LotChain } from "./lotChain.ts";
import type { AttestOptions } from "./options.ts";

/**
 * Compares the boards with the registry: they are those of the lot, of its model, and in no other lot. Returns the state
 * of the lot for which this is so, and what the gate has found.
 */
export async function requireRegistered(
  options: AttestOptions,
  chain: LotChain,
  devices: readonly Board[],
  attested: readonly AttestedDevice[],
): Promise<Passed & { readonly seen: Seen | undefined }> {
  const { lot, chip } = options;
  const { registry } = chain.contracts;
  const keyHashOf = (nodeId: bigint) => {
    const { x, y } = chain.pointOf(nodeId);
    return nodeKeyHash(x, y);
  };
  const identityRoot = namedIdentityRoot(devices, keyHashOf);
  const { identityRoot: registered, siteId, modelId } = await registry.lot(BigInt(lot));
  demand(identityRoot === registered, "Directory_WrongRoot", { lotId: lot, identityRoot, registered });
  requireModel(attested, (await registry.models(modelId)).name, chip);
  const passed = await requireAlone(options, chain, { devices, attested }, keyHashOf);
  const { changeCount } = chain;
  return { ...passed, seen: changeCount === undefined ? undefined : { identityRoot, siteId, changeCount } };
}

/** Takes the attestation through the gate, and compares the boards with this auditor's evidence for other lots. */
async function requireAlone(
  options: AttestOptions,
  { contracts, deployment, provider }: LotChain,
  { devices, attested }: { readonly devices: readonly Board[]; readonly attested: readonly AttestedDevice[] },
  keyHashOf: (nodeId: bigint) => Hex,
): Promise<Passed> {
  const { lot, files: sources, allowPrivate, out, api, oracles, publish } = options;
  const [{ registry }, lotId] = [contracts, BigInt(lot)];
  const published = await fileSources({ sources, isPrivateAllowed: allowPrivate });
  const further = [api, oracles, publish].some(Boolean) ? deviceLists(options) : undefined;
  const reasons = new Map<Hex, Refusal>();
  const boardsOf = async (root: Hex) => {
    const read = published.file("identities", root, async (lines) => {
      const named = await parseIdentities(lines);
      const found = namedIdentityRoot(named, keyHashOf);
      demand(found === root, "Identities_WrongRoot", { root, found });
      return named;
    });
    const boards = await answerOrRefusal(read);
    if (!(boards instanceof Refusal)) return boards;
    reasons.set(root, boards);
    return await further?.(root, (named) => namedIdentityRoot(named, keyHashOf) === root);
  };
  const chain = { contracts, provider, deployment, boardsOf };
  const passed = await guardAttestation(chain, {
    lotId,
    firstLevel: options.withInventory ? INVENTORY_LEVEL : VENDOR_LEVEL,
    boards: devices,
    hasEachGpu: true,
    isSentLater: options.as !== undefined,
    withClaims: true,
  }).catch(throwInWords);
  const { others = [], unknown = [], hadEvidence = true, isBound = false } = passed.comparison ?? {};

  // Only the evidence shows a board that another lot registered under an unrelated name. A swap does not free
  // the boards of a facility, so the evidence for its former lists counts too.
  const own = new Map(devices.flatMap((device, index) => namesOf(device).map((name) => [name, index] as const)));
  const financed = await findFinanced(chain, { lotId, isBound }, others);
  for (const listing of new Set([...others.filter((one) => isInUse(one) && one.wasAttested), ...financed])) {
    const { lotId: other, vendorHash = ZERO_BYTES32 } = listing;
    const evidenceHash = financed.includes(listing)
      ? vendorHash
      : (await registry.attestations(other, VENDOR_LEVEL)).evidenceHash;
    const { boards, keys } = await earlierEvidence(out, evidenceHash as Hex);
    const [isUnrelated, otherKeys] = [boards.map(({ name }) => !own.has(name)), new Set<string>()];
    requireOthers(
      own,
      boards.filter((_, index) => isUnrelated[index]),
      other,
    );
    for (const [index, key] of keys.entries())
      if (keys.length !== boards.length || isUnrelated[index]) otherKeys.add(key);
    for (const { ueid, boardKey } of attested)
      if (boardKey !== undefined && otherKeys.has(boardKey))
        throw new Refusal("Attestation_OtherLot", { ueid, boardKey, lotId: other });
  }

  // A lot's first evidence also waits for a list whose evidence has lapsed.
  const unseen = unknown.find((one) => one.lotId !== lotId && one.wasAttested && isHolding(one));
  if (unseen !== undefined && ((sources.length === 0 && further === undefined) || !hadEvidence))
    throw reasons.get(unseen.root)!;
  // Level 1 for a list that other auditors cannot read would stop their lots. They read the portal.
  // A list that is attested or bound stops them already, so its renewal does not wait for the portal.
  if (options.withInventory && !isBound && (await registry.evidenceClass(lotId)) === 0n) {
    const root = namedIdentityRoot(devices, keyHashOf);
    const isOwn = (named: readonly NamedDevice[]) => namedIdentityRoot(named, keyHashOf) === root;
    if (!api && !isLocalChain(deployment.chainId))
      throw new Failure(
        "Config_Missing",
        "--with-inventory needs the portal, which must have the lot's list; name it with --api",
      );
    const isPublished = api
      ? (await deviceLists({ api }, { readsFolder: false })(root, isOwn)) !== undefined
      : (sources.length === 0 && further === undefined) || (await boardsOf(root)) !== undefined;
    if (!isPublished)
      throw new Failure(
        "Inventory_NotPublished",
        `the GPUs of lot ${lotId} are not published at ${api ? "this API" : "any source that you named"}; check that it answers, and ask the lot's operator to run: rackbond operator publish`,
      );
  }
  return passed;
}

/** Refuses boards of another lot that have a name of an own one. */
function requireOthers(own: ReadonlyMap<string, number>, others: readonly Board[], lotId: bigint): void {
  for (const name of others.flatMap(namesOf)) {
    const deviceIndex = own.get(name);
    if (deviceIndex !== undefined) throw new Refusal("Attestation_OtherLot", { deviceIndex, name, lotId });
  }
}

/**
 * What evidence in the auditor's folder says about its boards: their names, and their keys in the same order. Both are
 * empty if the folder does not have the evidence.
 */
export async function earlierEvidence(
  folder: string,
  evidenceHash: Hex,
): Promise<{ readonly boards: readonly Board[]; readonly keys: readonly string[] }> {
  const text = await readFile(join(folder, `${evidenceHash}.ndjson`), "utf8").catch(() => undefined);
  if (text === undefined || keccakText(text) !== evidenceHash) return { boards: [], keys: [] };
  const header = JSON.parse(text.slice(0, text.indexOf("\n"))) as { boards?: unknown[]; boardKeys?: string[] };
  const boards = await parseBoards((header.boards ?? []).map((board) => JSON.stringify(board)));
  return { boards, keys: header.boardKeys ?? [] };
}
