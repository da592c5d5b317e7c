import type { Caller } from "../actions/due/call.ts";
import { answerOrRefusal, send, type Contracts } from "../protocol/contracts.ts";
import { Refusal } from "../protocol/refusal.ts";
import { causeOf } from "../protocol/waits.ts";
import type { Turn } from "./action.ts";
import type { Recorder } from "./meters.ts";

export interface CallerParts extends Pick<Caller, "dustAssets"> {
  readonly recorder: Recorder;
}

/** Sends due calls as actions of a turn. If a trial is refused for an unexpected reason, the call is noted as waiting. */
export function callerOf(contracts: Contracts, { recorder, dustAssets }: CallerParts, turn: Turn): Caller {
  const attempt: Caller["attempt"] = async ({ method, args, verb, subject, notDue, lastMeterAt }) => {
    if (notDue !== undefined) {
      const ask = () => method.staticCall(...args).then(() => undefined);
      const obstacle =
        lastMeterAt === undefined ? await answerOrRefusal(ask()) : await recorder.prepare(ask, lastMeterAt, turn);
      if (obstacle instanceof Refusal && !notDue.includes(obstacle.code))
        turn.defer({ subject: `${verb} ${subject}`, cause: causeOf(obstacle) });
      if (obstacle !== undefined) return obstacle instanceof Refusal ? obstacle.code : obstacle.kind;
    }
    await turn.act({ verb, subject }, () => send(method(...args)));
    return undefined;
  };
  return { contracts, nowAt: turn.nowAt, dustAssets, attempt };
}
