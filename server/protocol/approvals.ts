import { isError } from "ethers";

import { explainRevert } from "./contracts.ts";

/** The errors with which a token refuses to be taken without an approval. Other tokens give a text, or no reason. */
const UNAPPROVED = ["ERC20InsufficientAllowance", "SafeERC20FailedOperation", "Error"];

/**
 * Throws the refusal that a call would meet, ignoring a missing approval. This works because the contracts run their
 * checks before they take tokens. Only the check that the account may hold what it gets comes later, so the caller must
 * make that one itself.
 */
export async function demandPossible(call: Promise<unknown>, isApproved: boolean): Promise<void> {
  try {
    await call;
  } catch (error) {
    const refusal = explainRevert(error);
    const isUnapproved = refusal === undefined ? isError(error, "CALL_EXCEPTION") : UNAPPROVED.includes(refusal.code);
    if (isApproved || !isUnapproved) throw refusal ?? error;
  }
}
