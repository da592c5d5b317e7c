import type { View } from "../../chain/events.ts";
import { cheapExitsOf, earlyExitOf } from "../../model/earlyExit.ts";
import type { LotDetail } from "../../schemas/api.ts";
import type { Lease, Receivable } from "../../schemas/leases.ts";
import type { FacilityListing } from "../../schemas/listing.ts";
import type { CoursePoint, EquityOutcomes } from "../../schemas/outcomes.ts";
import { LARGEST_LOT_COUNT, type FacilityPool } from "../../schemas/pool.ts";
import { receivablesAfter } from "../lease/invoices.ts";
import { leasesAfter } from "../lease/leases.ts";
import { ALL } from "../pages.ts";
import { bondsOf } from "../registry/bonds.ts";
import { lotsWith } from "../registry/lots.ts";
import { readSites } from "../registry/sites.ts";
import type { Tokens } from "../tokens.ts";
import type { InView } from "../views.ts";
import { booksOf } from "./books.ts";
import { createdAt } from "./deals.ts";
import { listingAt } from "./listing.ts";
import { calendarOf } from "./payments.ts";

const distinct = (values: readonly string[]) => [...new Set(values)];

/**
 * The totals of a facility's lots; undefined for an address that is no facility. An early exit has the debt of the base
 * scenario, which can be behind the schedule. That scenario needs the node, so without it the schedule's debt stands.
 */
export async function readPool(
  view: InView,
  tokens: Tokens,
  outcomesOf: (address: string) => Promise<EquityOutcomes | undefined>,
  address: string,
): Promise<FacilityPool | undefined> {
  const { totals, exitIn } = (await view((now) => poolAt(now, tokens, address))) ?? {};
  if (totals === undefined || exitIn?.() === undefined) return totals;
  const earlyExit = exitIn((await outcomesOf(address).catch(() => undefined))?.course);
  return { ...totals, ...(earlyExit && { earlyExit }) };
}

async function poolAt(view: View, tokens: Tokens, address: string) {
  const listing = await listingAt(view, tokens, address);
  if (listing === undefined) return undefined;
  const { lotIds, state } = await booksOf(view, address);
  const listed = state === "Raising" || state === "Funding" ? listing.lots.map(({ lot }) => lot.lotId) : [];
  const lots = await lotsWith(view, distinct([...lotIds, ...listed]));
  const leases = await leasesAfter(view, { limit: ALL }, { leaseIds: lots.flatMap(({ leaseId }) => leaseId ?? []) });
  const invoices = await receivablesAfter(view, { limit: ALL }, { payee: address, hasPrepaid: true });
  const sites = await readSites(
    view,
    lots.map(({ siteId }) => siteId),
  );
  const exitIn = state === "Closed" || state === "Refunding" ? undefined : await exitFinderOf(view, address, leases);
  const totals = {
    ...totalsOf(lots, leases, invoices),
    gridZones: distinct(lots.map(({ siteId }) => sites.get(siteId)!.gridZone)),
    shortBondCount: (await bondsOf(view, address)).filter(({ isMet }) => !isMet).length,
    listingWarningCount: listing.subordinateLeases.length + listing.lots.filter(isTroubled).length,
  };
  return { totals, exitIn };
}

/** A lease in another token can never pay the facility. The calendar is costly, so it is read only for a cheap exit. */
async function exitFinderOf(view: View, address: string, leases: readonly Lease[]) {
  const exits = cheapExitsOf(leases, view.head.time);
  if (exits.length === 0) return undefined;
  const { settings, debtTerms } = (await createdAt(view, address))!;
  const own = exits.filter(({ lease }) => lease.asset === settings.asset);
  const calendar = (await calendarOf(view, address))!;
  return (course?: readonly CoursePoint[]) =>
    earlyExitOf(own, calendar, Number(debtTerms?.cutOffDayCount ?? 0), course);
}

/** The totals cover all lots, although only the largest are given in full. */
export function totalsOf(lots: readonly LotDetail[], leases: readonly Lease[], invoices: readonly Receivable[]) {
  const running = leases.filter(({ state }) => state === "Running");
  const least = (values: number[]) => (values.length === 0 ? null : Math.min(...values));
  const bySize = lots.toSorted((a, b) => b.gpuCount - a.gpuCount || Number(a.lotId) - Number(b.lotId));
  return {
    lotCount: lots.length,
    gpuCount: lots.reduce((sum, { gpuCount }) => sum + gpuCount, 0),
    models: distinct(bySize.map(({ modelName }) => modelName)),
    countries: distinct(bySize.map(({ country }) => country)),
    operators: distinct(bySize.map(({ operator }) => operator)),
    firstCommissionedAt: least(lots.map(({ commissionedAt }) => Number(commissionedAt)))?.toString() ?? null,
    lowestEvidenceClass: least(lots.map(({ evidenceClass }) => evidenceClass)),
    lesseeCount: distinct(running.map(({ lessee }) => lessee)).length,
    optionCount: running.filter(({ exit }) => exit.purchaseAssets !== "0").length,
    usageLeaseCount: running.filter(({ pricing }) => pricing !== "TakeOrPay").length,
    largestLots: bySize.slice(0, LARGEST_LOT_COUNT).map((lot) => {
      const own = invoices.filter(({ lotId }) => lotId === lot.lotId);
      return {
        lot,
        lease: leases.find(({ leaseId }) => leaseId === lot.leaseId) ?? null,
        invoiceCount: own.length,
        paidCount: own.filter(({ state }) => state === "Paid").length,
        overdueCount: own.filter(({ state }) => state === "Overdue").length,
      };
    }),
  };
}

function isTroubled({ lot, lease }: FacilityListing["lots"][number]): boolean {
  return lot.isFrozen || lot.isRetired || (lease !== null && (lease.state !== "Running" || lease.endAt !== null));
}
