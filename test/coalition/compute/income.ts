import { HOUR } from "../../contracts/capitalStage.ts";
import type { Game } from "../game.ts";
import { money } from "../violation.ts";
import { hold, weekIndexAssets } from "./rules.ts";

/** GPU-hours for which a lot is paid, and the time by which their index goes. */
export interface Earning {
  readonly timeAt: number;
  readonly gpuHourCount: number;
}

/**
 * Returns the check to run after a lot's income is settled. A sponsor can pay itself any price, so a facility may count
 * no more as rent than twice last week's index. The rest is recorded as its capital.
 */
export async function watchRent(game: Game, lotId: number, earnings: readonly Earning[]): Promise<() => Promise<void>> {
  const { leases, registry, asset, deals } = game.stage;
  const holder = await registry.lienHolder(lotId);
  const deal = deals.findIndex(({ facility }) => facility.target === holder);
  if (deal === -1) return () => Promise.resolve();
  const takingsOf = async () =>
    [(await leases.collectableOf(holder, asset)).rentAssets, await leases.collectableAssets(holder, asset)] as const;
  const [rentBefore, allBefore] = await takingsOf();
  return async () => {
    const [rentAfter, allAfter] = await takingsOf();
    if (allAfter === allBefore) return;
    let mostAssets = 0n;
    for (const { timeAt, gpuHourCount } of earnings.filter((one) => one.gpuHourCount > 0)) {
      const indexAssets = await weekIndexAssets(game.stage, timeAt);
      if (indexAssets === 0n) return;
      // The delivered time of each of up to 24 runs is rounded up to a second.
      mostAssets += 2n * indexAssets * BigInt(gpuHourCount) + (48n * indexAssets) / BigInt(HOUR);
    }
    const overAssets = rentAfter - rentBefore - mostAssets;
    hold(overAssets <= 0n, `a facility counts ${money(overAssets)} as rent that no stranger would have paid`);
    if (allAfter - allBefore > mostAssets)
      game.books.record.facilities[deal]!.capitalAssets += allAfter - allBefore - mostAssets;
  };
}
