import { MaxUint256 } from "ethers";

import { answerOr } from "../../protocol/contracts.ts";
import { RAY } from "../../protocol/units.ts";
import type { ActionContext } from "../action.ts";

/**
 * What a class has paid per share so far. A purchase names it as its limit, so that it does not pay for money that
 * reaches the seller first. A token that is no class has no limit.
 */
export async function paidRayOf({ contracts }: Pick<ActionContext, "contracts">, shareToken: string): Promise<bigint> {
  const token = contracts.classToken(shareToken);
  const [repaidRay, incomeRay] = await Promise.all([
    answerOr(token.principalPerShareRay(), undefined),
    answerOr(token.interestPerShareRay(), undefined),
  ]);
  return repaidRay === undefined || incomeRay === undefined ? MaxUint256 : repaidRay + incomeRay;
}

/**
 * The limit for a purchase at a falling price: a thousandth of par more than was paid. Anyone can make a closed facility
 * pay one unit, and would shut an exact limit out until the price has fallen.
 */
export async function bidPaidRayOf(context: Pick<ActionContext, "contracts">, shareToken: string): Promise<bigint> {
  const paidRay = await paidRayOf(context, shareToken);
  return paidRay === MaxUint256 ? paidRay : paidRay + RAY / 1000n;
}
