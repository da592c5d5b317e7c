import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";

import { messageOf } from "../../server/base/failure.ts";
import { launch } from "../../world/launch.ts";

const VERSION = "v1.17.10";
const CACHE = join(import.meta.dirname, "../../cache");

/** The path of the pinned go-ethereum. The first call builds it with Go, which takes some minutes. */
export async function gethProgram(): Promise<string> {
  const program = join(CACHE, `geth-${VERSION}`);
  if (existsSync(program)) return program;
  if (spawnSync("go", ["version"]).status !== 0)
    throw new Error(`Geth ${VERSION} cannot be installed without Go; install Go 1.25 or later, and put it on the PATH`);
  mkdirSync(CACHE, { recursive: true });
  // Two processes may install at once, and neither may start a half-written program.
  const folder = mkdtempSync(join(CACHE, "geth-"));
  try {
    const command = ["go", "install", `github.com/ethereum/go-ethereum/cmd/geth@${VERSION}`];
    await launch(command, { folder, variables: { GOBIN: folder, CGO_ENABLED: "0" } }).output();
    renameSync(join(folder, "geth"), program);
    return program;
  } catch (cause) {
    throw new Error(`Geth ${VERSION} cannot be installed: ${messageOf(cause)}`, { cause });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
