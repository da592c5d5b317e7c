import { max, min } from "../../protocol/bigints.ts";
import { addMonths } from "../../protocol/calendar.ts";
import { DAY_SEC } from "../../protocol/units.ts";
import { leaseEndAt, periodStartAt, rentAt, type Course } from "../lease.ts";
import { ceilDiv } from "../schedule.ts";

// The rent that a lot will bring, and the day that each part belongs to (docs/rules/deal.md §4).

/** A payment date waits so long for the rent of a month. */
export const WAIT_SEC = 15n * DAY_SEC;
/** A month of take-or-pay rent is invoiced within this time after its end, even without its meters. */
export const INVOICE_SEC = 4n * DAY_SEC;
/** With more time to pay than this, rent always belongs to the end of its month. */
export const AWAITED_DUE_SEC = 11n * DAY_SEC;
/** An assumed rent goes on for so many months after the lease. */
const RELET_MONTH_COUNT = 120;

export interface Rent {
  readonly belongsAt: bigint;
  readonly paidAt: bigint;
  readonly assets: bigint;
  /** The end of its period, if it is still to be invoiced. */
  readonly periodEndAt?: bigint;
}

/** A live lease. */
export interface Letting extends Course {
  /** It is take-or-pay. */
  readonly isFixed: boolean;
  readonly settledCount: number;
  readonly escrowAssets: bigint;
  readonly dueSec: bigint;
}

/** The invoices to come: the escrow pays at once, and the lessee when due. A rent by the hour is `assumedAssets`. */
export function leaseRents(lease: Letting, nowAt: bigint, assumedAssets = 0n): Rent[] {
  const rents: Rent[] = [];
  let { escrowAssets } = lease;
  for (let index = lease.settledCount; index < lease.periodCount; index++) {
    const [fromAt, untilAt] = [periodStartAt(lease, index), periodStartAt(lease, index + 1)];
    const endAt = min(untilAt, leaseEndAt(lease));
    const assets = ((lease.isFixed ? rentAt(lease, index) : assumedAssets) * (endAt - fromAt)) / (untilAt - fromAt);
    const prepaidAssets = min(assets, escrowAssets);
    escrowAssets -= prepaidAssets;
    const invoicedAt = max(endAt, nowAt);
    const paid = (paidAt: bigint) => {
      const isInTime = paidAt < endAt + WAIT_SEC || lease.dueSec > AWAITED_DUE_SEC;
      return { paidAt, belongsAt: isInTime ? min(ceilDiv(endAt, DAY_SEC) * DAY_SEC, paidAt) : paidAt };
    };
    rents.push(
      { ...paid(invoicedAt), assets: prepaidAssets, periodEndAt: endAt },
      { ...paid(invoicedAt + lease.dueSec), assets: assets - prepaidAssets, periodEndAt: endAt },
    );
  }
  return rents.filter(({ assets }) => assets > 0n);
}

/** The rent of a lot that is let month by month from a time on. */
export function reletRents(fromAt: bigint, assets: bigint): Rent[] {
  return Array.from({ length: RELET_MONTH_COUNT }, (_, index) => {
    const paidAt = addMonths(fromAt, index + 1);
    return { belongsAt: paidAt, paidAt, assets };
  });
}
