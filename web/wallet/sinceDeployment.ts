import type { Eip1193Provider } from "./eip1193.ts";

/**
 * A wallet whose searches of the whole chain begin at the deployment. A node that has pruned its oldest blocks refuses a
 * search from block 0.
 */
export function sinceDeployment(wallet: Eip1193Provider, startBlock: number): Eip1193Provider {
  return {
    request(call) {
      if (call.method !== "eth_getLogs") return wallet.request(call);
      const [filter] = call.params as [{ fromBlock?: string }];
      if (filter.fromBlock !== "0x0") return wallet.request(call);
      return wallet.request({ ...call, params: [{ ...filter, fromBlock: `0x${startBlock.toString(16)}` }] });
    },
  };
}
