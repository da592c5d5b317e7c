// `npm run check:release`: runs all that CI leaves out, or the named parts of it.
import { Argument, Command } from "commander";

import { releaseParts } from "./checks/releaseParts.ts";
import { openRun } from "./checks/run.ts";

const parts = releaseParts();
const command = new Command("npm run check:release --")
  .description("Runs the tests that CI leaves out, with their long repetitions and a new seed.")
  .addArgument(new Argument("[parts...]", "run only these parts").choices(Object.keys(parts)))
  .option("--list", "only print what each part runs")
  .parse();
const chosen = Object.entries(parts).filter(([name]) => command.args.length === 0 || command.args.includes(name));

if (command.opts<{ list?: true }>().list) {
  for (const [name, { files = [], scripts = [] }] of chosen)
    console.log([name, ...files.toSorted(), ...scripts.map((script) => `npm run ${script}`)].join("\n  "));
} else {
  const run = await openRun(true);
  const files = chosen.flatMap(([, part]) => part.files ?? []);
  if (files.length > 0) await run.tests(files);
  for (const script of chosen.flatMap(([, part]) => part.scripts ?? [])) await run.scripts([script]);
  run.end({ hasSlowest: true });
}
