import { toBeHex, type JsonRpcProvider } from "ethers";

import { Failure, messageOf } from "../../base/failure.ts";
import type { Files } from "../../store/files.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { contractsAt, explainRevert, type Contracts } from "../../protocol/contracts.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { knownNames, namesOf, type Board } from "../../protocol/telemetry/boardNames.ts";
import type { DeviceList } from "../../protocol/telemetry/deviceList.ts";
import {
  listedDevices,
  lotArguments,
  missingPlaces,
  nodeIdsOf,
  pointsOf,
  takeNodeIds,
  type KnownNode,
  type LotTerms,
} from "../../protocol/telemetry/enrolment.ts";
import { nodeKeyHash } from "../../protocol/telemetry/identity.ts";
import { identityLines } from "../../protocol/telemetry/identityTree.ts";
import { Refusal, demand } from "../../protocol/refusal.ts";
import type { Sender } from "../sender.ts";

// Registers the devices of a list. The chain shows how far an earlier run came: hosts and lots that are registered
// already are not registered again.

/** The purpose of the list: to register a new lot, or to replace the devices of an existing one. */
export type Goal =
  { readonly kind: "register"; readonly terms: LotTerms } | { readonly kind: "swap"; readonly lotId: bigint };

export interface Enrolment {
  readonly provider: JsonRpcProvider;
  readonly deployment: Deployment;
  readonly goal: Goal;
  readonly list: DeviceList;
  /** The account that registers: the site's operator. */
  readonly operator: string;
  readonly hostsPerTransaction: number;
  /** The boards behind an identity root; undefined if they are not known here. */
  readonly boardsOf?: (identityRoot: Hex) => Promise<readonly Board[] | undefined>;
  readonly onProgress?: (what: string, count: number, total: number) => void;
}

/** The chain, and the operator whose events are read. */
type OperatorChain = Pick<Enrolment, "provider" | "deployment" | "operator">;

/** What is registered already, and what is missing. */
export interface Plan {
  /** The hosts' node ids; 0 for a host that is not registered yet. */
  readonly nodeIds: bigint[];
  readonly missingCount: number;
  readonly siteId: bigint;
  /** The lot with these devices, if it is registered already. */
  readonly lotId: bigint | undefined;
  readonly transactionCount: number;
}

/** The result of an enrolment. */
export interface Enrolled {
  readonly lotId: bigint;
  readonly identityRoot: Hex;
  readonly deviceCount: number;
  readonly hostCount: number;
  readonly registeredHostCount: number;
  readonly gasUsed: bigint;
}

const FIRST_BLOCKS = 16;
const MAX_BLOCKS = 4_096;
const MANY_LOGS = 5_000;
const SHOWN_COUNT = 20;

/**
 * Compares the list with the chain. Refuses what the registry would refuse later, such as a host whose key was revoked.
 */
export async function planEnrolment(enrolment: Enrolment): Promise<Plan> {
  const { list, hostsPerTransaction } = enrolment;
  const siteId = await checkedSite(enrolment);
  const known = await readNodes(enrolment);
  const nodeIds = nodeIdsOf(list, known);
  const missingCount = nodeIds.filter((nodeId) => nodeId === 0n).length;
  const lotId = await findLot(enrolment, siteId);
  if (lotId === undefined) await requireNewBoards(enrolment);
  else await requireSameTerms(enrolment, lotId);
  const lotTransactions = lotId === undefined ? 1 : 0;
  return {
    nodeIds,
    missingCount,
    siteId,
    lotId,
    transactionCount: Math.ceil(missingCount / hostsPerTransaction) + lotTransactions,
  };
}

/** The site of the devices. Refuses a lot, site or model that the registry would not accept. */
async function checkedSite({ provider, deployment, goal, list, operator }: Enrolment): Promise<bigint> {
  const { registry } = contractsAt(deployment.addresses, provider);
  if (goal.kind === "register") {
    const { siteId, modelId } = goal.terms;
    const [site, model] = await Promise.all([registry.sites(siteId), registry.models(modelId)]);
    demand(site.operator === operator, "Registry_NotOperator", {
      siteId,
      caller: operator,
      operator: site.operator,
      remedy: "name a site of this key, or register one with: rackbond operator site",
    });
    if (model.tdpW === 0n) {
      const models = (await modelNames({ provider, deployment })).map((name) => JSON.stringify(name)).join(", ");
      throw new Refusal("Registry_UnknownModel", { modelId, remedy: `--model must be one of ${models}` });
    }
    demand(goal.terms.costAssets > 0n, "Registry_BadLot", { costAssets: 0n, remedy: "the cost must be above zero" });
    return siteId;
  }
  const { lotId } = goal;
  const lot = await knownLot({ registry }, lotId);
  demand(lot.operator === operator, "Registry_NotOperator", { lotId, caller: operator, operator: lot.operator });
  demand(!(await registry.isRetired(lotId)), "Registry_Retired", { lotId });
  const deviceCount = list.names.length;
  demand(lot.gpuCount === BigInt(deviceCount), "Enrol_OtherCount", { lotId, deviceCount, gpuCount: lot.gpuCount });
  return lot.siteId;
}

/** A lot as the registry has it. Refuses an id that is no lot's. */
export async function knownLot({ registry }: Pick<Contracts, "registry">, lotId: bigint) {
  return await registry.lot(lotId).catch((error: unknown) => {
    throw explainRevert(error) ?? error;
  });
}

/** The names of all models in the registry. */
export async function modelNames(chain: Omit<OperatorChain, "operator">): Promise<string[]> {
  const { registry } = contractsAt(chain.deployment.addresses, chain.provider);
  const names: string[] = [];
  await eachRange(chain, async (from, to) => {
    const events = await registry.queryFilter(registry.filters.ModelAdded(), from, to);
    names.push(...events.map(({ args }) => args.name));
    return events.length;
  });
  return names;
}

/** Refuses to take a lot as done that has the list's devices, but another cost or day. */
async function requireSameTerms({ provider, deployment, goal }: Enrolment, lotId: bigint): Promise<void> {
  if (goal.kind === "swap") return;
  const { costAssets, commissionedAt } = await contractsAt(deployment.addresses, provider).registry.lot(lotId);
  if (costAssets !== goal.terms.costAssets || commissionedAt !== goal.terms.commissionedAt)
    throw new Failure(
      "Enrol_OtherTerms",
      `lot ${lotId} has these devices already, with another cost or day; to change them, use: rackbond operator correct --lot ${lotId}`,
    );
}

/** Registers the missing hosts, publishes the identities, then registers the lot or swaps its devices. */
export async function enrol(enrolment: Enrolment, sender: Sender, files: Files): Promise<Enrolled> {
  const { provider, deployment, goal, list, hostsPerTransaction, onProgress } = enrolment;
  const { registry } = contractsAt(deployment.addresses, provider);
  const to = deployment.addresses.registry;
  let gasUsed = (await sender.resume())?.gasUsed ?? 0n;
  const { nodeIds, missingCount, siteId, lotId: foundLotId } = await planEnrolment(enrolment);

  let doneCount = 0;
  for (const places of missingPlaces(nodeIds, hostsPerTransaction)) {
    const data = registry.interface.encodeFunctionData("registerNodes", [siteId, pointsOf(list, places)]);
    const receipt = await sender.send({ to, data });
    gasUsed += receipt.gasUsed;
    takeNodeIds(nodeIds, list, places, receipt, to);
    doneCount += places.length;
    onProgress?.("hosts", doneCount, missingCount);
  }

  await files.put("identities", list.identityRoot, identityLines(listedDevices(list, nodeIds)));
  let lotId = foundLotId;
  if (lotId === undefined) {
    const data =
      goal.kind === "swap"
        ? registry.interface.encodeFunctionData("swapDevices", [goal.lotId, list.identityRoot])
        : registry.interface.encodeFunctionData("registerLot", [...lotArguments(goal.terms, list)]);
    const receipt = await sender.send({ to, data });
    gasUsed += receipt.gasUsed;
    lotId = await findLot(enrolment, siteId);
    if (lotId === undefined) throw new Refusal("Enrol_NotAnnounced", { hash: receipt.hash });
  }
  const counts = { deviceCount: list.names.length, hostCount: list.hosts.length, registeredHostCount: missingCount };
  return { lotId, identityRoot: list.identityRoot, ...counts, gasUsed };
}

/**
 * The operator's nodes at all its sites, by the hash of their key. A key is registered once, even if its host moves.
 */
export async function readNodes(enrolment: OperatorChain): Promise<Map<Hex, KnownNode>> {
  const { registry } = contractsAt(enrolment.deployment.addresses, enrolment.provider);
  const siteIds: bigint[] = [];
  const nodes = new Map<Hex, KnownNode>();
  const byId = new Map<bigint, Hex>();
  await eachRange(enrolment, async (from, to) => {
    const sites = await registry.queryFilter(registry.filters.SiteRegistered(undefined, enrolment.operator), from, to);
    for (const { args } of sites) if (!siteIds.includes(args.siteId)) siteIds.push(args.siteId);
    if (siteIds.length === 0) return 0;
    // Decoded by hand, because the library takes minutes for the hosts of a million devices.
    const siteTopics = siteIds.map((siteId) => toBeHex(siteId, 32));
    const topics = [registry.interface.getEvent("NodeRegistered").topicHash, null, siteTopics];
    const logs = await enrolment.provider.getLogs({ address: registry.target, topics, fromBlock: from, toBlock: to });
    for (const { data, topics: subjects } of logs) {
      const nodeId = BigInt(subjects[1] as string);
      const keyHash = nodeKeyHash(data.slice(0, 66) as Hex, `0x${data.slice(66, 130)}`);
      nodes.set(keyHash, { nodeId, isRevoked: false });
      byId.set(nodeId, keyHash);
    }
    for (const { args } of await registry.queryFilter(registry.filters.NodeRevoked(), from, to)) {
      const keyHash = byId.get(args.nodeId);
      if (keyHash !== undefined) nodes.set(keyHash, { nodeId: args.nodeId, isRevoked: true });
    }
    return logs.length;
  });
  return nodes;
}

/**
 * The live lot that has the list's devices already: for a swap the lot itself, otherwise one of the operator at the
 * site.
 */
async function findLot(enrolment: Enrolment, siteId: bigint): Promise<bigint | undefined> {
  const { deployment, provider, goal, list } = enrolment;
  if (goal.kind === "register") return await liveLotWith(enrolment, siteId, list.identityRoot);
  const { identityRoot } = await contractsAt(deployment.addresses, provider).registry.lot(goal.lotId);
  return identityRoot === list.identityRoot ? goal.lotId : undefined;
}

/** The operator's live lot that was registered at a site with an identity root. */
export async function liveLotWith(
  chain: OperatorChain,
  siteId: bigint,
  identityRoot: string,
): Promise<bigint | undefined> {
  const { registry } = contractsAt(chain.deployment.addresses, chain.provider);
  let found: bigint | undefined;
  await eachRange(chain, async (from, to) => {
    const registered = registry.filters.LotRegistered(undefined, siteId, chain.operator);
    const events = await registry.queryFilter(registered, from, to);
    for (const { args } of events) {
      if (args[3].identityRoot === identityRoot && !(await registry.isRetired(args.lotId))) found = args.lotId;
    }
    return events.length;
  });
  return found;
}

/**
 * Refuses boards that are in another live lot of the operator, under whatever name. Lots whose boards are not known here
 * are not compared.
 */
export async function requireNewBoards(
  enrolment: OperatorChain &
    Pick<Enrolment, "goal" | "boardsOf"> & { list: Pick<DeviceList, "names" | "boards" | "lines"> },
): Promise<void> {
  const { deployment, provider, goal, list, operator, boardsOf } = enrolment;
  if (boardsOf === undefined) return;
  const { registry } = contractsAt(deployment.addresses, provider);
  const lotIds: bigint[] = [];
  await eachRange(enrolment, async (from, to) => {
    const events = await registry.queryFilter(registry.filters.LotRegistered(undefined, undefined, operator), from, to);
    lotIds.push(...events.map(({ args }) => args.lotId));
    return events.length;
  });
  const indexes = new Map<string, number>();
  for (const [index, name] of list.names.entries())
    for (const one of [name, ...knownNames(list.boards[index] ?? {})]) indexes.set(one, index);
  for (const lotId of lotIds) {
    if ((goal.kind === "swap" && goal.lotId === lotId) || (await registry.isRetired(lotId))) continue;
    const others = (await boardsOf((await registry.lot(lotId)).identityRoot as Hex)) ?? [];
    const found = others.flatMap((board) => {
      const name = namesOf(board).find((one) => indexes.has(one));
      return name === undefined ? [] : [{ name, line: list.lines[indexes.get(name)!]! }];
    });
    if (found.length === 0) continue;
    const shown = found.slice(0, SHOWN_COUNT).map(({ name, line }) => `line ${line} (${name})`);
    const rest = found.length > shown.length ? ` and ${found.length - shown.length} more` : "";
    throw new Failure(
      "DeviceList_InOtherLot",
      `DeviceList_InOtherLot: these boards of the list are already in lot ${lotId}: ${shown.join(", ")}${rest}. ` +
        `A board can be in one lot only. To add names to the boards of lot ${lotId}, use: rackbond operator names --lot ${lotId}`,
    );
  }
}

/**
 * Reads the chain's events in ranges of blocks. Ranges get shorter if there are many events or the node does not
 * answer.
 */
export async function eachRange(
  { provider, deployment }: Omit<OperatorChain, "operator">,
  read: (fromBlock: number, toBlock: number) => Promise<number>,
): Promise<void> {
  const head = await provider.getBlockNumber();
  let blockCount = FIRST_BLOCKS;
  for (let from = deployment.startBlock; from <= head;) {
    try {
      const to = Math.min(from + blockCount - 1, head);
      const logCount = await read(from, to);
      from = to + 1;
      blockCount = logCount > MANY_LOGS ? Math.max(1, blockCount >> 1) : Math.min(MAX_BLOCKS, 2 * blockCount);
    } catch (error) {
      if (blockCount === 1) throw new Refusal("Enrol_NoEvents", { blockNumber: from, reason: messageOf(error) });
      blockCount >>= 1;
    }
  }
}
