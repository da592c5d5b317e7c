import { Refusal, demand } from "../protocol/refusal.ts";
import { keyOf, scopeOf, scopeText, type ViewingKeys } from "../protocol/sealed/keys.ts";
import { withKey } from "../protocol/sealed/seal.ts";
import { TOTAL_NAMES, type SealedTotals } from "../protocol/sealed/sums.ts";
import { totalsOf } from "../protocol/sealed/totals.ts";
import type { Lot } from "../protocol/telemetry/lot.ts";
import type { Reading } from "../protocol/telemetry/reading.ts";

// What a holder of viewing keys does with published readings.

/** A reading with its key, if it is sealed and the keys cover it. Refuses a covered reading that does not open. */
export function viewed(reading: Reading, keys: ViewingKeys | undefined): Reading {
  const key = keys && reading.seal && keyOf(keys, scopeOf(reading));
  return key === undefined ? reading : withKey(reading, key);
}

/** `viewed` for a reading from before the hours that are checked. It stays sealed if it does not open. */
export function viewedBefore(reading: Reading, keys: ViewingKeys | undefined): Reading {
  try {
    return viewed(reading, keys);
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    return reading;
  }
}

/** The scopes of all keys that would cover a sealed reading. */
export function scopesOver(reading: Reading): string[] {
  const scope = scopeOf(reading);
  const { lotId, nodeId } = reading;
  return [{ lotId }, { lotId, nodeId }, { lotId, nodeId, month: scope.month! }, scope].map(scopeText);
}

/** Refuses totals that are not exactly those of a lot's sealed readings, which must all have their keys. */
export function checkExactTotals(lot: Lot, sealed: readonly Reading[], totals: SealedTotals): void {
  const own = totalsOf(lot, sealed);
  for (const name of TOTAL_NAMES) {
    const [expected, found] = [own[name], totals[name]];
    demand(expected === found, "Seal_OtherTotal", { lotId: lot.lotId, name, expected, found });
  }
}
