import { signOf } from "../../server/model/risk/figureWords.ts";
import { exactText } from "../../server/audit/exactAmounts.ts";
import { coverText } from "../../server/wording/ratios.ts";
import type { ClassResult, SimulationResult } from "../result.ts";

export type Money = Pick<SimulationResult, "currency" | "decimals">;

/** An amount in base units with two decimals, rounded down, and commas between thousands. */
export function figureOf(units: string | bigint, decimals: number): string {
  return exactText(BigInt(units) / 10n ** BigInt(decimals - 2), 2);
}

/** Writes amounts in base units with their currency's sign. */
export function moneyWriter({ currency, decimals }: Money): (units: string | bigint) => string {
  return (units) => `${signOf(currency)}${figureOf(units, decimals)}`;
}

export const dollarsOf = moneyWriter({ decimals: 6 });

export const CLASS_HEADS = ["raised", "interest", "principal", "outstanding", "written off", "loss"];

/** The amounts of a class under `CLASS_HEADS`. */
export function classAmounts({ raised, interest, principal, outstanding, loss }: ClassResult): (string | bigint)[] {
  return [raised, interest, principal, outstanding, BigInt(raised) - BigInt(principal) - BigInt(outstanding), loss];
}

/** Whole units for an axis: $1.2m, ¥3.4bn. */
export function shortMoney(amount: number, currency: Money["currency"]): string {
  for (const [size, name] of [
    [1e9, "bn"],
    [1e6, "m"],
    [1e3, "k"],
  ] as const) {
    if (Math.abs(amount) >= size) return `${signOf(currency)}${trim(amount / size)}${name}`;
  }
  return `${signOf(currency)}${trim(amount)}`;
}

function trim(value: number): string {
  return String(Number(value.toFixed(2)));
}

/** A cover in basis points, which may be a mean, as 1.35x. */
export function timesOf(bps: number | null): string {
  return bps === null || !Number.isFinite(bps) ? "–" : coverText(Math.round(bps), "ascii");
}

/** A step as people name it: "interest A". */
export function stepName({ kind, subject }: { kind: string; subject: string }): string {
  const words = kind.replace(/[A-Z]/g, (letter, at) => (at === 0 ? "" : " ") + letter.toLowerCase());
  return subject === "" ? words : `${words} ${subject}`;
}
