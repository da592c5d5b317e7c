import { seriesName } from "../../protocol/compute/book.ts";
import { demand, Refusal } from "../../protocol/refusal.ts";
import { DAY_SEC } from "../../protocol/units.ts";
import type { ProviderCheck, ProviderState, SeriesName } from "../../schemas/compute/series.ts";
import { chainTimeAt, type ActionContext } from "../action.ts";
import type { Text } from "../figures.ts";
import { stopping, type Warning } from "../risks.ts";

// A browser cannot reach a seller's bastion, so a plan asks the portal's API whether a buyer would be let in.

export const UNCHECKED = {
  en: "The seller's provider, the service that lets you in, cannot be checked from here. You may pay for a host that does not open.",
  ja: "売り手のプロバイダー（ログインを提供するサービス）の稼働は、ここでは確認できません。支払ってもホストを利用できない場合があります。",
};

/** Asks for the state of a series' provider. */
export type AskProvider = (seriesId: bigint | string) => Promise<ProviderState>;

interface Bought {
  readonly series: Pick<SeriesName, "seriesId">;
}

const WORDS = {
  Down: (name: string) => ({
    en: `The provider of series ${name}, which would let you in, is not running or cannot be reached. Choose another series, or try later.`,
    ja: `シリーズ${name}のプロバイダー（ログインを提供するサービス）が停止しているか、接続できません。別のシリーズを選ぶか、後でもう一度お試しください。`,
  }),
  NotReady: (name: string) => ({
    en: `A host of series ${name} has not passed its seller's check. Choose another series, or try later.`,
    ja: `シリーズ${name}に、売り手の検査に合格していないホストがあります。別のシリーズを選ぶか、後でもう一度お試しください。`,
  }),
};

function askApi({ api }: Pick<ActionContext, "api">): AskProvider | undefined {
  return api && (async (id) => (await api.request<ProviderCheck>("GET", `v1/compute/series/${id}/provider`)).state);
}

/** The series whose provider or hosts are down, and a warning if some cannot be checked. */
async function findFaults(ask: AskProvider | undefined, bought: readonly Bought[]) {
  const faults: { readonly name: string; readonly state: keyof typeof WORDS }[] = [];
  let isUnchecked = false;
  for (const seriesId of new Set(bought.map(({ series }) => series.seriesId))) {
    const [name, state] = [seriesName(BigInt(seriesId)), await ask?.(seriesId)];
    demand(state !== "Busy", "Compute_ProviderUnchecked", {
      en: `The server is too busy to check the provider of series ${name}. Try again in a minute.`,
      ja: `サーバーが混み合っているため、シリーズ${name}のプロバイダーを確認できません。1分後にもう一度お試しください。`,
    });
    if (state === "Down" || state === "NotReady") faults.push({ name, state });
    isUnchecked ||= state === "NoSignals" || state === "Unchecked";
  }
  return { faults, warnings: isUnchecked ? [UNCHECKED] : [] };
}

/** Refuses series whose provider or hosts are down, and warns if the API cannot tell. Without an API it asks nothing. */
export async function checkProviders(context: Pick<ActionContext, "api">, bought: readonly Bought[]): Promise<Text[]> {
  const { faults, warnings } = await findFaults(askApi(context), bought);
  const [fault] = faults;
  if (fault?.state === "Down") throw new Refusal("Compute_ProviderDown", WORDS.Down(fault.name));
  if (fault !== undefined) throw new Refusal("Compute_HostsNotReady", WORDS.NotReady(fault.name));
  return warnings;
}

/** Stops a purchase of hours that begin within a day while their provider is down. Its state says little of later ones. */
export async function judgeProviders(
  context: ActionContext,
  bought: readonly (Bought & { readonly fromAt: bigint })[],
  ask = askApi(context),
): Promise<Warning[]> {
  const soonAt = (await chainTimeAt(context)) + DAY_SEC;
  const { faults, warnings } = await findFaults(
    ask,
    bought.filter(({ fromAt }) => fromAt <= soonAt),
  );
  return [...warnings, ...faults.map(({ name, state }) => stopping("providerDown", WORDS[state](name)))];
}
