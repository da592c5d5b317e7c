import { WAD } from "../protocol/units.ts";

// The price that a liquidator pays for collateral (docs/rules/capital.md), with the roundings of the contract.

const MAX_BONUS_WAD = (15n * WAD) / 100n;
const SLOPE_WAD = (3n * WAD) / 10n;
const RISE_SEC = 6n * 3600n;
const FLAG_LIFE_SEC = 24n * 3600n;
const FALL_SEC = 18n * 3600n;

/** A market's full bonus: min(15 %, 1 / (1 − 0.3 · (1 − LLTV)) − 1). */
export function fullBonusWad(lltvWad: bigint): bigint {
  const bonusWad = (WAD * WAD) / (WAD - (SLOPE_WAD * (WAD - lltvWad)) / WAD) - WAD;
  return bonusWad < MAX_BONUS_WAD ? bonusWad : MAX_BONUS_WAD;
}

/**
 * The bonus at a given time: a fifth of the full bonus when the flag is set, and all of it six hours later. Without a
 * flag (`flaggedAt` is 0) it is a fifth.
 */
export function bonusWad(lltvWad: bigint, flaggedAt: bigint, nowAt: bigint): bigint {
  const sinceSec = isFlagged(flaggedAt, nowAt) ? nowAt - flaggedAt : 0n;
  const risenSec = RISE_SEC + 4n * (sinceSec < RISE_SEC ? sinceSec : RISE_SEC);
  return (fullBonusWad(lltvWad) * risenSec) / (5n * RISE_SEC);
}

/**
 * The price that a liquidator pays for a share: the exit price less the bonus. At first it is at least the amount that
 * is lent at the entry price; this minimum falls to zero within 18 hours.
 */
export function askedPrice(
  { exitPrice, entryPrice, lltvWad }: { exitPrice: bigint; entryPrice: bigint; lltvWad: bigint },
  flaggedAt: bigint,
  nowAt: bigint,
): bigint {
  const incentiveWad = WAD + bonusWad(lltvWad, flaggedAt, nowAt);
  const price = (exitPrice * WAD + incentiveWad - 1n) / incentiveWad;
  const sinceSec = isFlagged(flaggedAt, nowAt) ? nowAt - flaggedAt : 0n;
  const leftSec = sinceSec < FALL_SEC ? FALL_SEC - sinceSec : 0n;
  const leastPrice = (((entryPrice * leftSec) / FALL_SEC) * lltvWad) / WAD;
  return price > leastPrice ? price : leastPrice;
}

/** Whether a flag is valid. It expires a day after it was set. */
export function isFlagged(flaggedAt: bigint, nowAt: bigint): boolean {
  return flaggedAt > 0n && nowAt < flaggedAt + FLAG_LIFE_SEC;
}
