// Arithmetic that JavaScript has for numbers, but not for bigints.

export function min(one: bigint, other: bigint): bigint {
  return one < other ? one : other;
}

export function max(one: bigint, other: bigint): bigint {
  return one > other ? one : other;
}

/** The first less the second, but never below zero. */
export function minus(one: bigint, other: bigint): bigint {
  return one > other ? one - other : 0n;
}

export function sum(amounts: readonly bigint[]): bigint {
  let total = 0n;
  for (const amount of amounts) total += amount;
  return total;
}
