// Compares the committed snapshots (ABI, storage layout, gas, OpenAPI) with the code; --update replaces them. The
// hashes of the frozen bytecode are replaced only with --frozen.
import { globSync } from "node:fs";
import { join } from "node:path";
import { runTests } from "./checks/runner.ts";

const files = globSync("test/snapshots/*.test.ts", { cwd: join(import.meta.dirname, "..") }).sort();
const flagOf = (name: string) => (process.argv.includes(name) ? "1" : "0");
const env = { UPDATE_SNAPSHOTS: flagOf("--update"), UPDATE_FROZEN: flagOf("--frozen") };
const { failed } = await runTests("mocha", files, { env });
process.exit(failed === 0 ? 0 : 1);
