import { readFileSync } from "node:fs";

import { codeOf } from "../base/failure.ts";
import { readProgramOutput, processMark } from "../base/lock.ts";
import { until } from "../base/until.ts";

// Ends processes that outlived the program that started them. Ids are used again, so each is known by its `processMark`.

const STOP_MS = 60_000;

export const pidOf = (mark: string) => Number(mark.split("@")[0]);
export const isRunning = (mark: string) => processMark(pidOf(mark)) === mark;

/** Ends a process, by force if it takes a minute. A mark can recur after a reboot, so its command must match too. */
export async function endOrphan(mark: string, command: RegExp): Promise<void> {
  const pid = pidOf(mark);
  if (!isRunning(mark) || !command.test(commandLineOf(pid))) return;
  const endBy = async (signal: NodeJS.Signals) => {
    try {
      process.kill(pid, signal);
    } catch (error) {
      if (codeOf(error) !== "ESRCH") throw error;
    }
    await until(() => !isRunning(mark), `the end of process ${pid} of an earlier run`, { limitMs: STOP_MS });
  };
  await endBy("SIGTERM").catch(() => endBy("SIGKILL"));
}

/** A process's command; on Windows only its program. Empty if there is no such process. */
export function commandLineOf(pid: number): string {
  if (process.platform === "win32") return readProgramOutput("tasklist", ["/NH", "/FI", `PID eq ${pid}`]);
  if (process.platform !== "linux") return readProgramOutput("ps", ["-ww", "-o", "command=", "-p", String(pid)]);
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8").replaceAll("\0", " ");
  } catch {
    return "";
  }
}
