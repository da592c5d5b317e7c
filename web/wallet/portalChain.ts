import type { PublicDeployment } from "../../server/protocol/deployment.ts";
import type { RelayAnswer } from "../../server/schemas/demo.ts";
import { sendApiRequest } from "../api/api.tsx";
import { openChain, type Chain } from "./chain.ts";
import type { Eip1193Provider } from "./eip1193.ts";
import { relayedRead } from "./relayedRead.ts";
import type { SearchWatch } from "./walletLogs.ts";

const relay = (body: object) => sendApiRequest("POST", "/v1/chain/reads", body) as Promise<RelayAnswer>;

/** Reads the chain through this portal's API. */
export const PORTAL: Eip1193Provider = { request: ({ method, params = [] }) => relayedRead(relay, method, params) };

/** Opens the chain for a page of the portal: through the wallet with the portal's hints, or else through the API. */
export function openPortalChain(
  wallet: Eip1193Provider | undefined,
  account: string,
  deployment: PublicDeployment,
  watch?: SearchWatch,
): Promise<Chain> {
  if (wallet !== undefined) return openChain(wallet, account, deployment, { portal: PORTAL, watch });
  return openChain(readingWallet(account, deployment.chainId), account, deployment, { isRelay: true });
}

/** Stands in for the wallet of an account that the visitor has only named. It cannot sign. */
function readingWallet(account: string, chainId: number): Eip1193Provider {
  return {
    async request(call) {
      if (call.method === "eth_accounts") return [account];
      if (call.method === "eth_chainId") return `0x${chainId.toString(16)}`;
      return await PORTAL.request(call);
    },
  };
}
