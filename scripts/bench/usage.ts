import { existsSync, readFileSync } from "node:fs";

// What a program uses together with all processes that it has started, from Linux's /proc.

const TICKS_PER_SEC = 100;

const read = (pid: number, name: string) => readFileSync(`/proc/${pid}/${name}`, "latin1");

function sumOver(pid: number, amountOf: (pid: number) => number): number {
  const children = read(pid, `task/${pid}/children`).match(/\d+/g) ?? [];
  const ofChild = (child: number) => {
    try {
      return sumOver(child, amountOf);
    } catch (error) {
      if (existsSync(`/proc/${child}`)) throw error;
      return 0; // it has just ended, and its parent has its time
    }
  };
  return children.map(Number).reduce((sum, child) => sum + ofChild(child), 0) + amountOf(pid);
}

/** User and system time, including that of children that have ended. */
export function cpuSecOf(rootPid: number): number {
  const ticksOf = (pid: number) =>
    read(pid, "stat")
      .replace(/^.*\) /s, "")
      .split(" ")
      .slice(11, 15);
  return sumOver(rootPid, (pid) => ticksOf(pid).reduce((sum, ticks) => sum + Number(ticks), 0)) / TICKS_PER_SEC;
}

/** The sum of each process's peak. The pages of Node's own executable are shared, so they count only once. */
export function peakMiBOf(rootPid: number): number {
  const kiBOf = (pid: number, name: string) => Number(new RegExp(`${name}:\\s+(\\d+)`).exec(read(pid, "status"))![1]);
  const sharedKiBOf = (pid: number) =>
    pid === rootPid ? 0 : Math.min(kiBOf(pid, "RssFile"), kiBOf(rootPid, "RssFile"));
  return Math.round(sumOver(rootPid, (pid) => kiBOf(pid, "VmHWM") - sharedKiBOf(pid)) / 1024);
}
