import { useQuery } from "@tanstack/react-query";
import { useChainReader } from "./wallet/useChain.ts";
import { API_KEY } from "./api/api.tsx";
import { READS_CHAIN } from "./api/pace.ts";
import type { Chain } from "./wallet/chain.ts";
import { useWallet } from "./wallet/wallet.tsx";

/**
 * Reads the connected account's own figures from the contracts, at the newest block and through its own wallet, so no
 * sign-in is needed. Reads them again when a block arrives. Undefined without a wallet, and until there is an answer.
 */
export function useOwn<T>(key: readonly string[], read: (chain: Chain) => Promise<T>): T | undefined {
  const { account, isOnChain } = useWallet();
  const readChain = useChainReader();
  const query = useQuery({
    queryKey: [API_KEY, "own", account ?? "", ...key],
    queryFn: () => readChain!(read),
    meta: READS_CHAIN,
    enabled: readChain !== undefined && isOnChain === true,
    staleTime: 2000,
    retry: false,
  });
  return query.data;
}
