import { formatUnits } from "ethers";

/** A broken rule: an honest person lost more than the rules allow, or an action is blocked for good. */
export class Violation extends Error {}

/** Throws a `Violation` with the message `breach` unless `isKept` is true. */
export function hold(isKept: boolean, breach: string): void {
  if (!isKept) throw new Violation(breach);
}

/** An amount in whole tokens, for the message of a violation. */
export function money(assets: bigint): string {
  return Number(formatUnits(assets, 6)).toLocaleString("en-US", { maximumFractionDigits: 2 });
}
