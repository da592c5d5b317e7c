import { readFileSync, readdirSync } from "node:fs";

// The processor time of this process and of the database that it uses.

const MICRO_SEC_PER_TICK = 10_000;

/** Processor time that this process and the database's processes have used. */
export function cpuMicroSec(databasePid: number | undefined): number {
  const { user, system } = process.cpuUsage();
  return familyOf(databasePid).reduce((sum, pid) => sum + ticksOf(pid) * MICRO_SEC_PER_TICK, user + system);
}

/** The ids of a process and its children. Empty on other systems than Linux. */
export function familyOf(pid: number | undefined): string[] {
  if (pid === undefined || process.platform !== "linux") return [];
  return [String(pid), ...readdirSync("/proc").filter((name) => /^\d+$/.test(name) && parentOf(name) === pid)];
}

/** The time of a process, and of its children that have ended: closed connections, and workers of parallel queries. */
function ticksOf(pid: string): number {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, "latin1")
      .replace(/^.*\) /s, "")
      .split(" ");
    return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0);
  } catch {
    return 0;
  }
}

function parentOf(pid: string): number {
  try {
    return Number(/^PPid:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]);
  } catch {
    return 0; // the process has ended meanwhile
  }
}
