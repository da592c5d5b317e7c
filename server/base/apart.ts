import { once } from "node:events";
import { flushCompileCache, getCompileCacheDir } from "node:module";
import { dirname } from "node:path";
import { MessageChannel, Worker, parentPort, type MessagePort } from "node:worker_threads";

import { Refusal } from "../protocol/refusal.ts";
import { Failure, codeOf, messageOf } from "./failure.ts";
import { openQueue } from "./queue.ts";

// Calls functions in a worker thread, one after the other. The thread starts with the first call and ends when idle.

type Jobs = Record<string, (...args: never[]) => unknown>;
type Answer = { result: unknown } | { code: string; message: string; facts: Refusal["facts"] | undefined };
interface Question {
  readonly question: unknown;
  readonly port: MessagePort;
}

export interface Apart<Own extends Jobs> {
  run<Name extends keyof Own>(name: Name, ...args: Parameters<Own[Name]>): Promise<Awaited<ReturnType<Own[Name]>>>;
  /** Ends the thread. A call that is under way fails. */
  stop(): Promise<void>;
}

/** Without this limit, each busy thread keeps 128 MiB for its short-lived objects. */
export const SMALL_NURSERY = { maxYoungGenerationSizeMb: 24 };

const IDLE_MS = 60_000;
const ENDED: Answer = {
  code: "Thread_Ended",
  message: "a worker thread ended before its answer; check the machine's free memory, and try again",
  facts: undefined,
};

/** For a thread that keeps state: it stays until it is stopped, and a call does not wait for earlier ones. */
export interface Resident {
  /** The thread's `workerData`. */
  readonly data: unknown;
  /** The options of Node in the thread; by default those of the process. */
  readonly execArgv?: string[];
  /** Gets what the thread passes to `noteApart`. */
  readonly onNote: (note: never) => void;
  /** Answers what the thread passes to `askApart`. */
  readonly onQuestion?: (question: never) => Promise<unknown>;
}

/** Opens the jobs that the module at `url` passes to `serveApart`. */
export function openApart<Own extends Jobs>(url: URL, resident?: Resident): Apart<Own> {
  const queue = openQueue();
  const open = new Map<number, (answer: Answer) => void>();
  let callCount = 0;
  let thread: Worker | undefined;
  let idle: NodeJS.Timeout | undefined;

  const end = async (ending: Worker | undefined, answer = ENDED) => {
    if (ending !== thread) return;
    thread = undefined;
    for (const settle of open.values()) settle(answer);
    await ending?.terminate();
  };
  const stop = () => end(thread);

  const reply = async ({ question, port }: Question) => {
    port.postMessage(await resident?.onQuestion?.(question as never).then((result) => ({ result }), answerOf));
  };

  const start = () => {
    // Without the program's compile cache, the thread would load the tool that strips types, and keep it in memory.
    const cache = getCompileCacheDir();
    const env = { ...process.env, ...(cache !== undefined && { NODE_COMPILE_CACHE: dirname(cache) }) };
    const worker = new Worker(url, {
      env,
      execArgv: resident?.execArgv,
      workerData: resident?.data,
      resourceLimits: SMALL_NURSERY,
    });
    worker.on("message", (message: (Answer & { id: number }) | { note: unknown } | Question) => {
      if ("note" in message) resident?.onNote(message.note as never);
      else if ("question" in message) void reply(message);
      else open.get(message.id)?.(message);
    });
    worker.on("error", (error) => void end(worker, answerOf(error)));
    return worker.on("exit", () => void end(worker));
  };

  const call = async (name: PropertyKey, args: unknown[]): Promise<unknown> => {
    clearTimeout(idle);
    const worker = (thread ??= start());
    worker.ref();
    const id = callCount++;
    const answer = await new Promise<Answer>((resolve) => {
      open.set(id, resolve);
      worker.postMessage({ id, name, args });
    }).finally(() => {
      open.delete(id);
      if (open.size === 0) thread?.unref();
      if (resident === undefined) idle = setTimeout(() => void stop(), IDLE_MS).unref();
    });
    return resultOf(answer);
  };

  return { run: (name, ...args) => (resident ? call(name, args) : queue.run(() => call(name, args))) as never, stop };
}

/** Answers the calls of `openApart`, in the thread. */
export function serveApart(jobs: Jobs): void {
  flushCompileCache();
  parentPort?.on("message", ({ id, name, args }: { id: number; name: string; args: never[] }) => {
    const answer = async () => parentPort?.postMessage({ id, result: await jobs[name]!(...args) });
    answer().catch((error: unknown) => parentPort?.postMessage({ id, ...answerOf(error) }));
  });
}

/** Tells the main thread something, from a resident thread. */
export function noteApart(note: unknown): void {
  parentPort?.postMessage({ note });
}

/** Asks the main thread something, from a resident thread. */
export async function askApart(question: unknown): Promise<unknown> {
  const { port1, port2: port } = new MessageChannel();
  parentPort?.postMessage({ question, port }, [port]);
  const [answer] = (await once(port1, "message")) as [Answer];
  port1.close();
  return resultOf(answer);
}

function resultOf(answer: Answer): unknown {
  if ("result" in answer) return answer.result;
  throw answer.facts ? new Refusal(answer.code, answer.facts) : new Failure(answer.code, answer.message);
}

function answerOf(error: unknown): Answer {
  const facts = error instanceof Refusal ? error.facts : undefined;
  return { code: codeOf(error) ?? "Thread_Failed", message: messageOf(error), facts };
}
