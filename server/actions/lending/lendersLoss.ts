import { resultsOf } from "../../model/buying.ts";
import { defaultPriceOf, lendersLossOf, lostBpsOf, type LendersLoss } from "../../model/lendersLoss.ts";
import { PRICE_SCALE, type MarketTotals } from "../../model/market.ts";
import { WAD } from "../../protocol/units.ts";
import type { Facility } from "../../schemas/api.ts";
import type { Market, Position } from "../../schemas/markets.ts";
import type { EquityOutcomes } from "../../schemas/outcomes.ts";
import { LOSS_WORDS } from "../../wording/lossWords.ts";
import type { ActionContext, Effect, PortalApi } from "../action.ts";
import { percent } from "../figures.ts";
import { leading } from "../ranks.ts";

// The losses that stand beside a lending rate.

const WORDS = {
  atLimit: { en: "The same, on a loan at the limit", ja: "同、上限いっぱいの貸付の場合" },
  atWorst: { en: "Loss after a fire, or with frozen cash", ja: "火災または資金凍結時の損失率" },
  all: { en: "up to 100%", ja: "最大100%" },
  unknown: { en: "not known", ja: "不明" },
};

/** The API's totals of a market as numbers. */
export function totalsOf(market: Market): MarketTotals {
  return {
    totalSupplyAssets: BigInt(market.totalSupplyAssets),
    totalSupplyShares: BigInt(market.totalSupplyShares),
    totalBorrowAssets: BigInt(market.totalBorrowAssets),
    totalBorrowShares: BigInt(market.totalBorrowShares),
  };
}

/** Null without a price or a scenario, and for a stranger's market, whose price says nothing. */
export async function readLendersLoss(
  api: PortalApi,
  market: Market,
  scenario: "Default" | "Downturn" = "Default",
): Promise<(LendersLoss & { readonly trancheBps: number }) | null> {
  const { id, facility: address, classIndex, priceScaled } = market;
  if (!market.isInDeployment || address === null || classIndex === null || priceScaled === null) return null;
  const [facility, outcomes, positions] = await Promise.all([
    api.request<Facility>("GET", `v1/facilities/${address}`),
    api.request<EquityOutcomes>("GET", `v1/facilities/${address}/outcomes`),
    api.list<Position>(`v1/markets/${id}/positions`, "after"),
  ]);
  const price = BigInt(priceScaled);
  const defaultPrice = defaultPriceOf(facility, classIndex, outcomes, price, scenario);
  if (defaultPrice === null) return null;
  const loans = positions.map(({ borrowShares, collateralShares }) => ({
    borrowShares: BigInt(borrowShares),
    collateralShares: BigInt(collateralShares),
  }));
  return {
    ...lendersLossOf(totalsOf(market), loans, { price, defaultPrice, lltvWad: BigInt(market.params.lltv) }),
    trancheBps: resultsOf(facility, facility.classes[classIndex]!, outcomes, (price * WAD) / PRICE_SCALE)[scenario]!
      .lossBps,
  };
}

/** A scenario's losses, with the depositors' as a part of these totals. Null if the portal does not give them. */
export async function marketLossOf(
  api: PortalApi | undefined,
  id: string,
  { totalSupplyAssets }: MarketTotals,
  scenario: "Default" | "Downturn",
) {
  const loss = await api
    ?.request<Market>("GET", `v1/markets/${id}`)
    .then((market) => readLendersLoss(api, market, scenario))
    .catch(() => null);
  return loss ? { ...loss, depositsBps: lostBpsOf(loss.lostAssets, totalSupplyAssets) } : null;
}

export type MarketLoss = NonNullable<Awaited<ReturnType<typeof marketLossOf>>>;

/** The losses of a deposit that leaves these totals. One that the portal does not give is shown as unknown. */
export async function lossEffects({ api }: ActionContext, id: string, after: MarketTotals): Promise<Effect[]> {
  const loss = await marketLossOf(api, id, after, "Default");
  const inDefault = loss ? percent(-BigInt(loss.depositsBps)) : WORDS.unknown;
  return [
    leading({ label: LOSS_WORDS.Default, after: inDefault, tone: "bad" }),
    ...(loss ? [leading({ label: WORDS.atLimit, after: percent(-BigInt(loss.atLimitBps), 1), tone: "bad" })] : []),
    leading({ label: WORDS.atWorst, after: WORDS.all, tone: "bad" }),
  ];
}
