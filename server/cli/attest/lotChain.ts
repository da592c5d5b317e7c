import type { Block } from "ethers";

import type { RegistryChain } from "../../actions/auditor/registration.ts";
import { nodeKeys } from "../../audit/lotRecord.ts";
import { feeRulesOf } from "../../chain/fees.ts";
import { connectFirst } from "../../chain/provider.ts";
import { Failure } from "../../base/failure.ts";
import { readBlock } from "../../protocol/blocks.ts";
import { accountIndex, catchUp } from "../accountIndex.ts";
import { ReplacingSigner } from "../replacingSigner.ts";
import { deriveKeyRules, openSigner } from "../../keys/signer.ts";
import type { Seen } from "../../audit/inventory.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { INTERFACES, answerOr, answerOrRefusal, contractsAt, send } from "../../protocol/contracts.ts";
import { parseDeployment } from "../../protocol/deployment.ts";
import { Refusal } from "../../protocol/refusal.ts";
import type { NodePoint } from "../../protocol/telemetry/nodePoint.ts";
import { readingDomain } from "../../protocol/telemetry/reading.ts";
import { settings } from "../gasKey.ts";
import { readJson } from "./boundedFiles.ts";
import { lotIdOf, type AttestOptions } from "./options.ts";

/** The level that vendors attest. */
export const VENDOR_LEVEL = 2;

const DEPLOYMENT_LIMIT_BYTES = 8 << 20;

/** The chain with the lot that is attested. */
export interface LotChain extends RegistryChain {
  /** The account that sends the attestation; undefined without a key. */
  readonly account: string | undefined;
  /** How often the lot has changed; undefined if the registry does not count it. */
  readonly changeCount: bigint | undefined;
  /** The domain that nodes sign in. */
  readonly domain: Hex;
  /** The time of the newest block. */
  readonly nowAt: bigint;
  /** The public key of a node. */
  pointOf(nodeId: bigint): NodePoint;
  /** A block of the chain; null if there is none with this number. */
  blockAt(blockNumber: bigint): Promise<Block | null>;
  /** The hash of the evidence by which the lot has level 2 now; zero if there is none. */
  evidenceHash(): Promise<Hex>;
  close(): Promise<void>;
}

/** What is recorded in the registry: the lot, the level, the expiry and the hash of the evidence. */
export type Attestation = readonly [lotId: bigint, level: number, expiresAt: bigint, evidenceHash: Hex];

/** Connects to the chain that the auditor named; undefined if none was named. */
export async function openLotChain(options: AttestOptions): Promise<LotChain | undefined> {
  const { deployment: file, rpcUrl, as } = options;
  const key = as === undefined ? options.key : undefined;
  if (file === undefined || rpcUrl === undefined) {
    if (as !== undefined) throw new Failure("Config_Chain", "--as needs --deployment and --rpc-url");
    if (key !== undefined)
      throw new Failure(
        "Config_Chain",
        "--key (or RACKBOND_AUDITOR_KEY) needs --deployment and --rpc-url; without a key, only the evidence is checked",
      );
    return undefined;
  }
  const config = settings();
  const deployment = parseDeployment(await readJson(file, DEPLOYMENT_LIMIT_BYTES));
  const provider = await connectFirst(rpcUrl, deployment);
  const signer =
    key === undefined ? undefined : await openSigner(key, deriveKeyRules(config, deployment.chainId), "--key");
  const close = async () => {
    await signer?.close();
    provider.destroy();
  };
  try {
    await catchUp(provider, deployment.chainId);
    const index = signer && (await accountIndex(provider, deployment.chainId, signer.address));
    const contracts = contractsAt(
      deployment.addresses,
      signer === undefined ? provider : new ReplacingSigner(signer, provider, feeRulesOf(config), index?.lastSent),
    );
    // Read before anything is checked: if something changes after this, the registry refuses the attestation.
    const changeCount = await answerOr(contracts.registry.changeCount(lotIdOf(options)), undefined);
    const chain = { deployment, provider, contracts };
    const points = await nodeKeys(chain);
    const newest = await readBlock(provider);
    return {
      ...chain,
      account: signer?.address,
      changeCount,
      domain: readingDomain(BigInt(deployment.chainId), deployment.addresses.telemetry),
      nowAt: BigInt(newest.timestamp),
      blockAt: (blockNumber) => provider.getBlock(blockNumber),
      evidenceHash: async () =>
        (await contracts.registry.attestations(lotIdOf(options), VENDOR_LEVEL)).evidenceHash as Hex,
      pointOf(nodeId) {
        const point = points.get(nodeId);
        if (point === undefined) throw new Refusal("Directory_UnknownNode", { lotId: options.lot, nodeId });
        return point;
      },
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}

/** Throws an error again. A refusal that has a sentence becomes a failure with that sentence. */
export function throwInWords(error: unknown): never {
  if (!(error instanceof Refusal && "en" in error.facts)) throw error;
  throw new Failure(error.code, `${error.facts["en"]} (${error.code})`);
}

/**
 * The call, for those who send it by other means. If the registry counts no changes, it is the variant without `Seen`.
 */
export function callOf(
  withInventory: boolean,
  attestation: Attestation,
  seen: Seen | undefined,
): { verb: string; data: string } {
  const { registry } = INTERFACES;
  if (seen === undefined) {
    return withInventory
      ? { verb: "attest", data: registry.encodeFunctionData("attest", [...attestation]) }
      : { verb: "renew", data: registry.encodeFunctionData("renew", [...attestation]) };
  }
  return withInventory
    ? { verb: "attestSeen", data: registry.encodeFunctionData("attestSeen", [...attestation, seen]) }
    : { verb: "renewSeen", data: registry.encodeFunctionData("renewSeen", [...attestation, seen]) };
}

/** How long the levels that this command attests are in force. */
export async function attestedUntil(
  { contracts: { registry } }: LotChain,
  withInventory: boolean,
  lotId: bigint,
): Promise<bigint> {
  const { expiresAt } = await registry.attestations(lotId, VENDOR_LEVEL);
  if (!withInventory) return expiresAt;
  const { expiresAt: inventoriedUntil } = await registry.attestations(lotId, 1);
  return inventoriedUntil < expiresAt ? inventoriedUntil : expiresAt;
}

/** Asks the registry whether it would accept the attestation from the key. Throws its refusal if not. */
export async function tryAttestation({ contracts: { registry } }: LotChain, data: string): Promise<void> {
  const answer = await answerOrRefusal(registry.runner!.call!({ to: await registry.getAddress(), data }));
  if (answer instanceof Refusal) throw answer;
}

/** Sends the attestation, and returns the transaction's hash. */
export async function sendAttestation(
  { contracts: { registry } }: LotChain,
  withInventory: boolean,
  attestation: Attestation,
  seen: Seen | undefined,
): Promise<string> {
  const { attest, renew, attestSeen, renewSeen } = registry;
  const receipt = await (seen === undefined
    ? send(withInventory ? attest(...attestation) : renew(...attestation))
    : send(withInventory ? attestSeen(...attestation, seen) : renewSeen(...attestation, seen)));
  if (registry.runner instanceof ReplacingSigner) registry.runner.noteMined(receipt);
  return receipt.hash;
}
