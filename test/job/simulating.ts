import { spawn } from "node:child_process";
import { join } from "node:path";

export interface Outcome {
  code: number | null;
  stdout: string;
  stderr: string;
}

/** Runs `npm run simulate` in a process of its own. */
export function run(args: string[]): Promise<Outcome> {
  const script = join(import.meta.dirname, "../../scripts/simulate.ts");
  const child = spawn(process.execPath, [script, ...args], { stdio: ["ignore", "pipe", "pipe"] });
  const outcome: Outcome = { code: null, stdout: "", stderr: "" };
  child.stdout.on("data", (chunk: Buffer) => (outcome.stdout += chunk.toString()));
  child.stderr.on("data", (chunk: Buffer) => (outcome.stderr += chunk.toString()));
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code) => resolve({ ...outcome, code }));
  });
}
