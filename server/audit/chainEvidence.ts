import type { JsonRpcApiProvider } from "ethers";

import { Registry__factory } from "../../types/factories/registry/Registry__factory.ts";
import { Telemetry__factory } from "../../types/factories/telemetry/Telemetry__factory.ts";
import type { Registry } from "../../types/registry/Registry.ts";
import type { Hex } from "../protocol/bytes.ts";
import { Refusal } from "../protocol/refusal.ts";
import { nodeKeyHash } from "../protocol/telemetry/identity.ts";
import { identified, type NamedDevice } from "../protocol/telemetry/identityTree.ts";
import { readingDomain } from "../protocol/telemetry/reading.ts";
import { reportCall, reportFrom } from "../protocol/telemetry/report.ts";
import type { DeviceProof } from "../protocol/telemetry/proof.ts";
import type { ProofOrigin } from "./proofFile.ts";
import type { ProofEvidence } from "./proofSteps.ts";

// Reads the chain's facts for a proof from a node that the auditor trusts. Only the files of identities come from
// elsewhere, and they are checked against their root on-chain.

/** The chain's facts about a proof's report, node and lot. */
export async function chainEvidence(
  provider: JsonRpcApiProvider,
  origin: ProofOrigin,
  proof: DeviceProof,
  boardsUnder: (root: Hex) => Promise<readonly NamedDevice[] | undefined>,
): Promise<ProofEvidence> {
  const { blockNumber, ...filed } = await filedReport(provider, origin, proof);
  const registry = Registry__factory.connect(origin.registry, provider);
  const { leaf } = proof;
  const keys = await keysOf(registry, [BigInt(leaf.nodeId)]);
  const root = await rootBefore(registry, BigInt(leaf.lotId), blockNumber);
  const named = root === undefined ? undefined : await boardsUnder(root).catch(() => undefined);
  const hashes = new Map(
    [...(await keysOf(registry, [...new Set(named?.map(({ nodeId }) => nodeId))]))].map(
      ([nodeId, { x, y }]) => [nodeId, nodeKeyHash(x, y)] as const,
    ),
  );
  const devices = named && identified(named, hashes);
  return {
    domain: readingDomain(BigInt(origin.chainId), origin.telemetry),
    ...filed,
    nodeKey: keys.get(BigInt(leaf.nodeId)) ?? null,
    ...(root !== undefined && devices !== undefined && { identity: { root, devices } }),
  };
}

/** The report that a proof names, with its block. The proof says where it is, but the facts come from the chain. */
export async function filedReport(
  provider: JsonRpcApiProvider,
  origin: ProofOrigin,
  { reportHash, transactionHash }: Pick<DeviceProof, "reportHash" | "transactionHash">,
): Promise<Pick<ProofEvidence, "standing" | "report"> & { readonly blockNumber: number }> {
  const chainId = Number(await provider.send("eth_chainId", []));
  if (chainId !== origin.chainId) {
    throw new Refusal("Chain_WrongId", { chainId, expectedChainId: origin.chainId });
  }
  const telemetry = Telemetry__factory.connect(origin.telemetry, provider);
  const receipt = await provider.getTransactionReceipt(transactionHash);
  const submitted = receipt?.logs
    .filter(({ address }) => address.toLowerCase() === origin.telemetry.toLowerCase())
    .map((log) => telemetry.interface.parseLog(log))
    .find((event) => event?.name === "Submitted" && event.args["reportHash"] === reportHash);
  const head = await provider.getBlock("latest");
  const blockNumber = receipt?.blockNumber ?? head?.number ?? 0;
  if (!submitted) return { standing: null, blockNumber };
  const { submittedAt } = submitted.args as unknown as { submittedAt: bigint };
  // An event's arguments are frozen, but a call writes into its arguments: so this makes a copy.
  const report = reportFrom(submitted.args["report"] as Parameters<typeof reportFrom>[0]);
  const [isFiled, challengeSec] = await Promise.all([
    telemetry.isFiled(reportCall(report), submittedAt),
    telemetry.challengeSec(),
  ]);
  const isOver = BigInt(head?.timestamp ?? 0) >= submittedAt + challengeSec;
  return { standing: isFiled ? (isOver ? "Final" : "Submitted") : null, report, blockNumber };
}

async function keysOf(registry: Registry, nodeIds: readonly bigint[]): Promise<Map<bigint, { x: Hex; y: Hex }>> {
  const wanted = new Set(nodeIds);
  if (wanted.size === 0) return new Map();
  const [only] = nodeIds;
  const filter = wanted.size === 1 ? registry.filters.NodeRegistered(only) : registry.filters.NodeRegistered();
  const events = await registry.queryFilter(filter);
  return new Map(
    events
      .filter(({ args }) => wanted.has(args.nodeId))
      .map(({ args }) => [args.nodeId, { x: args.publicX as Hex, y: args.publicY as Hex }]),
  );
}

/** The identity root that a lot had at a block. */
async function rootBefore(registry: Registry, lotId: bigint, block: number): Promise<Hex | undefined> {
  const [registered, swapped] = await Promise.all([
    registry.queryFilter(registry.filters.LotRegistered(lotId), 0, block),
    registry.queryFilter(registry.filters.DevicesSwapped(lotId), 0, block),
  ]);
  const last = swapped.at(-1)?.args.identityRoot ?? registered.at(-1)?.args.lot.identityRoot;
  return last as Hex | undefined;
}
