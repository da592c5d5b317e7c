import type { JsonRpcApiProvider, Provider } from "ethers";

import { openCallBook, SCHEDULE_EVENTS, type PendingCall } from "../actions/due/pendingCalls.ts";
import type { Contracts } from "../protocol/contracts.ts";
import {
  countUsualCalls,
  findAgentFunction,
  judgeScheduledCalls,
  mustCancel,
  type Verdict,
} from "../protocol/scheduledCalls.ts";
import type { Turn } from "./action.ts";
import type { Follower } from "./follower.ts";

/** Reports the agent's pending calls on a facility, and returns them. There are none while the history is searched. */
export type ReportCalls = (facility: string, turn: Turn) => Promise<(PendingCall & { verdict: Verdict })[]>;

/** An older deployment has no such calls. */
export function openCallReports(contracts: Contracts, follower: Follower): ReportCalls {
  if (contracts.released !== undefined) return () => Promise.resolve([]);
  const follow = follower.follow({ names: ["authority"], events: SCHEDULE_EVENTS, open: openCallBook });
  const node = contracts.leases.runner!.provider as Provider & Pick<JsonRpcApiProvider, "send">;
  const chain = { contracts, ethCall: (params: unknown[]) => node.send("eth_call", params) };

  return async (facility, { nowAt, defer }) => {
    const pending = (await follow(nowAt, () => false))?.list(facility, nowAt) ?? [];
    if (pending.length === 0) return [];
    const lotCount = Number(await contracts.facility(facility).lotCount());
    const judged = await judgeScheduledCalls(chain, pending, nowAt, lotCount);
    const usualCount = countUsualCalls(lotCount);
    for (const { operationId, data, readyAt, verdict } of judged.slice(0, usualCount))
      defer({
        subject: `${findAgentFunction(data)} of ${facility}`,
        cause: mustCancel(verdict)
          ? { kind: "CallToCancel", operationId, verdict: verdict.refusal?.code ?? verdict.kind }
          : { kind: "CallScheduled", operationId, untilAt: readyAt },
      });
    if (judged.length > usualCount)
      defer({ subject: `calls of ${facility}`, cause: { kind: "CallStock", count: judged.length - usualCount } });
    return judged;
  };
}
