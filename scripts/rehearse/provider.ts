import { once } from "node:events";
import { createServer, request, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";

import { toQuantity } from "ethers";

import { MULTICALL, MULTICALL_ABI } from "../../server/chain/contractCalls.ts";
import { REQUEST_MS } from "../../server/protocol/timedFetch.ts";
import { askChain } from "../chaos/pace.ts";
import type { AgedNode } from "./agedNode.ts";
import { answerLate } from "./lateNode.ts";
import { FREE_CREDITS, RANGE_REFUSALS, creditsOf, type RefuseRange, type RpcCall } from "./limits.ts";
import type { Network } from "./network.ts";
import { preconfirmed, type Answer } from "./preconfirming.ts";

// An account at a JSON-RPC service, in front of a local chain. It answers for Multicall3, which public chains have.

/** The limits of an account. */
export interface Plan {
  readonly refuseRange: RefuseRange;
  /** Whether these calls are too many now. */
  isTooMany(calls: readonly RpcCall[]): boolean;
}

export interface Provider {
  readonly url: string;
  /** The calls that were answered. */
  readonly calls: Pick<RpcCall, "method">[];
  /** How many requests were refused, by the reason. */
  readonly refused: { rate: number; range: number };
  /** How many receipts were given before their blocks. */
  readonly earlyCount: number;
  close(): void;
}

/** Infura's free account, by the real clock. A request that costs more than is left is paid from the next second. */
export function freePlan(): Plan {
  const { perSec } = FREE_CREDITS;
  let left: number = perSec;
  let atMs = performance.now();
  return {
    refuseRange: RANGE_REFUSALS.Infura,
    isTooMany(calls) {
      left = Math.min(perSec, left + ((performance.now() - atMs) * perSec) / 1_000);
      atMs = performance.now();
      if (left <= 0) return true;
      left -= creditsOf(calls);
      return false;
    },
  };
}

const REFUSED_EVERY = 300;

/** For compressed time, in which a limit for a second has no meaning: Alchemy's ranges, and a 429 now and then. */
export function compressedPlan(): Plan {
  let count = 0;
  return { refuseRange: RANGE_REFUSALS["Alchemy, free"], isTooMany: () => ++count % REFUSED_EVERY === 0 };
}

interface Behind extends Pick<Network, "url">, Partial<Pick<Network, "resolveTag" | "onSent" | "sealedNumber">> {
  readonly aged?: AgedNode;
  /** The newest block of the node that gets a request with these calls, if that node is late. */
  lateNumber?(calls: readonly RpcCall[]): number | undefined;
  /** The tip that the node suggests. Anvil's own is 1 gwei, far above an L2's. */
  readonly tipWei?: bigint;
}

const isMulticall = (address: string | null) => address?.toLowerCase() === MULTICALL.toLowerCase();

/** Without a plan, the account has no limits. */
export async function startProvider(network: Behind, plan?: Plan): Promise<Provider> {
  const calls: Provider["calls"] = [];
  const refused = { rate: 0, range: 0 };
  const tally = { earlyCount: 0 };

  const answerOf = (call: RpcCall, lateNumber: number | undefined): Promise<Answer> => {
    if (lateNumber !== undefined) return answerLate(call, lateNumber, withinLimits);
    const sealedNumber = network.sealedNumber?.();
    return sealedNumber === undefined ? withinLimits(call) : preconfirmed(call, sealedNumber, tally, withinLimits);
  };

  const withinLimits = async (given: RpcCall): Promise<Answer> => {
    const call = { ...given, params: given.params.map((one) => network.resolveTag?.(one) ?? one) };
    const { fromBlock = "latest", toBlock } = (call.params[0] ?? {}) as Record<string, string | undefined>;
    const numberOf = async (tag: string) => (await network.aged?.numberOf(tag)) ?? Number(tag);
    const refusal =
      toBlock === undefined ? undefined : plan?.refuseRange(await numberOf(fromBlock), await numberOf(toBlock));
    if (refusal === undefined) return await (network.aged?.answer(call, passOn) ?? passOn(call));
    refused.range += 1;
    return refusal;
  };

  const passOn = async (call: RpcCall): Promise<Answer> => {
    const { method } = call;
    const [first, ...place] = call.params;
    const { to = "", data = "" } = (first ?? {}) as Record<string, string | undefined>;
    if (method === "eth_getCode" && isMulticall(first as string)) return { result: "0x60" };
    if (method === "eth_call" && isMulticall(to)) return await multicall(network.url, data, place);
    if (network.tipWei !== undefined && (method === "eth_maxPriorityFeePerGas" || method === "eth_gasPrice"))
      return { result: toQuantity(network.tipWei + (method === "eth_gasPrice" ? await baseFeeAt(network.url) : 0n)) };
    const answer = await post<Answer>(network.url, { jsonrpc: "2.0", ...call });
    if (method === "eth_sendRawTransaction" && answer.error === undefined) await network.onSent?.(first as string);
    return answer;
  };

  const server = createServer((incoming, response) => {
    const serve = async () => {
      const given = (await json(incoming)) as RpcCall | RpcCall[];
      const asked = [given].flat();
      if (plan?.isTooMany(asked) === true) {
        refused.rate += 1;
        response.writeHead(429, { "retry-after": "1" }).end();
        return;
      }
      calls.push(...asked.map(({ method }) => ({ method })));
      const lateNumber = network.lateNumber?.(asked);
      const answers = await Promise.all(asked.map((call) => answerOf(call, lateNumber)));
      const bodies = answers.map(({ result, error }, place) => ({
        jsonrpc: "2.0",
        id: asked[place]!.id,
        result,
        error,
      }));
      const [status, body] = Array.isArray(given) ? [200, bodies] : [answers[0]!.status ?? 200, bodies[0]];
      response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
    };
    serve().catch(() => response.destroy());
  });
  server.keepAliveTimeout = 120_000;
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    calls,
    refused,
    get earlyCount() {
      return tally.earlyCount;
    },
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}

async function baseFeeAt(url: string): Promise<bigint> {
  const header = (await askChain(url, "eth_getBlockByNumber", ["latest", false])) as { baseFeePerGas: string };
  return BigInt(header.baseFeePerGas);
}

/** `place` has the block, and any overrides. */
async function multicall(url: string, data: string, place: readonly unknown[]): Promise<Answer> {
  const [asked] = MULTICALL_ABI.decodeFunctionData("aggregate3", data) as unknown as [
    { target: string; callData: string }[],
  ];
  const batch = [...asked].map(({ target, callData }, id) => ({
    jsonrpc: "2.0",
    id,
    method: "eth_call",
    params: [{ to: target, data: callData }, ...place],
  }));
  const results = (await post<Answer[]>(url, batch)).map(({ result, error }) => [
    result !== undefined,
    result ?? error?.data ?? "0x",
  ]);
  return { result: MULTICALL_ABI.encodeFunctionResult("aggregate3", [results]) };
}

async function post<T>(url: string, payload: object): Promise<T> {
  const signal = AbortSignal.timeout(REQUEST_MS);
  const sent = request(url, { method: "POST", signal, headers: { "content-type": "application/json" } });
  const [response] = (await once(sent.end(JSON.stringify(payload)), "response")) as [IncomingMessage];
  return (await json(response)) as T;
}
