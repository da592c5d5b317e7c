import { FAILED, type Caller } from "../actions/due/call.ts";
import { answerOrRefusal, type Contracts } from "../protocol/contracts.ts";
import { Refusal } from "../protocol/refusal.ts";
import { causeOf } from "../protocol/waits.ts";
import type { Turn } from "./action.ts";
import type { Recorder } from "./meters.ts";
import { withGrowingGas } from "./retries.ts";

export interface CallerParts extends Pick<Caller, "dustAssets"> {
  readonly recorder: Recorder;
}

/** Sends due calls as actions of a turn. If a trial is refused for an unexpected reason, the call is noted as waiting. */
export function callerOf(contracts: Contracts, { recorder, dustAssets }: CallerParts, turn: Turn): Caller {
  const sendIfDue: Caller["attempt"] = async ({ method, args, verb, subject, notDue, lastMeterAt }) => {
    if (notDue !== undefined) {
      const ask = () => method.staticCall(...args).then(() => undefined);
      const obstacle =
        lastMeterAt === undefined ? await answerOrRefusal(ask()) : await recorder.prepare(ask, lastMeterAt, turn);
      if (obstacle instanceof Refusal && !notDue.includes(obstacle.code))
        turn.defer({ subject: `${verb} ${subject}`, cause: causeOf(obstacle) });
      if (obstacle !== undefined) return obstacle instanceof Refusal ? obstacle.code : obstacle.kind;
    }
    await turn.act({ verb, subject }, withGrowingGas(contracts.leases, method, args));
    return undefined;
  };
  // Whoever can make one call fail must not stop the later duties with it.
  const attempt: Caller["attempt"] = async (call) => {
    let obstacle: string | undefined = FAILED;
    await turn.isolate(`${call.verb} ${call.subject}`, async () => void (obstacle = await sendIfDue(call)));
    return obstacle;
  };
  return { contracts, nowAt: turn.nowAt, dustAssets, attempt, alert: turn.defer };
}
