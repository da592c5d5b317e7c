import { useQueries } from "@tanstack/react-query";
import type { VaultHolding } from "../../../server/schemas/exchange.ts";
import { pageApi } from "../../action/portalApi.ts";
import { API_KEY, useApiQuery } from "../../api/api.tsx";
import { listVaults, type Books } from "./holdings.ts";

/** The addresses of the facilities in which the account's vaults have shares; null if a vault could not be read. */
export function useVaultFacilities(books: Books): string[] | null {
  const deployment = useApiQuery("/v1/deployment").data;
  const codes = listVaults(books)
    .filter(({ shares, queuedShares }) => shares !== "0" || queuedShares !== "0")
    .map(({ asset }) => deployment?.vaults?.find((one) => one.asset === asset)?.code);
  const answers = useQueries({
    queries: (deployment === undefined ? [] : codes).map((currency) => ({
      queryKey: [API_KEY, "vault's holdings", currency],
      queryFn: () => pageApi.list<VaultHolding>("v1/vault/holdings", "after", currency ? { currency } : {}),
      retry: false,
    })),
  });
  if (answers.some(({ data, errorUpdateCount }) => data === undefined && errorUpdateCount > 0)) return null;
  return answers.flatMap(({ data = [] }) => data.filter(({ shares }) => shares !== "0").map((one) => one.facility));
}
