import { expect } from "chai";
import { Wallet, id, toBeHex } from "ethers";

import { connectChain } from "../../../server/chain/provider.ts";
import { turnRunner } from "../../../server/chain/turnRunner.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { startService } from "../rpcService.ts";
import { simulatedChain } from "../simulatedChain.ts";

describe("a keeper's turn that lasts longer than the node keeps its block's state", () => {
  it("goes on at the newest block, and stays there", async () => {
    const chain = simulatedChain({ blockSec: 0.2 });
    const service = await startService(chain);
    const provider = await connectChain(service.url, chain.chainId);
    // Each call returns the number of its block.
    service.rules.answer = ({ method, params }) => {
      if (method !== "eth_call") return undefined;
      const block = chain.blocks.slice(-128).find(({ hash }) => JSON.stringify(params).includes(hash));
      if (block !== undefined) return { result: toBeHex(block.number, 32) };
      return { error: { code: -32_000, message: "historical state is not available" } };
    };
    try {
      const wallet = new Wallet(id("keeper"), provider);
      const runner = turnRunner(wallet, provider);
      const blockOfCall = async (lotId: number) => {
        const data = INTERFACES.telemetry.encodeFunctionData("firstEpoch", [lotId]);
        return Number(await runner.call!({ to: wallet.address, data }));
      };
      await runner.begin(chain.mine().hash);
      chain.mineEmpty(100);
      expect(await blockOfCall(1)).to.equal(1);
      chain.mineEmpty(100);
      expect(await blockOfCall(2)).to.equal(201);
      chain.mineEmpty(100);
      expect(await blockOfCall(3)).to.equal(201);
    } finally {
      provider.destroy();
      service.close();
    }
  });
});
