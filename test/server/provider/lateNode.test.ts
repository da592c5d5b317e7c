import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import type { Filter, Provider } from "ethers";

import { send } from "../../../server/protocol/contracts.ts";
import type { Hook } from "../../../server/provider/hook.ts";
import { startProvider } from "../../../server/provider/provider.ts";
import { runHere } from "../../worlds/commands.ts";
import { hour, startMarket } from "../../worlds/market.ts";
import { SSH_KEY } from "../cli/compute/keys.ts";

const OFFER = "compute offer --lot 3 --from 2026-01-01 --days 9 --price 2 --step 0 --bastion 127.0.0.1:1";

describe("a provider that restarts on a node that is behind", function () {
  this.timeout(150_000);
  let s: Awaited<ReturnType<typeof startMarket>>;
  before(async () => (s = await startMarket()));
  after(() => s.stop());

  /** Runs one turn, and returns the hook's calls. */
  async function callsWith(chain: Provider): Promise<string[]> {
    const calls: string[] = [];
    const called = (verb: string) => Promise.resolve(void calls.push(verb));
    const hook: Hook = {
      open: () => called("open").then(() => ({ user: "u", host: "127.0.0.1", port: 1, hostKey: SSH_KEY })),
      close: () => called("close"),
      wipe: () => called("wipe"),
    };
    const provider = startProvider({
      data: join(s.folder, "provider"),
      hosts: [{ name: "gpu-1", lot: 3, firstDevice: 0, gpus: 8 }],
      connect: () => Promise.resolve({ chain }),
      deployment: s.deployment,
      confirmationCount: 1,
      hook,
      testLogin: () => Promise.resolve(),
      telling: { note: () => undefined, alert: () => undefined },
    });
    await provider.turn();
    await new Promise(setImmediate);
    await provider.stop();
    return calls;
  }

  it("keeps a buyer whom that node does not know yet", async () => {
    writeFileSync(join(s.folder, "deployment.json"), JSON.stringify(s.deployment));
    writeFileSync(join(s.folder, "key.pub"), SSH_KEY);
    const env = {
      HOME: s.folder,
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: s.rpcUrl,
      RACKBOND_GAS_KEY: `plain:${s.cast.operator.privateKey}`,
    };
    const { out } = await runHere(s.folder, env, `${OFFER} --host-key key.pub --json`.split(" "));
    const seriesId = BigInt((JSON.parse(out) as { seriesId: string }).seriesId);
    await s.reach(hour(1) - 120);
    const blockNumber = await s.provider.getBlockNumber();
    await send(s.marketOf(s.alice).allocate(await s.buy(s.alice, seriesId, 1, 20, 8), 8, SSH_KEY));
    await s.reach(hour(1) + 420);
    expect(await callsWith(s.provider)).to.deep.equal(["close", "wipe", "open"]);

    const behind = {
      getBlockNumber: () => Promise.resolve(blockNumber),
      getBlock: (tag: number | "latest") => s.provider.getBlock(tag === "latest" ? blockNumber : tag),
      getLogs: (filter: Filter) => s.provider.getLogs(filter),
    };
    expect(await callsWith(behind as unknown as Provider)).to.deep.equal(["open"]);
  });
});
