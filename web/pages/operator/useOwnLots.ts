import { useWholeList } from "../../api/api.tsx";
import { useWallet } from "../../wallet/wallet.tsx";

/**
 * The lots of the connected account, without the unattested ones that others have passed to it. Without a wallet,
 * nothing is requested.
 */
export function useOwnLots() {
  const { account } = useWallet();
  return useWholeList(
    "/v1/lots",
    "after",
    account === undefined ? null : { query: { operator: account, isCounted: "true", limit: 200 } },
  );
}
