export interface Due {
  readonly dueAt: bigint | string;
  readonly assets: bigint;
}

/**
 * The running sums of payments, and the place of the one that completes `paidAssets` (-1 if none does). `levelMonthCount`
 * is the months between them if they are regular and differ by less than `centAssets`.
 */
export function courseOf(payments: readonly Due[], paidAssets: bigint, centAssets: bigint) {
  let totalAssets = 0n;
  const sums = payments.map(({ assets }) => (totalAssets += assets));
  const months = payments.map(({ dueAt }) => Number(dueAt) / (30.44 * 86_400));
  const gaps = new Set(months.slice(1).map((month, place) => Math.round(month - months[place]!)));
  const isLevel =
    gaps.size === 1 && payments.every(({ assets }) => (assets - payments[0]!.assets) ** 2n < centAssets ** 2n);
  return {
    sums,
    totalAssets,
    evenIndex: sums.findIndex((sum) => sum >= paidAssets),
    levelMonthCount: isLevel ? [...gaps][0] : undefined,
  };
}
