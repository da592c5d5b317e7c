// Runs one of Hardhat's test runners in this process: node scripts/suite.ts mocha|solidity [files]. If SUITE_BUILT is
// set, the contracts are not compiled before; the Solidity tests always are. It exits when the runner is done, even if
// a test left something open.
import hre from "hardhat";

// A busy machine is no reason for a server in a test to refuse requests.
process.env["RACKBOND_MAX_DELAY_MS"] ??= "60000";

const [runner = "mocha", ...testFiles] = process.argv.slice(2);
const noCompile = process.env["SUITE_BUILT"] === "true";
const result: unknown = await hre.tasks.getTask(["test", runner]).run({ testFiles, noCompile });
const success = typeof result === "object" && result !== null && "success" in result && result.success === true;
process.exit(success ? 0 : 1);
