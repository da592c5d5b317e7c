import { expect } from "chai";
import { Wallet, id, toQuantity } from "ethers";

import { askChain } from "../../scripts/chaos/pace.ts";
import { STATE_COUNT, openAgedNode } from "../../scripts/rehearse/agedNode.ts";
import { RANGE_REFUSALS } from "../../scripts/rehearse/limits.ts";
import { startProvider, type Provider } from "../../scripts/rehearse/provider.ts";
import { MULTICALL, MULTICALL_ABI } from "../../server/chain/contractCalls.ts";
import { send } from "../../server/protocol/contracts.ts";
import { DAY_SEC } from "../../server/protocol/seconds.ts";
import { startEmptyChain, type OwnSite } from "../worlds/chain.ts";

const [LOGGER, CLOCK] = [`0x${"11".repeat(20)}`, `0x${"22".repeat(20)}`];
/** Code that emits an event, and code that returns the block's time. */
const [LOGGER_CODE, CLOCK_CODE] = ["0x5f5fa0", "0x425f5260205ff3"];
const DAY_BLOCK_COUNT = 432_000;

type Found = Record<"number" | "hash" | "parentHash" | "timestamp" | "blockNumber" | "blockHash", string>;

describe("a stand-in for an old chain", () => {
  const key = new Wallet(id("aged"));
  let site: OwnSite;
  let node: Provider;
  let lateNumber: number | undefined;
  let [firstHash, lastHash] = ["", ""];
  let [first, last] = [0, 0];

  const ask = async <T = Found>(method: string, ...params: unknown[]) =>
    (await askChain(node.url, method, params)) as T;
  const header = (number: number) => ask("eth_getBlockByNumber", toQuantity(number), false);
  const refusalOf = (method: string, ...params: unknown[]) => ask(method, ...params).then(() => "none", String);
  const range = (from: number, to: number) => ({ fromBlock: toQuantity(from), toBlock: toQuantity(to) });
  const search = async (filter: object) =>
    (await ask<Found[]>("eth_getLogs", filter)).map(({ blockNumber }) => Number(blockNumber));

  before(async () => {
    site = await startEmptyChain({ genesisAt: 1_800_000_000 });
    const aged = openAgedNode(site.chain.url);
    const plan = { refuseRange: RANGE_REFUSALS["QuickNode, paid"], isTooMany: () => false };
    node = await startProvider({ url: site.chain.url, aged, lateNumber: () => lateNumber }, plan);
    await site.provider.send("anvil_setBalance", [key.address, toQuantity(10n ** 18n)]);
    await site.provider.send("anvil_setCode", [LOGGER, LOGGER_CODE]);
    const emit = async () => (await send(key.connect(site.provider).sendTransaction({ to: LOGGER }))).hash;
    firstHash = await emit();
    await aged.age(DAY_SEC);
    lastHash = await emit();
    const numberOf = async (hash: string) => Number((await ask("eth_getTransactionReceipt", hash)).blockNumber);
    [first, last] = [await numberOf(firstHash), await numberOf(lastHash)];
  });
  afterEach(() => (lateNumber = undefined));
  after(async () => {
    node.close();
    await site.stop();
  });

  it("has five blocks a second, each linked to the one before", async () => {
    expect([last - first, Number(await ask("eth_blockNumber"))]).to.deep.equal([DAY_BLOCK_COUNT + 1, last]);
    for (const number of [first + 1, first + 2, last - 1, last]) {
      const { hash, parentHash } = await header(number);
      expect(parentHash).to.equal((await header(number - 1)).hash);
      expect(Number((await ask("eth_getBlockByHash", hash, false)).number)).to.equal(number);
    }
    expect(Number((await header(last - 1)).timestamp) - Number((await header(last - 1_001)).timestamp)).to.equal(200);
    expect(await header(last + 1)).to.equal(null);
  });

  it("finds each event in its own block only, and limits a range by the shown numbers", async () => {
    expect(await search(range(first, first + 9_999))).to.deep.equal([first]);
    expect(await search(range(first + 1, first + 10_000))).to.deep.equal([]);
    expect(await search(range(last - 100, last))).to.deep.equal([last]);
    expect(await search({ blockHash: (await header(first)).hash })).to.deep.equal([first]);
    expect(await search({ blockHash: (await header(first + 1)).hash })).to.deep.equal([]);
    for (const filter of [range(first, first + 10_000), { fromBlock: "0x0", toBlock: "latest" }])
      expect(await refusalOf("eth_getLogs", filter)).to.contain("limited to a 10,000 range");
  });

  it("calls in an empty block at its time, by number or hash, with overrides and through Multicall3", async () => {
    const { number, hash, timestamp } = await header(last - 50);
    const overrides = { [CLOCK]: { code: CLOCK_CODE } };
    for (const block of [number, hash, { blockHash: hash }, { blockNumber: number }])
      expect(Number(await ask("eth_call", { to: CLOCK }, block, overrides))).to.equal(Number(timestamp));
    const data = MULTICALL_ABI.encodeFunctionData("aggregate3", [[[CLOCK, true, "0x"]]]);
    const answer = await ask<string>("eth_call", { to: MULTICALL, data }, number, overrides);
    expect(Number(`0x${answer.slice(-64)}`)).to.equal(Number(timestamp));
    for (const block of [number, toQuantity(last)])
      expect(Number(await ask("eth_estimateGas", { to: LOGGER }, block))).to.be.within(21_001, 30_000);
  });

  it("keeps only the newest states", async () => {
    expect(Number(await ask("eth_getTransactionCount", key.address, toQuantity(last - STATE_COUNT)))).to.equal(1);
    for (const block of [toQuantity(last - STATE_COUNT - 1), { blockHash: (await header(first)).hash }])
      expect(await refusalOf("eth_call", { to: LOGGER }, block)).to.contain("is not available");
  });

  it("knows nothing of the newest blocks when a late node answers", async () => {
    const { hash } = await header(last);
    lateNumber = last - 5;
    expect(Number((await ask("eth_getBlockByNumber", "latest", false)).number)).to.equal(lateNumber);
    expect(Number(await ask("eth_getTransactionCount", key.address, "pending"))).to.equal(1);
    expect([await header(last), await ask("eth_getTransactionReceipt", lastHash)]).to.deep.equal([null, null]);
    expect(await ask("eth_getTransactionReceipt", firstHash)).to.not.equal(null);
    expect(await search(range(last - 100, last))).to.deep.equal([]);
    expect(await refusalOf("eth_getLogs", { blockHash: hash })).to.contain("header not found");
    expect(await refusalOf("eth_estimateGas", { to: LOGGER }, toQuantity(last))).to.contain("header not found");
  });
});
