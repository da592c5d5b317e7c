import { spawn, type SpawnOptionsWithoutStdio } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";

/** A service as a process. */
export interface Service {
  /** Its URL, or the keeper's address, once it runs. Rejects with what it said if it ends before. */
  readonly started: Promise<string>;
  /** Stops it, and returns its exit code. */
  readonly stop: () => Promise<number | null>;
}

export function startService(program: string, args: readonly string[], options: SpawnOptionsWithoutStdio): Service {
  const child = spawn(program, args, options);
  const ended = once(child, "close");
  child.stdout.resume();
  let said = "";
  return {
    started: new Promise((resolve, reject) => {
      child.stderr.on("data", (chunk: Buffer) => {
        said += chunk.toString();
        const place = /rackbond: (?:oracle at|api at|keeper) ([^\s,]+)/.exec(said)?.[1];
        if (place !== undefined) resolve(place);
      });
      ended.then(() => reject(new Error(said)), reject);
    }),
    async stop() {
      child.kill("SIGTERM");
      await ended;
      return child.exitCode;
    },
  };
}

/** Waits until a server is ready. On a busy machine it refuses requests for a moment after its start. */
export async function untilReady(url: string): Promise<void> {
  for (let count = 0; !(await fetch(`${url}/ready`)).ok; count++) {
    if (count === 600) throw new Error(`${url} is not ready`);
    await sleep(100);
  }
}
