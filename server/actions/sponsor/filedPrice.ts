import { amountOf, drawsOf } from "../../model/dealFile.ts";
import { limitOf } from "../../model/financing/advance.ts";
import { ownershipOf } from "../../protocol/financing/ownershipOf.ts";
import { formatAssets } from "../../protocol/units.ts";
import type { ActionContext } from "../action.ts";
import { inToken, type Dossier } from "./dossier.ts";

// The chain knows only the whole price of a purchase. Each lot's part of it is in the deal file.

/**
 * A lot's price as the amount of its draw. It is undefined unless the facility is a purchase that can pay so much, because
 * a draw without an amount is then refused, and names the lower price.
 */
export async function filedPriceText(
  { contracts }: ActionContext,
  dossier: Dossier,
  address: string,
  lotId: bigint,
): Promise<string | undefined> {
  const { deal, lotIds, unit } = dossier;
  const facility = contracts.facility(address);
  if ((await ownershipOf(facility)).ownership !== "purchase") return undefined;
  const [{ limitAssets }, escrowAssets, drawnAssets] = await Promise.all([
    limitOf(contracts, { address, advanceBps: BigInt(deal.advanceBps), isOlder: false }, lotId),
    facility.escrowAssets(),
    facility.drawnAssets(lotId),
  ]);
  const priceAssets = inToken(dossier, drawsOf(deal)[lotIds.map(BigInt).indexOf(lotId)]!);
  const freeAssets = escrowAssets - inToken(dossier, amountOf(deal, deal.reserve.initial));
  const isPayable = priceAssets <= limitAssets && priceAssets <= drawnAssets + freeAssets;
  return isPayable ? formatAssets(priceAssets, unit.decimalCount) : undefined;
}
