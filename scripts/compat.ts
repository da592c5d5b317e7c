import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";

import { Command } from "commander";

import { openClosing, toldToEnd } from "../server/base/closing.ts";
import { messageOf } from "../server/base/failure.ts";
import { isSetting } from "../world/launch.ts";
import { TRIAL_SETTINGS, startChild } from "./compat/child.ts";
import { commandsOf, contractsOf } from "./compat/offered.ts";
import { buildOf, dataFolder, fillWithMonth } from "./compat/older.ts";
import { compareStoredCode, isStoredVersion } from "./compat/storedCode.ts";
import { breaks } from "./compat/surface.ts";
import { compareAtRest, goOn } from "./compat/upgrade.ts";
import { ROOT } from "./packages/files.ts";
import { whole } from "../world/options.ts";

// `npm run compat -- VERSION`: checks that this version still serves the users and the data of an earlier one.

const SHOWN_FAULTS = 40;

const command = new Command("npm run compat --")
  .description("Starts the data of an earlier version with this version, and runs the older clients against it.")
  .argument("<version>", "a version number such as 0.3.0, or a commit")
  .option("--hours <n>", "hours for which this version goes on; 700 reach the next payment date", whole(1, 2000), 48)
  .showHelpAfterError()
  .parse();

const closing = openClosing();
const counts = { passed: 0, failed: 0 };

function report(check: string, faults: readonly string[]): void {
  counts[faults.length === 0 ? "passed" : "failed"] += 1;
  console.log(`${faults.length === 0 ? "ok    " : "FAILED"} ${check}`);
  for (const fault of faults.slice(0, SHOWN_FAULTS)) console.log(`         ${fault}`);
  if (faults.length > SHOWN_FAULTS) console.log(`         and ${faults.length - SHOWN_FAULTS} more`);
}

async function check(version: string, hourCount: number): Promise<void> {
  const older = buildOf(version);
  report("commands, flags and settings are still there", breaks(await commandsOf(older), await commandsOf(ROOT)));
  report("functions and events are still there", breaks(contractsOf(older), contractsOf(ROOT)));
  const runTrial = async (file: string) => {
    const trial = startChild(ROOT, [process.execPath, file, older]);
    closing.add(() => trial.stop());
    const { code, said } = await trial.ended;
    return code === 0 ? [] : said.split("\n");
  };
  if (isStoredVersion(older)) {
    report("the stored code of this version is its build's", compareStoredCode(older));
    const faults = await runTrial("test/job/olderClients.ts");
    report("its agent and its client work with a new deployment, and its commands refuse one", faults);
  }
  if (existsSync(join(older, "server/monitor")))
    report("a monitor's folder goes on, and its hashes stay valid", await runTrial("test/job/monitor/upgrade.ts"));
  const data = dataFolder();
  closing.add(() => rmSync(data, { recursive: true, force: true }));
  console.error("compat: a month of the older main job; the first time this takes minutes");
  await fillWithMonth(older, data, closing);
  const upgrade = { older, data, closing, report };
  await goOn(upgrade, await compareAtRest(upgrade), hourCount);
}

// The main job runs in this process, and reads its settings from the environment.
for (const name of Object.keys(process.env).filter(isSetting)) Reflect.deleteProperty(process.env, name);
Object.assign(process.env, TRIAL_SETTINGS);
try {
  const interrupted = toldToEnd().then(() => Promise.reject(new Error("interrupted")));
  await Promise.race([check(command.args[0]!, command.opts<{ hours: number }>().hours), interrupted]);
} catch (error) {
  report("the check runs to its end", [messageOf(error)]);
}
await closing.close();
console.log(`${counts.passed} passed, ${counts.failed} failed`);
process.exit(counts.failed === 0 ? 0 : 1);
