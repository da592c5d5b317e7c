import { isQuoted } from "../../../server/model/spending.ts";
import { tradeRefusalOf } from "../../../server/protocol/financing/offering.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { OrderRecord } from "../../../server/schemas/exchange.ts";
import type { FacilityClass } from "../../../server/schemas/facilities.ts";

// Which tranches the first page offers, and in which order. This needs no request for any single facility.

/** Each row sends requests of its own, so only this many are added at a time. */
export const ROW_COUNT = 5;

export interface Tranche {
  readonly facility: Facility;
  readonly of: FacilityClass;
  readonly isOffered: boolean;
}

export const trancheHref = ({ facility, of }: Tranche) => `/facilities/${facility.address}?tranche=${of.classIndex}`;

/** Whether holders have lost money, or something has happened that puts it in danger. */
export function isInTrouble(facility: Facility): boolean {
  const { state, arrears, breaches, classes, plantedLeaseIds } = facility;
  if (facility.unwoundAt !== null || classes.some(({ lossAssets }) => lossAssets !== "0")) return true;
  if (state === "Closed" || state === "Refunding") return false;
  return (
    ["CashTrap", "EarlyAmortisation", "Enforcement"].includes(state) ||
    breaches.length + plantedLeaseIds.length > 0 ||
    [arrears, facility.lowDscr, facility.unwindableAt, facility.standstill?.untilAt].some(Boolean)
  );
}

/** Contracts from before version 0.3.0 have known errors, so their facilities are listed but not advertised. */
function isAdvertised(facility: Facility): boolean {
  const isOver = facility.state === "Closed" || facility.state === "Refunding" || facility.paidOffAt !== null;
  return !isOver && !facility.isOlder && !isInTrouble(facility);
}

/** The facility whose GPUs and payout stand for all: the largest sound one, and one that has paid if there is any. */
export function featuredOf(facilities: readonly Facility[]): Facility | undefined {
  const sound = largestFirst(facilities).filter((one) => isAdvertised(one) && one.lotIds.length > 0);
  return sound.find(({ paymentCount }) => paymentCount > 0) ?? sound[0];
}

function largestFirst(facilities: readonly Facility[]): Facility[] {
  return facilities.toSorted((one, other) => Number(other.gpuCount) - Number(one.gpuCount));
}

/**
 * The table's rows, and the tranches that are fully subscribed. What can be bought comes first, then what lacks no
 * protection, then the more senior. The yield plays no part, because that would put the riskiest on top.
 */
export function offerListOf(facilities: readonly Facility[], asks: readonly OrderRecord[], nowAt: number) {
  const rows: Tranche[] = [];
  const full: Tranche[] = [];
  for (const facility of largestFirst(facilities).filter(isAdvertised))
    for (const of of facility.classes.filter((one) => tradeRefusalOf(facility, one) === undefined)) {
      const isFull = BigInt(of.totalShares) >= BigInt(of.targetAssets);
      if (facility.state === "Raising") {
        if (isFull) full.push({ facility, of, isOffered: false });
        else if (nowAt <= Number(facility.raiseUntilAt)) rows.push({ facility, of, isOffered: true });
      } else if (of.kind !== "Senior" || of.owedAssets !== "0") {
        const isOffered = asks.some(
          (ask) => ask.order.shareToken === of.token && ask.order.asset === facility.asset && isQuoted(ask, of),
        );
        (facility.state === "Funding" && isFull && !isOffered ? full : rows).push({ facility, of, isOffered });
      }
    }
  const keysOf = ({ facility: { cautions }, of, isOffered }: Tranche) =>
    [!isOffered, cautions.length > 0, of.kind !== "Senior", of.classIndex].map(Number);
  const differences = (one: Tranche, other: Tranche) => keysOf(one).map((key, i) => key - keysOf(other)[i]!);
  return { rows: rows.sort((one, other) => differences(one, other).find(Boolean) ?? 0), full };
}

/** The rows under the heading "On offer now": those of facilities that offer something. If none does, all of them. */
export function shownRowsOf(rows: readonly Tranche[]): readonly Tranche[] {
  const offering = new Set(rows.flatMap(({ facility, isOffered }) => (isOffered ? facility : [])));
  return offering.size === 0 ? rows : rows.filter(({ facility }) => offering.has(facility));
}

/** "H100" for "NVIDIA H100 80GB HBM3". Undefined unless all models have the same short name. */
export function shortModelOf(models: readonly string[]): string | undefined {
  const names = new Set(models.map((model) => /\b[A-Z]{1,2}\d{1,4}[A-Z]?\b/.exec(model)?.[0]));
  return names.size === 1 ? [...names][0] : undefined;
}
