import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";

import { exists, takeLock } from "../server/base/lock.ts";
import { endEarlierRun } from "../server/localChain/runFile.ts";

/** The folder with a run's chain, database and spools. Only one run at a time can use it. */
export interface RunFolder {
  path: string;
  /** Gives the folder up. A temporary one is removed. */
  release(): void;
}

const PREFIX = "rackbond-run-";
const LOCK_FILE = "owner.lock";

/** Takes the given folder, which is kept between runs, or makes a temporary one, which is removed at the end. */
export function takeFolder(path: string | undefined): RunFolder {
  if (path === undefined) sweep();
  const folder = path === undefined ? mkdtempSync(join(tmpdir(), PREFIX)) : resolve(path);
  mkdirSync(folder, { recursive: true });
  const unlock = takeLock(join(folder, LOCK_FILE), {
    code: "Store_InUse",
    what: `the data folder ${folder}`,
    remedy: "stop it, or choose another folder with --data",
  });
  return {
    path: folder,
    release() {
      if (path === undefined) rmSync(folder, { recursive: true, force: true });
      unlock();
    },
  };
}

/** The id of the process that has taken a folder. A lock's text begins with it. */
function ownerOf(folder: string): number | undefined {
  const file = join(folder, LOCK_FILE);
  if (!existsSync(file)) return undefined;
  const pid = parseInt(readFileSync(file, "utf8"), 10);
  return Number.isInteger(pid) && pid > 0 ? pid : undefined;
}

/** Cleans up after runs that were killed: ends their chains and removes their temporary folders. */
function sweep(): void {
  for (const name of readdirSync(tmpdir())) {
    const folder = join(tmpdir(), name);
    if (!name.startsWith(PREFIX)) continue;
    const owner = ownerOf(folder);
    if (owner === undefined || exists(owner)) continue;
    endEarlierRun(folder).catch(() => undefined); // it reads its file at once, and nothing needs to wait for the end
    rmSync(folder, { recursive: true, force: true });
  }
}
