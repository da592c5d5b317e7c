import { Worker } from "node:worker_threads";

import { openQueue } from "../../../base/queue.ts";

// Runs HiGHS in a thread of its own, so that the server goes on answering. One match is solved at a time.

/** A program in the LP format, and the time that the solver may take for it. */
export interface Task {
  readonly text: string;
  readonly limitMs: number;
}

export interface Solution {
  /** As HiGHS names it: "Optimal", "Infeasible", "Time limit reached", … */
  readonly status: string;
  /** The variables that are not zero in the best solution found. */
  readonly values: Readonly<Record<string, number>>;
}

/** Gives the solver to some work. The work is not run if too many wait already. */
export type Solver = (work: (solve: (text: string) => Promise<Solution>) => Promise<void>) => Promise<void>;

export interface SolverOptions {
  /** For each program. */
  readonly limitMs?: number;
  /** Hears why the solver failed. The match then is the greedy one. */
  readonly onError?: (error: unknown) => void;
}

const LIMIT_MS = 1_500;
/** HiGHS looks at the clock only between its steps. A thread that takes this much longer, its start included, is ended. */
const GRACE_MS = 5_000;
const WAITING_COUNT = 4;
/** A thread that has had no work for so long is ended, which frees its memory. */
const IDLE_MS = 60_000;
const UNSOLVED: Solution = { status: "Unknown", values: {} };

export function openSolver({ limitMs = LIMIT_MS, onError = warn }: SolverOptions = {}): Solver {
  const queue = openQueue();
  let waitingCount = 0;
  let thread: Worker | undefined;
  let timer: NodeJS.Timeout | undefined;

  const end = () => {
    void thread?.terminate();
    thread = undefined;
  };

  const solve = (text: string) =>
    new Promise<Solution>((resolve) => {
      const worker = (thread ??= new Worker(new URL("./solverThread.ts", import.meta.url)));
      const answer = (solution: Solution) => {
        clearTimeout(timer);
        worker.removeAllListeners("message").removeAllListeners("error").on("error", onError).unref();
        if (solution === UNSOLVED) end();
        else timer = setTimeout(end, IDLE_MS).unref();
        resolve(solution);
      };
      clearTimeout(timer);
      timer = setTimeout(answer, limitMs + GRACE_MS, UNSOLVED);
      worker.removeAllListeners("error").once("message", answer);
      worker.once("error", (error) => {
        onError(error);
        answer(UNSOLVED);
      });
      worker.postMessage({ text, limitMs } satisfies Task);
    });

  return async (work) => {
    if (waitingCount >= WAITING_COUNT) return;
    waitingCount += 1;
    try {
      await queue.run(() => work(solve));
    } finally {
      waitingCount -= 1;
    }
  };
}

function warn(error: unknown): void {
  process.emitWarning(`the solver of the matching failed: ${String(error)}`);
}
