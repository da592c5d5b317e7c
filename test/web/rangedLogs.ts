import { globSync, readFileSync } from "node:fs";
import { expect } from "chai";
import { BrowserProvider, toQuantity } from "ethers";
import { catchUp, catchUpWithNode } from "../../web/wallet/catchUp.ts";
import { failureOf, nodeOf } from "../../web/wallet/chain.ts";
import type { Eip1193Provider } from "../../web/wallet/eip1193.ts";
import { RpcError } from "./metaMask.ts";
import { walletNode } from "./walletNode.ts";

const START_BLOCK = 1_000;

/** A chain with a transaction in each block that is not listed as empty. A search returns the numbers of its blocks that are multiples of 997. */
function chainOf(head: number) {
  const chain = { head, searchCount: 0, emptyBlocks: [] as number[] };
  const answer = (method: string, [first]: unknown[]) => {
    if (method === "eth_blockNumber") return toQuantity(chain.head);
    if (method === "eth_getBlockByNumber") {
      const transactions = chain.emptyBlocks.includes(Number(first)) ? [] : [first];
      return Number(first) > chain.head ? null : { number: first, transactions };
    }
    if (method === "eth_getTransactionReceipt") return { blockNumber: first };
    chain.searchCount++;
    const { fromBlock, toBlock } = first as Record<string, string>;
    return eventsIn(Number(fromBlock), toBlock === "latest" ? chain.head : Number(toBlock));
  };
  const node: Eip1193Provider = { request: ({ method, params = [] }) => Promise.resolve(answer(method, params as [])) };
  return Object.assign(chain, node);
}

function eventsIn(from: number, to: number): number[] {
  const found: number[] = [];
  for (let block = Math.ceil(from / 997) * 997; block <= to; block += 997) found.push(block);
  return found;
}

const WHOLE = { method: "eth_getLogs", params: [{ fromBlock: "0x0", toBlock: "latest" }] };

describe("portal: a search through a wallet", () => {
  for (const [searchCount, head, requestCount] of [
    [Infinity, 2_600_000, 1],
    [10_000, 2_600_000, 260],
    [3_000, 100_000, 50],
    [10, 4_000, 301],
  ] as const)
    it(`finds each event since the deployment once, if the node takes ${searchCount} blocks at a time`, async () => {
      const chain = chainOf(head);
      const found = await nodeOf(walletNode(chain, { searchCount }), START_BLOCK).request(WHOLE);
      expect(found).to.deep.equal(eventsIn(START_BLOCK, head));
      expect(chain.searchCount).to.equal(requestCount);
    });

  it("goes on with shorter ranges after a crowded one, and after a pause if the node asks for one", async () => {
    const chain = chainOf(40_000);
    const limited = walletNode(chain, { searchCount: 10_000 });
    let isTired = true;
    const request: Eip1193Provider["request"] = (call) => {
      const [{ fromBlock, toBlock } = {}] = (call.params ?? []) as Record<string, string>[];
      const [from, to] = [Number(fromBlock), Number(toBlock)];
      const wrapped = (code: number, message: string) =>
        Promise.reject(new RpcError(-32_603, "Internal JSON-RPC error.", { code, message }));
      if (from <= 25_000 && to >= 25_000 && to - from >= 1_000) return wrapped(-32_005, "more than 10000 results");
      if (from === 11_000 && isTired) return ((isTired = false), wrapped(429, "Too many requests"));
      return limited.request(call);
    };
    expect(await nodeOf({ request }, START_BLOCK).request(WHOLE)).to.deep.equal(eventsIn(START_BLOCK, 40_000));
    expect(isTired).to.equal(false);
  });

  it("says at once that a node's ranges are too short for a long chain", async () => {
    const chain = chainOf(2_600_000);
    const provider = new BrowserProvider(nodeOf(walletNode(chain, { searchCount: 10 }), START_BLOCK), 1, {
      staticNetwork: true,
    });
    const failure = await provider.getLogs({ fromBlock: 0, toBlock: "latest" }).catch(failureOf);
    expect(failure).to.include({ code: "Wallet_NarrowSearch" });
    expect(chain.searchCount).to.equal(0);
  });

  it("is made by no page without those ranges", () => {
    const sources = globSync("web/**/*.{ts,tsx}").map((path) => ({ path, text: readFileSync(path, "utf8") }));
    const opening = sources.filter(({ text }) => /new \w+Provider\(|"eth_getLogs"/.test(text));
    const unranged = opening.filter(({ path, text }) => !path.startsWith("web/wallet/") && !/\bnodeOf\(/.test(text));
    // The demo's provider only sends transactions, and the exit page has ranges of its own.
    expect(unranged.map(({ path }) => path)).to.have.members(["web/demo/demoWallet.ts", "web/exit/patientWallet.ts"]);
  });
});

describe("portal: a wallet that keeps an old block", () => {
  const QUICK = { pollMs: 1, patienceMs: 20 };
  /** The block at which the wallet answers calls. */
  const head = async (wallet: Eip1193Provider) => {
    const block = await wallet.request({ method: "eth_getBlockByNumber", params: ["latest", false] });
    return Number((block as { number: string }).number);
  };

  it("is brought to the page's block without waiting for its next look", async () => {
    const chain = chainOf(100);
    const wallet = walletNode(chain);
    await head(wallet);
    chain.head = 105;
    // Its block number is the node's, and does not show that it is behind.
    expect([await head(wallet), await wallet.request({ method: "eth_blockNumber" })]).to.deep.equal([100, "0x69"]);
    expect([await catchUp(wallet, 104, QUICK), await head(wallet)]).to.deep.equal([105, 105]);
  });

  it("is brought to its node's newest block for a preview, although the page is behind too", async () => {
    const chain = chainOf(100);
    const wallet = walletNode(chain);
    expect(await catchUpWithNode(wallet, 100, QUICK)).to.equal(100);
    Object.assign(chain, { head: 102, emptyBlocks: [101, 102] });
    expect(await catchUpWithNode(wallet, 100, QUICK), "empty blocks are not waited for").to.equal(100);
    chain.head = 180;
    expect([await catchUpWithNode(wallet, 100, QUICK), await head(wallet)]).to.deep.equal([180, 180]);
  });

  it("is given up if its node stays behind", async () => {
    expect(await catchUp(walletNode(chainOf(100), { blockMs: 0 }), 104, QUICK)).to.equal(undefined);
  });
});
