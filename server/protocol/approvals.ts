import { isError } from "ethers";

import { explainRevert, type Contracts } from "./contracts.ts";

/** The account that allows a contract to take its tokens. */
export interface Owner {
  readonly contracts: Pick<Contracts, "classToken">;
  readonly account: string;
}

/**
 * Calls that allow a contract to take this much of a token. A smaller allowance is set to 0 first, because some tokens
 * refuse to change one, for example USDT.
 */
export async function approvals(
  { contracts, account }: Owner,
  token: string,
  spender: string,
  units: bigint,
): Promise<{ to: string; data: string }[]> {
  const coin = contracts.classToken(token); // only functions that every ERC-20 has are used
  const allowedUnits = await coin.allowance(account, spender);
  if (allowedUnits >= units) return [];
  const approve = (to: bigint) => ({
    to: token,
    data: coin.interface.encodeFunctionData("approve", [spender, to]),
  });
  return allowedUnits === 0n ? [approve(units)] : [approve(0n), approve(units)];
}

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
