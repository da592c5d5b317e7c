import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

import { Transaction } from "ethers";

import { creditsOf, type RefuseRange, type RpcCall } from "../../scripts/rehearse/limits.ts";
import { isWanted, type LogFilter } from "../../server/chain/logsBloom.ts";
import type { SimulatedBlock, SimulatedChain, SimulatedLog } from "./simulatedChain.ts";

// A JSON-RPC service in front of a simulated chain that has the limits of real ones: ranges of blocks, requests a second,
// nodes that lack the newest blocks or old states. It counts what it is asked.

/** An answer in place of the chain's: an HTTP status, headers and a body. */
export interface Reply {
  readonly status?: number;
  readonly headers?: Record<string, string>;
  readonly body?: string;
}

export interface ServiceRules {
  /** The newest blocks that the node lacks which gets the n-th request, with these calls. */
  lateCount: (place: number, calls: readonly RpcCall[]) => number;
  /** Whether each call of a batch goes to another node. */
  splitsBatches: boolean;
  /** Whether a late node returns no logs for a hash that it does not know, as older versions of Besu and Reth do. */
  isOldClient: boolean;
  refuseRange: RefuseRange;
  /** Answers a whole HTTP request. */
  reply: (calls: readonly RpcCall[]) => Reply | undefined;
  /** Answers a call in place of the chain: a result, or an error under `error`. */
  answer: (call: RpcCall) => { readonly result?: unknown; readonly error?: object } | undefined;
}

export interface RpcService {
  readonly url: string;
  readonly rules: ServiceRules;
  /** All calls since the last `forget`. */
  readonly calls: RpcCall[];
  countOf(method: string): number;
  /** What the calls cost in Infura's credits. */
  credits(): number;
  /** Forgets calls and rules. */
  forget(): void;
  close(): void;
}

const HONEST: ServiceRules = {
  lateCount: () => 0,
  splitsBatches: false,
  isOldClient: false,
  refuseRange: () => undefined,
  reply: () => undefined,
  answer: () => undefined,
};

const hex = (value: number | bigint) => `0x${value.toString(16)}`;

/** Why Geth, with its defaults and under Osaka, would not take a transaction. */
function rejectionOf({ gasLimit, maxFeePerGas, serialized }: Transaction): string | undefined {
  const [ether, byteCount] = [Number(gasLimit * (maxFeePerGas ?? 0n)) / 1e18, serialized.length / 2 - 1];
  if (ether > 1) return `tx fee (${ether.toFixed(2)} ether) exceeds the configured cap (1.00 ether)`;
  if (byteCount > 131_072) return `oversized data: transaction size ${byteCount}, limit 131072`;
  return gasLimit > 16_777_216n ? `transaction gas limit too high (cap: 16777216, tx: ${gasLimit})` : undefined;
}

/** Whether a call asks for the logs of a range of blocks. */
export function isRange({ method, params }: RpcCall): boolean {
  return method === "eth_getLogs" && (params[0] as { toBlock?: string }).toBlock !== undefined;
}

export async function startService(chain: SimulatedChain): Promise<RpcService> {
  const calls: RpcCall[] = [];
  const rules = { ...HONEST };
  let requestCount = 0;

  const server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on("data", (chunk: Buffer) => chunks.push(chunk));
    request.on("end", () => {
      const given = JSON.parse(Buffer.concat(chunks).toString()) as RpcCall | RpcCall[];
      const asked = [given].flat();
      calls.push(...asked);
      const reply = rules.reply(asked);
      if (reply !== undefined) {
        response.writeHead(reply.status ?? 200, reply.headers).end(reply.body);
        return;
      }
      const lateCount = rules.lateCount(requestCount++, asked);
      let status = 200;
      const answers = asked.map((call) => {
        const ownCount = rules.splitsBatches ? rules.lateCount(requestCount++, [call]) : lateCount;
        const { status: own = 200, ...answer } = answerOf(chain, rules, call, ownCount);
        if (!Array.isArray(given)) status = own;
        return { jsonrpc: "2.0", id: call.id, ...answer };
      });
      response.writeHead(status, { "content-type": "application/json" });
      response.end(JSON.stringify(Array.isArray(given) ? answers : answers[0]));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    rules,
    calls,
    countOf: (method) => calls.filter((call) => call.method === method).length,
    credits: () => creditsOf(calls),
    forget() {
      calls.length = 0;
      Object.assign(rules, HONEST);
    },
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}

type Answer = { readonly status?: number; readonly result?: unknown; readonly error?: object };

function answerOf(chain: SimulatedChain, rules: ServiceRules, call: RpcCall, lateCount: number): Answer {
  const own = rules.answer(call);
  if (own !== undefined) return own;
  const known = chain.blocks.slice(0, Math.max(1, chain.blocks.length - lateCount));
  const head = known.at(-1)!;
  const at = (tag: unknown): SimulatedBlock | undefined =>
    tag === "latest" || tag === "pending" ? head : tag === "earliest" ? known[0] : known[Number(tag)];
  const [first, second] = call.params;
  switch (call.method) {
    case "eth_chainId":
      return { result: hex(chain.chainId) };
    case "eth_blockNumber":
      return { result: hex(head.number) };
    case "eth_getBlockByNumber":
      return first === "safe" || first === "finalized"
        ? { error: { code: -32_601, message: "no such tag" } }
        : { result: at(first)?.header ?? null };
    case "eth_getBlockReceipts": {
      const block = known.find(({ hash }) => hash === first);
      return { result: block === undefined ? null : [{ logs: block.logs }] };
    }
    case "eth_getLogs":
      return logsOf(known, rules, first as Parameters<typeof logsOf>[2]);
    case "eth_sendRawTransaction": {
      const transaction = Transaction.from(first as string);
      const isKnown = [...chain.pool, ...chain.blocks.flatMap(({ transactions }) => transactions)].some(
        ({ hash }) => hash === transaction.hash,
      );
      if (isKnown) return { error: { code: -32_000, message: "already known" } };
      const message = rejectionOf(transaction);
      if (message !== undefined) return { error: { code: -32_000, message } };
      chain.pool.push(transaction);
      return { result: transaction.hash };
    }
    case "eth_getTransactionByHash":
    case "eth_getTransactionReceipt": {
      const block = known.find(({ transactions }) => transactions.some(({ hash }) => hash === first));
      const transaction = [...chain.pool, ...(block?.transactions ?? [])].find(({ hash }) => hash === first);
      if (transaction === undefined) return { result: null };
      if (call.method === "eth_getTransactionByHash") return { result: { hash: first } };
      return { result: block === undefined ? null : receiptOf(block, transaction) };
    }
    case "eth_getTransactionCount": {
      const from = String(first).toLowerCase();
      const blocks = known.slice(0, (at(second)?.number ?? head.number) + 1);
      const mined = [
        ...blocks.flatMap(({ transactions }) => transactions),
        ...(second === "pending" ? chain.pool : []),
      ];
      return { result: hex(mined.filter((transaction) => transaction.from?.toLowerCase() === from).length) };
    }
    case "eth_estimateGas":
      return { result: hex(21_000) };
    case "eth_gasPrice":
    case "eth_maxPriorityFeePerGas":
      return { result: hex(10 ** 9) };
    case "eth_getCode":
      return { result: "0x" };
    default:
      return { error: { code: -32_601, message: `the method ${call.method} does not exist` } };
  }
}

function logsOf(
  known: readonly SimulatedBlock[],
  rules: ServiceRules,
  filter: { fromBlock?: string; toBlock?: string; blockHash?: string; address?: string | string[]; topics?: unknown[] },
): Answer {
  const isOurs = (log: SimulatedLog) => isWanted(log, filter as LogFilter);
  if (filter.blockHash !== undefined) {
    const block = known.find(({ hash }) => hash === filter.blockHash);
    if (block !== undefined) return { result: block.logs.filter(isOurs) };
    return rules.isOldClient ? { result: [] } : { error: { code: -32_000, message: "unknown block" } };
  }
  const [from, to] = [Number(filter.fromBlock), Number(filter.toBlock)];
  const refusal = rules.refuseRange(from, to);
  // A late node says nothing about the blocks that it lacks.
  return refusal ?? { result: known.slice(from, to + 1).flatMap(({ logs }) => logs.filter(isOurs)) };
}

function receiptOf(block: SimulatedBlock, transaction: Transaction) {
  return {
    transactionHash: transaction.hash,
    transactionIndex: "0x0",
    blockHash: block.hash,
    blockNumber: hex(block.number),
    from: transaction.from,
    to: transaction.to,
    cumulativeGasUsed: "0x5208",
    gasUsed: "0x5208",
    effectiveGasPrice: hex(10 ** 9),
    contractAddress: null,
    logs: [],
    logsBloom: `0x${"0".repeat(512)}`,
    status: "0x1",
    type: "0x2",
  };
}
