import { indexSourceOf, listingOf } from "../../protocol/currencies.ts";
import type { LeaseTermsJson } from "../../protocol/leasing/drafts.ts";
import type { ActionContext } from "../action.ts";
import { stopping, type Warning } from "../risks.ts";

/** A stop if a lease's rent follows anything but the deployment's index in its token. No contract checks that. */
export async function sourceWarnings(
  { contracts, deployment }: Pick<ActionContext, "contracts" | "deployment">,
  { pricing, asset, index: { source } }: LeaseTermsJson,
): Promise<Warning[]> {
  if (pricing !== "IndexLinked") return [];
  const listed = await listingOf(contracts, deployment, asset);
  const own = listed && (await indexSourceOf(contracts, listed));
  if (own?.toLowerCase() === source.toLowerCase()) return [];
  return [
    stopping("otherIndex", {
      en: `The rent follows ${source}, which is not this deployment's price index in the lease's currency. It can give any rate, so expect to pay the cap, or ask the operator for a new draft.`,
      ja: `賃料は${source}に連動しますが、これはこのデプロイのリース通貨建て価格指数ではありません。任意の単価になり得るため、上限単価の支払いを想定するか、GPU事業者に新しい契約案を依頼してください。`,
    }),
  ];
}
