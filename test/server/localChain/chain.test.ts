import { existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { JsonRpcProvider } from "ethers";

import { startChain } from "../../../world/chain.ts";

describe("findings: local chain", () => {
  it("writes no state of an old block to the disk: killed chains left 66 GB in the home", async function () {
    const folder = mkdtempSync(join(tmpdir(), "rackbond-chain-"));
    const chain = await startChain({ genesisAt: 1, port: 0, folder, isKept: false, engine: "anvil" }).catch(
      () => undefined,
    );
    if (chain === undefined) {
      rmSync(folder, { recursive: true });
      this.skip();
      return;
    }
    // Where anvil puts old states by default.
    const home = join(homedir(), ".foundry/anvil/tmp");
    const countIn = (path: string) => (existsSync(path) ? readdirSync(path, { recursive: true }).length : 0);
    const counts = [countIn(folder), countIn(home)];
    try {
      const provider = new JsonRpcProvider(chain.url, chain.chainId, { staticNetwork: true });
      await provider.send("anvil_mine", ["0x600"]);
      provider.destroy();
      expect([countIn(folder), countIn(home)]).to.deep.equal(counts);
    } finally {
      await chain.stop();
      rmSync(folder, { recursive: true, force: true });
    }
  }).timeout(60_000);
});
