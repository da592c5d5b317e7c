import { linkSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { execFileSync } from "node:child_process";

import { Failure, codeOf } from "./failure.ts";

// Lock files that work between processes of one machine. A process id alone is not enough, because ids are used again,
// after a crash and in every new container.

/** The error that is thrown if the lock is taken: its code, the thing that is locked, and the remedy. */
export interface Locked {
  readonly code: string;
  readonly what: string;
  readonly remedy: string;
}

/**
 * A text that differs between a running process and a later one with the same id. Undefined if no such process runs; a
 * zombie does not run.
 */
export function processMark(pid: number): string | undefined {
  if (!Number.isSafeInteger(pid) || pid <= 0) return undefined;
  if (process.platform === "linux") {
    try {
      const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
      const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" "); // from field 3, the state
      return fields[0] === "Z" || fields[0] === "X" ? undefined : `${pid}@${fields[19]}`; // field 22: start time
    } catch {
      return undefined;
    }
  }
  return exists(pid) ? `${pid}@${readProgramOutput("ps", ["-o", "lstart=", "-p", String(pid)])}` : undefined;
}

/** Whether a process with this id exists, even as a zombie. */
export function exists(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return codeOf(error) === "EPERM";
  }
}

/**
 * Takes a lock file for this process, and returns a function that releases it. Throws if another running process has
 * the lock. The lock of a process that is gone is taken over: its file is moved aside first, and put back if it turns
 * out to be the new lock of a process that was quicker.
 */
export function takeLock(file: string, { code, what, remedy }: Locked): () => void {
  const mine = processMark(process.pid) ?? String(process.pid);
  const aside = `${file}.${process.pid}`;
  for (;;) {
    writeFileSync(aside, mine, { mode: 0o600 });
    if (renamed(() => linkWhole(aside, file, mine), "EEXIST")) {
      rmSync(aside, { force: true });
      return () => {
        if (readLock(file) === mine) rmSync(file, { force: true });
      };
    }
    rmSync(aside, { force: true });
    const holder = readLock(file);
    const pid = Number(holder?.split("@")[0]);
    if (holder !== undefined && processMark(pid) === holder)
      throw new Failure(code, inUseText(what, String(pid), remedy));
    if (renamed(() => renameSync(file, aside), "ENOENT") && readLock(aside) !== holder)
      renamed(() => linkSync(aside, file), "EEXIST");
    rmSync(aside, { force: true });
  }
}

/** The output of a program; empty if the program cannot be run. */
export function readProgramOutput(command: string, args: string[]): string {
  try {
    return execFileSync(command, args, { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] }).trim();
  } catch {
    return "";
  }
}

/** Links or renames a file. Returns false if that failed with the expected error, and throws any other error. */
function renamed(change: () => void, expected: string): boolean {
  try {
    change();
    return true;
  } catch (error) {
    if (codeOf(error) === expected) return false;
    throw error;
  }
}

/** Creates the lock file with its whole text. Some file systems have no links: there it is empty for a moment. */
function linkWhole(aside: string, file: string, text: string): void {
  try {
    linkSync(aside, file);
  } catch (error) {
    if (!["EPERM", "ENOTSUP", "EOPNOTSUPP", "ENOSYS"].includes(codeOf(error) ?? "")) throw error;
    writeFileSync(file, text, { mode: 0o600, flag: "wx" });
  }
}

function readLock(file: string): string | undefined {
  try {
    return readFileSync(file, "utf8").trim();
  } catch {
    return undefined;
  }
}

/** The message for a lock that another process holds. */
export function inUseText(what: string, pid: string, remedy: string): string {
  return `${what} is in use by process ${pid}; ${remedy}`;
}
