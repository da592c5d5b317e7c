import { worstAt, type Endings } from "../../model/call/worst.ts";
import { addTableLimit, WORST_WORDS, worstStory, yieldText } from "../../model/call/worstWords.ts";
import { answerOr } from "../../protocol/contracts.ts";
import { FACILITY_STATES } from "../../protocol/deal.ts";
import { CALLABLE_STATES, chooseCallCaution, isCallablePurchase } from "../../protocol/financing/cautions.ts";
import type { Facility } from "../../schemas/api.ts";
import type { ActionContext, Plan } from "../action.ts";
import { amount, figureText } from "../figures.ts";
import { unitOf } from "../stablecoin/wallet.ts";

// Tells whoever subscribes to or buys the equity of a callable purchase what the sponsor's cheapest payoff leaves.

const ASK_PORTAL = {
  en: "Add --api to ask a portal for it.",
  ja: "--api を指定すると、ポータルから取得できます。",
};

interface Purchase {
  readonly shareToken: string;
  readonly asset: string;
  readonly shares: bigint;
  readonly assets: bigint;
}

/** Adds the yield to worst and the base yield at the purchase's price. Plans for other shares stay as they are. */
export async function withYieldToWorst<Given extends Plan>(
  context: ActionContext,
  { shareToken, asset, shares, assets }: Purchase,
  plan: Given,
): Promise<Given> {
  const token = context.contracts.classToken(shareToken);
  const address = await answerOr(token.facility(), undefined);
  if (address === undefined || shares === 0n) return plan;
  const facility = context.contracts.facility(address);
  if (!(await answerOr(facility.isPurchase(), false))) return plan;
  const equityIndex = (await facility.classCount()) - 1n;
  if ((await facility.classToken(equityIndex)).toLowerCase() !== shareToken.toLowerCase()) return plan;
  const state = FACILITY_STATES[Number(await facility.state())]!;
  if (!CALLABLE_STATES.includes(state)) return plan;
  const isRaising = state === "Raising";
  // A figure that cannot be read is shown as unknown, and does not prevent the purchase.
  const endings = await endingsOf(context, address, isRaising).catch(() => undefined);
  if (endings === null) return plan;

  const { terms } = await facility.classAt(equityIndex);
  const allShares = isRaising ? terms.targetAssets : await token.totalSupply();
  const isOwnAsset = (await facility.asset()).toLowerCase() === asset.toLowerCase();
  const worst = isOwnAsset ? worstAt(endings, (assets * allShares) / shares) : undefined;
  const { title, base, unknown, notComputed } = WORST_WORDS;
  const { effects, warnings = [], preview } = plan;
  if (worst === undefined)
    return {
      ...plan,
      effects: [...effects, { label: title, after: unknown, tone: "warn" }],
      warnings: [...warnings, notComputed, ...(context.api === undefined && !isRaising ? [ASK_PORTAL] : [])],
      preview: { ...preview, yieldToWorst: null },
    };
  const unit = await unitOf(context, asset);
  const own = (all: bigint) => (all * shares + allShares / 2n) / allShares;
  const { lowest, least } = worst;
  const hasTable = terms.scheduledWad.length > 0;
  const story = worstStory(worst, (all) => figureText(amount(own(all), unit, 2)));
  return {
    ...plan,
    effects: [
      ...effects,
      { label: base, after: yieldText(worst, worst.base) },
      { label: title, after: yieldText(worst), tone: lowest.rate < 0 ? "bad" : "warn" },
    ],
    warnings: [...warnings, chooseCallCaution(hasTable), addTableLimit(story, hasTable)],
    preview: {
      ...preview,
      yieldToWorst: {
        yieldBps: Math.floor(lowest.rate * 10_000),
        baseYieldBps: Math.floor(worst.base.rate * 10_000),
        payoffAt: lowest.payoff?.payoffAt ?? null,
        backAssets: own(lowest.backAssets),
        leastAssets: own(least.backAssets),
      },
    },
  };
}

/** Null if the purchase cannot be called. Without a portal, only those of a raise are known. */
async function endingsOf(context: ActionContext, address: string, isRaising: boolean) {
  const read = <Answer>(part: string) =>
    context.api?.request<Answer>("GET", `v1/facilities/${address}${part}`).catch(() => undefined);
  const shown = await read<Facility>("");
  if (shown !== undefined && !isCallablePurchase(shown)) return null;
  const answer = shown && (await read<Endings>("/outcomes"));
  if (answer?.payoffs !== undefined || (shown !== undefined && !isRaising)) return answer;
  // A page loads the model only if its server gives no figure.
  const [{ recordOf }, { raiseOutcomesOf }] = await Promise.all([
    import("../operator/price.ts"),
    import("./raiseOutcomes.ts"),
  ]);
  const record = await recordOf(context, address);
  if (BigInt(record.settings.callableAt) === 0n) return null;
  return isRaising ? await raiseOutcomesOf(context, address, record) : undefined;
}
