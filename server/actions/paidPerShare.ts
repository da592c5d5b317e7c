import { MaxUint256 } from "ethers";

import { answerOr } from "../protocol/contracts.ts";
import type { ActionContext } from "./action.ts";

/**
 * What a class has paid per share so far. A purchase names it as its limit, so that it does not pay for money that
 * reaches the seller first. A token that is no class has no limit.
 */
export async function paidRayOf({ contracts }: ActionContext, shareToken: string): Promise<bigint> {
  const token = contracts.classToken(shareToken);
  const [repaidRay, incomeRay] = await Promise.all([
    answerOr(token.principalPerShareRay(), undefined),
    answerOr(token.interestPerShareRay(), undefined),
  ]);
  return repaidRay === undefined || incomeRay === undefined ? MaxUint256 : repaidRay + incomeRay;
}
