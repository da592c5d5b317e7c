import { spawn } from "node:child_process";

/** A program that was started. */
export interface Child {
  /** Returns its standard output once it has exited with 0. Otherwise throws, with the end of its output. */
  output(): Promise<string>;
  /** Waits until it has printed something, and returns the pattern's first group. */
  waitForOutput(pattern: RegExp): Promise<string>;
  /** Sends a signal, and waits until the program and all that share its output have ended. */
  stop(signal?: NodeJS.Signals): Promise<void>;
}

/** The caller's own settings could name a real database, chain or key. */
export const isSetting = (name: string) => /^(?:RACKBOND_(?!POSTGRES$)|DATABASE_URL$)/.test(name);

/** The API of a trial takes any port, and answers however busy the machine is. */
export const TRIAL_SETTINGS = {
  RACKBOND_PORT: "0",
  RACKBOND_LOG: "warn",
  RACKBOND_MAX_DELAY_MS: "60000",
  RACKBOND_REQUESTS_PER_MINUTE: "1000000",
};

/** Starts a program in a folder. It gets the given settings, and none of the caller's. */
export function startChild(cwd: string, command: readonly string[], settings: Record<string, string> = {}): Child {
  const inherited = Object.fromEntries(Object.entries(process.env).filter(([name]) => !isSetting(name)));
  const env = { ...inherited, ...TRIAL_SETTINGS, ...settings };
  const child = spawn(command[0]!, command.slice(1), { cwd, env, stdio: ["ignore", "pipe", "pipe"] });
  const streams = [child.stdout.setEncoding("utf8"), child.stderr.setEncoding("utf8")];
  let stdout = "";
  let all = "";
  child.stdout.on("data", (text: string) => (stdout += text));
  for (const stream of streams) stream.on("data", (text: string) => (all += text));
  child.once("error", (error) => (all += error.message));
  const ended = new Promise((resolve) => child.once("close", resolve));
  const failure = () =>
    new Error(`${command.join(" ")} ended with ${child.signalCode ?? String(child.exitCode)}:\n${all.slice(-2000)}`);
  return {
    async output() {
      if ((await ended) !== 0) throw failure();
      return stdout;
    },
    waitForOutput: (pattern) =>
      new Promise((resolve, reject) => {
        const check = () => {
          const found = pattern.exec(all);
          if (found !== null) resolve(found[1] ?? "");
        };
        for (const stream of streams) stream.on("data", check);
        check();
        void ended.then(() => reject(failure()));
      }),
    async stop(signal = "SIGTERM") {
      child.kill(signal);
      await ended;
    },
  };
}
