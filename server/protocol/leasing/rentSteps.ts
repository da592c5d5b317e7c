import { BPS } from "../units.ts";

// A rent in steps (docs/rules/leases.md).

/** A step as the API, the model or an event has it. */
export type AnyRentStep = Readonly<Record<"fromPeriodIndex" | "rentBps", number | bigint>>;

/** The rent of a whole month by the last step that has begun. A renewal's part applies to that. */
export function steppedRent(
  baseRentAssets: bigint,
  steps: readonly AnyRentStep[] | undefined,
  periodIndex: number,
): bigint {
  const step = steps?.findLast(({ fromPeriodIndex }) => fromPeriodIndex <= periodIndex);
  return step === undefined ? baseRentAssets : (baseRentAssets * BigInt(step.rentBps)) / BPS;
}

export const MAX_FREE_COUNT = 6;
/** The most that a step changes the rent, for each month since the step before. */
export const MONTH_CHANGE_BPS = 250;

/** Whether steps in rising months are free only at the start, and change the rent as slowly as the leases demand. */
export function areStepsGentle(steps: readonly Record<keyof AnyRentStep, number>[]): boolean {
  return steps.every(({ fromPeriodIndex, rentBps }, at) => {
    if (rentBps === 0) return fromPeriodIndex === 0 && (steps[1]?.fromPeriodIndex ?? Infinity) <= MAX_FREE_COUNT;
    const before = steps[at - 1] ?? { fromPeriodIndex: 0, rentBps: 0 };
    const paidBps = before.rentBps === 0 ? 10_000 : before.rentBps;
    return (
      Math.abs(rentBps - paidBps) * 10_000 <= paidBps * MONTH_CHANGE_BPS * (fromPeriodIndex - before.fromPeriodIndex)
    );
  });
}

/** Unpacks the word that contracts/lease/RentSteps.sol describes. */
export function stepsIn(stepBits: bigint) {
  const steps: { fromPeriodIndex: number; rentBps: bigint }[] = [];
  for (let bits = stepBits; bits !== 0n; bits >>= 24n)
    steps.push({ fromPeriodIndex: Number((bits >> 16n) & 0xffn) - 1, rentBps: bits & 0xffffn });
  return steps;
}
