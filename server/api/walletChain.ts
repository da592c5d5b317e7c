import type { Config } from "../base/config.ts";
import type { WalletChain } from "../schemas/walletChain.ts";

// What the API tells wallets that do not know the chain.

export type ChainSettings = Pick<
  Config,
  "chainName" | "chainCurrency" | "walletRpcUrl" | "explorerUrl" | "rpcUrls" | "host" | "publicUrl"
>;

const LOCAL_HOSTS = new Set(["127.0.0.1", "localhost", "::1"]);
/** The address of a node on this machine, without a path or a password, which could be secrets. */
const LOCAL_NODE = /^http:\/\/(?:127\.0\.0\.1|localhost)(?::\d+)?\/?$/;

/** The chain as the settings describe it. */
export function walletChainOf(config: ChainSettings, chainId: number): WalletChain {
  return {
    chainId,
    name: config.chainName ?? `Chain ${chainId}`,
    currency: config.chainCurrency,
    rpcUrl: config.walletRpcUrl ?? localNodeOf(config) ?? null,
    explorerUrl: config.explorerUrl ?? null,
  };
}

/**
 * The API's own node, if only people on this machine can reach the API and the node. The API never gives away another
 * address of its nodes, because such addresses often contain a key.
 */
function localNodeOf({ rpcUrls, host, publicUrl }: ChainSettings): string | undefined {
  if (publicUrl !== undefined || !LOCAL_HOSTS.has(host)) return undefined;
  return rpcUrls?.split(",").find((url) => LOCAL_NODE.test(url));
}
