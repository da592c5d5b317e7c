import { useQueries } from "@tanstack/react-query";
import { readDeposit, readTranche, readVault, UNKNOWN_PROSPECT } from "../../../server/actions/shares/prospects.ts";
import type { Weighted } from "../../../server/model/netValue.ts";
import type { Portfolio } from "../../../server/schemas/money.ts";
import { pageApi } from "../../action/portalApi.ts";
import { useApiQuery } from "../../api/api.tsx";
import { SCENARIO_KEY } from "../../api/pace.ts";
import { SCENARIO_ASKING } from "../../parts/loans/useRates.ts";
import { ownShares, vaultsIn } from "./figures.ts";

/** A holding is known by its tranche's token, its vault's asset or its market's id. */
export type Prospects = ReadonlyMap<string, Weighted & { readonly asset: string; readonly isLoading: boolean }>;

/** The yield and the loss of each of an account's tranches, vaults and deposits. */
export function useProspects(portfolio: Portfolio): Prospects {
  const others = useApiQuery("/v1/deployment").data?.vaults;
  const holdings = [
    ...portfolio.positions
      .filter((position) => ownShares(position) > 0n)
      .map(({ token, asset, valueAssets, facility, classIndex }) => ({
        key: [token],
        asset,
        valueAssets,
        read: () => readTranche(pageApi, facility, classIndex),
      })),
    ...vaultsIn(portfolio).map(({ asset, valueAssets }) => {
      const code = others?.find((one) => one.asset === asset)?.code;
      return { key: [asset, code], asset, valueAssets, read: () => readVault(pageApi, code) };
    }),
    ...portfolio.loans.map(({ marketId, asset, supplyAssets }) => ({
      key: [marketId],
      asset,
      valueAssets: supplyAssets,
      read: () => readDeposit(pageApi, marketId),
    })),
  ].filter(({ valueAssets }) => valueAssets !== "0");
  const answers = useQueries({
    queries: holdings.map(({ key, read }) => ({
      queryKey: [SCENARIO_KEY, "prospect", ...key],
      queryFn: read,
      ...SCENARIO_ASKING,
    })),
  });
  return new Map(
    holdings.map(({ key, asset, valueAssets }, place) => {
      const { data, isError, isPending } = answers[place]!;
      const assets = valueAssets === null ? null : BigInt(valueAssets);
      return [key[0]!, { ...(isError || !data ? UNKNOWN_PROSPECT : data), asset, assets, isLoading: isPending }];
    }),
  );
}
