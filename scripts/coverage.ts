// Runs the TypeScript tests of the contracts with instrumented bytecode; prints the summary and writes the report to
// coverage/. Each folder gets a process, because tests keep their chains in memory.
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { dirname } from "node:path";
import { testFiles } from "./checks/sets.ts";

/** A chain in another process counts nothing, and refuses the larger code. */
const OTHER_CHAIN = /\/worlds\/(?!older\.ts)|\/governance-world\.ts/;

const environment = { ...process.env };
process.env["HARDHAT_COVERAGE"] = "true"; // read when Hardhat is imported
const { default: hre } = await import("hardhat");
const tell = (hook: "onTestRunStart" | "onTestRunDone") =>
  hre.hooks.runHandlerChain("test", hook, ["mocha"], () => Promise.resolve());

const files = testFiles()
  .filter((file) => /^test\/(contracts|findings)\/(?!server\/)/.test(file))
  .filter((file) => !OTHER_CHAIN.test(readFileSync(file, "utf8")));
await hre.tasks.getTask("build").run({ noTests: true });
await tell("onTestRunStart");
const env = { ...process.env, SUITE_BUILT: "true", SUITE_COVERAGE_PART: "true" };
const failed = [...Map.groupBy(files.sort(), (file) => dirname(file))].filter(
  ([, group]) =>
    spawnSync(process.execPath, ["scripts/suite.ts", "mocha", ...group], { stdio: "inherit", env }).status !== 0,
);
await tell("onTestRunDone");
for (const [folder] of failed) console.error(`Tests failed in ${folder}, so the figures may be too low.`);

// The generated types contain bytecode that is deployed: build them again without the instrumentation.
const rebuilt = spawnSync("npm", ["run", "build", "--", "--no-tests"], { stdio: "inherit", env: environment });
process.exit(failed.length === 0 && rebuilt.status === 0 ? 0 : 1);
