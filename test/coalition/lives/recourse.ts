import { MaxUint256 } from "ethers";
import { hold, money } from "../violation.ts";
import type { Life } from "./life.ts";
import type { Lot } from "./lot.ts";
import type { Party } from "./stage.ts";

// A lot only secures a loan. If the partner's lot is sold, the partner gets the price of its hardware back before the
// sponsor takes any income or any lease out of the facility.

export const RECOURSE = "partner's lot is sold";

/** Buys a lot at its auction's price, and records the partner's recourse. */
export async function buy(life: Life, lot: Lot, who: Party): Promise<void> {
  const { facility, stage, funded } = life;
  const assets = (await facility.auctionPriceAssets(lot.lotId)) - (await lot.rentToComeAssets());
  await facility.connect(stage.people[who]).buy(lot.lotId, MaxUint256);
  if (lot.operator !== "partner" || funded.deal.ownership !== "loan") return;
  const principalAssets = await facility.outstandingAssets(funded.classes.length - 1);
  life.happenings.add(RECOURSE);
  life.recourse = { assets, mostEquityAssets: (await life.equityAssets()) + principalAssets };
}

/** Runs `act`, by which the sponsor takes all lots and their leases back. */
export async function takeBack(life: Life, act: () => Promise<unknown>): Promise<void> {
  await act();
  const openAssets = await openRecourseAssets(life);
  if (openAssets <= 0n) return;
  for (const lot of life.pledged)
    hold(
      (await lot.rentToComeAssets()) === 0n,
      `the sponsor took a lease while its partner lacks ${money(openAssets)}`,
    );
}

export async function checkRecourse(life: Life): Promise<void> {
  const openAssets = await openRecourseAssets(life);
  if (openAssets <= 0n) return;
  const takenAssets = (await life.equityAssets()) - life.recourse!.mostEquityAssets;
  hold(
    takenAssets <= 0n,
    `the equity got income of ${money(takenAssets)} while the partner lacks ${money(openAssets)}`,
  );
}

async function openRecourseAssets({ recourse, facility, stage }: Life): Promise<bigint> {
  return recourse === undefined ? 0n : recourse.assets - (await facility.claimableAssets(stage.people.partner));
}
