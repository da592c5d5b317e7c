import { id, isError } from "ethers";

import { PERMITTING_CODE } from "./callRunner.ts";
import { explainRevert, INTERFACES, type Contracts } from "./contracts.ts";
import type { EthCall } from "./gatheredViews.ts";
import type { Refusal } from "./refusal.ts";
import { DAY_SEC } from "./seconds.ts";
import { DELAYED_FUNCTIONS } from "./securityAgent.ts";

// The access manager schedules any call for any time, so an agent could keep a stock of calls that are ready when their
// day comes. Holders would then get no notice. The administrator prevents that by cancelling what is judged here.

export type AgentFunction = (typeof DELAYED_FUNCTIONS)[number];

export type AgentCall =
  | { readonly name: "offerLot"; readonly lotId: bigint; readonly floorAssets: bigint }
  | { readonly name: "accelerate" }
  | { readonly name: "releaseLost"; readonly lotId: bigint; readonly maxAssets: bigint };

/** The delay, and a day for a multisig to sign. */
export const MAX_LEAD_SEC = 8 * DAY_SEC;
/** A scheduled call can be executed for one week after it is ready (OpenZeppelin's AccessManager). */
export const OPEN_SEC = 7 * DAY_SEC;
/** The selector and two arguments, as text. A facility ignores what follows them. */
export const READ_DATA_LENGTH = 2 + 8 + 2 * 64;

/** Those that are likeliest to take effect come first. */
export const VERDICTS = ["Passes", "Standstill", "Unknown", "Refused", "NoRole", "TooFar", "Malformed"] as const;

export interface Verdict {
  readonly kind: (typeof VERDICTS)[number];
  /** The facility's error, with `Standstill` and `Refused`. */
  readonly refusal?: Refusal;
}

export interface TriedChain {
  readonly contracts: Pick<Contracts, "authority" | "facility">;
  /** It must pass state overrides on: `(params) => provider.send("eth_call", params)`. */
  readonly ethCall: EthCall;
  /** The block parameter of that call; by default the latest block. */
  readonly block?: unknown;
}

export interface ProposedCall {
  readonly proposer: string;
  /** The facility. */
  readonly to: string;
  readonly data: string;
}

const PAYING = id("the facility asks for the money").slice(0, 10);
/** Replaces the token, and reverts with that mark: mstore(0, mark) revert(28, 4). */
const PAYING_CODE = `0x63${PAYING.slice(2)}6000526004601cfd`;

/** The agent's delayed function that call data names, whatever follows the selector. */
export function findAgentFunction(data: string): AgentFunction | undefined {
  const selector = data.slice(0, 10).toLowerCase();
  return DELAYED_FUNCTIONS.find((name) => INTERFACES.facility.getFunction(name).selector === selector);
}

/** The call as a facility reads it. Undefined if it is none of the agent's, or if its arguments do not decode. */
export function decodeAgentCall(data: string): AgentCall | undefined {
  const name = findAgentFunction(data);
  if (name === undefined || name === "accelerate") return name && { name };
  if (data.length < READ_DATA_LENGTH) return undefined;
  const [lotId, assets] = [BigInt(`0x${data.slice(10, 74)}`), BigInt(`0x${data.slice(74, READ_DATA_LENGTH)}`)];
  // ethers would cut off the high bits, for which the facility reverts.
  if (lotId >= 2n ** 64n) return undefined;
  return name === "offerLot" ? { name, lotId, floorAssets: assets } : { name, lotId, maxAssets: assets };
}

/** Whether the administrator should cancel a call. One that could not be tried is not taken for sound. */
export function mustCancel({ kind }: Pick<Verdict, "kind">): boolean {
  return kind !== "Passes" && kind !== "Standstill";
}

export interface ScheduledCall extends ProposedCall {
  readonly readyAt: bigint | number;
}

/** Judges a call of the agent that is scheduled, or is about to be. A node's failure makes it `Unknown`. */
export async function judgeScheduledCall(
  chain: TriedChain,
  call: ScheduledCall,
  nowAt: bigint | number,
  asking = { holdsRole, tryAgentCall },
): Promise<Verdict> {
  if (decodeAgentCall(call.data) === undefined) return { kind: "Malformed" };
  if (Number(call.readyAt) > Number(nowAt) + MAX_LEAD_SEC) return { kind: "TooFar" };
  try {
    // The call of a former holder is ready again as soon as it gets the role back.
    return (await asking.holdsRole(chain, call)) ? await asking.tryAgentCall(chain, call) : { kind: "NoRole" };
  } catch {
    return { kind: "Unknown" };
  }
}

/** The most calls that an honest agent has pending for a facility: one for each lot, and a few more. */
export function countUsualCalls(lotCount: number): number {
  return lotCount + 10;
}

/**
 * Judges all pending calls of one facility, and sorts them by `VERDICTS` and time. A stock must not exhaust a shared
 * service, so only the usual number of different calls is tried, the earliest first. The others are `Unknown`.
 */
export async function judgeScheduledCalls<Call extends ScheduledCall>(
  chain: TriedChain,
  calls: readonly Call[],
  nowAt: bigint | number,
  lotCount: number,
): Promise<(Call & { readonly verdict: Verdict })[]> {
  const [roles, trials] = [new Map<string, Promise<boolean>>(), new Map<string, Promise<Verdict>>()];
  const asking = {
    holdsRole(_: TriedChain, call: ProposedCall) {
      const key = call.proposer + call.data.slice(0, 10);
      if (!roles.has(key)) roles.set(key, holdsRole(chain, call));
      return roles.get(key)!;
    },
    tryAgentCall(_: TriedChain, call: ProposedCall) {
      const key = `${call.proposer} ${Object.values(decodeAgentCall(call.data)!).join()}`;
      if (!trials.has(key) && trials.size < countUsualCalls(lotCount)) trials.set(key, tryAgentCall(chain, call));
      return trials.get(key) ?? Promise.resolve<Verdict>({ kind: "Unknown" });
    },
  };
  const judged: (Call & { verdict: Verdict })[] = [];
  for (const call of calls.toSorted((a, b) => Number(a.readyAt) - Number(b.readyAt)))
    judged.push({ ...call, verdict: await judgeScheduledCall(chain, call, nowAt, asking) });
  return judged.sort((a, b) => VERDICTS.indexOf(a.verdict.kind) - VERDICTS.indexOf(b.verdict.kind));
}

async function holdsRole({ contracts }: TriedChain, { proposer, to, data }: ProposedCall): Promise<boolean> {
  const [isImmediate, delaySec] = await contracts.authority.canCall(proposer, to, data.slice(0, 10));
  return isImmediate || delaySec > 0n;
}

/**
 * What the facility would say to a call today, if its caller had the role and no delay. A casualty's payment is the
 * last step and is left out, because the agent may get the money later. A standstill hides an offer's wrong floor.
 */
export async function tryAgentCall(
  { contracts, ethCall, block = "latest" }: TriedChain,
  { proposer, to, data }: ProposedCall,
): Promise<Verdict> {
  const isPaid = findAgentFunction(data) === "releaseLost";
  const overrides = {
    [await contracts.authority.getAddress()]: { code: PERMITTING_CODE },
    ...(isPaid && { [await contracts.facility(to).asset()]: { code: PAYING_CODE } }),
  };
  try {
    await ethCall([{ from: proposer, to, data: data.slice(0, READ_DATA_LENGTH) }, block, overrides]);
    return { kind: "Passes" };
  } catch (error) {
    if (isError(error, "CALL_EXCEPTION") && error.data === PAYING) return { kind: "Passes" };
    const refusal = explainRevert(error);
    // Only our own errors have an underscore. Those of the access manager or the token show that the node ignores overrides.
    if (refusal?.code.includes("_") !== true) return { kind: "Unknown" };
    return { kind: refusal.code === "Facility_Standstill" ? "Standstill" : "Refused", refusal };
  }
}
