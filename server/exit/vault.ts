import { answerOr, answerOrRefusal } from "../protocol/contracts.ts";
import { Refusal } from "../protocol/refusal.ts";
import { BPS } from "../protocol/units.ts";
import { stateOf } from "./places.ts";
import { TAKING_BACK } from "./reasons.ts";
import { attempt, type Exit } from "./steps.ts";
import { appraise, catchUp } from "./upkeep.ts";
import { readVaultStake, type HeldVault } from "./vaultStake.ts";

// The way out of an older deployment's vault. No keeper serves a vault, so a depositor does all of its work.

/**
 * Asks the vault to buy all of the account's shares back, has it pay as far as it can, and takes the money. With another
 * `controller`, it works on the requests that this address has made.
 */
export async function leaveVault(exit: Exit, held: HeldVault, controller = exit.account): Promise<void> {
  const isWaiting = async () => (await readVaultStake(held.vault, controller)).waitingShares > 0n;
  const isOwner = await ownsRequests(exit, held, controller);
  if (isOwner) await claimCancelled(exit, held, controller);
  if (controller === exit.account) await request(exit, held);
  if (await isWaiting()) {
    if (exit.offerPlan !== undefined)
      exit.remark?.(
        `The vault pays only on values of the last two days. If signing takes longer, let any key run rackbond exit redeem --for ${controller}`,
      );
    await prepare(exit, held);
  }
  while (await isWaiting()) if (!(await fulfil(exit, held))) break;
  if (isOwner) await take(exit, held, controller);
  else exit.remark?.(describeOwner(controller));
}

/** Takes back the shares of waiting requests, and the money for those that are paid. */
export async function cancelRequests(exit: Exit, held: HeldVault, controller = exit.account): Promise<void> {
  const { vault } = held;
  if (!(await ownsRequests(exit, held, controller))) {
    exit.note(describeOwner(controller));
    return;
  }
  for (const { requestId, waitingShares } of (await readVaultStake(vault, controller)).requests) {
    if (waitingShares === 0n) continue;
    const text = `cancel your request ${requestId} in the vault, ${await describeWorth(exit, held, waitingShares)}`;
    await attempt(exit, text, vault.cancelRedeemRequest.populateTransaction(requestId, controller));
  }
  await claimCancelled(exit, held, controller);
  await take(exit, held, controller);
}

const describeOwner = (controller: string) =>
  `Only ${controller} can take its money or cancel its requests. If you replace that wallet, run rackbond invest recover first`;

/** The requests of a lost wallet stay under its address, and belong to its successor. The vault of 0.1.0 knows none. */
async function ownsRequests({ account }: Exit, { vault }: HeldVault, controller: string): Promise<boolean> {
  return controller === account || (await answerOr(vault.successorOf(controller), undefined)) === account;
}

async function describeWorth(exit: Exit, { vault, asset }: HeldVault, shares: bigint): Promise<string> {
  return `last valued at ${exit.amount(await vault.convertToAssets(shares), asset)}`;
}

async function claimCancelled(exit: Exit, held: HeldVault, controller: string): Promise<void> {
  const [{ account }, { vault }] = [exit, held];
  for (const { requestId, cancelledShares } of (await readVaultStake(vault, controller)).requests) {
    if (cancelledShares === 0n) continue;
    const text = `take back the shares of your cancelled request ${requestId}, ${await describeWorth(exit, held, cancelledShares)}`;
    await attempt(exit, text, vault.claimCancelRedeemRequest.populateTransaction(requestId, account, controller));
  }
}

async function request(exit: Exit, held: HeldVault): Promise<void> {
  const [{ account }, { vault, asset }] = [exit, held];
  const shares = await vault.balanceOf(account);
  if (shares === 0n) return;
  const [exitAssets, entryAssets, maxDiscountBps] = await Promise.all([
    vault.totalAssets(),
    vault.entryAssets(),
    vault.maxDiscountBps(),
  ]);
  const effects = ["The price is set when the request is paid, in an hour at the earliest."];
  if (exitAssets * BPS < entryAssets * (BPS - maxDiscountBps))
    effects.push(
      `The vault is worth only ${exit.amount(exitAssets, asset)} at exit, against ${exit.amount(entryAssets, asset)} at entry. Anyone can have your request paid at the low value.`,
      `Until then, ${TAKING_BACK}.`,
    );
  const text = `ask the vault to buy all your shares back, ${await describeWorth(exit, held, shares)}`;
  await attempt(exit, text, vault.requestRedeem.populateTransaction(shares, account, account), effects);
}

/** Brings the vault all the cash that it is owed, and a value for each class that it holds. */
async function prepare(exit: Exit, { vault, address: holder, asset }: HeldVault): Promise<void> {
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
    const assets = await exit.contracts.classToken(token).claimableAssets(holder);
    const text = `claim ${exit.amount(assets, asset)} for the vault`;
    if (assets > 0n) await attempt(exit, text, vault.claimIncome.populateTransaction(token));
  }
}

/** Offers to pay the oldest batch, or its next step if the exit value is too low for that. */
async function fulfil(exit: Exit, { vault, asset }: HeldVault): Promise<boolean> {
  const filled = await answerOrRefusal(vault.fulfil.staticCall());
  const call = vault.fulfil.populateTransaction();
  const paid = filled instanceof Refusal ? "" : `, now with ${exit.amount(filled.assets, asset)}`;
  if (filled instanceof Refusal || filled.shares > 0n)
    return await attempt(exit, `have the vault pay its oldest requests${paid}`, call);
  // Only a vault with steps, from 0.3.0 on, accepts a call that pays nothing.
  const [exitAssets, leastAssets] = await Promise.all([vault.totalAssets(), vault.leastTotalAssets()]);
  if (exitAssets >= leastAssets) return await attempt(exit, "have the vault count its steps again", call);
  return await attempt(exit, "let the vault pay its oldest requests at one per cent less", call, [
    `The vault is worth ${exit.amount(exitAssets, asset)} at exit, and pays nothing below ${exit.amount(leastAssets, asset)}.`,
    `If you would rather wait for a better value, ${TAKING_BACK}.`,
  ]);
}

async function take(exit: Exit, { vault, asset }: HeldVault, controller: string): Promise<void> {
  const shares = await vault.maxRedeem(controller);
  if (shares === 0n) return;
  const text = `take ${exit.amount(await vault.maxWithdraw(controller), asset)} from the vault`;
  await attempt(exit, text, vault.redeem.populateTransaction(shares, exit.account, controller));
}
