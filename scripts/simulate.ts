import { runSimulation } from "../simulate/program.ts";
import { calledAs } from "../world/calledAs.ts";

// The script of `npm run simulate` and `rackbond simulate`. `hardhat run` passes no options to a script, so there it
// simulates an example.

if (import.meta.main || process.argv[2] === "simulate")
  await runSimulation(...calledAs("simulate", "npm run simulate --"));
else {
  const { tasks } = await import("hardhat");
  await tasks.getTask("simulate").run({ noCompile: true });
}
