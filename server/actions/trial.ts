import { isError } from "ethers";

import { explainRevert } from "../protocol/contracts.ts";
import { callsOf, type ActionContext, type Plan } from "./action.ts";
import { throwInAsset } from "./planAsset.ts";
import { isApproval } from "./wallet.ts";

/** Throws what the chain would refuse a plan with, so that no approval is given for an action that then fails. */
export async function tryPlan(context: ActionContext, plan: Plan): Promise<void> {
  const { provider, account } = context;
  const calls = callsOf(plan);
  const main = calls.find((call) => !isApproval(call)) ?? calls[0];
  const isApproved = main === calls[0];
  for (const { to, data } of plan.trials ?? (main === undefined ? [] : [main]))
    await demandPossible(provider.call({ from: account, to, data }), isApproved).catch((error: unknown) =>
      throwInAsset(context, plan, error),
    );
}

/** The errors with which a token refuses to be taken without an approval. Other tokens give a text, or no reason. */
const UNAPPROVED = ["ERC20InsufficientAllowance", "SafeERC20FailedOperation", "Error"];

/**
 * Throws the refusal that a call would meet, ignoring a missing approval. This works because the contracts run their
 * checks before they take tokens. Only the check that the account may hold what it gets comes later, so the caller must
 * make that one itself.
 */
async function demandPossible(call: Promise<unknown>, isApproved: boolean): Promise<void> {
  try {
    await call;
  } catch (error) {
    const refusal = explainRevert(error);
    const isUnapproved = refusal === undefined ? isError(error, "CALL_EXCEPTION") : UNAPPROVED.includes(refusal.code);
    if (isApproved || !isUnapproved) throw refusal ?? error;
  }
}
