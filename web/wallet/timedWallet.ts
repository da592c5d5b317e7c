import { REQUEST_MS } from "../../server/protocol/timedFetch.ts";
import type { Eip1193Provider } from "./eip1193.ts";

export const READS = /^eth_(get|call|estimateGas|blockNumber|chainId|gasPrice|maxPriorityFeePerGas)/;

/** A wallet whose reads of the chain have a time limit. What a person must confirm has none, as it could still be sent. */
export function timedWallet(wallet: Eip1193Provider, readMs = REQUEST_MS): Eip1193Provider {
  return {
    request(call) {
      const answer = wallet.request(call);
      if (!READS.test(call.method)) return answer;
      return new Promise((resolve, reject) => {
        const message = `the wallet's node timed out on ${call.method}; try again`;
        const timer = setTimeout(() => reject(Object.assign(new Error(message), { code: "ETIMEDOUT" })), readMs);
        void answer.then(resolve, reject).finally(() => clearTimeout(timer));
      });
    },
  };
}
