import { ENFORCER_DELAY_SEC } from "../server/protocol/roles.ts";
import { DAY_SEC, HOUR_SEC } from "../server/protocol/seconds.ts";
import { expectedRefusal } from "./caller.ts";
import type { Stage } from "./stage.ts";

/** A call of the security agent to the facility. */
export interface PlannedCall {
  /** Its data, as known seven days before its time; undefined if it is not needed. */
  encode(callAt: number): Promise<string | undefined>;
  beforeRetry?: () => Promise<void>;
  /** Returns the time of the next such call, if there is one. */
  onDone(): Promise<number | undefined>;
}

interface Plan {
  readonly call: PlannedCall;
  readonly at: number;
  /** Once it is scheduled. */
  data?: string | undefined;
}

const NOTICE_SEC = ENFORCER_DELAY_SEC + HOUR_SEC;
/** The access manager keeps a call for a week after its time. */
const RETRY_SEC = 6 * DAY_SEC;
/** What can change in the seven days. Any other refusal ends the run. */
const OVERTAKEN = [
  "Facility_CashCovers",
  "Facility_ClassesCovered",
  "Facility_CovenantHolds",
  "Facility_CureRuns",
  "Facility_LotBought",
  "Facility_LotLeased",
  "Facility_NoBreach",
  "Facility_NotPledged",
  "Facility_StaleValue",
  "Facility_WrongPrice",
  "Facility_WrongState",
];

/** Schedules the agent's calls with the access manager, and makes each at its time. */
export function openAnnouncements({ chain, parties: { agent }, as, facility }: Stage) {
  const { authority } = as(agent);
  const plans = new Map<string, Plan>();

  const send = async (subject: string, { call, data }: Plan) => {
    const sent = chain.send(() => agent.sendTransaction({ to: facility, data: data! }));
    if ((await expectedRefusal(sent, OVERTAKEN)) !== undefined) return;
    plans.delete(subject);
    const nextAt = await call.onDone();
    if (nextAt !== undefined) add(subject, call, nextAt);
  };

  const add = (subject: string, call: PlannedCall, wantedAt: number) => {
    const plan: Plan = { call, at: Math.max(wantedAt, chain.nowAt() + NOTICE_SEC) };
    plans.set(subject, plan);
    chain.at(plan.at - NOTICE_SEC, async () => {
      if (plans.get(subject) !== plan) return;
      const data = await call.encode(plan.at);
      if (data !== undefined) await chain.send(() => authority.schedule(facility, data, plan.at));
      plan.data = data;
    });
    chain.at(plan.at, async () => {
      if (plans.get(subject) === plan && plan.data !== undefined) await send(subject, plan);
    });
  };

  return {
    /** Keeps one plan for each wanted subject. A refused call is tried again, and cancelled before it expires. */
    async keep(wanted: ReadonlyMap<string, { at: number; call: PlannedCall }>): Promise<void> {
      for (const [subject, plan] of [...plans]) {
        const { data, at } = plan;
        const isLate = chain.nowAt() > at;
        if (!wanted.has(subject) || (isLate && (data === undefined || chain.nowAt() > at + RETRY_SEC))) {
          plans.delete(subject);
          if (data !== undefined) await chain.send(() => authority.cancel(agent.address, facility, data));
        } else if (isLate) {
          await plan.call.beforeRetry?.();
          await send(subject, plan);
        }
      }
      for (const [subject, { at, call }] of wanted) if (!plans.has(subject)) add(subject, call, at);
    },
  };
}
