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

/** Unpacks the word that contracts/lease/RentSteps.sol describes. */
export function stepsIn(stepBits: bigint) {
  const steps: { fromPeriodIndex: number; rentBps: bigint }[] = [];
  for (let bits = stepBits; bits !== 0n; bits >>= 24n)
    steps.push({ fromPeriodIndex: Number((bits >> 16n) & 0xffn) - 1, rentBps: bits & 0xffffn });
  return steps;
}
