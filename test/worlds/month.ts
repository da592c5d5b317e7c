import { execFileSync } from "node:child_process";

import { startJob } from "../../world/job.ts";
import { readOptions } from "../../world/options.ts";
import { builtOnce } from "./once.ts";

// The world after a month: the main job with its demo, up to its first payment date. Its hours are written in bulk.

/** The main job's options for a data folder with this world, or for an empty one in which it begins. */
export function optionsIn(folder: string) {
  return readOptions(["--once", "--demo", "--data", folder, "--port", "0", "--rpc-port", "0"]);
}

/** Copies the world into a data folder. `from` is another data folder to copy instead. */
export async function copyMonth(folder: string, from?: string): Promise<void> {
  // Owners are kept: the database's files belong to an account of its own where this runs as root.
  execFileSync("cp", ["-a", `${from ?? (await builtOnce("month", build))}/.`, folder]);
}

async function build(folder: string): Promise<void> {
  const job = await startJob(optionsIn(folder), () => undefined);
  try {
    while (job.paymentCount() < 1) await job.passInBulk(Infinity);
  } finally {
    await job.stop();
  }
}
