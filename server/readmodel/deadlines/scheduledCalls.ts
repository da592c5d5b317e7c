import { MAX_LEAD_SEC, mayTakeEffect } from "../../protocol/scheduledCalls.ts";
import type { ScheduledCall } from "../../schemas/workout.ts";
import { describeScheduledCall, describeVerdict } from "../../wording/scheduledCalls.ts";
import type { PendingCalls } from "../access/scheduledCalls.ts";
import { days, utc, type Duty } from "./duty.ts";
import type { Facts } from "./facts.ts";

// Tells the administrator and a facility's holders of the agent's scheduled calls, and the agent when to execute them.
// Calls beyond the usual number share one deadline, so that a stock of them crowds nothing out of a list or a message.

/** The most calls that one command cancels. */
const BATCH_COUNT = 20;

export function listCallDuties(facts: Facts): Duty[] {
  return facts.pendingCalls.flatMap((pending) => {
    const [named, rest] = [pending.calls.slice(0, pending.usualCount), pending.calls.slice(pending.usualCount)];
    return [
      ...named.map((call) => announce(facts, pending, call)),
      ...named.filter(({ verdict }) => mayTakeEffect(verdict)).map((call) => remind(facts, pending, call)),
      ...(rest.length === 0 ? [] : [announceStock(facts, pending, rest)]),
    ];
  });
}

function describeCall({ money }: Facts, { asset }: PendingCalls, call: ScheduledCall) {
  return describeScheduledCall(call, (assets) => money(assets, asset));
}

function addressAdministrator(facts: Facts, { facility, sponsor, lotIds }: PendingCalls, proposers: string[]) {
  const operators = facts.lots.filter(({ lotId }) => lotIds.includes(lotId)).map(({ operator }) => operator);
  return {
    role: "admin" as const,
    accounts: facts.administrators,
    parties: [sponsor, ...operators, ...proposers],
    facilities: [facility],
    page: `facilities/${facility}`,
  };
}

/** The list has a horizon, so the time to review a far call is that of a usual one. */
function findReviewAt({ scheduledAt, readyAt }: ScheduledCall): number {
  return Math.min(Number(readyAt), Number(scheduledAt) + MAX_LEAD_SEC);
}

function announce(facts: Facts, pending: PendingCalls, call: ScheduledCall): Duty {
  const { eventId, operationId, proposer, lotId, scheduledAt, mustCancel } = call;
  const [name, ready] = [facts.nameOf(pending.facility), utc(call.readyAt)];
  const [effect, verdict] = [describeCall(facts, pending, call), describeVerdict(call.verdict, call.refusalCode)];
  return {
    ...addressAdministrator(facts, pending, mustCancel ? [proposer] : []),
    deadlineId: `call/${eventId}`,
    kind: mustCancel ? "CallToCancel" : "CallScheduled",
    isChoice: !mustCancel,
    target: operationId,
    lotId,
    dueAt: findReviewAt(call),
    stages: { [mustCancel ? "critical" : "warning"]: Number(scheduledAt) },
    what: {
      en: `${mustCancel ? "Cancel" : "Review"} this scheduled call on ${name}: ${effect.en}`,
      ja: `${name}に予約された次の呼び出しを${mustCancel ? "取り消して" : "確認して"}ください。${effect.ja}`,
    },
    otherwise: {
      en: `${proposer} can execute it for a week from ${ready}, unless the administrator cancels it. ${verdict.en}`,
      ja: `管理者が取り消さない限り、${proposer}は${ready}から1週間これを実行できます。${verdict.ja}`,
    },
    command: ["govern", mustCancel ? "cancel" : "show", operationId],
  };
}

function announceStock(facts: Facts, pending: PendingCalls, rest: readonly ScheduledCall[]): Duty {
  const name = facts.nameOf(pending.facility);
  const first = rest.reduce((one, other) => (Number(other.readyAt) < Number(one.readyAt) ? other : one));
  const newest = pending.calls.reduce((one, other) => (BigInt(other.eventId) > BigInt(one.eventId) ? other : one));
  const wrongIds = rest.filter(({ mustCancel }) => mustCancel).map(({ operationId }) => operationId);
  const [count, wrongCount, ready] = [rest.length, wrongIds.length, utc(first.readyAt)];
  return {
    ...addressAdministrator(facts, pending, []),
    // Each further call makes a new notice.
    deadlineId: `calls/${pending.facility}/${newest.eventId}`,
    kind: "CallToCancel",
    dueAt: findReviewAt(first),
    stages: { critical: Number(first.scheduledAt) },
    what: {
      en: `Clear the stock of scheduled calls on ${name}: there are ${count} more, of which ${wrongCount} should be cancelled.`,
      ja: `${name}に予約された呼び出しを整理してください。ほかに${count}件あり、うち${wrongCount}件は取り消すべきものです。`,
    },
    otherwise: {
      en: `The earliest can be executed from ${ready}, and the facility's page lists them all. One command cancels up to ${BATCH_COUNT}. No honest agent needs so many calls, so consider replacing it.`,
      ja: `最も早いものは${ready}から実行でき、案件のページにすべて表示されます。1回のコマンドで${BATCH_COUNT}件まで取り消せます。これほど多くの予約は通常不要なため、担保エージェントの交代を検討してください。`,
    },
    command: wrongCount === 0 ? null : ["govern", "cancel", ...wrongIds.slice(0, BATCH_COUNT)],
  };
}

function remind(facts: Facts, pending: PendingCalls, call: ScheduledCall): Duty {
  const [readyAt, dueAt] = [Number(call.readyAt), Number(call.expiresAt)];
  const [name, effect] = [facts.nameOf(pending.facility), describeCall(facts, pending, call)];
  return {
    deadlineId: `proposal/${call.eventId}`,
    kind: "ProposalReady",
    role: "agent",
    accounts: [call.proposer],
    target: call.operationId,
    lotId: call.lotId,
    dueAt,
    stages: { warning: readyAt, critical: dueAt - days(2) },
    what: {
      en: `Execute your scheduled call on ${name}: ${effect.en}`,
      ja: `${name}に予約した次の呼び出しを実行してください。${effect.ja}`,
    },
    otherwise: {
      en: `It is ready from ${utc(readyAt)}, and changes nothing until it is executed. At ${utc(dueAt)} it lapses.`,
      ja: `${utc(readyAt)}から実行でき、実行するまで効力はありません。${utc(dueAt)}に失効します。`,
    },
    command: ["staff", "execute", "--proposal", call.operationId],
    page: "staff",
  };
}
