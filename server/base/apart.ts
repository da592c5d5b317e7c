import { Worker, parentPort } from "node:worker_threads";

import { Refusal } from "../protocol/refusal.ts";
import { Failure, codeOf, messageOf } from "./failure.ts";
import { openQueue } from "./queue.ts";

// Calls functions in a worker thread, one after the other. The thread starts with the first call and ends when idle.

type Jobs = Record<string, (...args: never[]) => unknown>;
type Answer = { result: unknown } | { code: string; message: string; facts: Refusal["facts"] | undefined };

export interface Apart<Own extends Jobs> {
  run<Name extends keyof Own>(name: Name, ...args: Parameters<Own[Name]>): Promise<Awaited<ReturnType<Own[Name]>>>;
  /** Ends the thread. A call that is under way fails. */
  stop(): Promise<void>;
}

const IDLE_MS = 60_000;

/** Opens the jobs that the module at `url` passes to `serveApart`. */
export function openApart<Own extends Jobs>(url: URL): Apart<Own> {
  const queue = openQueue();
  let thread: Worker | undefined;
  let idle: NodeJS.Timeout | undefined;
  let settle: (answer: Answer) => void;

  const stop = async () => {
    const ending = thread;
    thread = undefined;
    if (ending === undefined) return;
    settle({ code: "Thread_Ended", message: "a worker thread ended before its answer", facts: undefined });
    await ending.terminate();
  };

  const start = () => {
    const worker = new Worker(url);
    const ifCurrent = (answer: Answer | undefined, isEnd: boolean) => {
      if (thread !== worker) return;
      if (answer !== undefined) settle(answer);
      if (isEnd) void stop();
    };
    worker.on("message", (answer: Answer) => ifCurrent(answer, false));
    worker.on("error", (error) => ifCurrent(answerOf(error), true));
    return worker.on("exit", () => ifCurrent(undefined, true));
  };

  const call = async (name: PropertyKey, args: unknown[]): Promise<unknown> => {
    clearTimeout(idle);
    const worker = (thread ??= start());
    worker.ref();
    const answer = await new Promise<Answer>((resolve) => {
      settle = resolve;
      worker.postMessage({ name, args });
    }).finally(() => {
      thread?.unref();
      idle = setTimeout(() => void stop(), IDLE_MS).unref();
    });
    if ("result" in answer) return answer.result;
    throw answer.facts ? new Refusal(answer.code, answer.facts) : new Failure(answer.code, answer.message);
  };

  return { run: (name, ...args) => queue.run(() => call(name, args)) as never, stop };
}

/** Answers the calls of `openApart`, in the thread. */
export function serveApart(jobs: Jobs): void {
  parentPort?.on("message", ({ name, args }: { name: string; args: never[] }) => {
    const answer = async () => parentPort?.postMessage({ result: await jobs[name]!(...args) });
    answer().catch((error: unknown) => parentPort?.postMessage(answerOf(error)));
  });
}

function answerOf(error: unknown): Answer {
  const facts = error instanceof Refusal ? error.facts : undefined;
  return { code: codeOf(error) ?? "Thread_Failed", message: messageOf(error), facts };
}
