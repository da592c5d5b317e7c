import { execFileSync, spawnSync } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import type { Closing } from "../../server/base/closing.ts";
import { ROOT } from "../packages/files.ts";
import { startChild } from "./child.ts";

// An older main, built from its own lock file. It is kept in cache/compat with the data that it made.

/** The commit of each released version, the oldest first. */
export const RELEASES: Readonly<Record<string, string>> = {
  "0.1.0": "e68f365",
  "0.2.0": "e6c15ad3",
  "0.3.0": "4c1225a6",
  "0.4.0": "feee699a",
  "0.5.0": "2ea083db",
  "0.6.0": "e8374db0",
  "0.7.0": "00c3d268",
  "0.8.0": "f08242be",
  "0.9.0": "2dbc33a7",
  "0.10.0": "4f41de71d",
};
export const LAST_RELEASE = Object.keys(RELEASES).at(-1)!;

/** The commit of a version number. Any other name is left for git to resolve. */
export function commitOf(version: string): string {
  if (!/^\d+\.\d+\.\d+$/.test(version)) return version;
  const commit = RELEASES[version];
  if (commit !== undefined) return commit;
  throw new Error(
    `there is no commit for version ${version}; name one of ${Object.keys(RELEASES).join(", ")}, or a commit`,
  );
}

/** The folder with the build of a version or a commit. */
export function buildOf(version: string): string {
  const commit = commitOf(version);
  const revision = ["rev-parse", "--verify", "--quiet", "--end-of-options", `${commit}^{commit}`];
  const { status, stdout } = spawnSync("git", revision, { cwd: ROOT, encoding: "utf8" });
  if (status !== 0) throw new Error(`git finds no commit ${JSON.stringify(commit)} here; fetch it, or name another`);
  const hash = stdout.trim();
  const build = join(ROOT, "cache", "compat", hash);
  if (!existsSync(build)) {
    const input = execFileSync("git", ["archive", hash], { cwd: ROOT, maxBuffer: Infinity });
    makeWhole(build, (fresh) => execFileSync("tar", ["-xf", "-", "-C", fresh], { input }));
  }
  // Under Hardhat's test runner, these variables name this checkout's configuration, which the other Hardhat refuses.
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("HARDHAT_")));
  execFileSync(process.execPath, ["scripts/setup.mjs"], { cwd: build, env, stdio: ["ignore", "ignore", "inherit"] });
  return build;
}

/** A new temporary folder. Under root, PostgreSQL runs as another user, who must be able to pass through it. */
export function dataFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "rackbond-compat-"));
  chmodSync(folder, 0o711);
  return folder;
}

/** Fills the folder `data` with what a build's main job leaves after its first payment date. */
export async function fillWithMonth(build: string, data: string, closing: Closing, hasDemo: boolean): Promise<void> {
  const kept = join(build, ".data", hasDemo ? "demo" : "month");
  if (existsSync(kept)) {
    copy(kept, data);
    return;
  }
  // A job that is told to stop also ends with 0.
  const printed = await runMonth(build, ["--data", data, ...(hasDemo ? ["--demo"] : [])], closing);
  if (!printed.includes('{"months":1,')) throw new Error("the older main job did not finish its month");
  rmSync(join(data, "chain.cache"), { recursive: true, force: true }); // large, and every start removes it
  makeWhole(kept, (fresh) => copy(data, fresh));
}

/** On a very busy machine the job may give up on an hour. Started again, it goes on from there. */
async function runMonth(build: string, given: readonly string[], closing: Closing, attemptCount = 3): Promise<string> {
  const options = ["--once", "--months", "1", "--port", "0", "--rpc-port", "0", ...given];
  const job = startChild(build, [process.execPath, "scripts/start.ts", ...options]);
  closing.add(() => job.stop());
  try {
    return await job.output();
  } catch (error) {
    if (attemptCount === 1 || !String(error).includes("Epoch_NotReported")) throw error;
    return await runMonth(build, given, closing, attemptCount - 1);
  }
}

/** Unlike Node's own copy, this keeps the owner of the database. */
function copy(from: string, to: string): void {
  execFileSync("cp", ["-a", `${from}/.`, to]);
}

/** Makes a folder that appears only when it is complete. */
function makeWhole(folder: string, fill: (fresh: string) => unknown): void {
  const fresh = `${folder}.new`;
  rmSync(fresh, { recursive: true, force: true });
  mkdirSync(fresh, { recursive: true });
  fill(fresh);
  renameSync(fresh, folder);
}
