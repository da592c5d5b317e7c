import { readFileSync } from "node:fs";

import { familyOf } from "../../base/cpuTime.ts";

/**
 * The most memory that was in use, MiB: by this process, and by the database's processes, whose shared memory counts
 * once.
 */
export interface PeakMemory {
  readonly processMiB: number;
  readonly databaseMiB: number;
}

/** Measures memory until it is stopped. Each phase has its own peaks. */
export interface MemoryWatch {
  /** The peaks since the last call. */
  phase(): PeakMemory;
  stop(): void;
}

const EVERY_MS = 100;
const MIB = 1024 * 1024;

export function watchMemory(databasePid: () => number | undefined): MemoryWatch {
  let processBytes = 0;
  let databaseBytes = 0;
  const look = () => {
    processBytes = Math.max(processBytes, process.memoryUsage.rss());
    databaseBytes = Math.max(databaseBytes, familyBytes(databasePid()));
  };
  const timer = setInterval(look, EVERY_MS);
  return {
    phase() {
      look();
      const peak = { processMiB: Math.round(processBytes / MIB), databaseMiB: Math.round(databaseBytes / MIB) };
      processBytes = 0;
      databaseBytes = 0;
      return peak;
    },
    stop: () => clearInterval(timer),
  };
}

/** The proportional set size of a process and its children. */
function familyBytes(pid: number | undefined): number {
  return familyOf(pid).reduce((sum, name) => sum + sharedOf(name), 0);
}

function sharedOf(pid: string): number {
  try {
    return 1024 * Number(/^Pss:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, "utf8"))?.[1] ?? 0);
  } catch {
    return 0;
  }
}
