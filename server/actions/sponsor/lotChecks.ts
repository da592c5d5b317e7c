import type { Deal } from "../../model/dealFile.ts";
import { later, paymentAtOf } from "../../model/dealTerms.ts";
import { lettingOf } from "../../model/financing/advance.ts";
import { stepsIn } from "../../protocol/leasing/rentSteps.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";
import { BPS } from "../../protocol/units.ts";
import type { ActionContext } from "../action.ts";
import { unitOf } from "../stablecoin/wallet.ts";

// What the factory does not check of a deal's lots. It is asked before the creation, because terms cannot be changed.

type Chain = Pick<ActionContext, "contracts" | "deployment">;

/** Refuses a live lease that the deal's own rules would refuse at the draw. */
export async function judgeLetting(chain: Chain, deal: Deal, lotIds: readonly bigint[]): Promise<Refusal[]> {
  for (const lotId of lotIds) {
    const lot = await chain.contracts.registry.lot(lotId);
    const rule = await brokenRuleOf(chain, deal, lotId, lot);
    if (rule === undefined) continue;
    const refusal = new Refusal("Config_Letting", {
      en: `The lease of lot ${lotId} breaks the deal's letting.${rule}, so the facility could not draw on the lot. Loosen that rule in the deal file; 0 turns it off.`,
      ja: `ロット${lotId}のリースは案件のletting.${rule}に反するため、このロットでは引き出せません。案件ファイルでこの規則を緩めてください（0で無効になります）。`,
    });
    return [refusal];
  }
  return [];
}

async function brokenRuleOf(
  chain: Chain,
  deal: Deal,
  lotId: bigint,
  lot: { readonly gpuCount: bigint; readonly costAssets: bigint },
): Promise<string | undefined> {
  const { leases } = chain.contracts;
  const leaseId = await leases.leaseOf(lotId);
  if (deal.letting === undefined || leaseId === 0n) return undefined;
  const { minRentBps, maxUnpaidDays, maxMonths } = deal.letting;
  const { terms } = await leases.lease(leaseId);
  const { yearRentAssets, unpaidSec, endAt } = lettingOf(
    terms,
    stepsIn(await leases.stepBitsOf(leaseId)),
    lot.gpuCount,
  );
  const tokensOf = async (assets: bigint, token: string) =>
    Number(assets) / 10 ** (await unitOf(chain, token)).decimalCount;
  const cost =
    (await tokensOf(lot.costAssets, chain.deployment.addresses.asset)) * Number(deal.currency?.perDollar ?? 1);
  if ((await tokensOf(yearRentAssets, terms.asset)) * Number(BPS) < cost * minRentBps) return "minRent";
  if (maxUnpaidDays > 0 && unpaidSec > maxUnpaidDays * DAY_SEC) return "maxUnpaidDays";
  return maxMonths > 0 && endAt > later(paymentAtOf(deal, 0), maxMonths) ? "maxMonths" : undefined;
}
