import { expect } from "chai";
import { toQuantity } from "ethers";

import { rangeFinding } from "../../../server/cli/oracle/rangeCheck.ts";
import { startService } from "../rpcService.ts";
import { simulatedChain } from "../simulatedChain.ts";

const YEAR_SEC = 365 * 86_400;

/** What `oracle check` says of a node that searches so many blocks, on a chain of this age. */
async function checked(mostCount: number, blockSec: number, ageSec: number, message = "the block range is too wide") {
  const chain = simulatedChain();
  const service = await startService(chain);
  const head = 2_000_000 + ageSec / blockSec;
  service.rules.refuseRange = (from, to) =>
    to - from >= mostCount ? { status: 413, error: { code: -32_614, message } } : undefined;
  service.rules.answer = ({ method, params: [tag] }) => {
    if (method === "eth_blockNumber") return { result: toQuantity(head) };
    if (method !== "eth_getBlockByNumber") return undefined;
    const number = tag === "latest" ? head : Number(tag);
    const timestamp = toQuantity(Math.floor(number * blockSec));
    return { result: { ...chain.blocks[0]!.header, number: toQuantity(number), timestamp } };
  };
  const { state, text, remedy } = await rangeFinding(`${service.url}/secret-key`, chain.chainId, 2_000_000);
  service.close();
  return `${state} ${text.replace(/\S*127\.0\.0\.1:\d+\S*/, (node) => (node.includes("secret") ? node : "NODE"))}. ${remedy ?? ""}`;
}

describe("oracle check of a node's ranges", () => {
  it("accepts a node without a limit", async () => {
    expect(await checked(Infinity, 0.2, 5 * YEAR_SEC)).to.equal(
      "ok NODE searches at least 1,000,000 blocks at a time. ",
    );
  });

  it("accepts ranges of 10,000 after five years of a fast chain, and gives the cost of a first start", async () => {
    expect(await checked(10_000, 0.2, 5 * YEAR_SEC)).to.match(/^ok .* 10,000 blocks .* 320,000 requests, or 7 hours/);
  });

  it("warns of ranges that keep up, but cannot carry a late first start", async () => {
    expect(await checked(200, 0.2, 3 * YEAR_SEC)).to.match(
      /^warn NODE searches only 200 blocks at a time, which is too narrow: a new database reads the deployment's history in about 9,500,000 requests, or 9 days\. Make a first start/,
    );
  });

  it("warns of ranges with which keeping up is costly, also for a new deployment", async () => {
    expect(await checked(10, 0.2, 0)).to.match(
      /^warn .* only 10 .* 170,000 more requests a day, .* a year of history .* Use a node/,
    );
  });

  it("does not take a node that refuses every search for a narrow one", async () => {
    expect(await checked(0, 12, 0, "method not allowed")).to.match(/^warn the ranges of NODE are not known/);
  });
});
