import { openQueue, type Queue } from "../base/queue.ts";
import { leavePlace } from "./workPlaces.ts";

/** Runs work after the work before it, or refuses it at once if too much waits. */
export type InTurn = <T>(work: () => Promise<T>) => Promise<T>;

/** A queue for files that take much time and memory to make. */
export function openTurns(maxWaitingCount: number, busy: () => Error): InTurn {
  const queue = openQueue();
  let waitingCount = 0;
  return async (work) => {
    if (waitingCount >= maxWaitingCount) throw busy();
    waitingCount++;
    return await queue.run(work).finally(() => waitingCount--);
  };
}

/** Like `InTurn`, for the work of one client. */
export type InFairTurn = <T>(client: string, work: () => Promise<T>) => Promise<T>;

/** A queue in which clients take turns. One client may have half of its places, and delays another by one piece of work. */
export function openFairTurns(maxWaitingCount: number, busy: () => Error): InFairTurn {
  const shared = openQueue();
  const clients = new Map<string, { readonly queue: Queue; waitingCount: number }>();
  let waitingCount = 0;
  return async (client, work) => {
    const own = clients.get(client) ?? { queue: openQueue(), waitingCount: 0 };
    if (own.waitingCount >= maxWaitingCount - waitingCount) throw busy();
    leavePlace();
    clients.set(client, own);
    own.waitingCount++;
    waitingCount++;
    try {
      return await own.queue.run(() => shared.run(work));
    } finally {
      waitingCount--;
      if (--own.waitingCount === 0) clients.delete(client);
    }
  };
}
