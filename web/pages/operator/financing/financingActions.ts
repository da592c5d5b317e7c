import {
  DRAW_STEPS,
  planDraw,
  planOffer,
  planOfferWithdrawal,
  planRelease,
} from "../../../../server/actions/operator/financing.ts";
import { lenderOf } from "../../../../server/actions/operator/lenders.ts";
import type { LotDetail } from "../../../../server/schemas/api.ts";
import type { Advance } from "../../../../server/schemas/operators.ts";
import { planned } from "../../../action/planned.tsx";
import type { financingWords } from "../../../parts/servicing/financingWords.ts";

/** What can be done between a lot and a facility. */
export function financingActions(words: (typeof financingWords)["ja"], lot: LotDetail, advance: Advance) {
  const lotId = BigInt(lot.lotId);
  return {
    offer: planned(words.offerTitle(lot.lotId), async (context) =>
      planOffer(context, lotId, await lenderOf(context, advance)),
    ),
    withdrawOffer: planned(words.withdrawOffer, (context) => planOfferWithdrawal(context, lotId)),
    release: planned(words.release, async (context) => planRelease(context, lotId, await lenderOf(context, advance))),
    // After a failure, a new preview has only the steps that are left: a second draw would borrow the amount again.
    draw: (assets: bigint, isPaying: boolean) =>
      planned(words.drawTitle(lot.lotId), async (context, mined) =>
        planDraw(context, lotId, await lenderOf(context, advance), {
          assets: mined.has(DRAW_STEPS.draw.en) ? 0n : assets,
          owedAssets: isPaying && !mined.has(DRAW_STEPS.pay.en) ? assets : 0n,
        }),
      ),
  };
}
