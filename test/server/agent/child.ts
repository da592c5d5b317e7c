// An agent in its own process, so that a test can kill it. The test sets its clock's start and rate, so that hours pass
// quickly.
import { runAgent } from "../../../server/agent/run.ts";
import { agentSettings } from "./places.ts";

/** Runs by the command line. */
async function main(): Promise<void> {
  const [folder, exporter, oracles, startMs, originMs, rate] = process.argv.slice(2) as [
    string,
    string,
    string,
    ...string[],
  ];
  const clock = {
    nowMs: () => Math.floor(Number(originMs) + (Date.now() - Number(startMs)) * Number(rate)),
    tickMs: 2,
  };
  const settings = agentSettings(folder);
  // A start takes seconds on a busy machine, which are hours by this clock. They must not count as unseen.
  const node = { ...settings.node, maxGapSec: 60 * Number(rate) };
  const running = await runAgent({ ...settings, node, exporters: [exporter], oracles: oracles.split(",") }, clock);
  process.stdout.write(`${running.metricsUrl}\n`);
  process.once("SIGTERM", () => {
    void running.stop().then(() => process.stdout.write("ended\n"));
  });
}

if (process.argv[1] === import.meta.filename) await main();
