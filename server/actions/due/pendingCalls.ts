import type { PlainEvent } from "../../protocol/plainEvent.ts";
import {
  decodeAgentCall,
  findAgentFunction,
  mayTakeEffect,
  OPEN_SEC,
  READ_DATA_LENGTH,
  type ScheduledCall,
  type Verdict,
} from "../../protocol/scheduledCalls.ts";

export const SCHEDULE_EVENTS = ["OperationScheduled", "OperationExecuted", "OperationCanceled"] as const;

export interface PendingCall extends ScheduledCall {
  readonly operationId: string;
  readonly readyAt: bigint;
}

/** A book of the agent's scheduled calls, from the access manager's events. */
export function openCallBook() {
  const calls = new Map<string, PendingCall>();
  return {
    add({ name, args }: PlainEvent<"authority">): void {
      if (name === "OperationExecuted" || name === "OperationCanceled") calls.delete(args.operationId);
      if (name !== "OperationScheduled" || findAgentFunction(args.data) === undefined) return;
      const { operationId, caller: proposer, target: to, schedule: readyAt } = args;
      // A slice would keep all of a long text alive.
      const data = structuredClone(args.data.slice(0, READ_DATA_LENGTH));
      calls.set(operationId, { operationId, proposer, to, data, readyAt });
    },
    /** A facility's calls that wait or are ready. */
    list: (facility: string, nowAt: bigint): PendingCall[] =>
      [...calls.values()].filter(({ to, readyAt }) => to === facility && nowAt < readyAt + BigInt(OPEN_SEC)),
  };
}

/** From when an offer of a lot can be executed; undefined if none of these calls may become one. */
export function findOfferAt(
  judged: readonly (PendingCall & { readonly verdict: Verdict })[],
  lotId: bigint,
): bigint | undefined {
  return judged.find(({ data, verdict }) => {
    const call = decodeAgentCall(data);
    return call?.name === "offerLot" && call.lotId === lotId && mayTakeEffect(verdict.kind);
  })?.readyAt;
}
