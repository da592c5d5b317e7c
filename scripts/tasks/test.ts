import { join } from "node:path";

import type { TaskOverrideActionFunction } from "hardhat/types/tasks";

import { isWithin } from "../checks/schedule.ts";
import { setOf, testFiles } from "../checks/sets.ts";

const ROOT = join(import.meta.dirname, "../..");
const OTHER_TESTS = `Running the contracts' quick tests. The others:
  npx hardhat test solidity         invariants and fuzz tests in Solidity
  npm run check -- test/contracts   also the contracts' long tests
  npm test                          also the model, the protocol, the portal's code and the manual
`;

/**
 * `hardhat test` and `hardhat test mocha`. Without files, Hardhat would load all of test/ into one process, including
 * programs and the tests of services.
 */
const test: TaskOverrideActionFunction = async (options, _hre, runSuper) => {
  if ((options["testFiles"] as string[]).length > 0) return (await runSuper(options)) as unknown;
  console.log(OTHER_TESTS);
  const files = testFiles().filter((file) => isWithin(["test/contracts"], file) && setOf(file) === "short");
  return (await runSuper({ ...options, testFiles: files.sort().map((file) => join(ROOT, file)) })) as unknown;
};

export default test;
