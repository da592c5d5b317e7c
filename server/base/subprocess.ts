import { spawn } from "node:child_process";

import { printable } from "../protocol/printable.ts";
import { messageOf } from "./failure.ts";

// Runs a program that this one does not trust to end, or to print little.

export interface Ended {
  readonly out: string;
  /** Why it did not succeed, with the end of its standard error, in one line that is safe for a terminal. */
  readonly fault: string | undefined;
}

interface Running {
  readonly input?: string;
  readonly limitSec: number;
  readonly signal?: AbortSignal | undefined;
  readonly maxOutLength?: number;
  /** Whether its standard error goes to `out` as well. */
  readonly isErrorOut?: boolean;
}

const MAX_OUT_LENGTH = 8 * 1024 * 1024;
const SAID_LENGTH = 600;

/** The environment without this program's settings, some of which are keys. */
export function environmentForOthers(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("RACKBOND_")));
}

/** Runs a program without a shell. At the time limit or the signal, it is killed with the processes that it started. */
export function runToEnd([program, ...args]: readonly string[], running: Running) {
  const { input = "", limitSec, signal, maxOutLength = MAX_OUT_LENGTH, isErrorOut = false } = running;
  return new Promise<Ended>((resolve) => {
    const hasGroup = process.platform !== "win32";
    const child = spawn(program!, args, { env: environmentForOthers(), detached: hasGroup });
    let [out, said] = ["", ""];
    const end = (why?: string) => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", onAbort);
      const last = printable(said).replace(/\s+/g, " ").trim();
      resolve({ out, fault: why === undefined || last === "" ? why : `${last} (${why})` });
    };
    const kill = (why: string) => {
      try {
        if (child.pid !== undefined) process.kill(hasGroup ? -child.pid : child.pid, "SIGKILL");
      } catch {
        // It has ended already.
      }
      for (const stream of [child.stdout, child.stderr]) stream.destroy();
      end(why);
    };
    const onAbort = () => kill("it was interrupted");
    const timer = setTimeout(() => kill(`it did not end within ${limitSec} s`), limitSec * 1_000);
    signal?.addEventListener("abort", onAbort);
    for (const stream of isErrorOut ? [child.stdout, child.stderr] : [child.stdout])
      stream.setEncoding("utf8").on("data", (chunk: string) => {
        if ((out += chunk).length > maxOutLength) kill("it printed too much");
      });
    child.stderr.setEncoding("utf8").on("data", (chunk: string) => (said = (said + chunk).slice(-SAID_LENGTH)));
    // A program need not read its input.
    child.stdin.on("error", () => undefined).end(input);
    child.once("error", (error) => end(`${program!} cannot be run: ${messageOf(error)}`));
    child.once("close", (code, by) => end(code === 0 ? undefined : (by ?? `exit code ${code!}`)));
    if (signal?.aborted === true) onAbort();
  });
}
