// An agent in its own process, so that a test can kill it.
import { appendFileSync, statSync } from "node:fs";

import { runAgent } from "../../../server/agent/run.ts";
import { AT } from "./bench.ts";
import { agentSettings } from "./places.ts";

/** A clock for two processes, on which each turn of the agent takes a minute. The file has a byte for each minute. */
export function sharedClock(file: string) {
  const pass = (minuteCount: number) => appendFileSync(file, ".".repeat(minuteCount));
  return {
    pass,
    nowMs: () => (AT + 1 + 60 * statSync(file).size) * 1000,
    get tickMs() {
      pass(1);
      return 1;
    },
  };
}

/** Runs by the command line. */
async function main(): Promise<void> {
  const [folder, exporter, oracles, clockFile] = process.argv.slice(2) as [string, string, string, string];
  const clock = sharedClock(clockFile);
  const settings = agentSettings(folder);
  const running = await runAgent({ ...settings, exporters: [exporter], oracles: oracles.split(",") }, clock);
  process.stdout.write(`${running.metricsUrl}\n`);
  process.once("SIGTERM", () => {
    void running.stop().then(() => process.stdout.write("ended\n"));
  });
}

if (process.argv[1] === import.meta.filename) await main();
