import type { Deal } from "../dealFile.ts";
import { LOAN_TERMS } from "../financing/loanFile.ts";
import { bidShareOf } from "./bids.ts";
import type { Policy } from "./reportData.ts";

/** The lender's policy, with the limits of `operator borrow` and the contracts' auction where it sets nothing. */
export function policyOf(deal: Deal): Policy {
  const { targetCoverBps, targetAdvanceBps, salePriceBps, saleMonths } = deal.policy ?? {};
  const given = { targetCover: targetCoverBps, targetAdvance: targetAdvanceBps, salePrice: salePriceBps, saleMonths };
  return {
    targetCover: (targetCoverBps ?? Math.max(LOAN_TERMS.dscrBps, deal.covenants.trapDscrBps)) / 10_000,
    targetAdvance: (targetAdvanceBps ?? LOAN_TERMS.ltvBps) / 10_000,
    salePrice: bidShareOf(deal),
    saleMonths: saleMonths ?? null,
    own: (Object.keys(given) as Policy["own"]).filter((name) => given[name] !== undefined),
  };
}
