import type { Provider } from "ethers";

import { stopping } from "./risks.ts";

/** Stops a lasting gift to an address that nobody may control here, such as a Safe of another chain. A contract's nonce is never 0. */
export async function listUnusedStops(provider: Pick<Provider, "getTransactionCount">, address: string) {
  if ((await provider.getTransactionCount(address)) > 0) return [];
  return [
    stopping("unusedAddress", {
      en: `${address} has never sent a transaction on this chain and has no code. If it is a Safe, deploy it here first.`,
      ja: `${address}はこのチェーンで取引を送ったことがなく、コードもありません。Safeの場合は、先にこのチェーンにデプロイしてください。`,
    }),
  ];
}
