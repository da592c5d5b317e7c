import { totalOf } from "./lettings.ts";
import type { Happening, Run } from "./run.ts";
import type { Start } from "./start.ts";

// The figures of a finished path, as definitions.ts words them.

/** The states of a facility in trouble, the worst first. */
export const STATES = ["Enforcement", "EarlyAmortisation", "CashTrap"] as const;

/** The loss of a class as a part of what it paid in. */
export function lossOf(path: Run, classIndex: number): number {
  const { terms, raisedAssets, principalPaidAssets } = path.facility.classes[classIndex]!;
  if (terms.kind === "Residual") return Math.max(0, 1 - multipleOf(path));
  return Number(raisedAssets - principalPaidAssets) / Number(raisedAssets);
}

/** All that the residual class got ÷ its stake. */
export function multipleOf({ start, flows }: Run): number {
  // A stake that comes back exactly must not be a loss by a float's last digit.
  return Math.round((totalOf(flows.at(-1)!) / start.stakes.at(-1)!) * 1e12) / 1e12;
}

/**
 * The yield of a class (XIRR); −1 if nothing came back. The logarithm of the present value is convex in the rate of
 * growth, so Newton's method always finds it, in a tenth of the steps that `xirr` takes for flows of any sign.
 */
export function yieldOf({ start: { years, stakes }, flows }: Run, classIndex: number): number {
  const own = flows[classIndex]!;
  const paidIn = stakes[classIndex]! - own[0]!;
  let growth = 0;
  for (let step = Infinity; Math.abs(step) > 1e-6; growth += step) {
    let [value, timed] = [0, 0];
    for (let date = 1; date < own.length; date++) {
      if (own[date] === 0) continue;
      const worth = own[date]! * Math.exp(-growth * years[date]!);
      value += worth;
      timed += worth * years[date]!;
    }
    step = (Math.log(value / paidIn) * value) / timed;
    if (!Number.isFinite(step)) return -1;
  }
  return Math.expm1(growth);
}

/** The mean time of these repayments, as far as they return what was paid in. */
export function averageLifeOf({ years }: Start, repayments: readonly number[], paidIn: number): number | null {
  let [returned, timed] = [0, 0];
  repayments.forEach((amount, date) => {
    const part = Math.min(amount, paidIn - returned);
    returned += part;
    timed += part * years[date]!;
  });
  return returned === 0 ? null : timed / returned;
}

/** The prices of all lots that were bought or sold. */
export function salesOf({ happenings }: Run): number {
  return totalOf(happenings.map(({ kind, amount }) => (kind === "bought" || kind === "sold" ? amount : 0)));
}

/** Net rent and sales ÷ interest and principal of a class and those above it, over the path's life. */
export function coverageOf(path: Run, classIndex: number): number {
  const seniors = path.facility.classes.slice(0, classIndex + 1).filter(({ terms }) => terms.kind === "Senior");
  const owed = seniors.map((book) => Number(book.raisedAssets + book.interestPaidAssets + book.interestDueAssets));
  return (path.net + salesOf(path)) / totalOf(owed);
}

export function hasHappened({ happenings }: Run, kind: Happening["kind"]): boolean {
  return happenings.some((one) => one.kind === kind);
}

export function findWorstState(path: Run) {
  return STATES.find((state) => hasHappened(path, state)) ?? "Performing";
}
