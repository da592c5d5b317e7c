import { inVault, redeemPlan, requestsOf, take, waitingIn } from "../actions/vault/vault.ts";
import { answerOrRefusal } from "../protocol/contracts.ts";
import { vaultsOf } from "../protocol/currencies.ts";
import { Refusal } from "../protocol/refusal.ts";
import { stateOf } from "./places.ts";
import { attempt, attemptPlan, type Exit, type Holder } from "./steps.ts";
import { appraise, catchUp } from "./upkeep.ts";

/** An account's view of each vault, in which amounts are in that vault's token. */
export function inEachVault<Of extends Holder>(holder: Of): Promise<Of[]> {
  return Promise.all(
    vaultsOf(holder.deployment).map(async (place) => ({
      ...(await inVault(holder, place)),
      amount: (...[units, of = place.asset, rounding]: Parameters<Holder["amount"]>) =>
        holder.amount(units, of, rounding),
    })),
  );
}

/** Asks the vault to buy all of the account's shares back, has it pay as far as it can, and takes the money. */
export async function leaveVault(exit: Exit): Promise<void> {
  const { account, amount } = exit;
  const { vault } = exit.contracts;
  const shares = await vault.balanceOf(account);
  if (shares > 0n) {
    const text = `ask the vault to buy all your shares back, last valued at ${amount(await vault.convertToAssets(shares))}`;
    await attemptPlan(exit, text, redeemPlan(exit));
  }
  if ((await waitingShares(exit)) > 0n) await prepare(exit);
  while ((await waitingShares(exit)) > 0n) if (!(await fulfil(exit))) break;
  if ((await vault.maxRedeem(account)) === 0n) return;
  const text = `take ${amount(await vault.maxWithdraw(account))} from the vault`;
  await attemptPlan(exit, text, take.plan(exit, {}));
}

/** The account's shares in requests that the vault has not paid yet. */
export async function waitingShares(holder: Holder): Promise<bigint> {
  return waitingIn(await requestsOf(holder));
}

/** Offers to pay the oldest batch, or its next step if the exit value is too low for that. */
async function fulfil(exit: Exit): Promise<boolean> {
  const { vault } = exit.contracts;
  const filled = await answerOrRefusal(vault.fulfil.staticCall());
  const call = vault.fulfil.populateTransaction();
  if (filled instanceof Refusal || filled.shares > 0n)
    return await attempt(exit, "have the vault pay its oldest requests", call);
  const [exitAssets, leastAssets] = await Promise.all([vault.totalAssets(), vault.leastTotalAssets()]);
  if (exitAssets >= leastAssets) return await attempt(exit, "have the vault count its steps again", call);
  return await attempt(exit, "let the vault pay its oldest requests at one per cent less", call, [
    `The vault is worth ${exit.amount(exitAssets)} at exit, and pays nothing below ${exit.amount(leastAssets)}.`,
    'If you would rather wait for a better value, take your shares back with "rackbond invest cancel-redemption".',
  ]);
}

/** Brings the vault all the cash that it is owed, and a value for each class that it holds. */
async function prepare(exit: Exit): Promise<void> {
  const { vault, classToken } = exit.contracts;
  const tokens = await vault.classTokens();
  const facilities = new Set<string>();
  for (const token of tokens) {
    const { facility, shares } = await vault.holdingOf(token);
    if (shares > 0n) facilities.add(facility);
  }
  for (const address of facilities) {
    await catchUp(exit, address);
    if ((await stateOf(exit, address)) !== "Refunding") await appraise(exit, address);
    else await attempt(exit, `get the vault its refund from ${address}`, vault.refund.populateTransaction(address));
  }
  for (const token of tokens) {
    const assets = await classToken(token).claimableAssets(vault);
    if (assets > 0n)
      await attempt(exit, `claim ${exit.amount(assets)} for the vault`, vault.claimIncome.populateTransaction(token));
  }
}
