import { readFileSync } from "node:fs";

const TICKS_PER_SEC = 100;

/** The processor time of this process. On Linux it includes the programs that the process has started and waited for. */
export function processorSec(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6 + endedChildrenSec();
}

/** The processor time of the programs that this process has started and waited for; 0 on other systems than Linux. */
export function endedChildrenSec(): number {
  if (process.platform !== "linux") return 0;
  const stat = readFileSync("/proc/self/stat", "latin1");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return (Number(fields[13]) + Number(fields[14])) / TICKS_PER_SEC;
}
