import { useWholeList } from "../../api/api.tsx";
import { useWallet } from "../../wallet/wallet.tsx";

/** All lots of the connected account. Without a wallet, nothing is requested. */
export function useOwnLots() {
  const { account } = useWallet();
  return useWholeList("/v1/lots", "after", account === undefined ? null : { query: { operator: account, limit: 200 } });
}
