import { max, min, minus, sum } from "../protocol/bigints.ts";
import { BPS, RAY } from "../protocol/units.ts";
import {
  accruedAssets,
  areSeniorsWhole,
  cashAssets,
  dayOf,
  isPurchase,
  sumReceipts,
  paymentAt,
  residualOf,
  seniorOwedAssets,
  type Facility,
  type Receipt,
} from "./facility.ts";
import { ceilDiv } from "./schedule.ts";

// The prices at which a lot enters a facility and leaves it (docs/rules/deal.md §3, §6).

/** A lot counts at its cost while it keeps this part of the book value that the subscribers accepted. */
const KEPT_BPS = 9_000n;

/** Facts outside a facility's books. */
export interface Surroundings {
  /** Money that the leases hold for the facility, and that it can collect. */
  readonly waiting?: readonly Receipt[];
  /** The escrows of leases with a period that is not settled, although no date waits for it any more. */
  readonly stalledAssets?: bigint;
  /** Prices of lots that the leases hold until the hand-over. */
  readonly heldAssets?: bigint;
  /** The exchange rate of the facility's token. With it, costs and book values are in dollars. */
  readonly rateRay?: bigint;
  /** The book value of each lot; without one it is the cost. */
  readonly bookValues?: ReadonlyMap<string, bigint>;
  /** By lot: the price of the purchase option of its listed lease, while that is its lease. */
  readonly listedOptions?: ReadonlyMap<string, bigint>;
  /** By lot: the base rent of its listed lease that is not invoiced yet. */
  readonly listedRents?: ReadonlyMap<string, bigint>;
  /** By lot: the part of that which no notice can end. */
  readonly firmRents?: ReadonlyMap<string, bigint>;
  /** By lot: its live lease. One that is not listed is `behind` if its oldest period without an invoice ended 15 days ago. */
  readonly leases?: ReadonlyMap<string, "listed" | "unlisted" | "behind">;
  /** The sold lots whose leases have not made their last invoices. */
  readonly uninvoicedLotIds?: ReadonlySet<string>;
  /** The token refuses transfers from the leases, or all transfers of the facility too. */
  readonly frozen?: "leases" | "facility" | undefined;
}

/** All cash: the facility's own, and what waits for it in the leases. */
export function allCashAssets(facility: Facility, { waiting = [], heldAssets = 0n }: Surroundings): bigint {
  return cashAssets(facility) + sumReceipts(waiting) + heldAssets;
}

/**
 * Whether all cash covers all that the classes can claim. No lot is put up for sale then. No cash is enough in a
 * purchase, whose classes own the lots.
 */
export function areAllCovered(facility: Facility, nowAt: bigint, around: Surroundings = {}): boolean {
  if (isPurchase(facility)) return false;
  return allCashAssets(facility, around) >= seniorOwedAssets(facility, nowAt) + residualOf(facility).outstandingAssets;
}

/** Makes all auctions count as never started. */
export function voidAuctions({ lots }: Facility): void {
  for (const lot of lots.values()) [lot.startedAt, lot.startAssets] = [0n, 0n];
}

/** A sum of dollars in the facility's token (docs/rules/rates.md). */
export function converted(dollarAssets: bigint, { rateRay }: Surroundings): bigint {
  return rateRay === undefined ? dollarAssets : (dollarAssets * rateRay) / RAY;
}

export function bookValueOf({ lots }: Facility, lotId: string, around: Surroundings): bigint {
  return converted(around.bookValues?.get(lotId) ?? lots.get(lotId)!.costAssets, around);
}

/** A lot that the sponsor wants to draw on. */
export interface OfferedLot {
  readonly lotId: string;
  readonly costAssets: bigint;
  /** The book value of its working GPUs. */
  readonly bookAssets: bigint;
  /** Its book value at the listing, as a part of its cost. */
  readonly listedBookBps?: bigint | undefined;
  /** The lease that is listed with it is over, in default, bought, ends early or has unpaid invoices. */
  readonly isLeaseBroken?: boolean;
  /** The facility's borrower is not its operator. */
  readonly hasOtherOperator?: boolean;
}

/** The most that the sponsor can draw on a lot now. */
export function drawLimit(facility: Facility, lot: OfferedLot, around: Surroundings = {}): bigint {
  const { lotId, listedBookBps = BPS, isLeaseBroken } = lot;
  const [costAssets, bookAssets] = [converted(lot.costAssets, around), converted(lot.bookAssets, around)];
  const { listedLotIds = [], advanceBps = BPS, initialReserveAssets } = facility.terms;
  const isListing = listedLotIds.length > 0;
  if (isListing && (!listedLotIds.includes(lotId) || isLeaseBroken === true)) return 0n;
  if (isListing && !isPurchase(facility) && lot.hasOtherOperator === true) return 0n;
  const advance = (costAssets * advanceBps) / BPS;
  const isAged = bookAssets * BPS * BPS < costAssets * listedBookBps * KEPT_BPS;
  const open = minus(isAged ? min(advance, bookAssets) : advance, facility.drawnAssets.get(lotId) ?? 0n);
  return min(open, minus(facility.escrowAssets, initialReserveAssets));
}

/**
 * What fees and senior classes will be owed on the first date that can use money paid today, less the reserve and the
 * prices and found money that are not paid out yet.
 */
export function netDebt(facility: Facility, nowAt: bigint, around: Surroundings = {}): bigint {
  return max(balanceOf(facility, nowAt, around), 0n);
}

/** The net debt, which is negative here if the reserve and the prices are more than the debt. */
function balanceOf(facility: Facility, nowAt: bigint, around: Surroundings): bigint {
  if (facility.state === "Closed") return 0n;
  const setOff = areSeniorsWhole(facility) ? allCashAssets(facility, around) : cashCollateral(facility, around);
  return debtOf(facility, nowAt) - setOff;
}

function cashCollateral({ reserveAssets, receipts }: Facility, around: Surroundings): bigint {
  const { waiting = [], heldAssets = 0n } = around;
  const foundAssets = sumReceipts(receipts, "found");
  return reserveAssets + foundAssets + sumReceipts(receipts, "price") + sumReceipts(waiting, "price") + heldAssets;
}

function debtOf(facility: Facility, nowAt: bigint): bigint {
  let index = facility.nextIndex;
  while (dayOf(paymentAt(facility, index)) < dayOf(nowAt)) index++;
  const seniors = facility.classes.slice(0, -1).map((book, classIndex) => {
    const interest = book.interestDueAssets + accruedAssets(facility, classIndex, paymentAt(facility, index));
    return book.outstandingAssets + interest;
  });
  const dateCount = BigInt(index - facility.nextIndex + 1);
  const fees = facility.fees.map((fee, place) => fee.dueAssets + dateCount * facility.terms.fees[place]!.fixedAssets);
  return sum(seniors) + sum(fees);
}

/** The most that the classes can claim of a lot's value. */
function claimAssets(facility: Facility, nowAt: bigint, around: Surroundings = {}): bigint {
  return max(balanceOf(facility, nowAt, around) + residualOf(facility).outstandingAssets, 0n);
}

/** The release price of a pledged lot: its part of the net debt, or its book value as far as the classes are owed it. */
export function releasePrice(facility: Facility, nowAt: bigint, lotId: string, around: Surroundings = {}): bigint {
  const debt = netDebt(facility, nowAt, around);
  const drawnOn = (one: string) => facility.drawnAssets.get(one) ?? 0n;
  const drawn = sum([...facility.lots].map(([one, { isBought }]) => (one === lotId || !isBought ? drawnOn(one) : 0n)));
  return max(
    drawn === 0n ? debt : ceilDiv(debt * drawnOn(lotId), drawn),
    min(bookValueOf(facility, lotId, around), claimAssets(facility, nowAt, around)),
  );
}

/** The least price of a lot in a sale that is not forced, and the price of a lost lot. */
export function offerPrice(facility: Facility, nowAt: bigint, lotId: string, around: Surroundings = {}): bigint {
  return [1n, releasePrice(facility, nowAt, lotId, around), bookValueOf(facility, lotId, around)].reduce(max);
}

/** The least that the lessee of a lot must pay for it. A listed option holds at its own price, and no other holds. */
export function leastPurchase(facility: Facility, lotId: string, around: Surroundings = {}): bigint {
  if (!facility.lots.has(lotId)) return 0n;
  return around.listedOptions?.get(lotId) ?? 2n ** 256n - 1n;
}

/** Whether the token keeps money of the facility in the leases. */
export function hasFrozenMoney({ frozen, waiting = [] }: Surroundings): boolean {
  return frozen !== undefined && sumReceipts(waiting) > 0n;
}
