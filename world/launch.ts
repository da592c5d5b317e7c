import { spawn, type ChildProcess } from "node:child_process";
import { closeSync, fstatSync, openSync, readFileSync } from "node:fs";

import { scaledMs } from "../server/base/timeLimit.ts";
import { until } from "./until.ts";

// Starts services and commands as processes, for the trial network, the scripts and the tests.

/** Environment variables. One that is undefined is removed. */
export type Variables = Readonly<Record<string, string | undefined>>;

export interface LaunchOptions {
  readonly folder?: string;
  /** A service takes any free port unless these name one. Services that must know each other's ports use `freePort`. */
  readonly variables?: Variables;
  /** The process appends its output to this file, and `printed` stays empty. */
  readonly logFile?: string;
  /** How long it may take to stop before it is killed. */
  readonly stopMs?: number;
  /** Whether a program of Node gets a channel, whose closing tells it that this process has ended. */
  readonly hasChannel?: boolean;
}

/** What a process printed on standard output and on standard error. */
export interface Printed {
  out: string;
  said: string;
}

export interface Outcome extends Readonly<Printed> {
  /** The exit code; null if a signal ended the process. */
  readonly code: number | null;
}

export interface Running {
  readonly child: ChildProcess;
  readonly printed: Readonly<Printed>;
  /** Resolves when the process, and every other that holds its pipes, has ended. */
  readonly ended: Promise<Outcome>;
  /** Everything that it has printed or logged so far. */
  readonly transcript: () => string;
  /** Returns its standard output once it has exited with 0. Otherwise throws, with the end of its transcript. */
  readonly output: () => Promise<string>;
  /**
   * Waits until it prints a pattern or passes a check, and returns the pattern's first group: by default a service's URL
   * or the keeper's address. If it ends first or takes too long, it is stopped, and the error has its last output.
   */
  readonly ready: (sign?: RegExp | (() => Promise<boolean>), limitMs?: number) => Promise<string>;
  /** Sends a signal, by default SIGTERM, and waits for the end. */
  readonly stop: (signal?: NodeJS.Signals) => Promise<Outcome>;
}

const READY_LINE = /rackbond: (?:\w+ at|keeper) ((?:http|0x)[^\s,]+)[\s,]/;
const READY_MS = 300_000;
const STOP_MS = 60_000;
const KILL_MS = 30_000;

// Whatever still runs at our exit gets SIGTERM. After SIGKILL, a service would leave its embedded PostgreSQL behind.
const children = new Set<ChildProcess>();
process.once("exit", () => children.forEach((child) => child.kill()));

/** Whether a variable could name a real database, chain or key. The two exempt settings only describe the machine. */
export const isSetting = (name: string) => /^(?:RACKBOND_(?!POSTGRES$|MAX_DELAY_MS$)|DATABASE_URL$)/.test(name);

/** This process's environment without its settings, and with the given variables. */
export function environmentWith(variables: Variables): NodeJS.ProcessEnv {
  const inherited = Object.fromEntries(Object.entries(process.env).filter(([name]) => !isSetting(name)));
  return Object.fromEntries(Object.entries({ ...inherited, ...variables }).filter(([, value]) => value !== undefined));
}

/** Starts a program with its arguments. It stays in our process group, so an interrupt from the terminal reaches it. */
export function launch(command: readonly string[], options: LaunchOptions = {}): Running {
  const { folder, variables, logFile, stopMs = STOP_MS } = options;
  const sink = logFile === undefined ? "pipe" : openSync(logFile, "a");
  const startByte = sink === "pipe" ? 0 : fstatSync(sink).size;
  const env = environmentWith({ RACKBOND_PORT: "0", ...variables });
  const channel = options.hasChannel === true ? (["ipc"] as const) : [];
  const child = spawn(command[0]!, command.slice(1), { cwd: folder, env, stdio: ["ignore", sink, sink, ...channel] });
  if (sink !== "pipe") closeSync(sink);
  if (child.pid !== undefined) children.add(child);

  const printed = { out: "", said: "" };
  child.stdout?.setEncoding("utf8").on("data", (text: string) => (printed.out += text));
  child.stderr?.setEncoding("utf8").on("data", (text: string) => (printed.said += text));
  child.on("error", (error) => (printed.said += error.message));
  let outcome: Outcome | undefined;
  const ended = new Promise<Outcome>((resolve) => {
    child.once("close", (code) => {
      children.delete(child);
      outcome = { code, ...printed };
      resolve(outcome);
    });
  });

  const name = command.join(" ");
  const logged = () => (logFile === undefined ? "" : readFileSync(logFile).subarray(startByte).toString());
  const transcript = () => logged() + printed.out + printed.said;
  const withTail = (text: string) => `${text}:\n${transcript().slice(-2000)}`;
  const failure = () => new Error(withTail(`${name} ended with ${child.signalCode ?? String(child.exitCode)}`));

  const stop: Running["stop"] = async (signal) => {
    if (children.has(child)) child.kill(signal);
    const timer = setTimeout(() => child.kill("SIGKILL"), scaledMs(stopMs));
    const polling = { limitMs: stopMs + KILL_MS, everyMs: 10 };
    return await until(() => outcome, `the end of ${name} and its children`, polling).finally(() =>
      clearTimeout(timer),
    );
  };
  const ready: Running["ready"] = async (sign = READY_LINE, limitMs = READY_MS) => {
    const probe = async () => {
      if (outcome !== undefined) throw failure();
      // A check fails with an error as long as nothing listens.
      if (typeof sign === "function") return (await sign().catch(() => false)) && "";
      const match = sign.exec(transcript());
      return match !== null && (match[1] ?? "");
    };
    try {
      return await until(probe, () => withTail(`the start of ${name}`), { limitMs, everyMs: 100 });
    } catch (error) {
      await stop();
      throw error;
    }
  };
  const output = async () => {
    if ((await ended).code !== 0) throw failure();
    return printed.out;
  };
  return { child, printed, ended, transcript, output, ready, stop };
}
