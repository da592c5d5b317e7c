import { sum } from "../../../server/protocol/bigints.ts";
import { centOf, roundedParts } from "../../../server/wording/shownAmounts.ts";

// The cents of a payment date. What was paid out is rounded by itself, so that every page finds the same cents from the
// steps alone.

/**
 * Rounds parts so that they add up. The leading groups add up to their own total, and all groups to the whole. The parts
 * of a group add up to the group.
 */
export function centsOf<Part extends { readonly assets: bigint | string }>(
  leading: readonly (readonly Part[])[],
  others: readonly Part[],
  decimalCount: number,
): Map<Part, bigint> {
  const amountsOf = (parts: readonly Part[]) => parts.map(({ assets }) => BigInt(assets));
  const totals = leading.map((group) => sum(amountsOf(group)));
  const ofGroups = roundedParts(totals, decimalCount).flatMap((assets, place) =>
    // An opening balance just below a cent rounds the sum of the parts up.
    roundedParts(amountsOf(leading[place]!), decimalCount, assets > totals[place]! ? centOf(decimalCount) - 1n : 0n),
  );
  const rounded = [...ofGroups, ...roundedParts(amountsOf(others), decimalCount, sum(totals))];
  return new Map([...leading.flat(), ...others].map((part, place) => [part, rounded[place]!]));
}

/** A step, or a recourse, or the money that went back into the principal account. */
export interface Paid {
  readonly kind: string;
  readonly subjectIndex?: number;
  readonly assets: bigint | string;
}

const KEPT = ["Reserve", "Trap", "Refill"];

/** The cents of a date's uses, which are in their order. All fees of one kind are rounded as one. */
export function centsOfUses<Part extends Paid>(uses: readonly Part[], decimalCount: number): Map<Part, bigint> {
  const paid = uses.filter(({ kind }) => !KEPT.includes(kind));
  const groups = Map.groupBy(paid, (use, place) => (use.kind.startsWith("Fee") ? use.kind : place));
  const kept = uses.filter(({ kind }) => KEPT.includes(kind));
  return centsOf([...groups.values()], kept, decimalCount);
}

/** A date's steps as the API lists them. */
interface PaidDate {
  readonly steps: readonly { readonly kind: string; readonly subjectIndex: number; readonly paidAssets: string }[];
  readonly recourseAssets: string;
}

/** The cents of each step of a date, and a function that gives those of a class's payment or of the debt service. */
export function centsOfDate({ steps, recourseAssets }: PaidDate, decimalCount: number) {
  const uses = steps.map(({ kind, subjectIndex, paidAssets }) => ({
    kind,
    subjectIndex,
    assets: BigInt(paidAssets) - (kind === "Residual" ? BigInt(recourseAssets) : 0n),
  }));
  const recourse = { kind: "Recourse", subjectIndex: 0, assets: BigInt(recourseAssets) };
  const paid = uses.filter(({ kind }) => !KEPT.includes(kind));
  const cents = centsOfUses([...paid, recourse], decimalCount);
  return {
    /** Undefined for the reserve and the trapped cash, whose steps are balances. */
    steps: uses.map((use) => (use.kind === "Residual" ? cents.get(use)! + cents.get(recourse)! : cents.get(use))),
    recourse: cents.get(recourse)!,
    /** Undefined unless the amount is the whole payment of these kinds of steps. */
    of(assets: string | null, kinds: readonly string[], classIndex?: number): bigint | undefined {
      const own = paid.filter(
        (use) => kinds.includes(use.kind) && use.subjectIndex === (classIndex ?? use.subjectIndex),
      );
      const isWhole = String(sum(own.map((use) => use.assets))) === assets;
      return isWhole ? sum(own.map((use) => cents.get(use)!)) : undefined;
    },
  };
}
