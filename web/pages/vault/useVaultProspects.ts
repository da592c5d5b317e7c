import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { readVaultProspects, UNKNOWN_PROSPECT, type VaultProspects } from "../../../server/actions/shares/prospects.ts";
import type { Vault } from "../../../server/schemas/exchange.ts";
import { pageApi } from "../../action/portalApi.ts";
import { SCENARIO_KEY } from "../../api/pace.ts";
import { SCENARIO_ASKING } from "../../parts/loans/useRates.ts";
import { useVaultQuery } from "./vaultFormatter.tsx";

const UNKNOWN: VaultProspects = { ...UNKNOWN_PROSPECT, downturnBps: null, investedYieldBps: null, tranches: [] };

/** What the vault and its tranches yield and can lose; undefined while that is read. */
export function useVaultProspects(vault: Vault): VaultProspects | undefined {
  const { currency } = useVaultQuery().query;
  const { data, isError } = useQuery({
    queryKey: [SCENARIO_KEY, "vault's prospect", vault.address, vault.cashAssets, vault.isUsable],
    queryFn: () => readVaultProspects(pageApi, currency),
    placeholderData: keepPreviousData,
    ...SCENARIO_ASKING,
  });
  return isError ? UNKNOWN : data;
}
