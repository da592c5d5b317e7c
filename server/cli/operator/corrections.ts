import { ZeroAddress } from "ethers";

import { Failure } from "../../base/failure.ts";
import { ask } from "../../base/outbound.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { REPLACEMENT_FAULT_WORDS, replaceBoard } from "../../protocol/hardware/replacement.ts";
import { Refusal, demand } from "../../protocol/refusal.ts";
import { namesOf, parseBoards, type Board } from "../../protocol/telemetry/boardNames.ts";
import { identityLines, namedIdentityRoot } from "../../protocol/telemetry/identityTree.ts";
import { FILE_LIMITS } from "../../protocol/telemetry/publication.ts";
import { openFiles } from "../../store/files.ts";
import { keepBoards, keptBoards } from "./boardFiles.ts";
import { knownLot, liveLotWith, readNodes, requireNewBoards } from "./enrol.ts";
import { handOver, requireReachable, type HandOver } from "./handOver.ts";
import { chainTimeAt, lookOf, timeText, type Told, type VerbContext } from "./verb.ts";

// Mends a lot: one of its boards, or a cost or day that was registered wrongly.

export interface Replacing {
  readonly lot: bigint;
  readonly old: string;
  readonly uuid?: string;
  readonly serial?: string;
  /** The folder with the published identities. */
  readonly publish: string;
}

type Handing = Pick<HandOver, "oracles" | "isPrivateAllowed" | "onProgress">;

const FETCH_MS = 300_000;

/** Replaces one board of a lot, and hands the new identities to the oracles. */
export async function replace(context: VerbContext, options: Replacing, handing: Handing): Promise<Told> {
  const { contracts, signer } = context;
  const { lot: lotId, old, uuid = "", serial = "", publish: folder } = options;
  requireReachable(handing.oracles, handing.isPrivateAllowed);
  await context.resume();
  const lot = await knownLot(contracts, lotId);
  demand(lot.operator === signer.address, "Registry_NotOperator", {
    lotId,
    caller: signer.address,
    operator: lot.operator,
  });
  const nodes = await readNodes({ ...context, operator: (await contracts.registry.sites(lot.siteId)).operator });
  const keyHashes = new Map([...nodes].map(([keyHash, { nodeId }]) => [nodeId, keyHash]));
  const rootOf = (boards: readonly Board[]) =>
    namedIdentityRoot(boards, (nodeId) => {
      const keyHash = keyHashes.get(nodeId);
      if (keyHash === undefined) throw new Refusal("Identities_UnknownNode", { lotId, nodeId });
      return keyHash;
    });
  const before = await boardsUnder(lot.identityRoot as Hex, folder, handing);
  demand(rootOf(before) === lot.identityRoot, "Identities_WrongRoot", { lotId, identityRoot: lot.identityRoot });
  const replaced = replaceBoard(before, { old, uuid, serial });
  if ("code" in replaced)
    throw new Failure("Operator_BadReplacement", REPLACEMENT_FAULT_WORDS[replaced.code](replaced.name));
  const { boards, deviceIndex, isDone } = replaced;
  const board = boards[deviceIndex]!;
  const identityRoot = rootOf(boards);
  const result = { lotId: String(lotId), deviceIndex, name: board.name, nodeId: String(board.nodeId), identityRoot };
  await requireNewBoards({
    ...context,
    operator: signer.address,
    goal: { kind: "swap", lotId },
    list: { names: [board.name], boards: [board], lines: Uint32Array.of(1) },
    boardsOf: (root) => keptBoards(folder, root),
  });
  const swap = contracts.registry.swapDevices.populateTransaction(lotId, identityRoot);
  if (!isDone) await context.attempt(await swap);
  if (context.isDryRun) return { result };
  // The identities are on the disk before the chain has their root.
  const files = await openFiles(folder);
  await files.put("identities", identityRoot, identityLines(boards));
  if (boards.some((one) => namesOf(one).length > 1)) await keepBoards(folder, identityRoot, boards);
  if (!isDone) await context.send(swap);
  const handed = await handOver({ ...handing, files, lotId, identityRoot });
  const unsent = `no oracle has the new identities, and without them the lot reports nothing: rackbond operator publish --lot ${lotId} --oracles …\n`;
  process.stderr.write(
    `${handed.length === 0 ? unsent : ""}the other boards keep reporting for 14 days; have the lot attested again by then. Only after that, give the new identities to the agent of node ${board.nodeId}\n`,
  );
  return { result: { ...result, handedTo: handed.length } };
}

/** The boards under a root: from the folder, or else from an oracle, for a lot that was registered in the portal. */
async function boardsUnder(
  identityRoot: Hex,
  folder: string,
  { oracles, isPrivateAllowed }: Handing,
): Promise<Board[]> {
  const kept = await keptBoards(folder, identityRoot);
  if (kept !== undefined) return kept;
  for (const oracle of oracles) {
    const outbound = { timeoutMs: FETCH_MS, limitBytes: FILE_LIMITS.identities.maxBytes, isPrivateAllowed };
    const { status, body } = await ask(new URL(`v1/files/identities/${identityRoot}`, oracle), outbound);
    if (status === 200) return await parseBoards(body.toString("utf8").trimEnd().split("\n"));
  }
  throw new Failure(
    "Operator_NoIdentities",
    `the lot's identities (${identityRoot}) are not below ${folder}; name their folder with --publish, or an oracle that has them with --oracles`,
  );
}

export interface Correcting {
  readonly lot: bigint;
  readonly cost?: string;
  readonly commissioned?: bigint;
}

/**
 * Retires a lot and registers its devices again with another cost or day, because the registry never changes them. The
 * old lot goes first: two live lots with the same devices would be a duplicate.
 */
export async function correct(context: VerbContext, options: Correcting): Promise<Told> {
  const { contracts, signer } = context;
  const { registry } = contracts;
  const { lot: lotId } = options;
  if (options.cost === undefined && options.commissioned === undefined)
    throw new Failure("Config_Missing", "give the right --cost, the right --commissioned, or both");
  await context.resume();
  const lot = await knownLot(contracts, lotId);
  demand(lot.operator === signer.address, "Registry_NotOperator", {
    lotId,
    caller: signer.address,
    operator: lot.operator,
  });
  const look = await lookOf(context, context.deployment.addresses.asset);
  const costAssets = options.cost === undefined ? lot.costAssets : look.read(options.cost, "--cost");
  const commissionedAt = options.commissioned ?? lot.commissionedAt;
  await demandCommissioned(context, commissionedAt);
  const figures = [lot.siteId, lot.modelId, lot.gpuCount, costAssets, commissionedAt, lot.identityRoot] as const;
  const registering = await registry.registerLot.populateTransaction(...figures);
  await context.attempt(registering);
  const find = () => liveLotWith({ ...context, operator: signer.address }, lot.siteId, lot.identityRoot);
  const isRetired = await registry.isRetired(lotId);
  const liveId = isRetired ? await find() : lotId;
  const live = liveId === undefined ? undefined : await registry.lot(liveId);
  const isRight = live?.costAssets === costAssets && live.commissionedAt === commissionedAt;
  if (isRight)
    return {
      result: { lotId: String(liveId), costAssets: String(costAssets), retiredLotId: isRetired ? String(lotId) : null },
    };
  if (isRetired && liveId !== undefined)
    throw new Failure("Operator_Corrected", `lot ${liveId} has the devices of lot ${lotId} now; correct that one`);
  if (!isRetired) await demandUncounted(context, lotId);
  process.stderr.write(`cost: ${look.inWords(costAssets)}, in service since ${timeText(commissionedAt)}\n`);
  if (!isRetired) await context.send(registry.retireLot.populateTransaction(lotId));
  await context.send(registering);
  process.stderr.write(
    `the new lot has the same nodes and identities. It needs its own attestation and bond, and its agents need its id; a bond of lot ${lotId} comes back with: rackbond operator unbond --lot ${lotId}\n`,
  );
  const newId = context.isDryRun ? undefined : await find();
  return { result: { lotId: newId?.toString() ?? null, costAssets: String(costAssets), retiredLotId: String(lotId) } };
}

/** Refuses a lot on whose figures somebody relies. */
async function demandUncounted({ contracts: { registry, leases } }: VerbContext, lotId: bigint): Promise<void> {
  const refuse = (why: string) => new Failure("Operator_CostCounts", `lot ${lotId} cannot be corrected: ${why}`);
  if ((await registry.lienHolder(lotId)) !== ZeroAddress) throw refuse("a lender has advanced money on its cost");
  if ((await leases.leaseOf(lotId)) !== 0n) throw refuse("it is leased, and the lease would lose its lot");
  if (await registry.isFrozen(lotId)) throw refuse("it is frozen; replace the board that is in another lot");
  if ((await registry.lienOfferedTo(lotId)) !== ZeroAddress)
    throw refuse(`it is offered to a facility; first run: rackbond operator pledge --lot ${lotId} --withdraw`);
}

/** Refuses a first day of service that has not come, neither by the chain's clock nor by this machine's. */
export async function demandCommissioned(context: VerbContext, commissionedAt: bigint): Promise<void> {
  if (commissionedAt > (await chainTimeAt(context)) && commissionedAt > Date.now() / 1000)
    throw new Failure("Config_Commissioned", "--commissioned is in the future; register a lot when it is in service");
}
