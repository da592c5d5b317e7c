import { useApiQuery } from "../api/api.tsx";
import { previewEnded, visit } from "../api/pace.ts";
import type { Chain } from "./chain.ts";
import { useWallet } from "./wallet.tsx";
import type { SearchWatch } from "./walletLogs.ts";

/** A function that opens the chain for the account in use; undefined without one. */
export function useChain(): ((watch?: SearchWatch) => Promise<Chain>) | undefined {
  const { wallet, account } = useWallet();
  const deployment = useApiQuery("/v1/deployment").data;
  if (account === undefined || deployment === undefined) return undefined;
  return async (watch) => {
    const { openPortalChain } = await import("./portalChain.ts");
    return openPortalChain(wallet?.provider, account, deployment, watch);
  };
}

/** Like `useChain`, for a page's queries. They only read, and wait for a dialog's preview. */
export function useChainReader(): (<T>(read: (chain: Chain) => Promise<T>) => Promise<T>) | undefined {
  const openChain = useChain();
  if (openChain === undefined) return undefined;
  return async (read) => {
    await previewEnded();
    const [chain, { catchUp }] = await Promise.all([openChain(), import("./catchUp.ts")]);
    // No later block may come that would repeat the query. A wallet that stays behind is read as it is.
    if (!visit.isNamed) await catchUp(chain.wallet, visit.blockNumber);
    return await chain.reading(() => read(chain));
  };
}
