import { ZeroHash, type JsonRpcProvider, type Wallet } from "ethers";

import { nodeKeyOf } from "../../../world/cast.ts";
import { fund } from "../../../world/seed.ts";
import type { Program } from "../../../server/local.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import type { Addresses } from "../../../server/protocol/deployment.ts";
import { nodeKeyHash } from "../../../server/protocol/telemetry/identity.ts";
import { identityLines, namedIdentityRoot } from "../../../server/protocol/telemetry/identityTree.ts";

/** An operator with one site and one node, who registers and publishes lots of any boards. */
export async function newOperator(program: Program, provider: JsonRpcProvider, addresses: Addresses, wallet: Wallet) {
  await provider.send("hardhat_setBalance", [wallet.address, "0xde0b6b3a7640000"]);
  const { registry, bonds } = contractsAt(addresses, wallet.connect(provider));
  const { x, y } = nodeKeyOf(wallet.address, "host");
  await send(registry.registerSite("0x5553", ZeroHash));
  const siteId = await registry.siteCount();
  await send(registry.registerNodes(siteId, [{ x, y }]));
  const nodeId = await registry.nodeCount();
  const boardsOf = (names: readonly string[]) => names.map((name) => ({ name, nodeId }));
  const rootOf = (names: readonly string[]) => namedIdentityRoot(boardsOf(names), () => nodeKeyHash(x, y));
  const publish = async (names: readonly string[]) => {
    await program.follow();
    const answer = await fetch(`${program.apiUrl}/v1/files/identities/${rootOf(names)}`, {
      method: "PUT",
      headers: { "content-type": "application/x-ndjson" },
      body: `${[...identityLines(boardsOf(names))].join("\n")}\n`,
    });
    if (!answer.ok) throw new Error(await answer.text());
  };
  return {
    address: wallet.address,
    /** Registers a lot that cost 100,000 tokens, with a bond. */
    async register(names: readonly string[], bondAssets: bigint): Promise<bigint> {
      const { modelId } = await registry.lot(1n);
      await send(registry.registerLot(siteId, modelId, names.length, 100_000n * 10n ** 6n, 1n, rootOf(names)));
      const lotId = await registry.lotCount();
      await fund({ provider, addresses }, wallet, addresses.bonds, bondAssets);
      await send(bonds.post(await bonds.lotBondId(lotId), bondAssets));
      await publish(names);
      return lotId;
    },
    async swap(lotId: bigint, names: readonly string[]): Promise<void> {
      await send(registry.swapDevices(lotId, rootOf(names)));
      await publish(names);
    },
  };
}
