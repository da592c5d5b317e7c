import { max } from "../protocol/bigints.ts";
import { HOUR_SEC, WAD } from "../protocol/units.ts";
import { healthOf, owedAssets, PRICE_SCALE, type MarketPosition, type MarketTotals } from "./market.ts";

// The price that a liquidator pays for collateral, by docs/rules/capital.md. Prices have the scale of a market's source.

const MAX_BONUS_WAD = (15n * WAD) / 100n;
const SLOPE_WAD = (3n * WAD) / 10n;
const RISE_SEC = 6n * HOUR_SEC;
const FLAG_LIFE_SEC = 24n * HOUR_SEC;
const STEP_SEC = HOUR_SEC;
const RENEWAL_SEC = 12n * HOUR_SEC;
const STEP_COUNT = 24n;
const MAX_PRICE = 2n ** 192n;

/** The present prices of a share. The exit price of a worthless share is 0. */
export interface Prices {
  readonly exitPrice: bigint;
  readonly entryPrice: bigint;
}

/** The prices of a source. `claimPrice` is null if it has no entry price, and 0 if it only lacks a claim. */
export interface SourcePrices extends Prices {
  readonly claimPrice: bigint | null;
}

/** The prices between which a loan's collateral is offered. */
export interface Range {
  readonly exitPrice: bigint;
  readonly startPrice: bigint;
}

/** A loan's flag. Before its first step, `steppedAt` is `flaggedAt` and no price is stored. Without one, both are 0. */
export interface Flag {
  readonly flaggedAt: bigint;
  readonly steppedAt: bigint;
  readonly storedPrice: bigint | null;
}

/** The offer of an unhealthy loan's collateral. */
export interface Sale {
  readonly askedPrice: bigint;
  /** The asked price less the bonus. */
  readonly paidPrice: bigint;
  /** The steps that take the asked price to the exit price, if neither exit nor start moves. */
  readonly leftStepCount: number;
  /** The time from which the next step is possible; null without a flag, or if the start is the exit price. */
  readonly nextStepAt: bigint | null;
}

const divUp = (a: bigint, divisor: bigint) => (a + divisor - 1n) / divisor;

/** A market's full bonus: min(15 %, 1 / (1 − 0.3 · (1 − LLTV)) − 1). */
export function fullBonusWad(lltvWad: bigint): bigint {
  const bonusWad = (WAD * WAD) / (WAD - (SLOPE_WAD * (WAD - lltvWad)) / WAD) - WAD;
  return bonusWad < MAX_BONUS_WAD ? bonusWad : MAX_BONUS_WAD;
}

/**
 * The bonus at a given time: a fifth of the full bonus when the flag is set, and all of it six hours later. Without a
 * flag (`flaggedAt` is 0) it is a fifth.
 */
export function bonusWad(lltvWad: bigint, flaggedAt: bigint, nowAt: bigint, steppedAt = flaggedAt): bigint {
  const sinceSec = isFlagged(flaggedAt, nowAt, steppedAt) ? nowAt - flaggedAt : 0n;
  const risenSec = RISE_SEC + 4n * (sinceSec < RISE_SEC ? sinceSec : RISE_SEC);
  return (fullBonusWad(lltvWad) * risenSec) / (5n * RISE_SEC);
}

/** Whether a flag is valid. It is void a day after its last step, or after it was set. */
export function isFlagged(flaggedAt: bigint, nowAt: bigint, steppedAt = flaggedAt): boolean {
  return flaggedAt > 0n && nowAt < steppedAt + FLAG_LIFE_SEC;
}

/** A sale starts at the greatest of the entry price, the class's claim and the debt per share. */
export function rangeOf(
  { exitPrice, entryPrice, claimPrice }: SourcePrices,
  totals: MarketTotals,
  { borrowShares, collateralShares }: Omit<MarketPosition, "supplyShares">,
): Range {
  if (claimPrice === null || collateralShares === 0n) return { exitPrice, startPrice: exitPrice };
  const debtPrice = divUp(owedAssets(totals, borrowShares) * PRICE_SCALE, collateralShares);
  const startPrice = max(max(entryPrice, claimPrice), debtPrice);
  return { exitPrice, startPrice: startPrice < MAX_PRICE ? startPrice : MAX_PRICE };
}

/** The stored price, kept between the exit and start prices. */
export function askedPrice({ exitPrice, startPrice }: Range, storedPrice: bigint | null): bigint {
  return max(exitPrice, storedPrice !== null && storedPrice < startPrice ? storedPrice : startPrice);
}

/** The price that a step stores. */
export function steppedPrice(prices: Range, storedPrice: bigint | null): bigint {
  return max(prices.exitPrice, askedPrice(prices, storedPrice) - divUp(prices.startPrice, STEP_COUNT));
}

/** Whether a position owes more than the exit price allows. */
export function isUnhealthy(
  totals: MarketTotals,
  position: MarketPosition,
  exitPrice: bigint,
  lltvWad: bigint,
): boolean {
  const { owedAssets, maxAssets } = healthOf(totals, position, { price: exitPrice, lltvWad });
  return owedAssets > (maxAssets ?? 0n);
}

/** The offer of an unhealthy loan's collateral at a given time. */
export function saleOf(prices: Range, lltvWad: bigint, flag: Flag, nowAt: bigint): Sale {
  const { flaggedAt, steppedAt } = flag;
  const hasFlag = isFlagged(flaggedAt, nowAt, steppedAt);
  const asked = askedPrice(prices, hasFlag ? flag.storedPrice : null);
  const overPrice = asked - prices.exitPrice;
  const waitSec = overPrice > 0n ? STEP_SEC : RENEWAL_SEC;
  return {
    askedPrice: asked,
    paidPrice: divUp(asked * WAD, WAD + bonusWad(lltvWad, flaggedAt, nowAt, steppedAt)),
    leftStepCount: overPrice === 0n ? 0 : Number(divUp(overPrice, divUp(prices.startPrice, STEP_COUNT))),
    nextStepAt: hasFlag && prices.startPrice > prices.exitPrice ? steppedAt + waitSec : null,
  };
}
