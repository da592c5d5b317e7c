import { MaxUint256 } from "ethers";
import type { CapitalFixture } from "../../contracts/capitalFixture.ts";
import { A, DAY } from "../../contracts/capitalStage.ts";

/** The first facility misses its interest. Bob buys these lots, the sponsor adds a gift, and the next date has come. */
export async function sellInEnforcement(w: CapitalFixture, soldLotIds: bigint[], giftAssets = 0n): Promise<void> {
  const { facility } = w.deal1;
  const { time } = w.networkHelpers;
  await time.increaseTo(await facility.nextPaymentAt());
  await facility.distribute();
  await time.increase(6 * DAY);
  await facility.declareInterestDefault(A);
  for (const lotId of soldLotIds) {
    await facility.startAuction(lotId);
    await facility.connect(w.bob).buy(lotId, MaxUint256);
  }
  w.lotIds[0] = w.lotIds[0]!.filter((lotId) => !soldLotIds.includes(lotId));
  if (giftAssets > 0n)
    await w.asset
      .connect(w.sponsor)
      .transfer(facility, giftAssets)
      .then(() => facility.sync());
  await time.increaseTo(await facility.nextPaymentAt());
}

/** Like `sellInEnforcement`, and runs that date. */
export async function repayInEnforcement(...given: Parameters<typeof sellInEnforcement>): Promise<void> {
  await sellInEnforcement(...given);
  await given[0].deal1.facility.distribute();
}
