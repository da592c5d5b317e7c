import { max, min, minus, sum } from "../protocol/bigints.ts";
import { BPS, DAY_SEC, WAD } from "../protocol/units.ts";
import type { Facility, LotDetail } from "../schemas/api.ts";
import type { FacilityClass } from "../schemas/facilities.ts";
import type { Lease } from "../schemas/leases.ts";
import type { FacilityListing } from "../schemas/listing.ts";
import type { EquityOutcomes } from "../schemas/outcomes.ts";
import type { FacilityValue, LotValue } from "../schemas/values.ts";
import { centOf } from "../wording/shownAmounts.ts";
import { allSharesOf, findDebt, findLoss, type TrancheResult } from "./buying.ts";
import { boundLease, committedRent } from "./committedRent.ts";
import { begunCount, rentAt } from "./lease.ts";

// What stands behind a facility's shares, for how long its rent is committed, and what a holder loses if it stops.
// All figures come from answers of the API, and null means that one is not known.

/** A month's rent is paid out within this time after the month's end. */
const PAYOUT_SEC = 62n * DAY_SEC;
/** Without a holding, losses are shown on so many whole tokens. */
const EXAMPLE_COUNT = 1000n;

export interface Pledges {
  readonly facility: Facility;
  readonly value: FacilityValue;
  readonly lots: readonly LotDetail[];
  readonly lotValues: readonly LotValue[];
  /** The leases that pay the facility, also those of lots that have left it. */
  readonly leases: readonly Lease[];
  readonly listing: FacilityListing;
  readonly outcomes: EquityOutcomes | undefined;
}

export type Backing = ReturnType<typeof backingOf>;
export type BackingLot = Backing["lots"][number];
export type LeaseAhead = ReturnType<typeof leasesAhead>[number];
export type CoverPoint = ReturnType<typeof compareDebtWithSale>[number];

/** The sum of amounts, unless one of them is not known. */
export function knownSum(amounts: readonly (bigint | null)[]): bigint | null {
  return amounts.includes(null) ? null : sum(amounts.map((assets) => assets ?? 0n));
}

/** The pledged lots and, until the draws end, the listed ones, with the amounts that add up to the collateral value. */
export function backingOf({ facility, value, listing, outcomes, ...read }: Pledges) {
  const isDrawing = facility.state === "Raising" || facility.state === "Funding";
  const listedLeases = listing.lots.flatMap(({ lease }) => lease ?? []);
  const leases = new Map(
    [...listedLeases, ...listing.subordinateLeases, ...read.leases].map((one) => [one.leaseId, one]),
  );
  const pledged = read.lots.filter(({ lotId }) => facility.lotIds.includes(lotId));
  const planned = listing.lots.map(({ lot }) => lot).filter(({ lotId }) => !facility.lotIds.includes(lotId));
  const lots = [...pledged, ...(isDrawing ? planned : [])].map((lot) => {
    const worth = read.lotValues.find(({ lotId }) => lotId === lot.lotId);
    const sold = outcomes?.forcedSale?.lots.find(({ lotId }) => lotId === lot.lotId);
    const own = [...leases.values()].filter(({ lotId }) => lotId === lot.lotId);
    const book = (sold ?? worth)?.bookAssets;
    // The valuation gives 0 for hardware whose price it does not know.
    const isPriced = book !== undefined && (book !== "0" || worth?.isKnown === true);
    return {
      lot,
      worth,
      isPledged: pledged.includes(lot),
      leases: own,
      lease: own.find(({ leaseId }) => leaseId === lot.leaseId) ?? own.at(-1),
      isSubordinate: listing.subordinateLeases.some(({ lotId }) => lotId === lot.lotId),
      bookAssets: isPriced ? BigInt(book) : null,
      saleAssets: isPriced && sold ? BigInt(sold.saleAssets) : null,
      exitAssets: worth ? BigInt(worth.exitAssets) : pledged.includes(lot) ? null : 0n,
      rentAssets: worth ? min(BigInt(worth.contractedAssets), BigInt(worth.exitAssets)) : 0n,
    };
  });
  const reserveAssets = BigInt(value.parts.reserveAssets);
  const escrowAssets = BigInt(value.parts.escrowAssets);
  // Older contracts value only all lots together.
  const lotAssets = knownSum(lots.map(({ exitAssets }) => exitAssets)) ?? BigInt(value.parts.lotExitAssets);
  const rentAssets = facility.isOlder
    ? min(BigInt(value.parts.contractedAssets), lotAssets)
    : sum(lots.map((one) => one.rentAssets));
  const totalAssets = value.computedAt !== null || pledged.length === 0 ? BigInt(value.exitAssets) : null;
  const saleReserveAssets = BigInt(outcomes?.course?.[0]?.reserveAssets ?? reserveAssets);
  return {
    lots,
    formerLeases: read.leases.filter(({ lotId }) => !lots.some(({ lot }) => lot.lotId === lotId)),
    /** Some lots are only listed, so that the collateral value does not count them yet. */
    isPlanned: lots.some(({ isPledged }) => !isPledged),
    rentAssets,
    hardwareAssets: lotAssets - rentAssets,
    reserveAssets,
    escrowAssets,
    /** Other cash and unpaid invoices, less fixed fees, and what the lots have gained or lost since the appraisal. */
    otherAssets: totalAssets === null ? null : totalAssets - lotAssets - reserveAssets - escrowAssets,
    totalAssets,
    bookAssets: knownSum(lots.map(({ bookAssets }) => bookAssets)),
    /** The reserve that stands beside a sale. Until the draws end, it is the one that they will leave. */
    saleReserveAssets,
    saleAssets: knownSum([saleReserveAssets, ...lots.map(({ saleAssets }) => saleAssets)]),
  };
}

/** The running leases, the one with the most rent first. `usedAssets` is a lot's last rent, for a lease by use. */
export function leasesAhead(
  { facility, value }: Pick<Pledges, "facility" | "value">,
  lots: readonly BackingLot[],
  usedAssets: (lotId: string) => bigint | null,
) {
  const nowAt = BigInt(value.asOfAt);
  return lots
    .flatMap(({ lease }) => (lease?.state === "Running" && lease.asset === facility.asset ? lease : []))
    .map((lease) => {
      const bound = boundLease(lease);
      const rent = committedRent(bound, nowAt);
      const monthlyAssets = bound.isFixed ? rentAt(bound, lease.settledCount) : usedAssets(lease.lotId);
      const way = wayOut(rent);
      const boundCount = begunCount(bound, way.at);
      return {
        lease,
        monthlyAssets,
        endAt: rent.endAt,
        way,
        committedUntilAt: rent.untilAt,
        hopedAssets: rent.hopedAssets,
        boundCount: boundCount - lease.settledCount,
        laterCount: lease.endCount - boundCount,
        boundAssets: rent.committedAssets + (rent.hopedAssets ?? 0n) - way.cutAssets,
      };
    })
    .filter(({ endAt }) => endAt > nowAt)
    .sort((one, other) => Number((other.monthlyAssets ?? 0n) - (one.monthlyAssets ?? 0n)));
}

/** The first way to stop paying rent, with its price and the rent that it cuts off. A cheap way goes before a dear one. */
function wayOut({ exit, purchase, endAt, ...rent }: ReturnType<typeof committedRent>) {
  const leaving = exit && { at: exit.at, assets: exit.feeAssets, cutAssets: exit.cutAssets };
  if (leaving?.assets === 0n) return { ...leaving, kind: "free" } as const;
  if (leaving && exit.isCheap) return { ...leaving, kind: "fee" } as const;
  const cutAssets = rent.committedAssets + (rent.hopedAssets ?? 0n) - rent.rentAssets;
  if (purchase && purchase.assets < cutAssets) return { ...purchase, cutAssets, kind: "purchase" } as const;
  return leaving
    ? ({ ...leaving, kind: "whole" } as const)
    : ({ at: endAt, assets: 0n, cutAssets: 0n, kind: "none" } as const);
}

/** For how long the lease with the most rent is committed, and the part of all rent that is committed as long. */
export function findCommittedTerm(leases: readonly LeaseAhead[], cover: readonly CoverPoint[]) {
  const monthly = (of: readonly LeaseAhead[]) => knownSum(of.map(({ monthlyAssets }) => monthlyAssets));
  const [largest] = leases;
  const untilAt = largest?.committedUntilAt ?? null;
  const fixed = leases.filter(({ committedUntilAt }) => committedUntilAt !== null);
  const asLong = fixed.filter(({ committedUntilAt }) => committedUntilAt! + PAYOUT_SEC / 2n > (untilAt ?? 0n));
  const allAssets = monthly(leases);
  const last = cover.at(-1);
  const outlasts = last !== undefined && cover[0]!.debtAssets > 0n && last.at > (untilAt ?? 0n) + PAYOUT_SEC;
  return {
    largest,
    untilAt,
    partBps: allAssets ? Number((monthly(asLong)! * BPS) / allAssets) : null,
    fixedAssets: monthly(fixed)!,
    /** Undefined without a lease by use. */
    usedAssets: fixed.length === leases.length ? undefined : monthly(leases.filter((one) => !fixed.includes(one))),
    /** The debt outlasts the commitment. A purchase does not count, because its price must repay the lot's debt. */
    isShort: untilAt === null || (outlasts && largest!.way.kind !== "purchase"),
  };
}

/** The sum of an amount over a tranche and those that are paid before it. For the equity these are all senior tranches. */
export function sumThrough(
  { classIndex }: Pick<FacilityClass, "classIndex">,
  amounts: readonly (string | bigint)[],
): bigint {
  return sum(amounts.slice(0, classIndex + 1).map(BigInt));
}

/** The debt down to a tranche beside what a forced sale would bring, from today until that debt is repaid. */
export function compareDebtWithSale(outcomes: EquityOutcomes | undefined, of: FacilityClass) {
  const points = (outcomes?.course ?? []).map((point) => {
    const debtAssets = sumThrough(of, point.classOwedAssets);
    const saleAssets = BigInt(point.saleAssets) + BigInt(point.reserveAssets);
    const gapAssets = minus(debtAssets, saleAssets);
    return { at: BigInt(point.at), bookAssets: BigInt(point.bookAssets), debtAssets, saleAssets, gapAssets };
  });
  const repaid = points.findIndex(({ debtAssets }) => debtAssets === 0n);
  return repaid > 0 ? points.slice(0, repaid + 1) : points;
}

/**
 * What some shares have at stake: a senior tranche's debt, or the equity's price. Without shares it is an example of
 * 1,000 tokens. Undefined if the tranche has no debt or no price. A small stake is shown with its cents, and a shown
 * loss is rounded to the nearest digit, as its percentage is.
 */
export function stakeOf(facility: Facility, of: FacilityClass, heldShares: bigint, dirtyWad = 0n) {
  const allShares = allSharesOf(facility, of);
  const allAssets = of.kind === "Senior" ? findDebt(facility, of) : (allShares * dirtyWad) / WAD;
  if (allAssets === 0n) return undefined;
  const exampleAssets = EXAMPLE_COUNT * 10n ** BigInt(facility.assetDecimalCount);
  const assets = heldShares > 0n ? (allAssets * heldShares) / allShares : exampleAssets;
  const shares = heldShares > 0n ? heldShares : max(1n, (exampleAssets * allShares) / allAssets);
  const lostIn = (result: TrancheResult, mostAssets = assets) =>
    min(mostAssets, findLoss(facility, of, result, { shares, paidAssets: assets }).lostAssets);
  const digitCount = assets < exampleAssets / 10n ? 2 : 0;
  const cent = centOf(facility.assetDecimalCount, digitCount);
  return {
    assets,
    digitCount,
    lostIn,
    /** `mostAssets` is the stake when the rent stops, if that is not today. */
    shownLossIn: (result: TrancheResult, mostAssets = assets) =>
      min(mostAssets, ((lostIn(result, mostAssets) + cent / 2n) / cent) * cent),
    /** The shares' part of a debt of their tranche. */
    partOf: (debtAssets: bigint) => (debtAssets * shares) / allShares,
  };
}
