import type { Unit } from "../../wording/refusals/telling.ts";
import type { ActionContext, Effect } from "../action.ts";
import { sentence } from "../figures.ts";
import { inCents } from "../operator/amounts.ts";
import { unitOf } from "../stablecoin/wallet.ts";

/** What each tranche would get of the facility's cash and a sale's price, if both were paid out now as in enforcement. */
export async function previewProceeds(context: ActionContext, address: string, priceAssets: bigint, unit: Unit) {
  const facility = context.contracts.facility(address);
  const paid = await facility.enforcementAssets((await facility.cashAssets()) + priceAssets);
  const tranches = await Promise.all(
    paid.map(async (assets, classIndex) => {
      const [token, claimAssets] = await Promise.all([
        facility.classToken(classIndex),
        facility.claimAssets(classIndex),
      ]);
      return { symbol: (await unitOf(context, token)).symbol, assets, claimAssets };
    }),
  );
  const effects = tranches.map(({ symbol, assets, claimAssets }): Effect => {
    const figures = [inCents(assets, unit), inCents(claimAssets, unit)];
    return {
      label: { en: `${symbol} would get`, ja: `${symbol}への配分見込み` },
      after: sentence("{0} of {1}", "{1}のうち{0}", ...figures),
      tone: assets < claimAssets ? "warn" : undefined,
    };
  });
  return { effects, tranches };
}
