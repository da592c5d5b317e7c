// Plays random histories on the contracts and on the model of a deal (server/model), which must agree on every balance:
// npm run differential -- --histories N --seed S. The tests play a few dozen chosen ones.
import { Command } from "commander";
import { historySeed, whole } from "../world/options.ts";
import { runTests } from "./checks/runner.ts";

const LIMIT_MS = 24 * 3_600_000;

const { histories, seed } = new Command("npm run differential --")
  .description("Runs random histories on the contracts and on the model of a deal, and compares the results.")
  .option("--histories <n>", "number of histories of facilities, and again of leases", whole(1, 1e6), 200)
  .addOption(historySeed())
  .showHelpAfterError()
  .parse()
  .opts<{ histories: number; seed: number }>();

const files = ["test/differential/facility.test.ts", "test/differential/leases.test.ts"];
const settings = { DIFFERENTIAL_HISTORIES: String(histories), DIFFERENTIAL_SEED: String(seed) };
const { failed } = await runTests("mocha", files, { env: settings, limitMs: LIMIT_MS });
process.exit(failed === 0 ? 0 : 1);
