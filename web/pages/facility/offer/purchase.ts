import type { Effect, Plan } from "../../../../server/actions/action.ts";
import { percent } from "../../../../server/actions/figures.ts";
import { resultsOf } from "../../../../server/model/buying.ts";
import { WORST_WORDS } from "../../../../server/model/call/worstWords.ts";
import type { Facility } from "../../../../server/schemas/api.ts";
import type { EquityOutcomes } from "../../../../server/schemas/outcomes.ts";
import type { FacilityValue } from "../../../../server/schemas/values.ts";
import { portalApi } from "../../../action/portalApi.ts";
import { offerWords } from "./offerWords.ts";

type Name = "yield" | "baseYield" | "defaultLoss" | "unknown" | "canLose";

const textOf = (name: Name) => ({ en: offerWords.en[name], ja: offerWords.ja[name] });

/**
 * Adds the tranche's loss to the plan of a purchase, and the yield where the plan has none. A figure that the server
 * does not give is shown as unknown, and does not prevent the purchase.
 */
export async function withResults(plan: Plan, facility: Facility, token: string, priceWad: bigint): Promise<Plan> {
  const of = facility.classes.find((one) => one.token === token)!;
  // Only the borrower subscribes to a loan's equity, which is its own stake and no investment.
  if (of.kind !== "Senior" && facility.ownership === "loan") return plan;
  const read = <Answer>(part: string) =>
    portalApi.request<Answer>("GET", `v1/facilities/${facility.address}/${part}`).catch(() => undefined);
  const { Base: base, Default: stopped } = resultsOf(facility, of, await read<EquityOutcomes>("outcomes"), priceWad);
  const effects = [...plan.effects];
  // The plan for a callable purchase has the base yield already, beside its yield to worst.
  if (of.kind !== "Senior" && !effects.some(({ label }) => label === WORST_WORDS.base))
    effects.push(rowOf("baseYield", base?.multipleBps === 0 ? -base.lossBps : base?.yieldBps, 1));
  else if (of.kind === "Senior" && facility.state === "Raising")
    effects.push(rowOf("yield", (await read<FacilityValue>("value"))?.classes[of.classIndex]?.scheduledYieldBps, 2));
  effects.push({ ...rowOf("defaultLoss", stopped?.lossBps, 1), tone: stopped?.lossBps === 0 ? undefined : "bad" });
  // No loss in one scenario must not read as no risk.
  return {
    ...plan,
    effects,
    warnings: [...(plan.warnings ?? []), ...(stopped?.lossBps === 0 ? [textOf("canLose")] : [])],
  };
}

function rowOf(name: Name, bps: number | null | undefined, digitCount: number): Effect {
  return { label: textOf(name), after: typeof bps === "number" ? percent(BigInt(bps), digitCount) : textOf("unknown") };
}
