import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";

import { toBeHex, toQuantity } from "ethers";

import type { LogRequest, RpcAnswer, RpcCall, RpcLog } from "../../../server/chain/logs.ts";
import { isWanted } from "../../../server/chain/logsBloom.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";

// A stand-in for a node of a chain with blocks of 0.2 s, which has only headers and logs. Its length costs nothing.

export const DAY = 432_000;
export const [REGISTRY, AUTHORITY, TELEMETRY] = ["11", "22", "33"].map((byte) => `0x${byte.repeat(20)}`) as [
  string,
  string,
  string,
];
export const [LOT, ROLE] = [toBeHex(1, 32), toBeHex(2, 32)] as [string, string];
export const DEPLOYMENT = {
  chainId: 84_532,
  startBlock: 1_000,
  addresses: { registry: REGISTRY, authority: AUTHORITY, telemetry: TELEMETRY },
} as unknown as Deployment;

/** Serves JSON on a free port. `answer` returns the status and the body. */
export async function serveJson(answer: (body: never) => [number, unknown]): Promise<{ url: string; server: Server }> {
  const server = createServer((request, response) => {
    void request.toArray().then((chunks: Buffer[]) => {
      const [status, body] = answer(JSON.parse(Buffer.concat(chunks).toString()) as never);
      response.writeHead(status, { connection: "close" }).end(JSON.stringify(body));
    });
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, server };
}

export class LongChain {
  head = 1_826 * DAY;
  rangeLimit = Infinity;
  /** The most logs in an answer, and whether the node cuts a longer one off instead of refusing it. */
  resultLimit = { count: Infinity, isSilent: false };
  hasReceipts = false;
  /** Blocks from this one on have been replaced by a re-org. */
  forkBlock = Infinity;
  events: { block: number; address: string; topic: string; data: string }[] = [];
  calls: RpcCall[] = [];
  /** Answers some calls otherwise. */
  fault: (call: RpcCall) => RpcAnswer | false = () => false;

  add(block: number, address = REGISTRY, topic = LOT, data = "0x"): void {
    this.events = [...this.events, { block, address, topic, data }].sort((a, b) => a.block - b.block);
  }

  hashOf(block: number): string {
    return toBeHex(block + (block >= this.forkBlock ? 2 ** 40 : 0), 32);
  }

  logs({ fromBlock, toBlock, blockHash, ...filter }: LogRequest): RpcLog[] {
    const isIn = (block: number) =>
      blockHash === undefined
        ? block >= Number(fromBlock) && block <= Number(toBlock)
        : this.hashOf(block) === blockHash;
    return this.events
      .filter(({ block }) => isIn(block))
      .map(({ block, address, topic, data }) => ({
        address,
        topics: [topic],
        data,
        blockNumber: toQuantity(block),
        blockHash: this.hashOf(block),
        logIndex: "0x0",
        transactionHash: this.hashOf(block),
        transactionIndex: "0x0",
      }))
      .filter((log) => isWanted(log, filter));
  }

  serve() {
    return serveJson((body: (RpcCall & { id: number }) | (RpcCall & { id: number })[]) => {
      const answers = [body].flat().map((call) => ({ id: call.id, jsonrpc: "2.0", ...this.#answer(call) }));
      return [200, Array.isArray(body) ? answers : answers[0]];
    });
  }

  #answer(call: RpcCall): RpcAnswer {
    this.calls.push(call);
    const [{ method, params }, faulty] = [call, this.fault(call)];
    if (faulty !== false) return faulty;
    if (method === "eth_chainId") return { result: toQuantity(DEPLOYMENT.chainId) };
    if (method === "eth_blockNumber") return { result: toQuantity(this.head) };
    if (method === "eth_getBlockByNumber")
      return { result: this.#header(params[0] === "latest" ? this.head : Number(params[0])) };
    if (method === "eth_getBlockReceipts" && this.hasReceipts)
      return { result: [{ logs: this.logs({ blockHash: params[0] as string }) }] };
    if (method !== "eth_getLogs") return { error: { code: -32_601, message: "the method does not exist" } };
    const request = params[0] as LogRequest;
    if (Number(request.toBlock) - Number(request.fromBlock) >= this.rangeLimit)
      return { error: { code: -32_614, message: `eth_getLogs is limited to a ${this.rangeLimit} range` } };
    const [logs, { count, isSilent }] = [this.logs(request), this.resultLimit];
    if (logs.length <= count || isSilent) return { result: logs.slice(0, count) };
    return { error: { code: -32_005, message: `query returned more than ${count} results` } };
  }

  #header(block: number) {
    if (block > this.head) return null;
    return {
      number: toQuantity(block),
      hash: this.hashOf(block),
      parentHash: this.hashOf(block - 1),
      timestamp: toQuantity(Math.floor(block / 5)),
      logsBloom: `0x${"00".repeat(256)}`,
      transactions: this.events.some((event) => event.block === block) ? [this.hashOf(block)] : [],
    };
  }
}
