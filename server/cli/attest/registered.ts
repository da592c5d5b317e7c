import { readFile } from "node:fs/promises";
import { join } from "node:path";

import { ZeroAddress } from "ethers";

import { requireModel, type AttestedDevice } from "../../audit/attestation.ts";
import type { Seen } from "../../audit/inventory.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { answerOr, type Contracts } from "../../protocol/contracts.ts";
import { MissingHistory } from "../../protocol/history.ts";
import { keccakText } from "../../protocol/keccak.ts";
import { Refusal, demand } from "../../protocol/refusal.ts";
import { namesOf, parseBoards, type Board } from "../../protocol/telemetry/boardNames.ts";
import { nodeKeyHash } from "../../protocol/telemetry/identity.ts";
import { namedIdentityRoot, parseIdentities } from "../../protocol/telemetry/identityTree.ts";
import { fileSources } from "../../store/fileSources.ts";
import { VENDOR_LEVEL, type LotChain } from "./lotChain.ts";
import type { AttestOptions } from "./options.ts";

/**
 * Compares the boards with the registry: they are those of the lot, of its model, and in no other lot. Returns the state
 * of the lot for which this is so.
 */
export async function requireRegistered(
  options: AttestOptions,
  chain: LotChain,
  devices: readonly Board[],
  attested: readonly AttestedDevice[],
): Promise<Seen | undefined> {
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
  await requireAlone(options, registry, { devices, attested }, keyHashOf);
  const { changeCount } = chain;
  return changeCount === undefined ? undefined : { identityRoot, siteId, changeCount };
}

/**
 * Refuses a device that an auditor has attested in another live lot, or in one that it was swapped out of while a lien
 * still holds it. Anyone can register the names of other people's boards, so a lot that was never attested with them is
 * only named.
 */
async function requireAlone(
  { lot, files: sources, allowPrivate, out }: AttestOptions,
  registry: Contracts["registry"],
  { devices, attested }: { readonly devices: readonly Board[]; readonly attested: readonly AttestedDevice[] },
  keyHashOf: (nodeId: bigint) => Hex,
): Promise<void> {
  const own = new Map(devices.flatMap((device, index) => namesOf(device).map((name) => [name, index] as const)));
  const published = await fileSources({ sources, isPrivateAllowed: allowPrivate });
  const rootsOf = await rootsByLot(registry);
  for (const [other, roots] of rootsOf) {
    if (other === BigInt(lot) || (await registry.isRetired(other))) continue;
    const { evidenceHash } = await registry.attestations(other, VENDOR_LEVEL);
    const { boards, keys } = await earlierEvidence(out, evidenceHash as Hex);
    requireOthers(own, boards, other);
    for (const { ueid, boardKey } of attested)
      if (boardKey !== undefined && keys.includes(boardKey))
        throw new Refusal("Attestation_OtherLot", { ueid, boardKey, lotId: other });
    for (const { root, wasAttested } of await boundRoots(registry, other, roots)) {
      const read = published.file("identities", root, async (lines) => {
        const named = await parseIdentities(lines);
        const found = namedIdentityRoot(named, keyHashOf);
        demand(found === root, "Directory_WrongRoot", { lotId: other, found });
        return named;
      });
      const others = await read.catch((error: unknown) => {
        if (!(error instanceof Refusal) || wasAttested) throw error;
        process.stderr.write(`lot ${other}, which no auditor has attested, was not compared: ${error.message}\n`);
        return [];
      });
      if (wasAttested) requireOthers(own, others, other);
      else nameClaims(own, others, other);
    }
  }
}

/** Says which own boards another lot names too, although no auditor has attested it with them. */
function nameClaims(own: ReadonlyMap<string, number>, others: readonly Board[], lotId: bigint): void {
  const names = others.flatMap(namesOf).filter((name) => own.has(name));
  if (names.length === 0) return;
  const shown = names.slice(0, 5).join(", ");
  process.stderr.write(
    `lot ${lotId}, which no auditor has attested, names ${names.length} of these boards too (${shown}); anyone can prove this with rackbond prove once this lot is attested\n`,
  );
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

interface Root {
  readonly root: Hex;
  /** Whether an auditor attested the lot while it had this root. */
  wasAttested: boolean;
}

/** The identity roots that each lot has had, oldest first. The last one is the current one. */
async function rootsByLot(registry: Contracts["registry"]): Promise<Map<bigint, Root[]>> {
  const { LotRegistered, DevicesSwapped, Attested } = registry.filters;
  const lotCount = await registry.lotCount();
  const [registered, swapped, attested] = await Promise.all([
    registry.queryFilter(LotRegistered()),
    registry.queryFilter(DevicesSwapped()),
    registry.queryFilter(Attested()),
  ]);
  if (registered.length < lotCount) throw new MissingHistory("it does not give the events that registered the lots");
  const lots = new Map<bigint, Root[]>();
  const begin = (lotId: bigint, root: string) =>
    lots.set(lotId, [...(lots.get(lotId) ?? []), { root: root as Hex, wasAttested: false }]);
  const changes = [
    ...registered.map((event) => ({ event, apply: () => begin(event.args.lotId, event.args[3].identityRoot) })),
    ...swapped.map((event) => ({ event, apply: () => begin(event.args.lotId, event.args.identityRoot) })),
    ...attested.map((event) => ({ event, apply: () => (lots.get(event.args.lotId)!.at(-1)!.wasAttested = true) })),
  ];
  changes.sort((a, b) => a.event.blockNumber - b.event.blockNumber || a.event.index - b.event.index);
  for (const { apply } of changes) apply();
  return lots;
}

/** The current root of a lot, and those it had before swaps under its current lien. The lien still holds their devices. */
async function boundRoots(registry: Contracts["registry"], lotId: bigint, roots: readonly Root[]): Promise<Root[]> {
  const current = roots.slice(-1);
  if (roots.length === 1 || (await registry.lienHolder(lotId)) === ZeroAddress) return current;
  const bound: Root[] = [];
  for (const former of roots.slice(0, -1))
    if (await answerOr(registry.isBound(lotId, former.root), false)) bound.push(former);
  return [...current, ...bound];
}
