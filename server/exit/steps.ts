import { formatUnits, isError, type Provider } from "ethers";

import { callsOf, type ActionContext, type Call, type Plan } from "../actions/action.ts";
import type { Asked } from "../actions/changes.ts";
import type { Caller } from "../actions/due/call.ts";
import { effectText } from "../actions/figures.ts";
import { verdictOf } from "../actions/risks.ts";
import { checkTokens, withTokenCause } from "../actions/stablecoin/tokenRefusals.ts";
import { tryPlan } from "../actions/trial.ts";
import { isApproval, unitOf } from "../actions/stablecoin/wallet.ts";
import { readBlock } from "../protocol/blocks.ts";
import { answerOrRefusal, contractsAt, explainRevert } from "../protocol/contracts.ts";
import { vaultsOf } from "../protocol/currencies.ts";
import type { PublicDeployment } from "../protocol/deployment.ts";
import { describeUnaccepted, type Accepting, type Stop } from "../protocol/losses.ts";
import { Refusal } from "../protocol/refusal.ts";
import { waitText, type Wait } from "../protocol/waits.ts";
import type { Unit } from "../wording/refusals/telling.ts";
import { decimalText, shownDebt } from "../wording/shownAmounts.ts";
import { facilitiesOf } from "./places.ts";
import { reasonOf } from "./reasons.ts";

// What all exit verbs share. A verb reads the chain, offers one transaction, and reads again. It keeps no state, so it
// can be stopped and started at any point. This folder runs on the command line and in a browser.

/** One transaction, and what it does in plain words. */
export interface Step {
  readonly text: string;
  readonly to: string;
  readonly data: string;
}

/** The command line or the page. */
export interface Front {
  /** Shows a step with its effects, and sends it if the person agrees (`askAbout`). Returns whether it is in a block. */
  readonly offer: (step: Step, effects?: readonly string[], asked?: Asked) => Promise<boolean>;
  /** Only for an account without a key: takes a plan whole, because its call cannot wait for its approvals. */
  readonly offerPlan?: (plan: Plan) => void;
  /** The losses that the person accepts. */
  readonly accepting?: Accepting;
  /** Shows what cannot be done now, and why. */
  readonly note: (text: string) => void;
  /** Shows a fact that holds nothing up. */
  readonly remark?: (text: string) => void;
}

/** What an account has is cut to cents, and what it must pay is rounded up. JSON has every digit. */
const WRITERS = {
  down: decimalText,
  up: (units: bigint, decimalCount: number) => decimalText(shownDebt(units, decimalCount), decimalCount),
  exact: formatUnits,
};

/** An account on a chain. */
export interface Holder extends ActionContext {
  /** The tokens of the vaults and facilities, the settlement token first. */
  readonly assets: readonly string[];
  /** An amount of a token, or of a facility's token, for people to read; by default of the settlement token. */
  readonly amount: (units: bigint, of?: string, rounding?: keyof typeof WRITERS) => string;
}

/** An account that can send. */
export type Exit = Holder & Front;

/** Opens an account's view of a deployment. With `isExact`, no amount is rounded. */
export async function openHolder(
  deployment: PublicDeployment,
  provider: Provider,
  account: string,
  isExact = false,
): Promise<Holder> {
  const { asset, facilities } = deployment.addresses;
  if ((await provider.getCode(facilities)) === "0x")
    throw new Error("this chain does not have the contracts in the deployment file; check the file and the chain");
  const contracts = contractsAt(deployment.addresses, provider);
  const context = { deployment, provider, contracts, account, asset: await unitOf({ contracts }, asset) };
  const assets = [asset];
  // Dollars and shares are bare numbers. Anyone can open a lease in a token of its own, so those are not asked anything.
  const known = new Map<string, Unit>([[asset.toLowerCase(), { ...context.asset, symbol: "" }]]);
  const learn = async (token: string): Promise<Unit> => {
    if (!known.has(token.toLowerCase())) {
      known.set(token.toLowerCase(), await unitOf(context, token));
      assets.push(token);
    }
    return known.get(token.toLowerCase())!;
  };
  for (const vault of vaultsOf(deployment)) await learn(vault.asset);
  for (const { address, classTokens } of await facilitiesOf(context, {})) {
    const unit = await learn(await contracts.facility(address).asset());
    known.set(address.toLowerCase(), unit);
    for (const token of classTokens) known.set(token.toLowerCase(), { ...unit, symbol: "" });
  }
  const amount: Holder["amount"] = (units, of = asset, rounding = "down") => {
    const unit = known.get(of.toLowerCase());
    return unit
      ? `${WRITERS[isExact ? "exact" : rounding](units, unit.decimalCount)} ${unit.symbol}`.trim()
      : `${units} base units of ${of}`;
  };
  return { ...context, assets, amount };
}

/** The chain's time. */
export async function timeOf({ provider }: Holder): Promise<bigint> {
  return BigInt((await readBlock(provider)).timestamp);
}

/** Offers a step if the chain would accept it, and otherwise notes why not. Returns whether it was sent. */
export async function attempt(
  exit: Exit,
  text: string,
  call: Call | Promise<Call>,
  effects: readonly string[] = [],
  asked?: Asked,
): Promise<boolean> {
  const { to, data } = await call;
  const step = { text, to, data };
  const checked =
    (await refusalOf(exit, step)) ??
    (await answerOrRefusal(checkTokens(exit, exit.account, isApproval(step) ? [] : [step], [step])));
  if (!(checked instanceof Refusal)) return await exit.offer(step, [...effects, ...checked.map(({ en }) => en)], asked);
  exit.note(`Cannot ${text}: ${reasonOf(checked)}`);
  return false;
}

/** Whether a step would bring a loss that was not accepted. That is noted, and the verb goes on with its other steps. */
export function isStopped({ accepting = {}, note }: Exit, text: string, stops: readonly Stop[]): boolean {
  const { losses, flags } = describeUnaccepted(accepting, stops);
  if (flags !== "") note(`${losses} To ${text} anyway, add ${flags}`);
  return flags !== "";
}

/** Offers due calls as steps. The refusal of a call that is usually not due is not noted. */
export async function callerOf(exit: Exit): Promise<Caller> {
  const offer: Caller["attempt"] = async ({ method, args, verb, text, notDue, stop }) => {
    const { to, data } = await method.populateTransaction(...args);
    const refusal = await refusalOf(exit, { to, data });
    if (refusal === undefined)
      return !isStopped(exit, text, stop ? [stop] : []) && (await exit.offer({ text, to, data }))
        ? undefined
        : "NotSent";
    // The close is what a holder winds up for, so the holder is told what delays it.
    if (notDue === undefined || verb === "close") exit.note(`Cannot ${text}: ${reasonOf(refusal)}`);
    return refusal.code;
  };
  const { contracts, amount } = exit;
  const alert = (wait: Wait) => {
    const isOfAuction = wait.cause.kind === "AuctionEnding" || wait.cause.kind === "OfferScheduled";
    exit.note(`${isOfAuction ? "The" : "Cannot declare the"} ${waitText(wait)}`);
  };
  return { contracts, amount, alert, nowAt: await timeOf(exit), dustAssets: () => Promise.resolve(1n), attempt: offer };
}

/**
 * Like `attempt`, for the plan of an action: offers its approvals, and then its call with its effects. `made` is
 * the first plan, if the verb has it already.
 */
export async function attemptPlan(
  exit: Exit,
  text: string,
  makePlan: () => Promise<Plan>,
  made?: Plan,
): Promise<boolean> {
  const tried = async (given: Plan) => {
    if (exit.offerPlan !== undefined) return await tryPlan(exit, given);
    // Each call is tried before it is offered, but by then its approval has been sent.
    if (callsOf(given).some(isApproval)) await checkTokens(exit, exit.account, callsOf(given));
    return given;
  };
  const explained = async (error: unknown) => {
    throw await withTokenCause(exit, error);
  };
  const plan = await answerOrRefusal(Promise.resolve(made ?? makePlan()).then(tried, explained));
  if (plan instanceof Refusal) {
    exit.note(`Cannot ${text}: ${reasonOf(plan)}`);
    return false;
  }
  if (isStopped(exit, text, verdictOf(plan).stops)) return false;
  if (exit.offerPlan !== undefined) {
    exit.offerPlan(plan);
    return false;
  }
  const effects = plan.effects.map(
    ({ label, before, after }) =>
      `${label.en}: ${before === undefined ? "" : `${effectText(before)} → `}${effectText(after)}`,
  );
  const calls = callsOf(plan);
  const mains = calls.filter((call) => !isApproval(call));
  for (const call of calls) {
    const allowed = () => exit.amount(BigInt(`0x${call.data.slice(-64)}`), call.to, "up");
    const shown = call === mains[0] ? [...effects, ...(plan.warnings ?? []).map(({ en }) => en)] : [];
    const asked =
      call === mains[0] ? { plan: markWayOut(plan), planAgain: () => makePlan().then(markWayOut) } : undefined;
    const isSent = isApproval(call)
      ? await attempt(exit, `let ${calls.at(-1)!.to} take ${allowed()}, in order to ${text}`, call)
      : await attempt(exit, mains.length === 1 ? text : `${text} (${call.label.en})`, call, shown, asked);
    if (!isSent) return false;
  }
  return true;
}

const markWayOut = (plan: Plan): Plan => ({ ...plan, isWayOut: true });

async function refusalOf(holder: Holder, call: Call): Promise<Refusal | undefined> {
  try {
    await holder.provider.call({ from: holder.account, to: call.to, data: call.data });
    return undefined;
  } catch (error) {
    if (!isError(error, "CALL_EXCEPTION")) throw error;
    const cause = await withTokenCause(holder, error);
    if (cause instanceof Refusal) return cause;
    return explainRevert(error) ?? new Refusal("Exit_Refused", { by: call.to });
  }
}
