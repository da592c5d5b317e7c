import type { RentRules } from "../model/income/rent.ts";
import { terminationFee } from "../model/lease.ts";
import { HOUR_SEC } from "../protocol/units.ts";

/**
 * The invoices of older leases. They count skipped hours as downtime, and excuse all curtailed time. A default costs the termination fee alone, so it
 * releases the lessee from its firm months and its notice.
 */
export const OLDER_RENT_RULES: RentRules = {
  skippedSec: () => 0n,
  mostCurtailedSec: () => undefined,
  damagesAssets: (lease, nowAt) => terminationFee(lease, (nowAt / HOUR_SEC + 1n) * HOUR_SEC),
};
