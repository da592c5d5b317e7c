import { expect } from "chai";
import { toQuantity } from "ethers";
import { catchUp, catchUpWithNode } from "../../web/wallet/catchUp.ts";
import type { Eip1193Provider } from "../../web/wallet/eip1193.ts";
import { walletNode } from "./walletNode.ts";

/** A chain with a transaction in each block that is not listed as empty. */
function chainOf(head: number) {
  const chain = { head, emptyBlocks: [] as number[] };
  const answer = (method: string, [first]: unknown[]) => {
    if (method === "eth_blockNumber") return toQuantity(chain.head);
    if (method === "eth_getTransactionReceipt") return { blockNumber: first };
    const transactions = chain.emptyBlocks.includes(Number(first)) ? [] : [first];
    return Number(first) > chain.head ? null : { number: first, transactions };
  };
  const node: Eip1193Provider = { request: ({ method, params = [] }) => Promise.resolve(answer(method, params as [])) };
  return Object.assign(chain, node);
}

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
