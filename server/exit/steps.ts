import { formatUnits, isError, type Provider } from "ethers";

import { approvals } from "../protocol/approvals.ts";
import { contractsAt, explainRevert, type Contracts } from "../protocol/contracts.ts";
import type { PublicDeployment } from "../protocol/deployment.ts";
import { Refusal } from "../protocol/refusal.ts";
import { reasonOf } from "./reasons.ts";

// The ground of all exit verbs. A verb reads the chain, offers one transaction, and reads again. It keeps no state, so it
// can be stopped and started at any point. This folder runs on the command line and in a browser.

/** One transaction, and what it does in plain words. */
export interface Step {
  readonly text: string;
  readonly to: string;
  readonly data: string;
}

/** The command line or the page. */
export interface Front {
  /** Shows a step and sends it if the person agrees. Returns whether it is in a block. */
  readonly offer: (step: Step) => Promise<boolean>;
  /** Shows what cannot be done now, and why. */
  readonly note: (text: string) => void;
}

/** An account on a chain. */
export interface Holder {
  readonly deployment: PublicDeployment;
  readonly provider: Provider;
  readonly contracts: Contracts;
  readonly account: string;
  /** An amount for people to read; by default of the settlement token. Class shares have its decimals. */
  readonly amount: (units: bigint, token?: string) => string;
}

/** An account that can send. */
export type Exit = Holder & Front;

type Call = Omit<Step, "text">;

/** Opens an account's view of a deployment. */
export async function openHolder(deployment: PublicDeployment, provider: Provider, account: string): Promise<Holder> {
  const { asset, facilities } = deployment.addresses;
  if ((await provider.getCode(facilities)) === "0x")
    throw new Error("this chain does not have the contracts in the deployment file; check the file and the chain");
  const contracts = contractsAt(deployment.addresses, provider);
  const decimalCount = await contracts.classToken(asset).decimals();
  // Anyone can open a lease in a token of its own, so other tokens are not asked anything.
  const amount = (units: bigint, token = asset) =>
    token.toLowerCase() === asset.toLowerCase() ? formatUnits(units, decimalCount) : `${units} base units of ${token}`;
  return { deployment, provider, contracts, account, amount };
}

/** The chain's time. */
export async function timeOf({ provider }: Holder): Promise<bigint> {
  return BigInt((await provider.getBlock("latest"))!.timestamp);
}

/** Offers a step if the chain would accept it, and otherwise notes why not. Returns whether it was sent. */
export async function attempt(exit: Exit, text: string, call: Call | Promise<Call>): Promise<boolean> {
  const { to, data } = await call;
  const refusal = await refusalOf(exit, { to, data });
  if (refusal === undefined) return await exit.offer({ text, to, data });
  exit.note(`Cannot ${text}: ${reasonOf(refusal)}`);
  return false;
}

/** Like `attempt`, for a step that is usually not due. A refusal is not noted. */
export async function attemptIfDue(exit: Exit, text: string, call: Promise<Call>): Promise<boolean> {
  const { to, data } = await call;
  return (await refusalOf(exit, { to, data })) === undefined && (await exit.offer({ text, to, data }));
}

/** Like `attempt`, for a step that takes up to `units` of the account's money. It is allowed that much first. */
export async function attemptPaying(
  exit: Exit,
  text: string,
  call: Promise<Call>,
  { token, units }: { readonly token: string; readonly units: bigint },
): Promise<boolean> {
  const calls = await approvals(exit, token, (await call).to, units);
  for (const approval of calls) {
    const allowed = exit.amount(approval === calls.at(-1) ? units : 0n, token);
    if (!(await attempt(exit, `let ${(await call).to} take ${allowed}, in order to ${text}`, approval))) return false;
  }
  return await attempt(exit, text, call);
}

async function refusalOf({ provider, account }: Holder, call: Call): Promise<Refusal | undefined> {
  try {
    await provider.call({ from: account, ...call });
    return undefined;
  } catch (error) {
    if (!isError(error, "CALL_EXCEPTION")) throw error;
    return explainRevert(error) ?? new Refusal("Exit_Refused", { by: call.to });
  }
}
