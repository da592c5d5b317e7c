import { gatheredViews } from "../../server/protocol/gatheredViews.ts";
import type { Eip1193Provider } from "./eip1193.ts";

// A preview reads a hundred figures, and a wallet takes no batch of requests.

const READS = /^eth_(call|chainId|blockNumber|getBlockByNumber|getCode|getLogs)$/;
/** ethers passes each request on from a timer, so calls that were made together arrive a moment apart. */
const GATHER_MS = 4;
/** A call at an older head could find that the node has dropped its state. */
const HEAD_MS = 5_000;

/**
 * A wallet that asks each question once, and sends the views that are called together as one call. Its answers never
 * change, apart from the head's number, so it serves only one preview or one refresh.
 */
export function gatheredReads(wallet: Eip1193Provider): Eip1193Provider {
  const answers = new Map<string, Promise<unknown>>();
  let headUntilMs = 0;
  const call = gatheredViews((params) => wallet.request({ method: "eth_call", params }), {
    leastCount: 2,
    soon: (send) => setTimeout(send, GATHER_MS),
  });

  return {
    request(request) {
      if (!READS.test(request.method)) return wallet.request(request);
      const key = JSON.stringify(request);
      if (request.method === "eth_blockNumber" && Date.now() > headUntilMs) {
        answers.delete(key);
        headUntilMs = Date.now() + HEAD_MS;
      }
      const answer =
        answers.get(key) ??
        (request.method === "eth_call" ? call(request.params as unknown[]) : wallet.request(request));
      answers.set(key, answer);
      answer.catch(() => answers.delete(key));
      return answer;
    },
  };
}
