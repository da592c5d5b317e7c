import { answerOrRefusal } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { stepOf, type ActionContext, type CallStep } from "../action.ts";
import { lotsOf } from "../pledged.ts";
import { whatIf } from "../staff/whatIf.ts";
import type { MarketPlace } from "./marketNow.ts";

const APPRAISE = { en: "Appraise the lots", ja: "ロットを評価" };
const WHY = {
  en: "The last appraisal is too old. Nothing moves.",
  ja: "前回の評価が古いためです。資産は移動しません。",
};

/**
 * The price that a loan, or a deposit beside debt, needs. If only a stale appraisal is in the way, it is the price after
 * the new one in `steps`. Otherwise this throws the price source's own refusal.
 */
export async function planPrice(
  context: ActionContext,
  { params }: MarketPlace,
): Promise<{ price: bigint; steps: CallStep[] }> {
  const answer = await answerOrRefusal(context.contracts.classPrice(params.oracle).price());
  if (!(answer instanceof Refusal)) return { price: answer, steps: [] };
  if (answer.code !== "Valuation_Stale") throw answer;
  const { step, price } = await tryAppraisal(context, params.oracle);
  if (typeof price !== "bigint") throw answer;
  return { price, steps: [{ ...step, about: WHY }] };
}

/** A new appraisal, and the price after it. That is null if there would be none, and undefined if no appraisal is possible. */
export async function tryAppraisal(context: ActionContext, oracle: string) {
  const { contracts, provider } = context;
  const source = contracts.classPrice(oracle);
  const facility = await source.facility();
  const step = await stepOf(
    APPRAISE,
    contracts.valuation.appraise.populateTransaction(facility, await lotsOf(context, facility)),
  );
  const calls = [step, await source.price.populateTransaction()];
  const [appraised, price] = (await whatIf(context, await provider.getBlockNumber(), calls)) ?? [];
  if (typeof appraised !== "string") return { step, price: undefined };
  return { step, price: typeof price === "string" ? BigInt(price) : null };
}
