import { isContractFailure } from "../../protocol/nodeError.ts";
import { Refusal } from "../../protocol/refusal.ts";
import type { Unit } from "../../wording/refusals/telling.ts";
import { stepOf, type ActionContext, type Call, type CallStep, type Effect } from "../action.ts";
import { change, type Text } from "../figures.ts";

// The tokens in an account's wallet: what it holds, and the approvals with which a contract may take them.

/** An account's balance of a token. */
export interface Holding extends Unit, Pick<ActionContext, "onShortfall"> {
  readonly token: string;
  readonly units: bigint;
}

const YOU_PAY = { en: "You pay", ja: "支払額" };
export const YOU_GET = { en: "You get", ja: "受取" };
const YOU_GIVE = { en: "You give", ja: "引渡し" };

const APPROVE_SELECTOR = "0x095ea7b3";

/** Whether a call only sets an allowance. Sending it twice does no harm. */
export function isApproval({ data }: Pick<Call, "data">): boolean {
  return data.startsWith(APPROVE_SELECTOR);
}

/** A token's symbol and decimals. ERC-20 makes both optional, so a token without them is counted in base units. */
export async function unitOf({ contracts }: Pick<ActionContext, "contracts">, token: string): Promise<Unit> {
  const coin = contracts.classToken(token); // only functions of ERC-20 are used
  const [symbol, decimals] = await Promise.all([coin.symbol().catch(noAnswer), coin.decimals().catch(noAnswer)]);
  if (decimals === undefined) return { symbol: `base units of ${token}`, decimalCount: 0 };
  return {
    symbol: symbol?.replace(/\p{C}/gu, " ").slice(0, 40) ?? `units of ${token}`,
    decimalCount: Number(decimals),
  };
}

/**
 * Lets a token fail to answer, but not a node. ethers reports a node's own errors, such as a rate limit, as failed calls
 * too. Taking one for a token without decimals would read a typed price as base units.
 */
function noAnswer(error: unknown): undefined {
  if ((error as { code?: string }).code === "BAD_DATA" || isContractFailure(error)) return undefined;
  throw error;
}

/** The account's balance of a token; by default of the settlement token. */
export async function holdingOf(context: ActionContext, token = context.deployment.addresses.asset): Promise<Holding> {
  const [unit, units] = await Promise.all([
    token === context.deployment.addresses.asset ? context.asset : unitOf(context, token),
    context.contracts.classToken(token).balanceOf(context.account),
  ]);
  return { ...unit, token, units, ...(context.onShortfall && { onShortfall: context.onShortfall }) };
}

/** Refuses an amount that the account does not hold. A dry run first shows its figures. */
export function demandHeld(held: Holding, askedUnits: bigint, code = "Invest_NotEnough"): void {
  const { token, units: heldUnits, symbol, decimalCount } = held;
  if (askedUnits <= heldUnits) return;
  const refusal = new Refusal(code, { token, askedUnits, heldUnits, symbol, decimalCount });
  if (held.onShortfall === undefined) throw refusal;
  held.onShortfall(refusal);
}

/** The steps that let `spender` take `units` of a token: none if it may already, or else an approval of that amount. */
export async function approvalSteps(
  { contracts, provider, account }: ActionContext,
  { token, symbol }: Pick<Holding, "token" | "symbol">,
  units: bigint,
  spender: string,
  spenderName: Text,
): Promise<CallStep[]> {
  const coin = contracts.classToken(token);
  const allowedUnits = await coin.allowance(account, spender);
  if (allowedUnits >= units) return [];
  const [en, ja] = [`Allow ${spenderName.en} to use your ${symbol}`, `${spenderName.ja}による${symbol}の使用を許可`];
  const about = {
    en: `A permission for ${spenderName.en}. Nothing moves.`,
    ja: `${spenderName.ja}への使用許可です。資産は移動しません。`,
  };
  const approval = { ...(await stepOf({ en, ja }, coin.approve.populateTransaction(spender, units))), about };
  // Tether's token refuses to change an allowance that is not zero, so that one is set to zero first.
  const mayChange =
    allowedUnits === 0n ||
    (await provider.call({ from: account, to: token, data: approval.data }).then(
      () => true,
      () => false,
    ));
  if (mayChange) return [approval];
  return [await stepOf({ en: `${en} (0)`, ja: `${ja}（0）` }, coin.approve.populateTransaction(spender, 0n)), approval];
}

/** The effect of getting so much of a token, or below zero of paying it. */
export function walletEffect(held: Holding, addedUnits: bigint): Effect {
  const label = { en: `${held.symbol} in your wallet`, ja: `${held.symbol}の残高` };
  return balanceEffect(label, held, addedUnits, YOU_PAY);
}

/** The effect of getting so many shares, or below zero of giving them. */
export function sharesEffect(held: Holding, addedShares: bigint): Effect {
  return balanceEffect({ en: `Your ${held.symbol}`, ja: `${held.symbol}の保有口数` }, held, addedShares, YOU_GIVE);
}

function balanceEffect(label: Text, held: Holding, addedUnits: bigint, giving: Text): Effect {
  const [verb, units] = addedUnits < 0n ? [giving, -addedUnits] : [YOU_GET, addedUnits];
  const moved = units === 0n ? undefined : { label: verb, after: change(0n, units, held).after };
  return { label, ...change(held.units, addedUnits, held), rank: "folded", moved };
}
