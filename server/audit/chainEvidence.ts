import type { Block, JsonRpcApiProvider } from "ethers";

import { Registry__factory } from "../../types/factories/registry/Registry__factory.ts";
import { Telemetry__factory } from "../../types/factories/telemetry/Telemetry__factory.ts";
import type { Registry } from "../../types/registry/Registry.ts";
import type { SubmittedEvent, Telemetry } from "../../types/telemetry/Telemetry.ts";
import type { Hex } from "../protocol/bytes.ts";
import { utcText } from "../protocol/calendar.ts";
import { answerOr } from "../protocol/contracts.ts";
import { MissingHistory, eventsIn, firstBlockSince, missingHistoryIn } from "../protocol/history.ts";
import { demand } from "../protocol/refusal.ts";
import { nodeKeyHash } from "../protocol/telemetry/identity.ts";
import { identified, type NamedDevice } from "../protocol/telemetry/identityTree.ts";
import { readingDomain } from "../protocol/telemetry/reading.ts";
import { reportCall, reportFrom } from "../protocol/telemetry/report.ts";
import type { DeviceProof } from "../protocol/telemetry/proof.ts";
import { epochEndAt } from "../protocol/units.ts";
import type { ProofOrigin } from "./proofFile.ts";
import type { ProofEvidence } from "./proofSteps.ts";

// Reads the chain's facts for a proof from a node that the auditor trusts. Only the files of identities come from
// elsewhere, and they are checked against their root on-chain. No transaction is looked up by its hash, and a missing
// event counts against a proof only if the contracts' state confirms that there is none.

/** A proof's origin, with the block of the deployment if that is known. */
export type SearchOrigin = ProofOrigin & { readonly startBlock?: number | undefined };

/** What a proof says about its report. The proof of a report without leaves names no epoch. */
type NamedReport = Pick<DeviceProof, "reportHash" | "transactionHash"> & { readonly epoch?: string | undefined };
type FiledReport = Pick<ProofEvidence, "standing" | "report"> & { readonly blockNumber: number };
type NodeKeys = Map<bigint, { x: Hex; y: Hex }>;

interface Chain {
  readonly provider: JsonRpcApiProvider;
  readonly telemetry: Telemetry;
  readonly registry: Registry;
  readonly head: Block;
  /** The blocks that can have events of the contracts. */
  readonly blocks: readonly [number, number];
}

/** A node is up to date if its newest block is this close to the clock. */
const CURRENT_SEC = 60;

/** The chain's facts about a proof's report, node and lot. Those that the node lacks are left out, with the reason. */
export async function chainEvidence(
  provider: JsonRpcApiProvider,
  origin: SearchOrigin,
  proof: DeviceProof,
  boardsUnder: (root: Hex) => Promise<readonly NamedDevice[] | undefined>,
): Promise<ProofEvidence> {
  let evidence: ProofEvidence = { domain: readingDomain(BigInt(origin.chainId), origin.telemetry) };
  const noteMissing = (error: unknown): undefined => {
    const missingHistory = missingHistoryIn(error);
    if (missingHistory === undefined) throw error;
    evidence = { missingHistory, ...evidence };
  };
  const chain = await openChain(provider, origin).catch(noteMissing);
  if (chain === undefined) return evidence;
  const { leaf } = proof;
  const filed = await reportOn(chain, { ...proof, epoch: leaf.epoch }).catch(noteMissing);
  const keys = await keysOn(chain, [BigInt(leaf.nodeId)]).catch(noteMissing);
  const nodeKey = keys?.get(BigInt(leaf.nodeId));
  // A chain node that lacks the report may not have seen the key's registration yet either.
  if (filed === undefined) return { ...evidence, ...(nodeKey && { nodeKey }) };
  const { blockNumber, ...report } = filed;
  const root = await rootBefore(chain, BigInt(leaf.lotId), blockNumber).catch(noteMissing);
  const named = root && (await boardsUnder(root).catch(() => undefined));
  const nodeIds = named?.map(({ nodeId }) => nodeId);
  const lotKeys = nodeIds && (await keysOn(chain, nodeIds).catch(noteMissing));
  const hashes = lotKeys && new Map([...lotKeys].map(([nodeId, { x, y }]) => [nodeId, nodeKeyHash(x, y)]));
  const devices = named && hashes && identified(named, hashes);
  return {
    ...evidence,
    ...report,
    ...(keys && { nodeKey: nodeKey ?? null }),
    ...(root && devices && { identity: { root, devices } }),
  };
}

/** The report that a proof names, with its block. Throws if the node cannot show whether it is on the chain. */
export async function filedReport(
  provider: JsonRpcApiProvider,
  origin: SearchOrigin,
  named: NamedReport,
): Promise<FiledReport> {
  return await reportOn(await openChain(provider, origin), named);
}

/** The keys of all registered nodes. */
export async function registeredKeys(provider: JsonRpcApiProvider, origin: SearchOrigin): Promise<NodeKeys> {
  return await keysOn(await openChain(provider, origin));
}

async function openChain(provider: JsonRpcApiProvider, origin: SearchOrigin): Promise<Chain> {
  const chainId = Number(await provider.send("eth_chainId", []));
  demand(chainId === origin.chainId, "Chain_WrongId", { chainId, expectedChainId: origin.chainId });
  const head = await provider.getBlock("latest");
  if (head === null || (await provider.getCode(origin.telemetry, head.number)) === "0x")
    throw new MissingHistory(`it shows no contract at ${origin.telemetry}`);
  const telemetry = Telemetry__factory.connect(origin.telemetry, provider);
  const registry = Registry__factory.connect(origin.registry, provider);
  const startBlock = origin.startBlock ?? (await earliestBlock(provider));
  return { provider, telemetry, registry, head, blocks: [startBlock, head.number] };
}

/** The oldest block that the node keeps. Geth refuses a search that begins before it. */
async function earliestBlock(provider: JsonRpcApiProvider): Promise<number> {
  const block: unknown = await provider.send("eth_getBlockByNumber", ["earliest", false]).catch(() => null);
  return Number((block as { number: string } | null)?.number ?? 0);
}

/**
 * The block for a call. It is not before the head, because a late node behind the same address must not answer. It is
 * not the head itself, because a node drops that state during a long search.
 */
async function present({ provider, head }: Chain): Promise<{ blockTag: number }> {
  return { blockTag: Math.max(head.number, await provider.getBlockNumber()) };
}

async function reportOn(chain: Chain, named: NamedReport): Promise<FiledReport> {
  const { provider, telemetry, head, blocks } = chain;
  const epoch = named.epoch === undefined ? undefined : BigInt(named.epoch);
  const none = { standing: null, blockNumber: head.number };
  // The contract takes no report before its first epoch, and a skipped epoch has none.
  if (epoch !== undefined && (await hasNoReport(chain, epoch))) return none;
  // An hour is filed soon after its end, so the search begins there.
  const first = epoch === undefined ? blocks[0] : await firstBlockSince(provider, Number(epochEndAt(epoch)), blocks);
  const filter = telemetry.filters.Submitted(epoch, epoch === undefined ? named.reportHash : undefined);
  for await (const event of eventsIn([first, head.number], (from, to) => telemetry.queryFilter(filter, from, to))) {
    const filed = await standingOf(chain, event);
    if (event.args.reportHash === named.reportHash && event.transactionHash === named.transactionHash) return filed;
    // The hour has another report, or another transaction filed this one.
    if (filed.standing !== null) return { ...none, blockNumber: event.blockNumber };
  }
  if (epoch !== undefined && epoch <= (await telemetry.lastEpoch(await present(chain))))
    throw new MissingHistory(`it does not give the event that filed epoch ${epoch}`);
  if (await isRuledOut(chain, epoch)) return none;
  throw new MissingHistory(`it has no such report up to its newest block, of ${utcText(BigInt(head.timestamp))}`);
}

async function hasNoReport({ telemetry, head }: Chain, epoch: bigint): Promise<boolean> {
  const at = { blockTag: head.number };
  return epoch < (await telemetry.startEpoch(at)) || (await telemetry.skipped(epoch, at));
}

/** Whether no other node can have a report that this one does not show. */
async function isRuledOut({ telemetry, head, blocks }: Chain, epoch: bigint | undefined): Promise<boolean> {
  const nowAt = Date.now() / 1000;
  if (Math.abs(nowAt - head.timestamp) > CURRENT_SEC) return false;
  // The report of a past hour may be in the very next block.
  if (epoch !== undefined) return epochEndAt(epoch) > nowAt + CURRENT_SEC;
  // A node that has the contract's first event has pruned none.
  const opened = await eventsIn(blocks, (from, to) =>
    telemetry.queryFilter(telemetry.filters.Opened(), from, to),
  ).next();
  return opened.done !== true;
}

async function standingOf(chain: Chain, { args, blockNumber }: SubmittedEvent.Log): Promise<FiledReport> {
  const { telemetry, head } = chain;
  // An event's arguments are frozen, but a call writes into its arguments: so this makes a copy.
  const report = reportFrom(args.report);
  const at = await present(chain);
  const [isFiled, challengeSec] = await Promise.all([
    telemetry.isFiled(reportCall(report), args.submittedAt, at),
    telemetry.challengeSec(at),
  ]);
  const isOver = BigInt(head.timestamp) >= args.submittedAt + challengeSec;
  return { standing: isFiled ? (isOver ? "Final" : "Submitted") : null, report, blockNumber };
}

/** The keys of those of these nodes that are registered, or of all. Their ids count from 1 without gaps. */
async function keysOn(chain: Chain, nodeIds?: readonly bigint[]): Promise<NodeKeys> {
  const { registry, blocks } = chain;
  const at = await present(chain);
  const nodeCount = await registry.nodeCount(at);
  const wanted = nodeIds && new Set(nodeIds.filter((nodeId) => nodeId >= 1n && nodeId <= nodeCount));
  const wantedCount = wanted?.size ?? Number(nodeCount);
  const keys: NodeKeys = new Map();
  if (wantedCount === 0) return keys;
  const filter = registry.filters.NodeRegistered(wanted?.size === 1 ? [...wanted][0] : undefined);
  const events = eventsIn([blocks[0], at.blockTag], (from, to) => registry.queryFilter(filter, from, to));
  for await (const { args } of events) {
    if (wanted?.has(args.nodeId) ?? true) keys.set(args.nodeId, { x: args.publicX as Hex, y: args.publicY as Hex });
    if (keys.size === wantedCount) return keys;
  }
  throw new MissingHistory("it does not give the events that registered the hosts' keys");
}

/** The identity root that a lot had at a block; undefined if there is no such lot. */
async function rootBefore(chain: Chain, lotId: bigint, block: number): Promise<Hex | undefined> {
  const { registry, blocks } = chain;
  const at = await present(chain);
  if (lotId < 1n || lotId > (await registry.lotCount(at))) return undefined;
  // A lot that never changed needs no search. Older registries do not count changes.
  if ((await answerOr(registry.changeCount(lotId, at), undefined)) === 0n)
    return (await registry.lot(lotId, at)).identityRoot as Hex;
  const { LotRegistered, DevicesSwapped } = registry.filters;
  const first = await eventsIn(blocks, (from, to) => registry.queryFilter(LotRegistered(lotId), from, to)).next();
  if (first.done === true) throw new MissingHistory(`it does not give the event that registered lot ${lotId}`);
  const { blockNumber, args } = first.value;
  let root = args.lot.identityRoot;
  const swaps = eventsIn([blockNumber, block], (from, to) => registry.queryFilter(DevicesSwapped(lotId), from, to));
  for await (const swap of swaps) root = swap.args.identityRoot;
  return root as Hex;
}
