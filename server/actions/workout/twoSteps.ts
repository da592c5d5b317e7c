import { getAddress, type JsonRpcApiProvider } from "ethers";

import { INTERFACES } from "../../protocol/contracts.ts";
import { demand, type Refusal } from "../../protocol/refusal.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import { decodeAgentCall, OPEN_SEC, tryAgentCall, type AgentCall } from "../../protocol/scheduledCalls.ts";
import { describeMissingRoles, findMisassigned, judgeAgentSeat, readSeatAmong } from "../../protocol/securityAgent.ts";
import type { Unit } from "../../wording/refusals/telling.ts";
import {
  chainTimeAt,
  stepOf,
  type ActionContext,
  type Call,
  type CallStep,
  type Effect,
  type Plan,
} from "../action.ts";
import { switchField } from "../fields.ts";
import { figureText, time, type Text } from "../figures.ts";
import { namedUnitOf } from "../operator/amounts.ts";
import { FACILITY } from "../operator/financing.ts";
import { inAsset } from "../planAsset.ts";
import type { Warning } from "../risks.ts";
import { delaySecOf, findOwnProposals, type OpenProposal } from "../staff/openProposals.ts";
import { whatIf } from "../staff/whatIf.ts";
import { planStandstillEnd } from "./standstill.ts";

// The agent's calls that sell or free collateral are scheduled first, and made seven days later. One verb does both: it
// makes the call that its account has scheduled, and schedules one if there is none.

/** A call of the agent, in the step that it has reached. */
export interface Occasion<Made extends AgentCall = AgentCall> {
  readonly facility: string;
  readonly unit: Unit;
  readonly call: Made;
  readonly nowAt: bigint;
  /** The time from which the call can be made, while it is only being scheduled. */
  readonly waitsUntilAt: bigint | undefined;
}

/** What a call would do today. */
export interface Review {
  readonly label: Text;
  readonly effects: readonly Effect[];
  readonly warnings: readonly Warning[];
  readonly preview: object;
  readonly approvals?: readonly CallStep[];
}

export interface AgentVerb<Made extends AgentCall> {
  review(context: ActionContext, occasion: Occasion<Made>): Promise<Review>;
  /** Throws the facility's refusal in words that fit this call. Any other refusal is thrown as it is. */
  explain(refusal: Refusal, occasion: Occasion<Made>): void;
}

const when = (at: bigint) => figureText(time(at));

const WORDS = {
  schedule: ({ en, ja }: Text) => ({ en: `Schedule: ${en}`, ja: `予約：${ja}` }),
  endStandstill: { en: "End a standstill first", ja: "先にスタンドスティルを終了する" },
  from: { en: "Can be executed from", ja: "実行可能になる日時" },
  until: { en: "Can be executed until", ja: "実行の期限" },
  scheduled: (proposalId: string) => ({
    en: `Nothing changes yet. The call is public from now on, and the administrator can cancel it. The figures are today's. To execute it, run the same command again in that week. To withdraw it, run "rackbond staff cancel --proposal ${proposalId}".`,
    ja: "まだ何も変わりません。この呼び出しは直ちに公開され、管理者が取り消せます。数値は本日時点のものです。実行も取り下げも「対応一覧」から行えます。実行は上記の1週間のうちに行ってください。",
  }),
  standstill: {
    en: "A standstill must be over when you execute this call. --end-standstill then ends it in the same run.",
    ja: "実行の時点でスタンドスティルが終了している必要があります。実行の際に併せて終了できます。",
  },
};

export const END_STANDSTILL = switchField(WORDS.endStandstill, "when executing: end a running standstill just before");

/** Refuses an older deployment, whose agent can only grant a standstill. `remedy` says what happens there instead. */
export function demandAgentPowers({ deployment }: ActionContext, remedy: Text): void {
  demand(!isOlderSystem(deployment.addresses), "Workout_OlderContracts", {
    en: `This facility runs on contracts of version 0.10.0 or earlier, which lack this function. ${remedy.en}`,
    ja: `バージョン0.10.0以前のコントラクトには、この機能がありません。${remedy.ja}`,
  });
}

export function encodeAgentCall(facility: string, call: AgentCall): Call {
  const code = INTERFACES.facility;
  if (call.name === "accelerate") return { to: facility, data: code.encodeFunctionData(call.name) };
  const assets = call.name === "offerLot" ? call.floorAssets : call.maxAssets;
  return { to: facility, data: code.encodeFunctionData(call.name as "offerLot", [call.lotId, assets]) };
}

/**
 * The account's scheduled call of the same function, and for the same lot. One with the very same arguments comes
 * first. Refuses an account that is not the facility's agent.
 */
export async function findScheduled<Made extends AgentCall>(
  context: ActionContext,
  facility: string,
  wanted: Made,
): Promise<{ readonly proposal: OpenProposal; readonly call: Made } | undefined> {
  const exact = encodeAgentCall(facility, wanted);
  await demandAgentOf(context, exact);
  const { authority } = context.contracts;
  const proposalId = await authority.hashOperation(context.account, exact.to, exact.data);
  const readyAt = await authority.getSchedule(proposalId);
  if (readyAt !== 0n)
    return { proposal: { ...exact, proposalId, proposer: getAddress(context.account), readyAt }, call: wanted };
  const nameSubject = (call: AgentCall | undefined) => call && `${call.name} ${"lotId" in call ? call.lotId : ""}`;
  const [proposal] = await findOwnProposals(
    context,
    ({ to, data }) => to === getAddress(facility) && nameSubject(decodeAgentCall(data)) === nameSubject(wanted),
  );
  return proposal && { proposal, call: decodeAgentCall(proposal.data) as Made };
}

/** The refusal of other figures than the scheduled ones. `flags` are those with which the verb executes that call. */
export function demandSameFigure(isSame: boolean, { proposalId }: OpenProposal, scheduled: Text, flags: string): void {
  demand(isSame, "Workout_OtherScheduled", {
    en: `You have scheduled this call ${scheduled.en}, and only that can be executed. Run the command ${flags}, or withdraw the call with "rackbond staff cancel --proposal ${proposalId}" and schedule another.`,
    ja: `この呼び出しは${scheduled.ja}予約済みで、その内容でのみ実行できます。「対応一覧」から実行するか、取り下げてから予約し直してください。`,
  });
}

/** Schedules a call that the facility would accept today, but for a standstill. The administrator cancels any other. */
export async function planScheduling<Made extends AgentCall>(
  context: ActionContext,
  verb: AgentVerb<Made>,
  facility: string,
  call: Made,
): Promise<Plan> {
  const { authority } = context.contracts;
  const { to, data } = encodeAgentCall(facility, call);
  const delaySec = await demandAgentOf(context, { to, data });
  const found = await readOccasion(context, facility, call);
  const readyAt = found.nowAt + delaySec;
  const occasion = { ...found, waitsUntilAt: readyAt };
  const isHeldBack = await demandAccepted(context, verb, occasion);
  const { label, effects, warnings, preview } = await verb.review(context, occasion);
  const proposalId = await authority.hashOperation(context.account, to, data);
  return {
    heading: WORDS.schedule(label),
    steps: [await stepOf(WORDS.schedule(label), authority.schedule.populateTransaction(to, data, 0))],
    effects: [
      { label: FACILITY, after: facility },
      ...effects,
      { label: WORDS.from, after: time(readyAt) },
      { label: WORDS.until, after: time(readyAt + BigInt(OPEN_SEC)) },
    ],
    warnings: [WORDS.scheduled(proposalId), ...warnings, ...(isHeldBack ? [WORDS.standstill] : [])],
    preview: { stage: "schedule", proposalId, readyAt, facility, ...preview },
    outcome: async () => ({ proposalId, readyAt: await authority.getSchedule(proposalId) }),
  };
}

/** Makes a scheduled call on the facility itself. Through the access manager, a casualty would ask that for the money. */
export async function planExecution<Made extends AgentCall>(
  context: ActionContext,
  verb: AgentVerb<Made>,
  { proposalId, readyAt, to, data }: OpenProposal,
  endsStandstill = false,
): Promise<Plan> {
  await demandAgentOf(context, { to, data });
  const occasion = await readOccasion(context, to, decodeAgentCall(data) as Made);
  const untilAt = readyAt + BigInt(OPEN_SEC);
  demand(readyAt <= occasion.nowAt, "Workout_TooEarly", {
    en: `This call is scheduled already. Run the command again between ${when(readyAt)} and ${when(untilAt)}, or withdraw the call with "rackbond staff cancel --proposal ${proposalId}".`,
    ja: `この呼び出しは予約済みです。${when(readyAt)}から${when(untilAt)}までの間に実行するか、「対応一覧」から取り下げてください。`,
  });
  const isHeldBack = await demandAccepted(context, verb, occasion);
  demand(!isHeldBack || endsStandstill, "Workout_InStandstill", {
    en: `A standstill holds this call back, which expires at ${when(untilAt)}. Run its "rackbond workout" command with --end-standstill, or end the standstill first.`,
    ja: `スタンドスティル中は実行できません。この呼び出しは${when(untilAt)}に失効します。先にスタンドスティルを終了してください。`,
  });
  const ending = isHeldBack ? await planStandstillEnd(context, to) : { steps: [], warnings: [] };
  const { label, effects, warnings, preview, approvals = [] } = await verb.review(context, occasion);
  return {
    heading: label,
    steps: [...ending.steps, ...approvals, { label, to, data }],
    effects: [{ label: FACILITY, after: to }, ...effects, { label: WORDS.until, after: time(untilAt) }],
    warnings: [...warnings, ...ending.warnings],
    preview: { stage: "execute", proposalId, readyAt, facility: to, ...preview },
  };
}

/** The account's delay. Refuses all but the agent, and an agent whose calls would not be public for seven days. */
async function demandAgentOf(context: ActionContext, call: Call): Promise<bigint> {
  if ((await findMisassigned(context, call.to)).length > 0) throw describeMissingRoles(call.to);
  const delaySec = await delaySecOf(context, call);
  const seat = await readSeatAmong(context, [context.account]);
  if (seat.hasty.length > 0) throw judgeAgentSeat(seat)[0]!;
  return delaySec;
}

async function readOccasion<Made extends AgentCall>(context: ActionContext, facility: string, call: Made) {
  const [unit, nowAt] = await Promise.all([
    namedUnitOf(context, await context.contracts.facility(facility).asset()),
    chainTimeAt(context),
  ]);
  return { facility, unit, call, nowAt, waitsUntilAt: undefined } satisfies Occasion<Made>;
}

/** The facility's answer to a call today, as if its delay were over. Refuses if the node cannot tell. */
export async function askFacility({ provider, contracts, account }: ActionContext, facility: string, call: AgentCall) {
  const node = provider as typeof provider & Pick<JsonRpcApiProvider, "send">;
  const ethCall = (params: unknown[]) => node.send("eth_call", params);
  const verdict = await tryAgentCall({ contracts, ethCall }, { proposer: account, ...encodeAgentCall(facility, call) });
  demandTried(verdict.kind !== "Unknown");
  return verdict;
}

/** What a view of the facility would say after a call that it accepts, were a standstill ended first. */
export async function readAfter(context: ActionContext, { facility, call }: Occasion, view: Call): Promise<string> {
  const ending = { to: facility, data: INTERFACES.facility.encodeFunctionData("standstill", [0]) };
  const calls = [ending, encodeAgentCall(facility, call), view];
  const [, made = null, seen = null] = (await whatIf(context, await context.provider.getBlockNumber(), calls)) ?? [];
  demandTried(made !== null && seen !== null);
  return seen;
}

function demandTried(isTried: boolean): asserts isTried {
  demand(isTried, "Workout_NotTried", {
    en: "The chain node could not try this call, so its effect is not known. Try again, or use a node that takes state overrides of eth_call.",
    ja: "チェーンのノードでこの呼び出しを試行できず、結果を確認できません。もう一度試すか、eth_callの状態の上書きに対応したノードを使ってください。",
  });
}

/** Refuses what the facility would refuse today, and returns whether only a standstill holds the call back. */
async function demandAccepted<Made extends AgentCall>(
  context: ActionContext,
  verb: AgentVerb<Made>,
  occasion: Occasion<Made>,
): Promise<boolean> {
  const { kind, refusal } = await askFacility(context, occasion.facility, occasion.call);
  if (kind !== "Refused" && kind !== "StaleValue") return kind === "Standstill";
  verb.explain(refusal!, occasion);
  throw inAsset(refusal, occasion.unit);
}
