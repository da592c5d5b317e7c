import { globSync, readFileSync } from "node:fs";
import { expect } from "chai";
import { toBeHex, toQuantity, ZeroHash } from "ethers";
import type { LogRequest } from "../../server/chain/logs.ts";
import { hintedLogs, searchedLogs } from "../../server/protocol/searches.ts";
import { checkExecution, type Resuming } from "../../web/saved/resuming.ts";
import type { SavedAction } from "../../web/saved/savedActions.ts";
import { failureOf } from "../../web/wallet/chain.ts";
import type { Eip1193Provider } from "../../web/wallet/eip1193.ts";
import type { SearchWatch } from "../../web/wallet/walletLogs.ts";
import { openNode, type NodeOptions } from "../../web/wallet/walletNode.ts";
import { RpcError } from "./metaMask.ts";
import { walletNode } from "./walletNode.ts";

const DEPLOYMENT = { chainId: 8_453, startBlock: 1_000 };
const DAY_COUNT = 432_000;
const FIVE_YEARS = 5 * 365 * DAY_COUNT;
const FILTER = { address: `0x${"11".repeat(20)}`, topics: [ZeroHash] };

type Request = Eip1193Provider["request"];

/** A chain with five blocks a second, and one event in each of some blocks. */
function chainOf(head: number, blocks: readonly number[]): Eip1193Provider {
  const hashOf = (number: number) => toBeHex(number, 32);
  const logAt = (number: number) => ({
    ...FILTER,
    data: "0x",
    blockNumber: toQuantity(number),
    blockHash: hashOf(number),
    transactionHash: hashOf(number),
    transactionIndex: "0x0",
    logIndex: "0x0",
  });
  const answer = (method: string, [first]: unknown[]) => {
    if (method === "eth_chainId") return toQuantity(DEPLOYMENT.chainId);
    if (method === "eth_blockNumber") return toQuantity(head);
    if (method === "eth_getLogs") {
      const { blockHash, fromBlock = blockHash, toBlock = blockHash } = first as LogRequest;
      return blocks.filter((block) => block >= Number(fromBlock) && block <= Number(toBlock)).map(logAt);
    }
    const number = Number(first);
    const [hash, parentHash] = [hashOf(number), hashOf(Math.max(0, number - 1))];
    const transactions = blocks.includes(number) ? [hash] : [];
    const timestamp = toQuantity(Math.floor(number / 5));
    return { number: first, hash, parentHash, timestamp, logsBloom: "0x00", transactions };
  };
  return { request: ({ method, params = [] }) => Promise.resolve(answer(method, params as unknown[])) };
}

/** A page whose wallet searches so many blocks at a time. `tamper` stands between the two. */
function pageOf(head: number, searchCount: number, options: NodeOptions = {}, tamper = (ask: Request): Request => ask) {
  const blocks = [1_000, 1_001, 25_000, head - 400, head - 100, head];
  const wallet = walletNode(chainOf(head, blocks), { searchCount });
  const asked: string[] = [];
  const request = tamper((call) => wallet.request(call));
  const counted: Eip1193Provider = { request: (call) => (asked.push(call.method), request(call)) };
  const chain = { provider: openNode(counted, DEPLOYMENT, options).provider, deployment: DEPLOYMENT };
  const outcomeOf = (search: Promise<{ blockNumber: number }[]>) =>
    search.then(
      (logs) => logs.map(({ blockNumber }) => blockNumber),
      (error: unknown) => failureOf(error).code,
    );
  const isAll = (logs: readonly object[]) => Promise.resolve(logs.length === blocks.length);
  return {
    ...chain,
    blocks,
    asked,
    searched: () => outcomeOf(searchedLogs(chain, FILTER)),
    hinted: () => outcomeOf(hintedLogs(chain, FILTER, isAll)),
  };
}

const wrapped = (code: number, message: string) =>
  Promise.reject(new RpcError(-32_603, "Internal JSON-RPC error.", { code, message }));

function rangeIn({ method, params }: Parameters<Request>[0]): [number, number] {
  const [{ fromBlock, toBlock }] = (method === "eth_getLogs" ? params : [{}]) as [LogRequest];
  return [Number(fromBlock), Number(toBlock)];
}

describe("portal: a search through a wallet", () => {
  for (const [searchCount, head, requestCount] of [
    [Infinity, FIVE_YEARS, 120],
    [10_000, 46 * DAY_COUNT, 2_600],
    [200, 0.46 * DAY_COUNT, 1_300],
  ] as const)
    it(`finds each event since the deployment once, if the node takes ${searchCount} blocks at a time`, async () => {
      const page = pageOf(head, searchCount);
      expect(await page.searched()).to.deep.equal(page.blocks);
      expect(page.asked.length).to.be.below(requestCount);
    });

  for (const [searchCount, head] of [
    [10_000, 47 * DAY_COUNT],
    [10_000, FIVE_YEARS],
    [200, DAY_COUNT],
    [10, FIVE_YEARS],
  ] as const)
    it(`says at once that ranges of ${searchCount} blocks are too short for ${head}`, async () => {
      const page = pageOf(head, searchCount);
      expect(await page.searched()).to.equal("Wallet_NarrowSearch");
      expect(page.asked.length).to.be.below(50);
    });

  it("goes on after a crowded range, a passing fault, and a pause that the node asks for", async () => {
    const faults = [() => wrapped(-32_000, "internal error"), () => wrapped(429, "Too many requests")];
    const page = pageOf(FIVE_YEARS, Infinity, {}, (ask) => (call) => {
      const [from, to] = rangeIn(call);
      if (from <= 25_000 && to >= 25_000 && to - from >= 1_000) return wrapped(-32_005, "more than 10000 results");
      return (from > 1_000 && to > from && faults.pop()?.()) || ask(call);
    });
    expect([await page.searched(), faults]).to.deep.equal([page.blocks, []]);
  });

  for (const [fault, code] of [
    [() => wrapped(4444, "no such thing"), "Chain_NoHistory"],
    [() => wrapped(-32_000, "searches are switched off"), "Chain_LogsRefused"],
    [() => Promise.reject(new RpcError(4900, "Disconnected")), "Wallet_Offline"],
  ] as const)
    it(`does not blame the ranges for ${code}`, async () => {
      const page = pageOf(
        FIVE_YEARS,
        200,
        {},
        (ask) => (call) => (call.method === "eth_getLogs" ? fault() : ask(call)),
      );
      expect(await page.searched()).to.equal(code);
    });

  it("gives up on a node whose ranges become short only later", async () => {
    const page = pageOf(20 * DAY_COUNT, 10_000, {}, (ask) => (call) => {
      const [from, to] = rangeIn(call);
      return from > 50_000 && to - from >= 10 ? wrapped(-32_602, "block range too large") : ask(call);
    });
    expect(await page.searched()).to.equal("Wallet_NarrowSearch");
  });

  it("is one request for an account without a wallet", async () => {
    const page = pageOf(FIVE_YEARS, Infinity, { isRelay: true });
    expect(await page.searched()).to.deep.equal(page.blocks);
    expect(page.asked.filter((method) => method !== "eth_chainId")).to.deep.equal(["eth_blockNumber", "eth_getLogs"]);
  });

  it("looks through the seven days of a Safe's delay", async () => {
    const head = 8 * DAY_COUNT;
    const page = pageOf(head, 10_000, {}, (ask) => async (call) => {
      const answer = await ask(call);
      return call.method === "eth_getLogs" ? [] : answer;
    });
    const steps = [{ kind: "calls", calls: [{ label: "", to: FILTER.address, data: "0x" }] }];
    let action = { key: "", savedBlock: DAY_COUNT, doneCount: 0, steps, hashes: [] } as unknown as SavedAction;
    const store = { all: () => [action], keep: (next: SavedAction) => (action = next) };
    const on = { provider: page.provider, account: FILTER.address, store } as unknown as Resuming;
    expect(await checkExecution(on, action, "")).to.equal("notFound");
    expect(action.searchedBlock).to.be.above(head - 20_000);
  });

  it("is made by no page without those ranges", () => {
    const sources = globSync("web/**/*.{ts,tsx}").map((path) => ({ path, text: readFileSync(path, "utf8") }));
    const opening = sources.filter(({ text }) => /new \w+Provider\(|"eth_getLogs"/.test(text));
    // The demo's provider only sends transactions.
    expect(opening.map(({ path }) => path).filter((path) => !path.startsWith("web/wallet/"))).to.deep.equal([
      "web/demo/demoWallet.ts",
    ]);
  });
});

describe("portal: its own part in a search", () => {
  /** A page whose portal shows the events that `shows` leaves. */
  function withPortal(head: number, searchCount: number, shows = (blocks: number[]) => blocks) {
    const visitor = { choosesAt: Infinity, share: 0, ends: [] as unknown[] };
    const watch: SearchWatch = {
      onProgress: (share) => void (visitor.share = share),
      onEnd: (source) => void visitor.ends.push(source),
      isPortalChosen: () => visitor.share >= visitor.choosesAt,
    };
    const portal: Eip1193Provider = { request: (call) => chainOf(head, shows(page.blocks)).request(call) };
    const page: ReturnType<typeof pageOf> = pageOf(head, searchCount, { portal, watch });
    return { page, visitor };
  }

  it("is to name the blocks, so that five years need few ranges of 200", async () => {
    const { page, visitor } = withPortal(FIVE_YEARS, 200);
    expect([await page.hinted(), visitor.ends]).to.deep.equal([page.blocks, []]);
    expect(page.asked.length).to.be.below(120);
  });

  for (const [lie, shows] of [
    ["hides", (blocks: number[]) => blocks.slice(1)],
    ["invents", (blocks: number[]) => [...blocks, 30_000]],
  ] as const)
    it(`is not believed if it ${lie} an event`, async () => {
      const [wide, narrow] = [withPortal(FIVE_YEARS, Infinity, shows).page, withPortal(FIVE_YEARS, 200, shows).page];
      expect([await wide.hinted(), await narrow.hinted()]).to.deep.equal([wide.blocks, "Wallet_NarrowSearch"]);
    });

  it("is to answer for a narrow node, but only once the visitor has chosen that", async () => {
    const { page, visitor } = withPortal(FIVE_YEARS, 200);
    expect(await page.searched()).to.equal("Wallet_NarrowSearch");
    visitor.choosesAt = 0;
    expect([await page.searched(), visitor.ends]).to.deep.equal([page.blocks, [null, "portal"]]);
  });

  it("is to take over a search that the visitor does not want to wait for", async () => {
    const { page, visitor } = withPortal(20 * DAY_COUNT, 10_000);
    visitor.choosesAt = 0.1;
    expect([await page.searched(), visitor.ends]).to.deep.equal([page.blocks, ["portal"]]);
    expect(visitor.share).to.be.within(0.1, 0.11);
  });
});
