import type { JsonRpcProvider } from "ethers";

import { LIMITS, apiAt, type ApiClient } from "../base/apiClient.ts";
import { SwitchingProvider } from "../chain/rpc.ts";

/**
 * The API for a command that also has a node. Its requests name the node's newest block, which includes whatever an
 * earlier command, another wallet or a Safe has sent, and later the block of the command's own last transaction.
 */
export function apiBeside(address: string, provider: JsonRpcProvider, limits = LIMITS): ApiClient {
  let head: number | undefined;
  const minBlock = async () => {
    head ??= await provider.getBlockNumber();
    const own = provider instanceof SwitchingProvider ? provider.receiptBlock() : 0;
    return { number: Math.max(head, own), isOwn: own > 0 };
  };
  return apiAt(address, { ...limits, minBlock });
}
