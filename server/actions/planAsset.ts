import { getAddress } from "ethers";

import { answerOr, explainRevert, interfacesOf } from "../protocol/contracts.ts";
import { Refusal } from "../protocol/refusal.ts";
import { assetFacts, type Unit } from "../wording/refusals/telling.ts";
import { callsOf, type ActionContext, type Call, type Plan } from "./action.ts";
import { isApproval, unitOf } from "./stablecoin/wallet.ts";

// The amounts in a contract's errors and in a plan's preview carry no token. It follows from the contract that is called.

/** The token of a class's facility. The shares have its decimals. */
export async function assetOfClass({ contracts }: Pick<ActionContext, "contracts">, token: string): Promise<string> {
  return await contracts.facility(await contracts.classToken(token).facility()).asset();
}

/** The unit of the money that a plan moves. For the settlement token it is `context.asset` itself. */
export async function assetOfPlan(context: ActionContext, plan: Plan): Promise<Unit> {
  const call = callsOf(plan).find((one) => !isApproval(one) && one.to !== context.deployment.addresses.valuation);
  const token = call && (await tokenOf(context, call));
  const isUsual = token === undefined || token === getAddress(context.deployment.addresses.asset);
  return isUsual ? context.asset : await unitOf(context, token);
}

type Place = Pick<ActionContext, "contracts" | "deployment">;

const tokens = new WeakMap<Call, string | undefined>();

/** The token of a call's amounts, if it can be another than the settlement token. It is looked up once for each call. */
export async function tokenOf(context: Place, call: Call): Promise<string | undefined> {
  if (!tokens.has(call)) tokens.set(call, await lookUpToken(context, call));
  return tokens.get(call);
}

async function lookUpToken(context: Place, { to, data }: Call): Promise<string | undefined> {
  const { addresses } = context.deployment;
  if (to === addresses.markets || to === addresses.exchange) {
    const code = interfacesOf(addresses)[to === addresses.markets ? "markets" : "exchange"];
    // The first argument is a market's parameters or an order, if the call has amounts.
    const [first] = (code.parseTransaction({ data })?.args ?? []) as { loanToken?: string; asset?: string }[];
    return first?.loanToken ?? first?.asset;
  }
  if (Object.values(addresses).includes(to)) return undefined;
  // What is left is a facility or an older vault, which both have this function, or a class.
  const asset = await answerOr(context.contracts.facility(to).asset(), undefined);
  return asset ?? (await answerOr(assetOfClass(context, to), undefined));
}

/** An error as it is, or a refusal that names the token of its amounts. */
export function inAsset(error: unknown, asset: Unit): unknown {
  const refusal = error instanceof Refusal ? error : explainRevert(error);
  return refusal === undefined ? error : new Refusal(refusal.code, { ...refusal.facts, ...assetFacts(asset) });
}

/** Throws an error again. If it is the refusal of a plan in another token, it then names that token. */
export async function throwInAsset(context: ActionContext, plan: Plan, error: unknown): Promise<never> {
  if (!(error instanceof Refusal) && explainRevert(error) === undefined) throw error;
  const asset = await assetOfPlan(context, plan);
  throw asset === context.asset ? error : inAsset(error, asset);
}
