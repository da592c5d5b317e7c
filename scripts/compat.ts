import { Command } from "commander";

import { openClosing, toldToEnd } from "../server/base/closing.ts";
import { messageOf } from "../server/base/failure.ts";
import { isSetting } from "../world/launch.ts";
import { whole } from "../world/options.ts";
import { TRIAL_SETTINGS } from "./compat/child.ts";
import { checkData } from "./compat/data.ts";
import { findUnexplainedBreaks } from "./compat/interface.ts";
import { LAST_RELEASE, RELEASES, buildOf } from "./compat/older.ts";

// `npm run compat`: checks the two promises to users. What the last release's docs show still works, or the changelog has
// the step. What any release stored opens whole.

const SHOWN_FAULTS = 40;

const command = new Command("npm run compat --")
  .description(`Compares the interface with that of ${LAST_RELEASE}, and opens the data of every release.`)
  .argument("[parts...]", '"interface", or the version or commit whose data is opened; by default all')
  .option("--hours <n>", "hours for which this version goes on with the data", whole(1, 2000), 48)
  .option("--demo", "take a demo's folder, add a waiting redemption and a liquidation, and run the next payment date")
  .showHelpAfterError()
  .parse();
const { hours: hourCount, demo: hasDemo = false } = command.opts<{ hours: number; demo?: true }>();
const parts = command.args.length > 0 ? command.args : ["interface", ...Object.keys(RELEASES).reverse()];

const counts = { passed: 0, failed: 0 };

function report(check: string, faults: readonly string[]): void {
  counts[faults.length === 0 ? "passed" : "failed"] += 1;
  console.log(`${faults.length === 0 ? "ok    " : "FAILED"} ${check}`);
  for (const fault of faults.slice(0, SHOWN_FAULTS)) console.log(`         ${fault}`);
  if (faults.length > SHOWN_FAULTS) console.log(`         and ${faults.length - SHOWN_FAULTS} more`);
}

async function checkInterface(): Promise<void> {
  const faults = await findUnexplainedBreaks(buildOf(LAST_RELEASE));
  report(`what the docs of ${LAST_RELEASE} show is still there, or the changelog has its step`, faults);
}

// The main job runs in this process, and reads its settings from the environment.
for (const name of Object.keys(process.env).filter(isSetting)) Reflect.deleteProperty(process.env, name);
Object.assign(process.env, TRIAL_SETTINGS);
const interrupted = toldToEnd().then(() => "interrupted" as const);
for (const part of parts) {
  console.log(part);
  const closing = openClosing();
  const checking =
    part === "interface" ? checkInterface() : checkData({ version: part, hourCount, hasDemo, closing, report });
  const fault = await Promise.race([checking.then(() => undefined, messageOf), interrupted]);
  if (fault !== undefined) report("the check runs to its end", [fault]);
  await closing.close();
  if (fault === "interrupted") break;
}
console.log(`${counts.passed} passed, ${counts.failed} failed`);
process.exit(counts.failed === 0 ? 0 : 1);
