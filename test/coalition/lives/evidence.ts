import { id } from "ethers";
import { DAY } from "../../contracts/capitalStage.ts";
import { seenNow } from "../../contracts/seen.ts";
import { hold, money } from "../violation.ts";
import { appraise } from "./covenants.ts";
import type { Life } from "./life.ts";
import type { Lot } from "./lot.ts";

// An operator lets its vendor's attestation expire. The lot keeps evidence class 1, and every deal file requires 2.

export const NO_PRICE = "lapse suspends a price";
export const KEPT_PRICE = "lapse leaves a price";

/** The attestations expire tomorrow, and are made anew after some days. */
export async function letAttestationExpire(life: Life, lots: readonly Lot[], dayCount: number): Promise<boolean> {
  const { registry } = life.stage;
  const untilAt = life.nowAt + dayCount * DAY;
  for (const { lotId } of lots) {
    await registry.renew(lotId, 2, life.nowAt + DAY, id("report"));
    life.breakCovenant(untilAt);
    life.wake(untilAt, async () =>
      registry.attestSeen(lotId, 2, 2n ** 40n, id("report"), await seenNow(registry, lotId)),
    );
  }
  for (const timeAt of [life.nowAt + 2 * DAY, untilAt - DAY]) life.wake(timeAt, () => checkPrices(life));
  return lots.length > 0;
}

/** While a lot is below the deal's class, a class has a price only if it is senior and covered in full. */
async function checkPrices(life: Life): Promise<void> {
  const { stage, facility, funded } = life;
  if (!(await hasLapsedLot(life))) return;
  await appraise(life);
  for (const i of funded.classes.keys()) {
    const { computedAt, exitAssets } = await stage.valuation.classValue(facility, i);
    const isSenior = i < funded.deal.classes.length;
    const isCovered = isSenior && exitAssets >= (await facility.outstandingAssets(i));
    hold(computedAt === 0n || isCovered, `lapsed evidence gave class ${i} a lower price, of ${money(exitAssets)}`);
    if (isSenior) life.happenings.add(computedAt === 0n ? NO_PRICE : KEPT_PRICE);
  }
}

/** A lot that its lessee has bought does not count, because its price has replaced it. */
async function hasLapsedLot({ stage: { registry, leases }, funded, pledged }: Life): Promise<boolean> {
  const agreedClass = Math.min(...funded.deal.lots.map(({ evidenceClass }) => evidenceClass));
  for (const { lotId, listedLeaseId } of pledged) {
    const isBought = BigInt(await leases.purchaserOf(listedLeaseId)) !== 0n;
    if (!isBought && (await registry.valuedEvidenceClass(lotId)) < agreedClass) return true;
  }
  return false;
}
