import { seriesName } from "../../protocol/compute/book.ts";
import { demand } from "../../protocol/refusal.ts";
import type { ProviderCheck, SeriesName } from "../../schemas/compute/series.ts";
import type { ActionContext } from "../action.ts";
import type { Text } from "../figures.ts";

// A browser cannot reach a seller's bastion, so a plan asks the portal's API whether a buyer would be let in.

export const UNCHECKED = {
  en: "The seller's provider, the service that lets you in, cannot be checked from here. You may pay for a host that does not open.",
  ja: "売り手のプロバイダー（ログインを提供するサービス）の稼働は、ここでは確認できません。支払ってもホストを利用できない場合があります。",
};

/** Refuses series whose provider or hosts are down, and warns if the API cannot tell. Without an API it asks nothing. */
export async function checkProviders(
  { api }: Pick<ActionContext, "api">,
  bought: readonly { readonly series: Pick<SeriesName, "seriesId"> }[],
): Promise<Text[]> {
  if (api === undefined) return [];
  let isUnchecked = false;
  for (const seriesId of new Set(bought.map(({ series }) => series.seriesId))) {
    const { state } = await api.request<ProviderCheck>("GET", `v1/compute/series/${seriesId}/provider`);
    const name = seriesName(BigInt(seriesId));
    demand(state !== "Down", "Compute_ProviderDown", {
      en: `The provider of series ${name}, which would let you in, is not running or cannot be reached. Choose another series, or try later.`,
      ja: `シリーズ${name}のプロバイダー（ログインを提供するサービス）が停止しているか、接続できません。別のシリーズを選ぶか、後でもう一度お試しください。`,
    });
    demand(state !== "NotReady", "Compute_HostsNotReady", {
      en: `A host of series ${name} has not passed its seller's check. Choose another series, or try later.`,
      ja: `シリーズ${name}に、売り手の検査に合格していないホストがあります。別のシリーズを選ぶか、後でもう一度お試しください。`,
    });
    demand(state !== "Busy", "Compute_ProviderUnchecked", {
      en: `The server is too busy to check the provider of series ${name}. Try again in a minute.`,
      ja: `サーバーが混み合っているため、シリーズ${name}のプロバイダーを確認できません。1分後にもう一度お試しください。`,
    });
    isUnchecked ||= state === "NoSignals" || state === "Unchecked";
  }
  return isUnchecked ? [UNCHECKED] : [];
}
