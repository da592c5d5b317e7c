import type { PortalApi } from "../action.ts";
import { readOutlook } from "../lending/lendersLoss.ts";
import { findLoss, findLossOn, maturityOf, returnsOf, type Loss } from "../../model/buying.ts";
import type { Prospect } from "../../model/netValue.ts";
import { WAD } from "../../protocol/units.ts";
import type { Facility } from "../../schemas/api.ts";
import type { CalendarDate } from "../../schemas/facilities.ts";
import type { Market } from "../../schemas/markets.ts";
import type { EquityOutcomes } from "../../schemas/outcomes.ts";
import type { FacilityValue } from "../../schemas/values.ts";

// What a holding yields in a year if all rent is paid, and what it loses if the largest lessee defaults.

/** Some shares, and their value if it is known. */
export interface Held {
  readonly shares: bigint;
  readonly assets: bigint | null;
}

export interface HoldingProspect extends Prospect {
  /** A holder's loss in money; null if it is not known. */
  readonly findLoss: (held: Held) => Loss | null;
}

export const UNKNOWN_PROSPECT: HoldingProspect = { yieldBps: null, lossBps: null, findLoss: () => null };

/** A tranche's prospect, and its last scheduled payment date. */
export interface TrancheOutlook extends HoldingProspect {
  readonly maturityAt: string | null;
}

/** The yield and the equity's loss are those at the exit price, at which a portfolio values the shares. */
export async function readTranche(api: PortalApi, address: string, classIndex: number): Promise<TrancheOutlook> {
  const read = <Answer>(part: string) => api.request<Answer>("GET", `v1/facilities/${address}${part}`);
  const [facility, value, calendar, outcomes] = await Promise.all([
    read<Facility>(""),
    read<FacilityValue>("/value"),
    read<{ items: CalendarDate[] }>("/calendar"),
    read<EquityOutcomes>("/outcomes"),
  ]);
  const [of, { exitPriceWad, isUsable }] = [facility.classes[classIndex]!, value.classes[classIndex]!];
  const isRaising = facility.state === "Raising";
  const priceWad = isRaising ? WAD : isUsable ? BigInt(exitPriceWad ?? 0) : 0n;
  const returns = returnsOf({ facility, value, calendar: calendar.items }, of, outcomes, priceWad);
  const { Base: base, Default: stopped } = returns.results;
  const worstBps = returns.worst === undefined ? null : Math.round(returns.worst.lowest.rate * 10_000);
  const yieldBps = returns.isCallable ? worstBps : isRaising ? returns.waitedYieldBps : returns.yieldBps;
  // A schedule that the rent cannot meet gives no yield.
  const isShort = of.kind === "Senior" && (base?.lossBps ?? 0) > 0;
  const findLossOf = ({ shares, assets }: Held) =>
    stopped === undefined || (assets === null && of.kind !== "Senior")
      ? null
      : findLoss(facility, of, stopped, { shares, paidAssets: assets ?? 0n });
  return {
    yieldBps: priceWad === 0n || isShort ? null : yieldBps,
    lossBps: stopped?.lossBps ?? null,
    findLoss: findLossOf,
    maturityAt: maturityOf(calendar.items, classIndex) ?? null,
  };
}

export async function readDeposit(api: PortalApi, marketId: string): Promise<HoldingProspect> {
  const market = await api.request<Market>("GET", `v1/markets/${marketId}`);
  const { outlook } = await readOutlook(market.isInDeployment ? api : undefined, marketId);
  const lossBps = outlook && outlook.losses.Default.lostBps;
  return {
    yieldBps: market.isInDeployment ? market.supplyRateBps : null,
    lossBps,
    findLoss: ({ assets }) => (lossBps === null || assets === null ? null : findLossOn(assets, lossBps)),
  };
}
