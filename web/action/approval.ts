import { demand } from "../../server/protocol/refusal.ts";
import type { ActionStep } from "./action.tsx";
import type { Chain } from "../wallet/chain.ts";
import type { MoneyUnit } from "../components/Money.tsx";

/**
 * The steps that let `spender` take `units` of a token: none if it may already, otherwise an approval of exactly that
 * amount.
 */
export async function approvalOf(
  chain: Chain,
  { token, spender, units, label }: { token: string; spender: string; units: bigint; label: string },
): Promise<ActionStep[]> {
  const coin = chain.contracts.classToken(token);
  const allowed = await coin.allowance(chain.account, spender);
  if (allowed >= units) return [];
  const approve = (amount: bigint): ActionStep => ({
    label,
    run: ({ contracts }) => contracts.classToken(token).approve(spender, amount),
  });
  if (allowed === 0n) return [approve(units)];
  // Tether's token refuses to change an allowance that is not zero, so it is set to zero first.
  const data = coin.interface.encodeFunctionData("approve", [spender, units]);
  const mayChange = await chain.provider.call({ from: chain.account, to: token, data }).then(
    () => true,
    () => false,
  );
  return mayChange ? [approve(units)] : [{ ...approve(0n), label: `${label} (0)` }, approve(units)];
}

/** Refuses an amount that the wallet does not have, and names its token. */
export function demandHeld(askedUnits: bigint, heldUnits: bigint, { unit: symbol, decimalCount }: MoneyUnit): void {
  demand(askedUnits <= heldUnits, "Wallet_NotEnough", { askedUnits, heldUnits, symbol, decimalCount });
}

/** Asks the contract whether a call would succeed after these approvals, and throws its refusal. */
export async function demandPossibleAfter(approvals: readonly ActionStep[], call: () => Promise<unknown>) {
  const { demandPossible } = await import("../../server/protocol/approvals.ts");
  await demandPossible(call(), approvals.length === 0);
}
