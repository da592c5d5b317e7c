import { expect } from "chai";
import { toBeHex } from "ethers";

import { chainTimeAt } from "../../../server/actions/action.ts";
import { openClosing } from "../../../server/base/closing.ts";
import { codeOf } from "../../../server/base/failure.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import type { SwitchingProvider } from "../../../server/chain/rpc.ts";
import { governanceOf } from "../../../server/cli/govern/authority.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { newestBlock } from "../../../server/protocol/gasLimit.ts";
import { startService } from "../rpcService.ts";
import { simulatedChain } from "../simulatedChain.ts";

const deployment = { addresses: new Proxy({}, { get: () => `0x${"44".repeat(20)}` }) } as Deployment;

describe("a node without a newest block", () => {
  const closing = openClosing();
  afterEach(() => closing.close());
  const chain = simulatedChain();
  chain.mineEmpty(20);
  const nowAt = Number(chain.blocks.at(-1)!.header.timestamp);

  /** Each node gives no block for so many requests. */
  async function connect(...missedCounts: number[]): Promise<SwitchingProvider> {
    const urls: string[] = [];
    for (let leftCount of missedCounts) {
      const node = await startService(chain);
      closing.add(() => node.close());
      node.rules.answer = ({ method }) => {
        if (method === "eth_call") return { result: toBeHex(6, 32) };
        return method === "eth_getBlockByNumber" && leftCount-- > 0 ? { result: null } : undefined;
      };
      urls.push(node.url);
    }
    const provider = await connectChain(urls, chain.chainId);
    closing.add(() => provider.destroy());
    return provider;
  }

  it("is asked again", async () => {
    expect((await governanceOf(deployment, await connect(3))).nowAt).to.equal(nowAt);
  });

  it("is left for the next node", async () => {
    expect((await governanceOf(deployment, await connect(Infinity, 0))).nowAt).to.equal(nowAt);
  });

  it("gives no time, no gas limit and no fees, but an error with its cause", async () => {
    const provider = await connect(Infinity);
    const reads: Promise<unknown>[] = [
      governanceOf(deployment, provider),
      chainTimeAt({ provider }),
      newestBlock(provider),
      provider.getFeeData(),
    ];
    expect(await Promise.all(reads.map((read) => read.then(() => "given", codeOf)))).to.deep.equal(
      reads.map(() => "Chain_NodeLate"),
    );
  });
});
