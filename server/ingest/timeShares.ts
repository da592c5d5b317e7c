import { setImmediate } from "node:timers/promises";

// Shares one thread among the addresses that have sent batches, so that a long batch holds up no other sender.

/** An address, and the number of nodes whose last new reading came from it. */
export interface Sender {
  readonly address: string;
  readonly nodeCount: number;
}

const NODES_PER_MS = 10;
const LONGEST_TURN_MS = 100;

interface Line {
  turnMs: number;
  /** Each does one step of a job, and returns whether the job has ended. */
  readonly jobs: (() => boolean)[];
}

/**
 * Returns a function that runs a job's steps. Addresses take turns of at least one step, and each one's jobs run in
 * order. A turn grows with the nodes behind the address, because those cannot be multiplied like addresses.
 */
export function openTimeShares(): <T>(steps: Iterator<void, T>, sender?: Sender) => Promise<T> {
  const lines = new Map<string, Line>();

  const work = async () => {
    // An address that is set again goes to the end of the map, where this loop meets it once more.
    for (const [address, line] of lines) {
      await setImmediate();
      const untilMs = performance.now() + line.turnMs;
      do if (line.jobs[0]!()) line.jobs.shift();
      while (line.jobs.length > 0 && performance.now() < untilMs);
      lines.delete(address);
      if (line.jobs.length > 0) lines.set(address, line);
    }
  };

  return (steps, { address, nodeCount } = { address: "", nodeCount: 0 }) =>
    new Promise((resolve, reject) => {
      const isIdle = lines.size === 0;
      const line = lines.get(address) ?? { turnMs: 0, jobs: [] };
      lines.set(address, line);
      line.turnMs = Math.min(1 + nodeCount / NODES_PER_MS, LONGEST_TURN_MS);
      line.jobs.push(() => {
        try {
          const step = steps.next();
          if (step.done !== true) return false;
          resolve(step.value);
        } catch (error) {
          reject(error instanceof Error ? error : new Error(String(error)));
        }
        return true;
      });
      if (isIdle) void work();
    });
}
