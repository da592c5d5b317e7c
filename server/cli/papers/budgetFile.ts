import { id } from "ethers";

import { Failure } from "../../base/failure.ts";
import { amountOf, raisedOf } from "../../model/dealFile.ts";
import { budgetRowsOf } from "../../model/energy/budgetRows.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import type { LotBudget } from "../../schemas/energy.ts";
import { targetAssetsOf, type Raise } from "../../wording/papers/prospectus.ts";
import { readDealFile } from "../deploy/facilityDeal.ts";

export interface BudgetOptions {
  readonly budget?: string;
  readonly lots?: readonly bigint[];
}

/** The operating budget in a facility's deal file, for its prospectus; undefined if no file is named. */
export async function readBudget(
  { budget: file, lots }: BudgetOptions,
  facility: Raise,
  { registry }: Contracts,
): Promise<LotBudget[] | undefined> {
  const refusal = (message: string) => new Failure("Prospectus_BadBudget", message);
  if (file === undefined) {
    if (lots !== undefined) throw refusal("--lots names the lots of a deal file; give that file with --budget");
    return undefined;
  }
  const deal = readDealFile(file);
  const { assetDecimalCount } = facility;
  // This also stops a file in another currency, whose prices would be read in the facility's token.
  if (raisedOf(deal) * 10n ** BigInt(assetDecimalCount) !== targetAssetsOf(facility) * amountOf(deal, "1"))
    throw refusal(
      `the tranches of ${file} do not raise what this facility's do; name the facility's own deal file, with the tranches' amounts as they were created`,
    );
  if (lots !== undefined && lots.length !== deal.lots.length)
    throw refusal(`--lots needs one id for each lot of ${file}, which has ${deal.lots.length}`);
  for (const [index, lotId] of (lots ?? []).entries()) {
    const { model } = deal.lots[index]!;
    if (lotId === 0n || lotId > (await registry.lotCount()) || (await registry.lot(lotId)).modelId !== id(model))
      throw refusal(`lot ${lotId} is no registered lot of ${model}; give --lots in the order of the file`);
  }
  const rows = budgetRowsOf(deal, lots?.map(String) ?? [], assetDecimalCount);
  if (rows.length === 0)
    throw refusal(`${file} has no operating budget; leave --budget out, or add "operatingCosts" to it`);
  return rows;
}
