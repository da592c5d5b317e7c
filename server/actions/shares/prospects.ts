import type { PortalApi } from "../action.ts";
import { readLendersLoss } from "../lending/lendersLoss.ts";
import { maturityOf, returnsOf } from "../../model/buying.ts";
import { lostBpsOf } from "../../model/lendersLoss.ts";
import { blended, type Prospect } from "../../model/netValue.ts";
import { sum } from "../../protocol/bigints.ts";
import { WAD } from "../../protocol/units.ts";
import type { Facility } from "../../schemas/api.ts";
import type { Vault, VaultHolding } from "../../schemas/exchange.ts";
import type { CalendarDate } from "../../schemas/facilities.ts";
import type { Market } from "../../schemas/markets.ts";
import type { EquityOutcomes } from "../../schemas/outcomes.ts";
import type { FacilityValue } from "../../schemas/values.ts";

// What a holding yields in a year if all rent is paid, and what it loses if the largest lessee defaults.

export const UNKNOWN_PROSPECT: Prospect = { yieldBps: null, lossBps: null };

/** A tranche's prospect, its loss if all lessees default and GPU prices halve, and its last scheduled payment date. */
export interface TrancheOutlook extends Prospect {
  readonly downturnBps: number | null;
  readonly maturityAt: string | null;
}

export async function readTranche(api: PortalApi, address: string, classIndex: number): Promise<Prospect> {
  const { yieldBps, lossBps } = await readTrancheOutlook(api, address, classIndex);
  return { yieldBps, lossBps };
}

/** The yield is that at a share's value before safety discounts, so that a discount does not pass for income. */
async function readTrancheOutlook(api: PortalApi, address: string, classIndex: number): Promise<TrancheOutlook> {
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
  const { Base: base, Default: stopped, Downturn: downturn } = returns.results;
  const worstBps = returns.worst === undefined ? null : Math.round(returns.worst.lowest.rate * 10_000);
  const yieldBps = returns.isCallable ? worstBps : isRaising ? returns.waitedYieldBps : returns.yieldBps;
  // A schedule that the rent cannot meet gives no yield.
  const isShort = of.kind === "Senior" && (base?.lossBps ?? 0) > 0;
  return {
    yieldBps: priceWad === 0n || isShort ? null : yieldBps,
    lossBps: stopped?.lossBps ?? null,
    downturnBps: downturn?.lossBps ?? null,
    maturityAt: maturityOf(calendar.items, classIndex) ?? null,
  };
}

/** A vault's prospect, and that of each tranche in it. */
export interface VaultProspects extends Prospect {
  readonly downturnBps: number | null;
  /** The yield without the vault's cash. */
  readonly investedYieldBps: number | null;
  readonly tranches: readonly (TrancheOutlook & { readonly classToken: string })[];
}

/** The prospect of a vault's present holdings. Without a currency it is the dollar's vault. */
export async function readVault(api: PortalApi, currency: string | undefined): Promise<Prospect> {
  const { yieldBps, lossBps } = await readVaultProspects(api, currency);
  return { yieldBps, lossBps };
}

export async function readVaultProspects(api: PortalApi, currency: string | undefined): Promise<VaultProspects> {
  const query: Record<string, string> = currency === undefined ? {} : { currency };
  const [vault, holdings] = await Promise.all([
    api.request<Vault>("GET", `v1/vault?${new URLSearchParams(query).toString()}`),
    api.list<VaultHolding>("v1/vault/holdings", "after", query),
  ]);
  const parts = holdings
    .filter(({ shares }) => shares !== "0")
    .map(async ({ facility, classIndex, classToken, isUsable, exitAssets }) => ({
      ...(await readTrancheOutlook(api, facility, classIndex)),
      classToken,
      assets: isUsable ? BigInt(exitAssets) : null,
    }));
  const [tranches, allAssets] = [await Promise.all(parts), BigInt(vault.exitAssets)];
  const inDownturn = tranches.map((one) => ({ ...one, lossBps: one.downturnBps }));
  return {
    ...blended(tranches, allAssets),
    downturnBps: blended(inDownturn, allAssets).lossBps,
    investedYieldBps: blended(tranches, sum(tranches.map(({ assets }) => assets ?? 0n))).yieldBps,
    tranches,
  };
}

export async function readDeposit(api: PortalApi, marketId: string): Promise<Prospect> {
  const market = await api.request<Market>("GET", `v1/markets/${marketId}`);
  const loss = await readLendersLoss(api, market);
  return {
    yieldBps: market.isInDeployment ? market.supplyRateBps : null,
    lossBps: loss && lostBpsOf(loss.lostAssets, BigInt(market.totalSupplyAssets)),
  };
}
