import { expect } from "chai";
import { toQuantity, ZeroAddress } from "ethers";

import { codeOf } from "../../../server/base/failure.ts";
import { openLogs, type LogRequest, type RpcAnswer, type RpcCall } from "../../../server/chain/logs.ts";

const ADDRESS = `0x${"11".repeat(20)}`;
/** One bit is set, so the header says that the block has some log. */
const BLOOM = `0x${"00".repeat(255)}01`;
const PRUNED = { error: { code: 4444, message: "pruned history unavailable" } };

/** Changes the answer to a call. `count` says how often the same call was made before. */
type Fault = (
  call: { method: string; first: LogRequest | string; count: number },
  honest: RpcAnswer,
) => RpcAnswer | false;

/**
 * Reads from a chain with a block every 12 seconds up to block 1,000, whose last five count as new. Each block has a log,
 * and its number as its hash. Returns the blocks of the logs, or the code of the failure.
 */
async function read(from: number, to: number, fault: Fault = () => false, filter: object = {}) {
  const counts = new Map<string, number>();
  const logOf = (block: unknown) => ({ address: ADDRESS, topics: [], blockHash: String(block) });
  const resultOf = (method: string, first: LogRequest | string): unknown => {
    if (typeof first !== "string") {
      const length = Number(first.toBlock) - Number(first.fromBlock) + 1;
      if (first.blockHash !== undefined) return [logOf(first.blockHash)];
      return Array.from({ length }, (_, place) => logOf(Number(first.fromBlock) + place));
    }
    if (method === "eth_getBlockReceipts") return [{ logs: [logOf(first)] }];
    const number = first === "latest" ? 1_000 : Number(first);
    const place = { number: toQuantity(number), hash: String(number), parentHash: String(number - 1) };
    return { ...place, timestamp: toQuantity(12 * number), logsBloom: BLOOM };
  };
  const answerOf = (call: RpcCall) => {
    const [method, first, key] = [call.method, call.params[0] as LogRequest | string, JSON.stringify(call)];
    const [count, honest] = [counts.get(key) ?? 0, { result: resultOf(method, first) }];
    counts.set(key, count + 1);
    return fault({ method, first, count }, honest) || honest;
  };
  return await openLogs({ ask: (calls) => Promise.resolve(calls.map(answerOf)) })
    .read({ ...filter, fromBlock: toQuantity(from), toBlock: toQuantity(to) })
    .then((logs) => logs.map(({ blockHash }) => blockHash).join(" "), codeOf);
}

const NONE = { result: [] };
const emptyLogs: Fault = ({ method }) => method === "eth_getLogs" && NONE;

describe("the limits of the reader of logs", () => {
  it("leaves out no block where the old ones meet the new ones", async () => {
    expect(await read(994, 997)).to.equal("994 995 996 997");
    expect([await read(995, 995), await read(996, 996)]).to.deep.equal(["995", "996"]);
  });

  it("asks for the new blocks' headers again if one is of another branch", async () => {
    const forked: Fault = ({ first, count }, { result }) =>
      first === toQuantity(998) && count === 0 && { result: { ...(result as object), hash: "other" } };
    expect(await read(997, 999, forked)).to.equal("997 998 999");
  });

  it("takes a new block's logs from its receipts if the node gives none against the header", async () => {
    expect(await read(999, 999, emptyLogs)).to.equal("999");
  });

  it("takes no empty answer for a new block whose receipts are pruned", async () => {
    const pruned: Fault = (call, honest) => (call.method === "eth_getBlockReceipts" ? PRUNED : emptyLogs(call, honest));
    expect(await read(999, 999, pruned)).to.equal("Chain_NoHistory");
  });

  it("takes no refusal for an empty answer", async () => {
    const refusing: Fault = ({ method }) => method === "eth_getLogs" && { error: { code: -32_000, message: "no" } };
    const pruned: Fault = ({ method }) => method === "eth_getLogs" && PRUNED;
    for (const block of [990, 999])
      expect([await read(block, block, refusing), await read(block, block, pruned)]).to.deep.equal([
        "Chain_LogsRefused",
        "Chain_NoHistory",
      ]);
  });

  describe("of a crowded block, at a node that gives only single receipts", () => {
    const REFUSED = { error: { code: -32_000, message: "no" } };
    const receiptOf = (blockHash: string, address = ADDRESS) => ({
      result: { blockHash, logs: [{ address, topics: [], blockHash }] },
    });
    /** Reads block 999, whose transactions have these receipts. */
    const readWith = (...receipts: RpcAnswer[]) => {
      const crowded: Fault = ({ method, first }, { result }) => {
        if (method === "eth_getTransactionReceipt") return receipts[Number(first)]!;
        if (method === "eth_getBlockByHash") return { result: { transactions: [...receipts.keys()].map(String) } };
        if (method === "eth_getLogs") return (first as LogRequest).topics === undefined ? REFUSED : NONE;
        if (method === "eth_getBlockReceipts") return REFUSED;
        return { result: { ...(result as object), logsBloom: `0x${"ff".repeat(256)}` } };
      };
      return read(999, 999, crowded, { address: ADDRESS });
    };

    it("takes the wanted logs of each", async () => {
      expect(await readWith(receiptOf("999"), receiptOf("999", ZeroAddress), receiptOf("999"))).to.equal("999 999");
    });

    it("takes none if one receipt is of another branch", async () => {
      expect(await readWith(receiptOf("999"), receiptOf("other"))).to.equal("Chain_LogsRefused");
    });

    it("takes none if one is missing, or if the header names no transaction", async () => {
      expect(await readWith(receiptOf("999"), { result: null })).to.equal("Chain_LogsRefused");
      expect(await readWith()).to.equal("Chain_LogsRefused");
    });
  });

  it("asks for a range again if the node lacked its last block", async () => {
    const late: Fault = (call, honest) =>
      call.count === 0 && (call.first === toQuantity(991) ? { result: null } : emptyLogs(call, honest));
    expect(await read(990, 991, late)).to.equal("990 991");
  });

  it("asks a second time if a long search for all events finds nothing", async () => {
    const once: Fault = (call, honest) => call.count === 0 && emptyLogs(call, honest);
    expect([await read(800, 899, once), (await read(800, 900, once))?.slice(0, 7)]).to.deep.equal(["", "800 801"]);
  });

  it("believes no empty answer from a node that lacks a log of more than an hour ago", async () => {
    expect([await read(700, 701, emptyLogs), await read(699, 701, emptyLogs)]).to.deep.equal(["", "Chain_NoHistory"]);
  });

  it("does not either if the node finds that log only without its address", async () => {
    const unindexed: Fault = ({ first }) => typeof first !== "string" && first.address !== undefined && NONE;
    expect(await read(10, 11, unindexed, { address: ADDRESS })).to.equal("Chain_NoHistory");
  });
});
