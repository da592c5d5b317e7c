import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { codeOf } from "../../server/base/failure.ts";
import { takeLock } from "../../server/base/lock.ts";

// What takes long to build is built once in a run, by the first process that needs it.

/** The processes of a run share this folder. It ends with the run, so nothing in it is older than the code. */
let runFolder = process.env["SUITE_WORLDS"];

/** The folder of this name, which `build` fills at the first call of a run. Tests only read it. */
export async function builtOnce(name: string, build: (folder: string) => Promise<void>): Promise<string> {
  const folder = join((runFolder ??= folderOfProcess()), name);
  const doneFile = `${folder}.done`;
  while (!existsSync(doneFile)) {
    const release = tryLock(`${folder}.lock`);
    if (release === undefined) {
      await sleep(100);
      continue;
    }
    try {
      if (existsSync(doneFile)) break;
      rmSync(folder, { recursive: true, force: true }); // what a failed build left
      mkdirSync(folder);
      await build(folder);
      writeFileSync(doneFile, "");
    } finally {
      release();
    }
  }
  return folder;
}

function tryLock(file: string): (() => void) | undefined {
  try {
    return takeLock(file, { code: "Building", what: file, remedy: "wait" });
  } catch (error) {
    if (codeOf(error) === "Building") return undefined;
    throw error;
  }
}

function folderOfProcess(): string {
  const folder = mkdtempSync(join(tmpdir(), "rackbond-worlds-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}
