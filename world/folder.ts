import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";

import { isAlive, isChain } from "./chain.ts";

/** The folder with a run's chain, database and spools. Only one run at a time can use it. */
export interface RunFolder {
  path: string;
  /** Gives the folder up. A temporary one is removed. */
  release(): void;
}

const PREFIX = "rackbond-run-";

/** Takes the given folder, which is kept between runs, or makes a temporary one, which is removed at the end. */
export function takeFolder(path: string | undefined): RunFolder {
  if (path === undefined) sweep();
  const folder = path === undefined ? mkdtempSync(join(tmpdir(), PREFIX)) : resolve(path);
  mkdirSync(folder, { recursive: true });
  const owner = ownerOf(folder);
  if (owner !== undefined && owner !== process.pid && isAlive(owner)) {
    throw new Error(`${folder} is in use by process ${owner}; stop it, or choose another folder with --data`);
  }
  writeFileSync(ownerFile(folder), String(process.pid));
  return {
    path: folder,
    release() {
      rmSync(path === undefined ? folder : ownerFile(folder), { recursive: true, force: true });
    },
  };
}

function ownerFile(folder: string): string {
  return join(folder, "owner.pid");
}

function ownerOf(folder: string): number | undefined {
  if (!existsSync(ownerFile(folder))) return undefined;
  const pid = Number(readFileSync(ownerFile(folder), "utf8"));
  return Number.isInteger(pid) && pid > 0 ? pid : undefined;
}

/** Cleans up after runs that were killed: ends their chains and removes their temporary folders. */
function sweep(): void {
  for (const name of readdirSync(tmpdir())) {
    const folder = join(tmpdir(), name);
    if (!name.startsWith(PREFIX) || !existsSync(ownerFile(folder))) continue;
    const owner = ownerOf(folder);
    if (owner === undefined || isAlive(owner)) continue;
    const runFile = join(folder, "chain.run.json");
    try {
      const { pid } = JSON.parse(readFileSync(runFile, "utf8")) as { pid: number };
      if (isChain(pid)) process.kill(pid);
    } catch {
      // There was no chain, or it has ended already.
    }
    rmSync(folder, { recursive: true, force: true });
  }
}
