import { DAY_SEC } from "../units.ts";

// How an invoice goes on without the oracles (docs/rules/leases.md).

const METER_WAIT_SEC = 3n * DAY_SEC;

/**
 * The time up to which the invoice of a period that ends at `endAt` reads meters. Its later hours count as skipped.
 * The oracles have filed the hours up to `filedUntilAt`, and none of these is halted.
 */
export function meteredUntilAt(isTakeOrPay: boolean, endAt: bigint, nowAt: bigint, filedUntilAt: bigint): bigint {
  return isTakeOrPay && nowAt >= endAt + METER_WAIT_SEC && filedUntilAt < endAt ? filedUntilAt : endAt;
}
