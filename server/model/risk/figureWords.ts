import { utcDayText } from "../../protocol/calendar.ts";

const SIGNS: Readonly<Record<string, string>> = { USD: "$", EUR: "€", JPY: "¥" };

export function signOf(currency = "USD"): string {
  return SIGNS[currency] ?? `${currency} `;
}

/** An amount in whole units of a currency: ¥1,500,000. */
export function wholeText(amount: number, currency: string | undefined): string {
  const whole = Math.round(amount);
  return `${whole < 0 ? "-" : ""}${signOf(currency)}${Math.abs(whole).toLocaleString("en")}`;
}

export function percentOf(ratio: number | null, digits = 2): string {
  return ratio === null ? "–" : `${(ratio * 100).toFixed(digits)} %`;
}

/** A rate that somebody has written, with just its own decimals: 62.5 %. */
export function shareText(ratio: number): string {
  return `${Math.round(ratio * 10_000) / 100} %`;
}

/** A loss in percent. Only no loss at all reads as none. */
export function lossText(loss: number): string {
  if (loss === 0) return "none";
  return loss < 0.0001 ? "< 0.01 %" : percentOf(loss);
}

export function dayText(timeAt: number | bigint): string {
  return utcDayText(timeAt);
}

/** Unlike `toFixed`, this rounds 0.595 up, as a spreadsheet does. */
const HUNDREDTHS = new Intl.NumberFormat("en", {
  minimumFractionDigits: 2,
  maximumFractionDigits: 2,
  useGrouping: false,
});

export function coverText(ratio: number | null = null): string {
  return ratio === null ? "–" : `${HUNDREDTHS.format(ratio)}x`;
}

export function className(name: string): string {
  return name === "residual" ? "Equity" : `Tranche ${name}`;
}

export const STATE_WORDS = {
  Performing: "performing",
  CashTrap: "cash trap",
  EarlyAmortisation: "early amortisation",
  Enforcement: "enforcement",
};
