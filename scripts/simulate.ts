import { runSimulation } from "../simulate/program.ts";
import { calledAs } from "../world/calledAs.ts";

await runSimulation(...calledAs("simulate", "npm run simulate --"));
