import { spawn } from "node:child_process";
import { join } from "node:path";

import type { JsonRpcProvider } from "ethers";

import { INTERFACES } from "../../server/protocol/contracts.ts";
import type { Deployment } from "../../server/protocol/deployment.ts";

// The main job as people run it, in a process of its own.

/** How a run of the main job ended, and what it printed. */
export interface Outcome {
  code: number | null;
  signal: string | null;
  stdout: string;
  stderr: string;
}

/** Runs the main job. Once its output matches `until`, it gets the signal: SIGKILL by default. */
export function runJob(args: string[], until?: RegExp, signal: NodeJS.Signals = "SIGKILL"): Promise<Outcome> {
  const script = join(import.meta.dirname, "../../scripts/start.ts");
  const child = spawn(process.execPath, [script, ...args], { stdio: ["ignore", "pipe", "pipe"] });
  const outcome: Outcome = { code: null, signal: null, stdout: "", stderr: "" };
  child.stdout.on("data", (chunk: Buffer) => {
    const isOver = until?.test(outcome.stdout) ?? false;
    outcome.stdout += chunk.toString();
    if (!isOver && until?.test(outcome.stdout) === true) child.kill(signal);
  });
  child.stderr.on("data", (chunk: Buffer) => (outcome.stderr += chunk.toString()));
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code, by) => resolve({ ...outcome, code, signal: by }));
  });
}

/** The hours that are reported on-chain, in the order of their blocks. */
export async function reportedEpochs(provider: JsonRpcProvider, { addresses }: Deployment): Promise<number[]> {
  const { topicHash } = INTERFACES.telemetry.getEvent("Submitted");
  const logs = await provider.getLogs({ fromBlock: 0, address: addresses.telemetry, topics: [topicHash] });
  return logs.map((log) => Number(BigInt(log.topics[1] ?? "0x0")));
}

/** The hours from the first one of the main job on, so many. */
export function epochsFromStart(count: number): number[] {
  return Array.from({ length: count }, (_, index) => Date.UTC(2026, 0, 1) / 3_600_000 + index);
}
