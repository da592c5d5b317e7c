import type { Block, JsonRpcApiProvider } from "ethers";

import { Registry__factory } from "../../types/factories/registry/Registry__factory.ts";
import { Telemetry__factory } from "../../types/factories/telemetry/Telemetry__factory.ts";
import type { SubmittedEvent, Telemetry } from "../../types/telemetry/Telemetry.ts";
import { readBlock } from "../protocol/blocks.ts";
import type { Hex } from "../protocol/bytes.ts";
import { utcText } from "../protocol/calendar.ts";
import { MissingHistory, firstBlockSince, missingHistoryIn, scanEvents } from "../protocol/history.ts";
import { demand } from "../protocol/refusal.ts";
import { hintedEvents, searchedEvents } from "../protocol/searches.ts";
import { identified, type NamedDevice } from "../protocol/telemetry/identityTree.ts";
import { readingDomain } from "../protocol/telemetry/reading.ts";
import { reportCall, reportFrom } from "../protocol/telemetry/report.ts";
import type { DeviceProof } from "../protocol/telemetry/proof.ts";
import { epochEndAt } from "../protocol/units.ts";
import type { ReadAbsence } from "./absence.ts";
import { nodeKeyHashes, nodeKeys, rootHistory, type NodeKeys, type RegistryChain } from "./lotRecord.ts";
import type { ProofOrigin } from "./proofFile.ts";
import type { ProofEvidence } from "./proofSteps.ts";

// Reads the chain's facts for a proof from a node that the auditor trusts. Only the files of identities come from
// elsewhere, and they are checked against their root on-chain. No transaction is looked up by its hash, and a missing
// event counts against a proof only if the contracts' state confirms that there is none.

/** A proof's origin, with the block of the deployment if that is known. */
export type SearchOrigin = ProofOrigin & { readonly startBlock?: number | undefined };

/** What a proof says about its report. The proof of a report without leaves names no epoch. */
type NamedReport = Pick<DeviceProof, "reportHash" | "transactionHash"> & { readonly epoch?: string | undefined };
type FiledReport = Pick<ProofEvidence, "standing" | "report" | "filing"> & { readonly blockNumber: number };

interface Chain extends RegistryChain {
  readonly provider: JsonRpcApiProvider;
  readonly telemetry: Telemetry;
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
  const hashes = nodeIds && (await nodeKeyHashes(chain, nodeIds, await present(chain)).catch(noteMissing));
  const devices = named && hashes && identified(named, hashes);
  return {
    ...evidence,
    ...report,
    ...(keys && { nodeKey: nodeKey ?? null }),
    ...(root && devices && { identity: { root, devices } }),
    boardName: named?.[leaf.device.deviceIndex]?.name,
  };
}

/** The chain's facts about the report and the lot of an absence, or the reason why the node lacks them. */
export async function absenceEvidence(
  provider: JsonRpcApiProvider,
  origin: SearchOrigin,
  { absence, epoch }: ReadAbsence,
): Promise<ProofEvidence> {
  try {
    const chain = await openChain(provider, origin);
    const filed = await reportOn(chain, { ...absence, epoch });
    const [lotId, at] = [BigInt(absence.lotId), await present(chain)];
    const lot = (await hasLot(chain, lotId, at)) ? await chain.contracts.registry.lot(lotId, at) : undefined;
    return { ...filed, gpuCount: Number(lot?.gpuCount ?? 0) };
  } catch (error) {
    const missingHistory = missingHistoryIn(error);
    if (missingHistory === undefined) throw error;
    return { missingHistory };
  }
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
  const head = await readBlock(provider);
  if ((await provider.getCode(origin.telemetry, head.number)) === "0x")
    throw new MissingHistory(`it shows no contract at ${origin.telemetry}`);
  const telemetry = Telemetry__factory.connect(origin.telemetry, provider);
  const registry = Registry__factory.connect(origin.registry, provider);
  const startBlock = origin.startBlock ?? (await earliestBlock(provider));
  return {
    provider,
    deployment: { startBlock },
    contracts: { registry },
    telemetry,
    head,
    blocks: [startBlock, head.number],
  };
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
  const { telemetry, head } = chain;
  const epoch = named.epoch === undefined ? undefined : BigInt(named.epoch);
  const none = { standing: null, blockNumber: head.number };
  // The contract takes no report before its first epoch, and a skipped epoch has none.
  if (epoch !== undefined && (await hasNoReport(chain, epoch))) return none;
  const events = epoch === undefined ? await filingsOfReport(chain, named) : await filingsOfEpoch(chain, epoch);
  for await (const event of events) {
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

/** An hour is filed soon after its end, so the search begins there. */
async function filingsOfEpoch({ provider, telemetry, head, blocks }: Chain, epoch: bigint) {
  const first = await firstBlockSince(provider, Number(epochEndAt(epoch)), blocks);
  const filter = telemetry.filters.Submitted(epoch);
  return scanEvents([first, head.number], (from, to) => telemetry.queryFilter(filter, from, to));
}

/** Hints can lead to the named transaction, but only the node can show that there is none. */
async function filingsOfReport(chain: Chain, { reportHash, transactionHash }: NamedReport) {
  const filter = chain.telemetry.filters.Submitted(undefined, reportHash);
  const hinted = await hintedEvents(chain, chain.telemetry, filter);
  const isNamed = hinted.some((event) => event.transactionHash === transactionHash);
  return isNamed ? hinted : await searchedEvents(chain, chain.telemetry, filter);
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
  const opened = await scanEvents(blocks, (from, to) =>
    telemetry.queryFilter(telemetry.filters.Opened(), from, to),
  ).next();
  return opened.done !== true;
}

async function standingOf(chain: Chain, event: SubmittedEvent.Log): Promise<FiledReport> {
  const { telemetry, head } = chain;
  const { args, blockNumber, transactionHash } = event;
  // An event's arguments are frozen, but a call writes into its arguments: so this makes a copy.
  const report = reportFrom(args.report);
  const at = await present(chain);
  const [isFiled, challengeSec] = await Promise.all([
    telemetry.isFiled(reportCall(report), args.submittedAt, at),
    telemetry.challengeSec(at),
  ]);
  const isOver = BigInt(head.timestamp) >= args.submittedAt + challengeSec;
  const filing = { reportHash: args.reportHash, transactionHash };
  return { standing: isFiled ? (isOver ? "Final" : "Submitted") : null, report, filing, blockNumber };
}

async function keysOn(chain: Chain, nodeIds?: readonly bigint[]): Promise<NodeKeys> {
  return await nodeKeys(chain, nodeIds, await present(chain));
}

async function hasLot({ contracts }: Chain, lotId: bigint, at: { blockTag: number }): Promise<boolean> {
  return lotId >= 1n && lotId <= (await contracts.registry.lotCount(at));
}

/** The identity root that a lot had at a block; undefined if there is no such lot. */
async function rootBefore(chain: Chain, lotId: bigint, block: number): Promise<Hex | undefined> {
  const at = await present(chain);
  if (!(await hasLot(chain, lotId, at))) return undefined;
  const { first, swaps } = await rootHistory(chain, lotId, at);
  return swaps.findLast(({ blockNumber }) => blockNumber <= block)?.root ?? first;
}
