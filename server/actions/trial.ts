import { demandPossible } from "../protocol/approvals.ts";
import { callsOf, type ActionContext, type Plan } from "./action.ts";
import { isApproval } from "./wallet.ts";

/** Throws what the chain would refuse a plan with, so that no approval is given for an action that then fails. */
export async function tryPlan({ provider, account }: ActionContext, plan: Plan): Promise<void> {
  const calls = callsOf(plan);
  const main = calls.find((call) => !isApproval(call)) ?? calls[0];
  const isApproved = main === calls[0];
  for (const { to, data } of plan.trials ?? (main === undefined ? [] : [main]))
    await demandPossible(provider.call({ from: account, to, data }), isApproved);
}
