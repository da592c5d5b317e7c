import { DAY_SEC, EPOCH_SEC } from "../protocol/units.ts";

/**
 * Held money is overdue after this time. At the latest the keeper waits for the first whole day after a loan, and a day
 * more until its meters are Final. The hours are for the filing of the report.
 */
export const OVERDUE_SEC = 3n * DAY_SEC + 6n * EPOCH_SEC;
