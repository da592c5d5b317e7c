// `npm run e2e`: tests the stories of all roles and every page, in Debian's Chromium against the running system.
// Each file has its own process and system. A file that is named alone shows each of its tests.
// --data FOLDER starts from a folder that `npm start -- --once --months 1 --demo --data FOLDER` made, which saves some
// minutes; --screens keeps a screenshot of each page under .data/screens.
import { existsSync, globSync, mkdtempSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";

import { runTests, sumLine } from "./checks/runner.ts";
import { runAtOnce } from "./checks/schedule.ts";

const ROOT = join(import.meta.dirname, "..");
const LIMIT_MS = 60 * 60_000;
/** Each has a chain, a database and a browser of its own, which take about 2 GiB together. */
const MAX_PROCESS_COUNT = 4;
/** These start first, so that none is still running when the others have ended. */
const LONGEST_FILES = ["pages", "operatorLoan", "compute", "operator"].map((name) => `test/e2e/${name}.test.ts`);
const CHROMIUM = "/usr/bin/chromium";

const { values, positionals } = parseArgs({
  options: { data: { type: "string" }, screens: { type: "boolean", default: false } },
  allowPositionals: true,
});
const chromium = process.env["CHROMIUM"] ?? CHROMIUM;
if (!existsSync(chromium)) {
  console.error(`${chromium} was not found: run apt-get install chromium, or set CHROMIUM to the path of another one`);
  process.exit(2);
}
const all = new Set([...LONGEST_FILES, ...globSync("test/e2e/*.test.ts", { cwd: ROOT }).sort()]);
const files = positionals.length > 0 ? positionals : [...all];
const worlds = mkdtempSync(join(tmpdir(), "rackbond-tests-"));
process.once("exit", () => rmSync(worlds, { recursive: true, force: true }));
const env = {
  SUITE_BUILT: "true",
  SUITE_WORLDS: worlds,
  NODE_COMPILE_CACHE: join(ROOT, "cache/node"),
  CHROMIUM: chromium,
  ...(values.data === undefined ? {} : { E2E_DATA: resolve(values.data) }),
  ...(values.screens ? { E2E_SCREENS: join(ROOT, ".data/screens") } : {}),
};

const sum = { passed: 0, failed: 0, skipped: 0 };
await runAtOnce(Math.min(availableParallelism(), MAX_PROCESS_COUNT), files, async (file) => {
  const startedSec = process.uptime();
  const outcome = await runTests("mocha", [file], { env, isQuiet: files.length > 1, limitMs: LIMIT_MS });
  console.log(`${file}: ${sumLine(outcome)} in ${Math.round(process.uptime() - startedSec)} s`);
  for (const count of ["passed", "failed", "skipped"] as const) sum[count] += outcome[count];
});
console.log(sumLine(sum));
process.exit(sum.failed === 0 ? 0 : 1);
