import { expect } from "chai";
import { id, type JsonRpcProvider } from "ethers";

import { chainReader } from "../../../server/chain/chainReader.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import type { RpcCall } from "../../../scripts/rehearse/limits.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { failureOf } from "../keys/bench.ts";
import { isRange, startService, type RpcService } from "../rpcService.ts";
import { simulatedChain, type SimulatedChain } from "../simulatedChain.ts";

const [OURS, OTHER] = [`0x${"11".repeat(20)}`, `0x${"22".repeat(20)}`];
const logOf = (address: string) => ({ address, topics: [id("Some()")], data: "0x" });
const rangeOf = ({ params }: RpcCall) => params[0] as { fromBlock: string; toBlock: string; address?: unknown };

/** How nodes and providers refuse a range: the HTTP status, and the error's code and words if the body has one. */
const TOO_LARGE: Record<string, readonly [status: number, code?: number, message?: string]> = {
  "Geth, which takes too long": [200, -32_002, "request timed out"],
  "Geth's batch": [200, -32_003, "response too large"],
  Nethermind: [200, -32_005, "Too many logs requested. Max logs per response is 20000."],
  Besu: [200, -32_005, "Requested range exceeds maximum RPC range limit"],
  Nitro: [200, -32_000, "logs matched by query exceeds limit of 10000"],
  "the OP Stack's proxy": [500, -32_020, "backend response too large"],
  "the OP Stack's proxy, after a timeout": [503, -32_011, "no backend is currently healthy to serve traffic"],
  Alchemy: [400, -32_602, "Log response size exceeded. Please reduce query block range."],
  Infura: [200, -32_005, "query returned more than 10000 results"],
  QuickNode: [413, -32_614, "eth_getLogs is limited to a 10,000 range"],
  Ankr: [200, -32_600, "block range is too wide"],
  "Ankr, on other chains": [200, -32_000, "maximum [from, to] blocks distance: 10000"],
  dRPC: [400, 35, "ranges over 10000 blocks are not supported on freetier"],
  "dRPC, which takes too long": [408, 30, "Request timeout on the free tier, please upgrade your tier to the paid one"],
  "the code of a limit, with unknown words": [200, -32_005, "limit exceeded"],
  "a web server's page": [403],
};

describe("events from a node that refuses or drops them", () => {
  let chain: SimulatedChain;
  let services: [RpcService, RpcService];
  let provider: JsonRpcProvider | undefined;

  before(async () => {
    chain = simulatedChain();
    // Every block has a stranger's log, as on a public chain.
    for (let number = 1; number <= 400; number++)
      chain.mine((number % 100 === 50 ? [OTHER, OURS] : [OTHER]).map(logOf));
    services = [await startService(chain), await startService(chain)];
  });
  afterEach(() => {
    provider?.destroy();
    for (const service of services) service.forget();
  });
  after(() => services.forEach((service) => service.close()));

  /** Searches as a command does. */
  const found = async (serviceCount = 1) => {
    const urls = services.slice(0, serviceCount).map(({ url }) => url);
    provider = await connectChain(urls, chain.chainId, { patienceMs: 200, outageMs: 0 });
    const logs = await provider.getLogs({ address: OURS, topics: [id("Some()")], fromBlock: 1 });
    return logs.map(({ blockNumber }) => blockNumber);
  };
  const ALL = [50, 150, 250, 350];

  for (const [name, [status, code, message]] of Object.entries(TOO_LARGE))
    it(`come in shorter ranges: ${name}`, async () => {
      const isLong = (call: RpcCall) =>
        isRange(call) && Number(rangeOf(call).toBlock) - Number(rangeOf(call).fromBlock) > 40;
      const error = { code, message };
      const body = code === undefined ? "<html>" : JSON.stringify({ jsonrpc: "2.0", id: 1, error });
      if (status === 200) services[0].rules.answer = (call) => (isLong(call) ? { error } : undefined);
      else services[0].rules.reply = (calls) => (calls.some(isLong) ? { status, body } : undefined);
      expect(await found()).to.deep.equal(ALL);
    });

  it("are not asked for in shorter ranges because of a limit on the rate", async () => {
    const error = { code: -32_005, message: "project ID request rate exceeded" };
    services[0].rules.answer = (call) => (isRange(call) && rangeOf(call).toBlock !== "0x1" ? { error } : undefined);
    expect(await failureOf(found)).to.have.property("code", "Chain_Unreachable");
  });

  /** Answers with nothing about the first 200 blocks. */
  const PRUNING: Record<string, (call: RpcCall) => boolean> = {
    "Reth, without their receipts": () => true,
    "Erigon, without their index": (call) => rangeOf(call).address !== undefined,
  };
  for (const [name, isDropped] of Object.entries(PRUNING)) {
    const prune = () => {
      services[0].rules.answer = (call) => {
        if (!isRange(call) || !isDropped(call)) return undefined;
        const { fromBlock, toBlock, address } = rangeOf(call);
        const logs = chain.blocks
          .slice(Math.max(200, Number(fromBlock)), Number(toBlock) + 1)
          .flatMap((one) => one.logs);
        return { result: logs.filter((log) => address === undefined || [address].flat().includes(log.address)) };
      };
    };

    it(`are refused with the cause if old ones are left out: ${name}`, async () => {
      prune();
      expect(String(await failureOf(found))).to.match(/dropped the events of block 1 .*Reth.*use a node/);
    });

    it(`come from the fallback if old ones are left out: ${name}`, async () => {
      prune();
      services[0].rules.refuseRange = services[1].rules.refuseRange = (from, to) =>
        to - from > 60 ? { status: 200, error: { code: -32_602, message: "range too large" } } : undefined;
      expect(await found(2)).to.deep.equal(ALL);
    });

    it(`are not missed by an audit either: ${name}`, async () => {
      prune();
      const deployment = { chainId: chain.chainId, startBlock: 1, addresses: { registry: OURS } } as Deployment;
      const read = (rpcUrl: string) => chainReader({ rpcUrl, deployment }).events(() => undefined);
      expect(await failureOf(() => read(services[0].url))).to.have.property("code", "Chain_NoHistory");
      await read(services.map(({ url }) => url).join());
    });
  }

  it("come from the fallback if the first node says that it has pruned them", async () => {
    const error = { code: -32_000, message: "old data not available due to pruning" };
    services[0].rules.answer = (call) => (isRange(call) ? { error } : undefined);
    expect(await found(2)).to.deep.equal(ALL);
  });

  it("raise no alarm at a service that wants an address in every search", async () => {
    services[0].rules.reply = (calls) =>
      calls.some((call) => isRange(call) && rangeOf(call).address === undefined) ? { status: 403 } : undefined;
    expect(await found()).to.deep.equal(ALL);
  });
});
