import type { Contracts } from "./contracts.ts";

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
