import { describeGap, measureOfferedGap, showUp } from "../../model/debtLimits.ts";
import { demand } from "../../protocol/refusal.ts";
import type { ActionContext } from "../action.ts";
import type { Text } from "../figures.ts";
import { fetchProspectus } from "../prospectuses.ts";
import { readCreation } from "../sponsor/creation.ts";
import { readOffer } from "../sponsor/creationChecks.ts";

// Nobody subscribes to a deal with an accepted risk before its sponsor has signed that risk, or without reading it.

const UNKNOWN = {
  en: "It is not known whether this loan has a gap, because neither a portal nor the node answered. Read its prospectus before you subscribe.",
  ja: "ポータルとノードから応答がないため、この融資の担保不足の有無は不明です。申し込む前に目論見書を確認してください。",
};

/** What a subscriber must read first. Without a portal, a loan's gap is measured on the chain. */
export async function readAcceptedRisks(context: ActionContext, facility: string): Promise<Text[]> {
  const answer = context.api && (await fetchProspectus(context, facility).catch(() => undefined));
  if (answer === undefined) return await warnOfGap(context, facility).catch(() => [UNKNOWN]);
  const { versions, acceptedRisks = [] } = answer;
  demand(acceptedRisks.length === 0 || versions.length > 0, "Prospectus_Awaited", {
    en: `${acceptedRisks.map(({ en }) => en).join(" ")} The sponsor has not signed that in a prospectus yet. Ask it to publish one, and subscribe afterwards.`,
    ja: `${acceptedRisks.map(({ ja }) => ja).join("")}スポンサーはまだこの内容の目論見書に署名していません。公開を依頼し、その後に申し込んでください。`,
  });
  return acceptedRisks;
}

/** A purchase's yield to worst is in every plan for its equity, and a facility without listed lots has its own warning. */
async function warnOfGap(context: ActionContext, address: string): Promise<Text[]> {
  const facility = context.contracts.facility(address);
  if ((await facility.isPurchase()) || (await facility.listedCount()) === 0n) return [];
  const offer = await readOffer(context, (await readCreation(context, address)).call);
  const { assets } = measureOfferedGap(offer);
  return assets > 0n ? [describeGap(showUp(offer, assets))] : [];
}
