import { overrideTask, task } from "hardhat/config";
import { ArgumentType } from "hardhat/types/arguments";
import type { HardhatRuntimeEnvironment } from "hardhat/types/hre";
import type { TaskArguments } from "hardhat/types/tasks";

import type { TaskOptions } from "./options.ts";

// Hardhat's tasks `deploy` and `simulate`, whose options go to the commands of the same names, which check them; and the
// files that `test` runs if none is named.

const text = (name: string, description: string) =>
  ({ name, description, type: ArgumentType.STRING_WITHOUT_DEFAULT, defaultValue: undefined }) as const;

const JSON_FLAG = { name: "json", description: "Print the result as JSON" };
const NO_COMPILE = { name: "noCompile", description: "Do not compile the contracts first" };

export const TASKS = [
  task("deploy", "Deploy all contracts to the network, and write the deployment file")
    .addOption(text("asset", "The dollar stablecoin's address, or test; required on a public chain"))
    .addOption(text("oracles", "The oracles' addresses, comma-separated; required on a public chain"))
    .addOption(text("auditor", "The account that attests lots; required on a public chain"))
    .addOption(
      text(
        "minCategory",
        "The lowest category of investor: Retail, Professional or Institutional; required on a public chain",
      ),
    )
    .addOption(text("treasury", "The account that gets fees and slashed bonds; required with real money"))
    .addOption(text("arbiter", "The account that rules on disputes"))
    .addOption(text("startEpoch", "The first hour that is reported, in hours since 1970"))
    .addOption(text("deployment", "The file to write (default: RACKBOND_DEPLOYMENT, or in deployments/NETWORK)"))
    .addOption(text("state", "The file from which an interrupted run goes on (default: beside the deployment file)"))
    .addOption(text("gasKey", "The URI of the deployer's key (default: RACKBOND_GAS_KEY, or the network's account)"))
    .addOption(text("confirmations", "The blocks until a transaction counts as final"))
    .addFlag({
      name: "guarded",
      description: "On a local chain, start as every public one does: without unsafe facilities, GPU-hours and power",
    })
    .addFlag({
      name: "acceptUnusedAddress",
      description: "Go on although the treasury has never been used on this chain",
    })
    .addFlag({ name: "dryRun", description: "Show the cost, but send nothing" })
    .addFlag(JSON_FLAG)
    .addFlag(NO_COMPILE)
    .setInlineAction(afterBuild(async () => (await import("./deploy.ts")).deploy))
    .build(),
  task("simulate", "Simulate a deal's life, or the compute market, on a chain in this process")
    .addOption(text("deal", "The name of a shipped deal, or a JSON file (default: an example)"))
    .addOption(text("scenario", "The name of a scenario, or a JSON file"))
    .addOption(text("paths", "The number of random paths to simulate with the model"))
    .addOption(text("seed", "The text from which the random paths are derived"))
    .addOption(text("csv", "A file for the table of results"))
    .addOption(text("html", "A file for a report with charts"))
    .addOption(text("demand", "For the market: a trace of inference requests, or a folder of them"))
    .addOption(text("rents", "For the market: a file of daily rents, or their folder"))
    .addOption(text("svg", "For the market: a file for a picture of price and utilization"))
    .addFlag(JSON_FLAG)
    .addFlag(NO_COMPILE)
    .setInlineAction(afterBuild(async () => (await import("./simulate.ts")).simulate))
    .build(),
  ...[["test"], ["test", "mocha"]].map((id) =>
    overrideTask(id)
      .setAction(() => import("./test.ts"))
      .build(),
  ),
];

/** A task's code imports what the build generates, so it is loaded only after the build. */
function afterBuild(load: () => Promise<(options: TaskOptions, hre: HardhatRuntimeEnvironment) => Promise<void>>) {
  return async ({ noCompile, ...options }: TaskArguments, hre: HardhatRuntimeEnvironment): Promise<void> => {
    if (noCompile !== true) await hre.tasks.getTask("build").run({ quiet: true, noTests: true });
    const given = Object.entries(options).filter(([, value]) => value !== undefined && value !== false);
    const run = await load();
    await run(Object.fromEntries(given), hre);
  };
}
