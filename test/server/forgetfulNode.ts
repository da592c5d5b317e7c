import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";

import { toQuantity } from "ethers";

import type { RpcCall } from "../../scripts/rehearse/limits.ts";
import type { LogRequest, RpcAnswer, RpcHeader, RpcLog } from "../../server/chain/logs.ts";

// A front for a chain that finds no transaction by its hash, as Geth does beyond --history.transactions. It can lack
// more, and then answers with Geth's errors.

export interface Lacks {
  /** The index of transactions is still being built. */
  readonly isIndexing?: boolean;
  /** The first block that was not pruned. The genesis block always stays. */
  readonly prunedBefore?: number;
  /** Events that are left out without an error. Geth does not do that. */
  readonly hides?: (log: RpcLog) => boolean;
  /** The newest block of a node that is behind. */
  readonly head?: number;
  /** The most blocks in a search. */
  readonly rangeCount?: number;
  /** A method that is not served. */
  readonly method?: string;
}

export const PRUNED = { code: 4444, message: "pruned history unavailable" };
export const INDEXING = { code: -32_000, message: "transaction indexing is in progress" };
const headers = { "content-type": "application/json" };

export type ForgetfulNode = Awaited<ReturnType<typeof startForgetful>>;

export async function startForgetful(chainUrl: string) {
  let lacks: Lacks = {};
  const calls: RpcCall[] = [];
  const pass = async (method: string, params: readonly unknown[]) => {
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
    return (await (await fetch(chainUrl, { method: "POST", headers, body })).json()) as RpcAnswer;
  };

  const logsOf = async (filter: LogRequest): Promise<RpcAnswer> => {
    const { prunedBefore = 0, rangeCount = Infinity, hides } = lacks;
    const block =
      filter.blockHash && ((await pass("eth_getBlockByHash", [filter.blockHash, false])).result as RpcHeader);
    const from = Number(block ? block.number : filter.fromBlock);
    if (from < prunedBefore) return { error: PRUNED };
    if (Number(filter.toBlock) - from >= rangeCount)
      return { error: { code: -32_602, message: `exceed maximum block range ${rangeCount}` } };
    return { result: ((await pass("eth_getLogs", [filter])).result as RpcLog[]).filter((log) => !hides?.(log)) };
  };

  const answerOf = async (method: string, given: readonly unknown[]): Promise<RpcAnswer> => {
    const { prunedBefore = 0, head } = lacks;
    const latest = head === undefined ? "latest" : toQuantity(head);
    const params = given.map((one) =>
      one === "latest" ? latest : one === "earliest" ? toQuantity(prunedBefore) : one,
    );
    if (method === lacks.method) return { error: { code: -32_601, message: `the method ${method} does not exist` } };
    if (/^eth_getTransaction(Receipt|ByHash)$/.test(method))
      return lacks.isIndexing === true ? { error: INDEXING } : { result: null };
    if (method === "eth_blockNumber" && head !== undefined) return { result: latest };
    if (method === "eth_getLogs") return await logsOf(params[0] as LogRequest);
    if (/^eth_get(BlockByNumber|TransactionByBlockNumberAndIndex)$/.test(method)) {
      const number = Number(params[0]);
      if (number > 0 && number < prunedBefore) return { error: PRUNED };
      if (number > (head ?? Infinity)) return { result: null };
    }
    return await pass(method, params);
  };

  const reply = async (call: RpcCall) => {
    calls.push(call);
    return { ...(await answerOf(call.method, call.params)), jsonrpc: "2.0", id: call.id };
  };
  const server = createServer((request, response) => {
    void (json(request) as Promise<RpcCall | RpcCall[]>)
      .then(async (body) => await (Array.isArray(body) ? Promise.all(body.map(reply)) : reply(body)))
      .then((answer) => response.writeHead(200, headers).end(JSON.stringify(answer)));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    /** All calls since the last `lack`. */
    calls,
    lack(what: Lacks) {
      lacks = what;
      calls.length = 0;
    },
    /** A browser's wallet that uses this node. */
    wallet: {
      async request({ method, params = [] }: { method: string; params?: unknown }): Promise<unknown> {
        const { result, error } = await answerOf(method, params as unknown[]);
        if (error !== undefined) throw Object.assign(new Error(error.message), error);
        return result;
      },
    },
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}
