import { Refusal, demand } from "./refusal.ts";

// Seconds are bigints here, as times on-chain are. seconds.ts has them as numbers.

export const HOUR_SEC = 3600n;
/** One epoch: a UTC hour. */
export const EPOCH_SEC = HOUR_SEC;
export const DAY_SEC = 86_400n;
/** A year of 365 days. */
export const YEAR_SEC = 365n * DAY_SEC;
/** 1.0 as a ratio of 18 decimals. */
export const WAD = 10n ** 18n;
/** 1.0 as a ratio of 27 decimals. */
export const RAY = 10n ** 27n;
/** Millijoules in a watt-hour. */
export const MJ_PER_WH = 3_600_000n;
/** Millijoules in a kilowatt-hour. */
export const MJ_PER_KWH = 3_600_000_000n;
/** Milliseconds in a second. */
export const MILLI = 1000n;
/** 100 % in basis points. */
export const BPS = 10_000n;
/** 1.0 in E4. */
export const E4 = 10_000n;
const U32_MAX = 0xffff_ffffn;
export const U64_MAX = 0xffff_ffff_ffff_ffffn;

/** The value, if it fits 32 bits unsigned. */
export function u32(value: bigint, name: string): bigint {
  demand(value >= 0n && value <= U32_MAX, "Number_NotU32", { name, value });
  return value;
}

/** The value, if it fits 64 bits unsigned. */
export function u64(value: bigint, name: string): bigint {
  demand(value >= 0n && value <= U64_MAX, "Number_NotU64", { name, value });
  return value;
}

/** A 64-bit unsigned integer from its one canonical decimal form: digits, no sign, no leading zero. */
export function parseU64(text: string, name: string): bigint {
  if (!DECIMAL.test(text)) throw new Refusal("Number_NotDecimal", { name, text: text.slice(0, 80) });
  const value = BigInt(text);
  // Shorter numbers always fit. Skipping their check saves time: readings come by the million, each with dozens of
  // numbers.
  return text.length < 20 ? value : u64(value, name);
}

const DECIMAL = /^(0|[1-9][0-9]{0,19})$/;

/** The epoch a unix time falls into. */
export function epochOf(timeAt: bigint): bigint {
  demand(timeAt >= 0n, "Time_BeforeEpochZero", { timeAt });
  return timeAt / EPOCH_SEC;
}

/** First second of an epoch, unix. */
export function epochStartAt(epoch: bigint): bigint {
  return u64(epoch, "epoch") * EPOCH_SEC;
}

/** First second after an epoch, unix. */
export function epochEndAt(epoch: bigint): bigint {
  return epochStartAt(epoch) + EPOCH_SEC;
}

/** A quotient that was rounded down, and its remainder, which is added to the next dividend. */
export interface Floored {
  readonly quotient: bigint;
  readonly remainder: bigint;
}

/**
 * (amount + carried) / divisor, rounded down, with the remainder. As remainders are carried on, sums of quotients never
 * lose or gain a unit.
 */
export function floorCarry(amount: bigint, carried: bigint, divisor: bigint): Floored {
  demand(amount >= 0n && carried >= 0n, "Number_Negative", { amount, carried });
  const total = amount + carried;
  return { quotient: total / divisor, remainder: total % divisor };
}

/** Converts millijoules to whole watt-hours. The remainder is in mJ and less than one Wh. */
export function floorWh(energyMJ: bigint, carriedMJ: bigint): Floored {
  return floorCarry(energyMJ, carriedMJ, MJ_PER_WH);
}

const POWERS_OF_TEN = /* @__PURE__ */ Array.from({ length: 20 }, (_, exponent) => 10n ** BigInt(exponent));
const tenTo = (exponent: number) => POWERS_OF_TEN[exponent] ?? 10n ** BigInt(exponent);

/**
 * A decimal text times 10^decimals, with any further digits cut off; `null` if the text is not a finite decimal.
 * Accepts an exponent, as Go and Prometheus print floats. The result is exact, because no float is used.
 */
export function parseScaled(text: string, decimals: number): bigint | null {
  // Most values of a scrape are whole numbers.
  if (decimals >= 0 && /^[0-9]{1,40}$/.test(text)) return BigInt(text) * tenTo(decimals);
  const match = /^([+-]?)([0-9]{1,40})?(?:\.([0-9]{0,40}))?(?:[eE]([+-]?[0-9]{1,3}))?$/.exec(text);
  if (match === null) return null;
  const [, sign, whole = "", fraction = "", exponent = "0"] = match;
  if (whole === "" && fraction === "") return null;
  const shift = decimals + Number(exponent) - fraction.length;
  const digits = BigInt(whole + fraction);
  if (shift === 0) return sign === "-" ? -digits : digits;
  const size = shift > 0 ? digits * tenTo(shift) : digits / tenTo(-shift);
  return sign === "-" ? -size : size;
}

/** Reads token units from a decimal text: only digits, with at most `decimals` of them after the point. */
export function parseAssets(text: string, decimals: number): bigint {
  const match = /^(0|[1-9][0-9]{0,59})(?:\.([0-9]{1,77}))?$/.exec(text);
  if (match === null) throw new Refusal("Assets_NotDecimal", { text: text.slice(0, 80) });
  const [, whole = "", fraction = ""] = match;
  demand(fraction.length <= decimals, "Assets_TooFine", { text: text.slice(0, 80), decimals });
  return BigInt(whole + fraction.padEnd(decimals, "0"));
}

/** Token units as a decimal text without trailing zeros: the inverse of `parseAssets`. */
export function formatAssets(assets: bigint, decimals: number): string {
  demand(assets >= 0n, "Number_Negative", { assets });
  const digits = assets.toString().padStart(decimals + 1, "0");
  const whole = digits.slice(0, digits.length - decimals);
  const fraction = digits.slice(digits.length - decimals).replace(/0+$/, "");
  return fraction === "" ? whole : `${whole}.${fraction}`;
}

/** Like `formatAssets`, for digits that may begin with a minus. */
export function formatSigned(digits: string, decimals: number): string {
  const isBelow = digits.startsWith("-");
  return `${isBelow ? "-" : ""}${formatAssets(BigInt(isBelow ? digits.slice(1) : digits), decimals)}`;
}
