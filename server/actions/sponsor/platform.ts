import { ZeroAddress } from "ethers";

import { hasDebtTerms } from "../../model/deal/creation.ts";
import type { Deal } from "../../model/dealFile.ts";
import { facilityTermsOf } from "../../model/dealTerms.ts";
import { isOlder } from "../../older/marks.ts";
import { DOLLAR, tokenNamed } from "../../protocol/currencies.ts";
import { demand } from "../../protocol/refusal.ts";
import { chainTimeAt, type ActionContext } from "../action.ts";

// Whether a deployment can take a deal. This is asked first, so that nobody waits days for a call that must fail.

type Platform = Pick<ActionContext, "contracts" | "deployment" | "provider">;

/** Whether the factory creates facilities of the older contracts. They take no listing and no table of dates. */
export async function hasOlderFactory({ contracts }: Platform): Promise<boolean> {
  return await isOlder("facility", contracts.facility(await contracts.facilities.facilityImplementation()));
}

/** The token of a deal's currency. `named` chooses among several. */
export async function tokenOfDeal({ provider, deployment }: Platform, deal: Deal, named?: string): Promise<string> {
  const code = deal.currency?.code ?? DOLLAR;
  if (code === DOLLAR && named === undefined) return deployment.addresses.asset;
  const listed = await tokenNamed(provider, deployment, named ?? code);
  demand(listed.code === code, "Config_NoCurrency", {
    en: `The deal is in ${code}, and ${listed.token} in ${listed.code}. Name a token of the deal's currency.`,
    ja: `案件の通貨は ${code} ですが、${listed.token} は ${listed.code} です。案件の通貨のトークンを指定してください。`,
  });
  return listed.token;
}

/** Refuses terms that the contracts do not have, and an index without a rate. */
export async function demandTerms(platform: Platform, deal: Deal): Promise<void> {
  const { referenceRates } = platform.contracts;
  const terms = facilityTermsOf(
    deal,
    deal.fees.map(() => ZeroAddress),
  );
  const hasNewerTerms =
    hasDebtTerms(terms) ||
    terms.classes.some(({ dayCount }) => dayCount === "Actual365" || dayCount === "BondBasis") ||
    deal.leases.some(({ steps = [] }) => steps.length > 0);
  demand(referenceRates !== undefined || !hasNewerTerms, "Deploy_OlderContracts", {
    en: "The contracts of this deployment have no floating coupon, shrinking reserve, long time to pay, rent in steps or actual/365, and 30/360 only for monthly dates. Leave these out, or make a new deployment.",
    ja: "このデプロイのコントラクトは、変動金利、減少する準備金、長い支払期限、段階賃料、actual/365、毎月以外の 30/360 に対応していません。これらを除くか、新しくデプロイしてください。",
  });
  for (const [place, { floating }] of terms.classes.entries()) {
    if (floating === undefined) continue;
    const { index } = deal.classes[place]!.floating!;
    const { publishedAt } = await referenceRates!.rateBefore(floating.indexId, (await chainTimeAt(platform)) + 1n);
    demand(publishedAt > 0n, "Config_NoIndex", {
      en: `No rate of ${index} is published on this platform. Ask its offices to publish one, or name another index.`,
      ja: `このプラットフォームでは ${index} の金利が公表されていません。公表を依頼するか、別の指標を指定してください。`,
    });
  }
}
