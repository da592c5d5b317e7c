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
  const { contracts, provider } = context;
  const source = contracts.classPrice(params.oracle);
  const answer = await answerOrRefusal(source.price());
  if (!(answer instanceof Refusal)) return { price: answer, steps: [] };
  if (answer.code !== "Valuation_Stale") throw answer;
  const facility = await source.facility();
  const appraisal = await stepOf(
    APPRAISE,
    contracts.valuation.appraise.populateTransaction(facility, await lotsOf(context, facility)),
  );
  const calls = [appraisal, await source.price.populateTransaction()];
  const [, price] = (await whatIf(context, await provider.getBlockNumber(), calls)) ?? [];
  if (typeof price !== "string") throw answer;
  return { price: BigInt(price), steps: [{ ...appraisal, about: WHY }] };
}
