import type { HardhatRuntimeEnvironment } from "hardhat/types/hre";

import { runSimulation } from "../../simulate/program.ts";
import { SCENARIO_NAMES } from "../../simulate/scenario.ts";
import { argumentsOf, type TaskOptions } from "./options.ts";

const EXAMPLE_DEAL = "equipment-abs";

/** `hardhat simulate`: `npm run simulate`, with an example if a deal is needed and none is named. */
export async function simulate(options: TaskOptions, { globalOptions }: HardhatRuntimeEnvironment): Promise<void> {
  const { deal, scenario = "base" } = options;
  if (globalOptions.network)
    process.stderr.write(`A simulation runs on a chain of its own, so nothing is sent to ${globalOptions.network}.\n`);
  const isExample = deal === undefined && SCENARIO_NAMES.some((name) => name === scenario);
  if (isExample)
    process.stderr.write(
      `Simulating ${EXAMPLE_DEAL} as an example. For another deal: npx hardhat simulate --deal NAME\n`,
    );
  await runSimulation(argumentsOf(isExample ? { ...options, deal: EXAMPLE_DEAL } : options), "npx hardhat simulate");
}
