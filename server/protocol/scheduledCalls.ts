import { id, makeError } from "ethers";

import { PERMITTING_CODE, runForOutcomes } from "./callRunner.ts";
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
/** The agent is warned so long before an auction's end, which leaves it three days to schedule a hold. */
export const AUCTION_WARNING_SEC = 10 * DAY_SEC;
/** In the order of `DELAYED_FUNCTIONS`. */
export const AGENT_SELECTORS = DELAYED_FUNCTIONS.map((name) => INTERFACES.facility.getFunction(name).selector);
/** The selector and two arguments, as text. A facility ignores what follows them. */
export const READ_DATA_LENGTH = 2 + 8 + 2 * 64;

/** Those that are likeliest to take effect come first. */
export const VERDICTS = [
  "Passes",
  "Standstill",
  "StaleValue",
  "Unknown",
  "Refused",
  "NoRole",
  "TooFar",
  "Malformed",
] as const;

export interface Verdict {
  readonly kind: (typeof VERDICTS)[number];
  /** The facility's error, with `Standstill`, `StaleValue` and `Refused`. */
  readonly refusal?: Refusal;
}

export interface TriedChain {
  readonly contracts: Pick<Contracts, "authority" | "facility">;
  /** It must pass state overrides on: `(params) => provider.send("eth_call", params)`. */
  readonly ethCall: EthCall;
  /** The block parameter of that call; by default the latest block. */
  readonly block?: string | { readonly blockHash: string };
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
  return DELAYED_FUNCTIONS[AGENT_SELECTORS.indexOf(data.slice(0, 10).toLowerCase())];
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
  return kind !== "Passes" && kind !== "Standstill" && kind !== "StaleValue";
}

/** Whether a call may be executed within days, as far as is known. */
export function mayTakeEffect(kind: Verdict["kind"]): boolean {
  return kind === "Unknown" || !mustCancel({ kind });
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
 * Judges all pending calls of one facility, and sorts them by `VERDICTS` and time, with mere repetitions last. A stock
 * must not exhaust a shared service, so only the usual number of different calls is tried, the earliest first. The
 * others are `Unknown`.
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
      const key = readMeaning(call);
      if (!trials.has(key) && trials.size < countUsualCalls(lotCount)) trials.set(key, tryAgentCall(chain, call));
      return trials.get(key) ?? Promise.resolve<Verdict>({ kind: "Unknown" });
    },
  };
  const ranked: { rank: number; call: Call & { verdict: Verdict } }[] = [];
  const seen = new Set<string>();
  for (const call of calls.toSorted((a, b) => Number(a.readyAt) - Number(b.readyAt))) {
    const verdict = await judgeScheduledCall(chain, call, nowAt, asking);
    const key = `${verdict.kind} ${readMeaning(call)}`;
    const rank = VERDICTS.indexOf(verdict.kind) + (seen.has(key) ? VERDICTS.length : 0);
    seen.add(key);
    ranked.push({ rank, call: { ...call, verdict } });
  }
  return ranked.sort((a, b) => a.rank - b.rank).map(({ call }) => call);
}

/** The same text for calls that differ only in bytes that the facility ignores. */
function readMeaning({ data }: ProposedCall): string {
  return Object.values(decodeAgentCall(data) ?? {}).join();
}

async function holdsRole({ contracts }: TriedChain, { proposer, to, data }: ProposedCall): Promise<boolean> {
  const [isImmediate, delaySec] = await contracts.authority.canCall(proposer, to, data.slice(0, 10));
  return isImmediate || delaySec > 0n;
}

/**
 * What the facility would say to a call today, if its caller had the role and no delay. A standstill is ended first, so
 * that it hides no other refusal. A casualty's payment is the last step and is left out: the money may come later.
 */
export async function tryAgentCall(
  { contracts, ethCall, block = "latest" }: TriedChain,
  { to, data }: ProposedCall,
): Promise<Verdict> {
  const isPaid = findAgentFunction(data) === "releaseLost";
  const overrides = {
    [await contracts.authority.getAddress()]: { code: PERMITTING_CODE },
    ...(isPaid && { [await contracts.facility(to).asset()]: { code: PAYING_CODE } }),
  };
  const call = { to, data: data.slice(0, READ_DATA_LENGTH) };
  const run = async (...calls: (typeof call)[]): Promise<Verdict> => {
    const outcome = (await runForOutcomes(ethCall, calls, { block, isStatic: false, overrides }))?.at(-1);
    if (outcome?.isSuccess === true || outcome?.data === PAYING) return { kind: "Passes" };
    const refusal = outcome && explainRevert(makeError("reverted", "CALL_EXCEPTION", { data: outcome.data } as never));
    if (refusal === undefined) return { kind: "Unknown" };
    // A facility asks for the value last, once the breach has outlasted its cure. Any rating or payment date voids a value.
    return { kind: refusal.code === "Facility_StaleValue" ? "StaleValue" : "Refused", refusal };
  };
  const today = await run(call);
  if (today.refusal?.code !== "Facility_Standstill") return today;
  const later = await run({ to, data: INTERFACES.facility.encodeFunctionData("standstill", [0]) }, call);
  return later.kind === "Passes" ? { ...today, kind: "Standstill" } : later;
}
