import { randomUUID } from "node:crypto";

import { parseEther, toQuantity, type JsonRpcProvider } from "ethers";

import { openClosing, type Closing } from "../base/closing.ts";
import { connectChain } from "../chain/provider.ts";
import { requireContract, startLocalChain } from "../localChain/chain.ts";
import { LOCAL_CHAIN_ID } from "../localChain/engine.ts";
import { readBlock } from "../protocol/blocks.ts";
import { contractsAt } from "../protocol/contracts.ts";
import { toDeploymentId, type Deployment } from "../protocol/deployment.ts";
import { HOUR_SEC } from "../protocol/seconds.ts";
import { openFiles } from "../store/files.ts";
import { clockAt, deploymentOf, exclusively, hasFile, pathIn, runOf, writeJson, type Say } from "./folder.ts";
import { keysOf, type Keys } from "./keys.ts";

// The monitor's own chain. Every block is kept for good, so it mines only for a transaction and after an hour's end.

export type Ledger = Awaited<ReturnType<typeof connectLedger>>;

/** Starts the chain that is stored in a folder, at a secret address of loopback. A new one begins at `genesisAt`. */
export async function startChainIn(folder: string, closing: Closing, say: Say, genesisAt = clockAt()) {
  const chain = await startLocalChain({ folder, isKept: true, isPrivate: true, port: 0, genesisAt, say });
  closing.add(() => chain.stop());
  return chain;
}

/** Whether the contracts are still to be deployed. A record with published files has only lost its deployment file. */
export const isUnstarted = (folder: string) => !hasFile(folder, "deployment") && !hasFile(folder, "published");

/** Connects to the monitor's chain, and deploys the contracts if it has none. */
export async function connectLedger(folder: string, rpcUrl: string, closing: Closing, say: Say) {
  const keys = keysOf(folder);
  const provider = await connectChain(rpcUrl, LOCAL_CHAIN_ID);
  closing.add(() => provider.destroy());
  if (isUnstarted(folder)) {
    say("creating the record");
    writeJson(pathIn(folder, "deployment"), await deployOn(provider, keys));
  }
  const deployment = deploymentOf(folder);
  await requireContract(provider, pathIn(folder, "record"), deployment.addresses.telemetry);
  const contracts = contractsAt(deployment.addresses, keys.operator.connect(provider));
  const files = await openFiles(pathIn(folder, "published"));
  const headAt = async () => (await readBlock(provider)).timestamp;
  return { folder, keys, provider, deployment, contracts, files, headAt, say };
}

/** Lets a command change the record, whether or not the monitor is running. */
export function withLedger(folder: string, say: Say, work: (ledger: Ledger) => Promise<void>): Promise<void> {
  return exclusively(folder, say, async () => {
    const closing = openClosing();
    try {
      const rpcUrl = runOf(folder)?.rpcUrl ?? (await startChainIn(pathIn(folder, "record"), closing, say)).url;
      await work(await connectLedger(folder, rpcUrl, closing, say));
    } finally {
      await closing.close();
    }
  });
}

async function deployOn(
  provider: JsonRpcProvider,
  { operator, holder, transmitter, oracles }: Keys,
): Promise<Deployment> {
  for (const { address } of [operator, holder, transmitter])
    await provider.send("anvil_setBalance", [address, toQuantity(parseEther("1000000"))]);
  const { deploy } = await import("../deploy/deploy.ts");
  const { number: startBlock, timestamp } = await readBlock(provider);
  const addresses = await deploy({
    admin: operator.connect(provider),
    auditor: operator.address,
    oracles: oracles.map(({ address }) => address),
    startEpoch: BigInt(Math.floor(timestamp / HOUR_SEC)),
    guarded: true,
    hasFeed: false,
  });
  return {
    id: toDeploymentId(randomUUID()),
    chainId: LOCAL_CHAIN_ID,
    startBlock,
    addresses,
    facilities: [],
    indexFeeds: [],
    identities: [],
  };
}
