import { readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { Failure } from "../base/failure.ts";
import { processMark } from "../base/lock.ts";
import { endOrphan, isRunning, pidOf } from "./orphans.ts";

// The file that names a running chain's processes, so that a later start can end an engine that outlived its program.

interface Run {
  readonly pid: number;
  readonly url: string;
  /** The marks of the engine and of its program. */
  readonly engine?: string | undefined;
  readonly owner?: string | undefined;
  /** It tells a folder from its copy. */
  readonly folder?: string;
}

const RUN_FILE = "chain.run.json";

/** Writes the file, and returns the function that removes it. */
export function noteRun(folder: string, pid: number, url: string): () => void {
  const run: Run = {
    pid,
    url,
    engine: processMark(pid),
    owner: processMark(process.pid),
    folder: realpathSync(folder),
  };
  writeFileSync(join(folder, RUN_FILE), JSON.stringify(run));
  return () => rmSync(join(folder, RUN_FILE), { force: true });
}

/** Ends the engine of a program that was killed. Throws if that program still runs the folder's chain. */
export async function endEarlierRun(folder: string): Promise<void> {
  const run = runIn(folder);
  if (run === undefined) return;
  const { engine, owner } = run;
  if (owner !== undefined && isRunning(owner)) {
    if (run.folder !== realpathSync(folder)) return;
    throw new Failure("Chain_InUse", `the chain in ${folder} is in use by process ${pidOf(owner)}; stop it first`);
  }
  if (engine !== undefined) await endOrphan(engine, /anvil|hardhat/);
}

function runIn(folder: string): Run | undefined {
  try {
    return JSON.parse(readFileSync(join(folder, RUN_FILE), "utf8")) as Run;
  } catch {
    return undefined; // there is none, or it was half written when its program was killed
  }
}
