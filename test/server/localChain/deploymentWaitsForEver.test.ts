import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";
import { Wallet, getCreateAddress, id } from "ethers";

import { openQueue } from "../../../server/base/queue.ts";
import { scaledMs } from "../../../server/base/timeLimit.ts";
import { directBuilder } from "../../../server/deploy/builder.ts";
import { startEmptyChain } from "../../worlds/chain.ts";

describe("a contract that is deployed on a local chain", () => {
  it("is found if its block comes just after the second request for the receipt, and no block follows", async () => {
    const { provider, stop } = await startEmptyChain({ genesisAt: Date.UTC(2026, 0, 1) / 1000 });
    try {
      const wallet = new Wallet(id("deployer"), provider);
      await provider.send("anvil_setBalance", [wallet.address, `0x${"f".repeat(20)}`]);
      await provider.send("evm_setAutomine", [false]);
      const [receiptOf, headOf] = [
        provider.getTransactionReceipt.bind(provider),
        provider.getBlockNumber.bind(provider),
      ];
      const turns = openQueue();
      let askedCount = 0;
      provider.getBlockNumber = () => turns.run(headOf);
      provider.getTransactionReceipt = (hash) =>
        turns.run(async () => {
          const receipt = await receiptOf(hash);
          if (++askedCount === 2) await provider.send("evm_mine", []);
          return receipt;
        });
      const placed = (await directBuilder(wallet)).place("one", Promise.resolve({ data: "0x60015ff3" }));
      const late = sleep(scaledMs(15_000), "still waiting", { ref: false });
      expect(await Promise.race([placed, late])).to.equal(getCreateAddress({ from: wallet.address, nonce: 0 }));
    } finally {
      await stop();
    }
  });
});
