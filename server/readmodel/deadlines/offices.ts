import { isBondCheck } from "../../protocol/bondChecks.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import type { Operation } from "../../schemas/access.ts";
import { days, renewalStages, utc, type Duty } from "./duty.ts";
import type { Deal, Facts } from "./facts.ts";

// What the delays of offices mean for deadlines: an office must propose in time, and then execute its proposal.

/** A restricted call. With `firstArgument`, only proposals with that address or id count as this call. */
export interface OfficeCall {
  readonly target: string;
  readonly selector: string;
  readonly firstArgument?: string | undefined;
}

const FUNCTIONS = {
  rate: ["valuation", INTERFACES.valuation.getFunction("rate")],
  setCurve: ["valuation", INTERFACES.valuation.getFunction("setCurve")],
  publish: ["referenceRates", INTERFACES.referenceRates.getFunction("publish")],
  setConfig: ["telemetry", INTERFACES.telemetry.getFunction("setConfig")],
  resolve: ["telemetry", INTERFACES.telemetry.getFunction("resolve")],
  attest: ["registry", INTERFACES.registry.getFunction("attest")],
  pauseBorrowing: ["markets", INTERFACES.markets.getFunction("pauseBorrowing")],
  rule: ["disputes", INTERFACES.disputes.getFunction("rule")],
} as const;

export function callOf({ addresses }: Facts, name: keyof typeof FUNCTIONS, firstArgument?: string): OfficeCall {
  const [contract, { selector }] = FUNCTIONS[name];
  return { target: addresses[contract] ?? "", selector, firstArgument };
}

export function standstillOf({ address }: Deal): OfficeCall {
  return { target: address, selector: INTERFACES.facility.getFunction("standstill").selector };
}

type OfficeDuty = Omit<Duty, "role" | "accounts" | "actByAt" | "stages" | "page"> & {
  /** By default, the stages of a renewal of what was set at `sinceAt`. */
  readonly stages?: (actByAt: number) => Duty["stages"];
  readonly sinceAt?: number;
};

const isOpen = ({ state }: Operation) => state === "Waiting" || state === "Ready";

/** The duty of the office that may make a call. Once the call is proposed, the proposal's own deadline has the command. */
export function officeDuty(facts: Facts, call: OfficeCall, { sinceAt = 0, stages, ...duty }: OfficeDuty): Duty {
  const { role, accounts, delaySec } = facts.officeOf(call.target, call.selector);
  const word = call.firstArgument === undefined ? "" : BigInt(call.firstArgument).toString(16).padStart(64, "0");
  const proposal = facts.proposals.find(
    (one) => isOpen(one) && one.target === call.target && one.callData.startsWith(call.selector + word),
  );
  const actByAt = duty.dueAt - delaySec;
  const whole = {
    ...duty,
    role,
    accounts,
    actByAt,
    page: "staff",
    stages: stages?.(actByAt) ?? renewalStages(sinceAt, actByAt),
  };
  if (proposal === undefined) return whole;
  const ready = utc(proposal.readyAt);
  const what = {
    en: `${duty.what.en} This is proposed, and can be executed from ${ready}.`,
    ja: `${duty.what.ja}提案済みで、${ready}から実行できます。`,
  };
  return { ...whole, what, actByAt: duty.dueAt, command: null };
}

/** Open proposals, and for a week those that lapsed and were not made again. */
export function proposalDuties(facts: Facts): Duty[] {
  const newest = new Map(facts.proposals.toReversed().map((one) => [one.operationId, one]));
  return [...newest.values()].flatMap((proposal): Duty[] => {
    const { operationId, eventId, caller, target, callData, contract, signature } = proposal;
    // The appointment of the oracles executes these along with itself.
    if (isBondCheck(facts.addresses, { to: target, data: callData })) return [];
    const [readyAt, dueAt] = [Number(proposal.readyAt), Number(proposal.expiresAt)];
    const name = `${contract ?? target}.${signature?.split("(")[0] ?? callData.slice(0, 10)}`;
    const shared = {
      deadlineId: `proposal/${eventId}`,
      role: facts.officeOf(target, callData.slice(0, 10)).role,
      accounts: [caller],
      facilities: contract === "facility" ? [target] : [],
      target: operationId,
      dueAt,
      page: "staff",
    };
    if (isOpen(proposal))
      return [
        {
          ...shared,
          kind: "ProposalReady",
          stages: { warning: readyAt, critical: dueAt - days(2) },
          what: { en: `Execute the proposal ${name}.`, ja: `提案${name}を実行してください。` },
          otherwise: {
            en: `It is ready from ${utc(readyAt)}, and changes nothing until it is executed. At ${utc(dueAt)} it lapses.`,
            ja: `${utc(readyAt)}から実行でき、実行するまで効力はありません。${utc(dueAt)}に失効します。`,
          },
          command: ["govern", "execute", operationId],
        },
      ];
    if (proposal.state !== "Expired" || facts.nowAt >= dueAt + days(7)) return [];
    return [
      {
        ...shared,
        kind: "ProposalLapsed",
        isChoice: true,
        stages: { notice: dueAt },
        what: { en: `Propose ${name} again if it is still wanted.`, ja: `必要であれば${name}を再提案してください。` },
        otherwise: {
          en: `The proposal lapsed at ${utc(dueAt)} without being executed.`,
          ja: `提案は実行されないまま${utc(dueAt)}に失効しました。`,
        },
        command: ["govern", "show", operationId],
      },
    ];
  });
}
