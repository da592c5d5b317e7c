import { useQuery } from "@tanstack/react-query";
import type { ActionContext } from "../../../server/actions/action.ts";
import { useChainReader } from "../../wallet/useChain.ts";
import { contextOf } from "../../action/planned.tsx";
import { API_KEY } from "../../api/api.tsx";
import { pacedInterval, READS_CHAIN } from "../../api/pace.ts";
import { useWallet } from "../../wallet/wallet.tsx";

/** Reads the chain through the visitor's wallet, and again after each new block and each `againMs`. */
export function useChainQuery<Answer>(
  key: readonly unknown[],
  read: (context: ActionContext) => Promise<Answer>,
  againMs?: number,
) {
  const readChain = useChainReader();
  const { account } = useWallet();
  return useQuery({
    queryKey: [API_KEY, ...key, account],
    meta: READS_CHAIN,
    enabled: readChain !== undefined,
    refetchInterval: againMs === undefined ? false : pacedInterval(againMs),
    retry: false,
    queryFn: () => readChain!(async (chain) => await read(await contextOf(chain))),
  });
}
