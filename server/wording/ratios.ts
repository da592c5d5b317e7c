import { decimalText, exactDigitCount, upToCents } from "./shownAmounts.ts";

// Ratios that are tested against a limit, as people read them. A figure is rounded towards a breach and its limit is
// not rounded at all, so that a broken limit never reads as met.

/** The sign of a multiple. Texts about deal files keep to ASCII, and a table has its units in a column. */
const TIMES = { en: "×", ja: "倍", ascii: "x", bare: "" } as const;
type Notation = keyof typeof TIMES;
type Bps = bigint | number;

/** A debt service cover, rounded down: 1.196 reads as 1.19×. */
export function coverText(ratioBps: Bps, notation: Notation = "en"): string {
  const text = decimalText(BigInt(ratioBps), 4, 2);
  // Programs read a bare figure as a number, so it has no separators.
  return notation === "bare" ? text.replaceAll(",", "") : text + TIMES[notation];
}

/** The least cover that a covenant allows, with all its digits: 1.20×, 1.125×. */
export function coverLimitText(limitBps: Bps, notation: Notation = "en"): string {
  return decimalText(BigInt(limitBps), 4, exactDigitCount(BigInt(limitBps), 4)) + TIMES[notation];
}

/** A share that has a minimum, such as an availability or the GPUs that report, rounded down. */
export function percentDownText(bps: Bps, digitCount = 2, sign = "%"): string {
  return decimalText(BigInt(bps), 2, digitCount) + sign;
}

/** Basis points rounded up to so many decimals of a percent. */
export function roundedUpBps(bps: Bps, digitCount: number): bigint {
  return upToCents(BigInt(bps), 2, digitCount);
}

/** A share that has a maximum, such as a loan to value, rounded up. */
export function percentUpText(bps: Bps, digitCount = 2, sign = "%"): string {
  return percentDownText(roundedUpBps(bps, digitCount), digitCount, sign);
}

/** A share with all its digits and no trailing zeros, as a limit is shown: 120%, 99.5%. */
export function percentExactText(bps: Bps, sign = "%"): string {
  return percentDownText(bps, 2, "").replace(/\.?0+$/, "") + sign;
}
