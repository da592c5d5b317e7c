import type { Contracts } from "../protocol/contracts.ts";
import { DAY_SEC } from "../protocol/units.ts";
import type { KeeperAction } from "./action.ts";
import { PENALTIES } from "./outage.ts";

// What the keeper holds back while it searches the history. Until that ends, it brings a facility no money from sold
// hours and slashed bonds, so nobody may suffer for good from the lack of that money.

/** The market lets a payment date wait for eleven days, and no longer says what is unsettled for an older date. */
const AWAITED_SEC = 10n * DAY_SEC;

/** Whether a call cannot be taken back, and more money might have prevented it. */
export function isIrreversible({ verb }: KeeperAction): boolean {
  return verb === "close" || PENALTIES.includes(verb);
}

/**
 * Whether one of these lots has sold days that a payment date no longer waits for. A keeper with its events would settle
 * them first. An older facility waits for none.
 */
export async function hasOverdueSales(
  { compute }: Contracts,
  lotIds: readonly bigint[],
  nowAt: bigint,
  waitsForRent: boolean,
): Promise<boolean> {
  if (compute === undefined) return false;
  const dayAt = waitsForRent ? nowAt - AWAITED_SEC : nowAt;
  return (await Promise.all(lotIds.map((lotId) => compute.awaitedUntilAt(lotId, dayAt)))).some((at) => at !== 0n);
}
