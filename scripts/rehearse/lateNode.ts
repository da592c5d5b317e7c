import { toQuantity } from "ethers";

import { atBlock, isHash, isNumber, tagOf } from "./blockTags.ts";
import type { RpcCall } from "./limits.ts";
import type { Answer, Ask } from "./preconfirming.ts";

// Makes a node look like an honest one behind a balancer that lacks the newest blocks. Transactions still reach the
// chain, as they reach an L2's sequencer, so its pool is empty.

/** The answer to a call by a node whose newest block is `headNumber`. */
export async function answerLate(call: RpcCall, headNumber: number, ask: Ask): Promise<Answer> {
  const { method } = call;
  if (method === "eth_blockNumber") return { result: toQuantity(headNumber) };
  const tag = tagOf(call);
  if (tag === "latest" || tag === "pending") return await ask(atBlock(call, toQuantity(headNumber)));
  if (tag !== undefined && (await numberOf(tag, ask)) > headNumber)
    return method.startsWith("eth_getBlock")
      ? { result: null }
      : { error: { code: -32_000, message: "header not found" } };
  const answer = await ask(call);
  const isKnown = (found: unknown) => !(Number((found as { blockNumber?: string } | null)?.blockNumber) > headNumber);
  if (Array.isArray(answer.result)) return { result: answer.result.filter(isKnown) };
  return isKnown(answer.result) ? answer : { result: null };
}

/** Words such as `safe` name blocks that even a late node has. */
async function numberOf(tag: string, ask: Ask): Promise<number> {
  if (!isHash(tag)) return isNumber(tag) ? Number(tag) : 0;
  const { result } = await ask({ id: 1, method: "eth_getBlockByHash", params: [tag, false] });
  return Number((result as { number: string } | null | undefined)?.number ?? Infinity);
}
