import { expect } from "chai";
import { toBeHex, type JsonRpcProvider } from "ethers";

import { connectChain } from "../../../server/chain/provider.ts";
import type { RpcLog } from "../../../server/chain/logs.ts";
import { openRangeSize } from "../../../server/chain/rangeSize.ts";
import { failureOf } from "../keys/bench.ts";
import { RANGE_REFUSALS } from "../../../scripts/rehearse/limits.ts";
import { isRange, startService, type RpcService } from "../rpcService.ts";
import { eventLog, simulatedChain, type SimulatedChain } from "../simulatedChain.ts";

const REGISTRY = `0x${"11".repeat(20)}`;
const OTHER = `0x${"22".repeat(20)}`;
const OLD_COUNT = 3_000;

describe("events from a service as they are", () => {
  let chain: SimulatedChain;
  let service: RpcService;
  let provider: JsonRpcProvider;

  before(async () => {
    chain = simulatedChain();
    const retired = (lotId: number) => eventLog(REGISTRY, "registry", "LotRetired", [lotId]);
    while (chain.blocks.length < OLD_COUNT)
      chain.mine(chain.blocks.length % 100 === 0 ? [retired(chain.blocks.length)] : []);
    // Each of the newest blocks has an event of ours, or of another contract.
    for (let i = 0; i < 30; i++) chain.mine([i % 3 === 0 ? { ...retired(i), address: OTHER } : retired(i)]);
    service = await startService(chain);
  });
  after(() => service.close());
  beforeEach(async () => {
    service.forget();
    provider = await connectChain(service.url, chain.chainId, { startBlock: 50 });
  });
  afterEach(() => provider.destroy());

  const wanted = (from = 50) =>
    chain.blocks.slice(from).flatMap(({ logs }) => logs.filter(({ address }) => address === REGISTRY));
  const places = (logs: readonly object[]) =>
    (logs as RpcLog[]).map(({ blockNumber, logIndex }) => `${Number(blockNumber)}/${Number(logIndex)}`);
  const read = async (request: object = { fromBlock: "0x0", toBlock: "latest" }) =>
    places((await provider.send("eth_getLogs", [{ address: REGISTRY, ...request }])) as object[]);

  it("are the same as from one perfect node, and no question is about a block before the deployment", async () => {
    expect(await read()).to.deep.equal(places(wanted()));
    const from = service.calls.flatMap(({ method, params }) =>
      method === "eth_getLogs" ? [(params[0] as { fromBlock?: string }).fromBlock] : [],
    );
    expect(from.filter((block) => block !== undefined).map(Number)).to.deep.equal([50]);
  });

  it("a block whose filter excludes our contracts is not asked for its events", async () => {
    const [first, second] = [chain.blocks.length - 3, chain.blocks.length - 2].map(
      (block) => `0x${block.toString(16)}`,
    );
    await read({ fromBlock: first, toBlock: second });
    const isOurs = (block: string) => chain.blocks[Number(block)]!.logs[0]!.address === REGISTRY;
    expect(service.countOf("eth_getLogs")).to.equal([first!, second!].filter(isOurs).length);
  });

  it("are all there, once and in order, if a filter has more addresses and topics than a node takes", async () => {
    const unused = (byteCount: number) => Array.from({ length: 1_000 }, (_, at) => toBeHex(at, byteCount));
    const address = [REGISTRY, ...unused(20), OTHER, REGISTRY];
    const topics = [[...unused(32), wanted()[0]!.topics[0]]];
    const [all, last] = [chain.blocks.slice(50).flatMap(({ logs }) => logs), chain.blocks.at(-1)!];
    expect(await read({ address, topics, fromBlock: "0x0" })).to.deep.equal(places(all));
    expect(await read({ address, topics, blockHash: last.hash })).to.deep.equal(places(last.logs));
    const lengths = service.calls
      .filter(({ method }) => method === "eth_getLogs")
      .map(({ params }) => params[0] as { address: string[]; topics: [string[]] })
      .flatMap((filter) => [filter.address.length, filter.topics[0].length]);
    expect(Math.max(...lengths)).to.equal(1_000);
  });

  const late: Record<string, Partial<RpcService["rules"]>> = {
    "two of five answers come from a node 20 blocks behind": { lateCount: (place) => ((place * 7) % 5 < 2 ? 20 : 0) },
    "ranges are answered by a node 4 blocks behind, and other calls of the same batch are not": {
      lateCount: (_, calls) => (calls.some(isRange) ? 4 : 0),
      splitsBatches: true,
    },
    "one of three nodes is behind, and a batch is split between them": {
      lateCount: (place) => (place % 3 === 0 ? 4 : 0),
      splitsBatches: true,
    },
    "the late node returns nothing for an unknown hash": {
      lateCount: (place) => (place % 2 === 1 ? 20 : 0),
      isOldClient: true,
    },
  };
  for (const [name, rules] of Object.entries(late))
    it(`are all there when ${name}`, async () => {
      Object.assign(service.rules, rules);
      expect(await read({ fromBlock: "0x0", toBlock: `0x${(chain.blocks.length - 1).toString(16)}` })).to.deep.equal(
        places(wanted()),
      );
    });

  it("are all there when the first answers to a range come from a node 20 blocks behind", async () => {
    let answerCount = 0;
    service.rules.lateCount = (_, calls) => (calls.some(isRange) && answerCount++ < 2 ? 20 : 0);
    expect(await read()).to.deep.equal(places(wanted()));
    expect(answerCount).to.equal(3);
  });

  it("come from the next service at once when the first lacks the newest blocks", async () => {
    const late = await startService(chain);
    late.rules.lateCount = () => 20;
    provider.destroy();
    provider = await connectChain([late.url, service.url], chain.chainId, { startBlock: 50, lagCount: 100 });
    const last = `0x${(chain.blocks.length - 1).toString(16)}`;
    expect(await read({ fromBlock: "0x0", toBlock: last })).to.deep.equal(places(wanted()));
    expect(late.countOf("eth_getLogs")).to.be.greaterThan(0);
    late.close();
  });

  it("are refused, not empty, when all nodes lack a block that another answer named", async () => {
    service.rules.lateCount = () => 20;
    const last = `0x${(chain.blocks.length - 1).toString(16)}`;
    expect(await failureOf(() => read({ fromBlock: last, toBlock: last }))).to.have.property("code", "Chain_NodeLate");
  });

  for (const [name, refuseRange] of Object.entries(RANGE_REFUSALS))
    it(`come in the ranges that a service takes: ${name}`, async () => {
      service.rules.refuseRange = refuseRange;
      expect(await read()).to.deep.equal(places(wanted()));
      const refused = service.calls.filter(({ method, params }) => {
        const { fromBlock, toBlock } = (params[0] ?? {}) as { fromBlock?: string; toBlock?: string };
        return method === "eth_getLogs" && toBlock !== undefined && refuseRange(Number(fromBlock), Number(toBlock));
      });
      // Each refusal halves the range, or the distance to the largest accepted one. A few refused sizes are tried again
      // later.
      expect(refused.length).to.be.lessThan(60);
    });

  it("a service that refuses even one block is named as the reason", async () => {
    service.rules.refuseRange = () => ({ status: 400, error: { code: -32_601, message: "not in your plan" } });
    const failure = await failureOf(() => read());
    expect(failure).to.have.property("code", "Chain_LogsRefused");
    expect(failure.message).to.contain("not in your plan (-32601)");
  });

  it("the size of a range settles at the largest that is taken, and grows again after a while", () => {
    const size = openRangeSize();
    const run = (mostCount: bigint, times: number) => {
      let refusedCount = 0;
      for (let i = 0; i < times; i++) {
        const count = size.count();
        if (count <= mostCount) size.taken(count);
        else {
          refusedCount += 1;
          size.refused(count);
        }
      }
      return refusedCount;
    };
    run(10n, 40);
    expect(size.count()).to.equal(10n);
    expect(run(10n, 50)).to.equal(0);
    run(10_000n, 300);
    expect(size.count()).to.be.greaterThan(9_000n);
  });
});
