/** The categories of a lot's income beside rent, with their titles, in the order of `Category` in ILotIncome.sol. */
export const REMITTED_TITLES = {
  spot: "GPU-hours sold spot",
  forward: "GPU-hours sold forward",
  demandResponse: "Demand response",
  energySale: "Energy sold",
  mining: "Mining",
} as const;

export type IncomeCategory = "lease" | keyof typeof REMITTED_TITLES;

/** All categories of a lot's income. Rent comes first, so the others stand at their index in the contracts plus one. */
export const INCOME_CATEGORIES = ["lease", ...Object.keys(REMITTED_TITLES)] as readonly IncomeCategory[];

/** An object with the same value for each category, under names such as `spotAssets`. */
export function byIncomeCategory<T>(value: T): Record<`${IncomeCategory}Assets`, T> {
  const entries = INCOME_CATEGORIES.map((category) => [`${category}Assets`, value]);
  return Object.fromEntries(entries) as Record<`${IncomeCategory}Assets`, T>;
}
