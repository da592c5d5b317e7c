// Keeps processes ready for the tests of a build (worker.ts). One that hangs, dies or has grown too large is replaced.
import { fork, type ChildProcess } from "node:child_process";
import { join } from "node:path";
import { TEST_PROCESS } from "../checks/runner.ts";
import { ownEnvironment } from "./build.ts";
import type { Answer, Task } from "./worker.ts";

const WORKER = join(import.meta.dirname, "worker.ts");
const MEMORY_LIMIT = new URL("memoryLimit.ts", import.meta.url).href;
const MAX_MEMORY_BYTES = 1.5e9;

// A process in an endless loop would not notice that its parent has ended.
const children = new Set<ChildProcess>();
process.on("exit", () => children.forEach((child) => child.kill("SIGKILL")));

export interface Worker {
  /** Undefined if there is no answer in time. */
  run(task: Task, limitMs: number): Promise<Answer | undefined>;
  stop(): void;
}

/** `variables` are added to the environment. Without MUTATED, the faults are in TypeScript. */
export function startWorker(copy: string, variables: NodeJS.ProcessEnv = { MUTATED: "true" }): Worker {
  let child: ChildProcess | undefined;

  async function started(): Promise<ChildProcess> {
    if (child !== undefined) return child;
    const env = { ...ownEnvironment(), ...TEST_PROCESS.env, ...variables };
    const fresh = fork(WORKER, [], {
      cwd: copy,
      env,
      execArgv: [...TEST_PROCESS.execArgv, "--import", MEMORY_LIMIT],
      stdio: ["ignore", "ignore", "ignore", "ipc"],
    });
    child = fresh;
    children.add(fresh.once("exit", () => children.delete(fresh)));
    if ((await answerOf(fresh)) === undefined) throw new Error("The process that runs the tests does not start.");
    return fresh;
  }
  function stop(): void {
    child?.kill("SIGKILL");
    child = undefined;
  }
  return {
    async run(task, limitMs) {
      const running = await started();
      const timer = setTimeout(() => running.kill("SIGKILL"), limitMs);
      const answer = answerOf(running);
      running.send(task);
      const result = (await answer) as Answer | undefined;
      clearTimeout(timer);
      // The chain of a test that ran out of time may still be computing, and would slow the next test down.
      if (result === undefined || result.failure?.isTimeout || result.memoryBytes > MAX_MEMORY_BYTES) stop();
      return result;
    },
    stop,
  };
}

/** The next message of a process; undefined if the process ends first. */
function answerOf(child: ChildProcess): Promise<unknown> {
  return new Promise((resolve) => {
    const settle = (message?: unknown) => {
      child.off("message", settle).off("exit", ended);
      resolve(message);
    };
    const ended = () => settle();
    child.on("message", settle).on("exit", ended);
  });
}
