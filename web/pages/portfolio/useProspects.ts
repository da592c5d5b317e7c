import { useQueries } from "@tanstack/react-query";
import {
  readDeposit,
  readTranche,
  UNKNOWN_PROSPECT,
  type HoldingProspect,
} from "../../../server/actions/shares/prospects.ts";
import type { Prospect, Weighted } from "../../../server/model/netValue.ts";
import type { Portfolio } from "../../../server/schemas/money.ts";
import { pageApi } from "../../action/portalApi.ts";
import { SCENARIO_KEY } from "../../api/pace.ts";
import { SCENARIO_ASKING } from "../../parts/loans/useRates.ts";
import { ownShares, vaultsIn } from "./figures.ts";

/** A holding is known by its tranche's token, its vault's asset or its market's id. */
export type Prospects = ReadonlyMap<
  string,
  Prospect & Weighted & { readonly asset: string; readonly isLoading: boolean }
>;

/** The yield and the loss of each of an account's tranches, vaults and deposits. */
export function useProspects(portfolio: Portfolio): Prospects {
  const holdings = [
    ...portfolio.positions
      .filter((position) => ownShares(position) > 0n)
      .map((position) => ({
        key: [position.token],
        asset: position.asset,
        shares: ownShares(position),
        valueAssets: position.valueAssets,
        read: () => readTranche(pageApi, position.facility, position.classIndex),
      })),
    // No scenario covers an older deployment's vault, so the totals that include one are not known either.
    ...vaultsIn(portfolio).map(({ asset, valueAssets }) => ({
      key: [asset],
      asset,
      shares: 0n,
      valueAssets,
      read: () => Promise.resolve(UNKNOWN_PROSPECT),
    })),
    ...portfolio.loans.map(({ marketId, asset, supplyAssets }) => ({
      key: [marketId],
      asset,
      shares: 0n,
      valueAssets: supplyAssets,
      read: () => readDeposit(pageApi, marketId),
    })),
  ].filter(({ shares, valueAssets }) => shares > 0n || valueAssets !== "0");
  const answers = useQueries({
    queries: holdings.map(({ key, read }) => ({
      queryKey: [SCENARIO_KEY, "prospect", ...key],
      queryFn: (): Promise<HoldingProspect> => read(),
      ...SCENARIO_ASKING,
    })),
  });
  return new Map(
    holdings.flatMap(({ key, asset, shares, valueAssets }, place) => {
      const { data, isError, isPending } = answers[place]!;
      const { yieldBps, lossBps, findLoss } = isError || !data ? UNKNOWN_PROSPECT : data;
      const assets = valueAssets === null ? null : BigInt(valueAssets);
      const loss = findLoss({ shares, assets });
      // Shares without a value count only while they are still owed something.
      if (assets === 0n && !loss?.stakeAssets) return [];
      return [[key[0]!, { yieldBps, lossBps, loss, asset, assets, isLoading: isPending }]];
    }),
  );
}
