import type { PortalApi } from "../action.ts";
import { readLendersLoss } from "../lending/lendersLoss.ts";
import { returnsOf } from "../../model/buying.ts";
import { lostBpsOf } from "../../model/lendersLoss.ts";
import { blended, type Prospect } from "../../model/netValue.ts";
import { WAD } from "../../protocol/units.ts";
import type { Facility } from "../../schemas/api.ts";
import type { Vault, VaultHolding } from "../../schemas/exchange.ts";
import type { CalendarDate } from "../../schemas/facilities.ts";
import type { Market } from "../../schemas/markets.ts";
import type { EquityOutcomes } from "../../schemas/outcomes.ts";
import type { FacilityValue } from "../../schemas/values.ts";

// What a holding yields in a year if all rent is paid, and what it loses if the largest lessee defaults.

export const UNKNOWN_PROSPECT: Prospect = { yieldBps: null, lossBps: null };

/** The yield is that at a share's value before safety discounts, so that a discount does not pass for income. */
export async function readTranche(api: PortalApi, address: string, classIndex: number): Promise<Prospect> {
  const read = <Answer>(part: string) => api.request<Answer>("GET", `v1/facilities/${address}${part}`);
  const [facility, value, calendar, outcomes] = await Promise.all([
    read<Facility>(""),
    read<FacilityValue>("/value"),
    read<{ items: CalendarDate[] }>("/calendar"),
    read<EquityOutcomes>("/outcomes"),
  ]);
  const [of, { entryPriceWad, isUsable }] = [facility.classes[classIndex]!, value.classes[classIndex]!];
  const isRaising = facility.state === "Raising";
  const priceWad = isRaising ? WAD : isUsable ? BigInt(entryPriceWad ?? 0) : 0n;
  const returns = returnsOf({ facility, value, calendar: calendar.items }, of, outcomes, priceWad);
  const { Base: base, Default: stopped } = returns.results;
  const worstBps = returns.worst === undefined ? null : Math.round(returns.worst.lowest.rate * 10_000);
  const yieldBps = returns.isCallable ? worstBps : isRaising ? returns.waitedYieldBps : returns.yieldBps;
  // A schedule that the rent cannot meet gives no yield.
  const isShort = of.kind === "Senior" && (base?.lossBps ?? 0) > 0;
  return { yieldBps: priceWad === 0n || isShort ? null : yieldBps, lossBps: stopped?.lossBps ?? null };
}

/** The prospect of a vault's present holdings. Without a currency it is the dollar's vault. */
export async function readVault(api: PortalApi, currency: string | undefined): Promise<Prospect> {
  const query: Record<string, string> = currency === undefined ? {} : { currency };
  const [vault, holdings] = await Promise.all([
    api.request<Vault>("GET", `v1/vault?${new URLSearchParams(query).toString()}`),
    api.list<VaultHolding>("v1/vault/holdings", "after", query),
  ]);
  const parts = holdings
    .filter(({ shares }) => shares !== "0")
    .map(async ({ facility, classIndex, isUsable, exitAssets }) => ({
      ...(await readTranche(api, facility, classIndex)),
      assets: isUsable ? BigInt(exitAssets) : null,
    }));
  return blended(await Promise.all(parts), BigInt(vault.exitAssets));
}

export async function readDeposit(api: PortalApi, marketId: string): Promise<Prospect> {
  const market = await api.request<Market>("GET", `v1/markets/${marketId}`);
  const loss = await readLendersLoss(api, market);
  return {
    yieldBps: market.isInDeployment ? market.supplyRateBps : null,
    lossBps: loss && lostBpsOf(loss.lostAssets, BigInt(market.totalSupplyAssets)),
  };
}
