import { existsSync, mkdirSync, readFileSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";

import { Wallet, hexlify, randomBytes } from "ethers";

import { replaceFileSync } from "../../server/base/disk.ts";
import { Failure } from "../../server/base/failure.ts";
import { freePort, isFree } from "../../server/base/freePort.ts";
import { shellWord } from "../../server/protocol/shellWord.ts";

// The folder of a trial network: its keys and ports, and where its files lie.

const ORACLE_COUNT = 4;
const PARTIES = ["deployer", "auditor", "operator", "investor", "keeper"] as const;

interface Kept {
  readonly format: 1;
  readonly keys: Readonly<Record<(typeof PARTIES)[number], string>>;
  /** By ascending address of the report key, which is how oracles are numbered. */
  readonly oracles: readonly { readonly reportKey: string; readonly gasKey: string; readonly port: number }[];
  readonly chainPort: number;
  readonly apiPort: number;
}

export interface Trial extends Kept {
  /** The path of a file in the folder. */
  at(...names: string[]): string;
}

const KEPT_FILE = "trial.json";
/** It is written last, so a folder that has it is prepared. */
export const SETTINGS_FILE = "settings.sh";

export const urlOf = (port: number) => `http://127.0.0.1:${port}`;
/** Where a user changes a port of a trial, for messages. */
export const portsPlace = (trial: Trial) => `in ${trial.at(KEPT_FILE)} and ${SETTINGS_FILE}`;
export const addressOf = (key: string) => new Wallet(key).address;

/** The trial in a folder. A new or empty folder gets new keys, and the usual ports where they are free. */
export async function openOrMakeTrial(folder: string): Promise<Trial> {
  if (!existsSync(join(folder, KEPT_FILE))) {
    mkdirSync(folder, { recursive: true });
    if (readdirSync(folder).some((name) => name !== `${KEPT_FILE}.new`))
      throw new Failure("Config_Invalid", `${folder} has other files and no trial; name a new or empty folder`);
    const newKey = () => hexlify(randomBytes(32));
    const reportKeys = Array.from({ length: ORACLE_COUNT }, newKey);
    reportKeys.sort((a, b) => (BigInt(addressOf(a)) < BigInt(addressOf(b)) ? -1 : 1));
    const kept: Kept = {
      format: 1,
      keys: Object.fromEntries(PARTIES.map((party) => [party, newKey()])) as Kept["keys"],
      oracles: await Promise.all(
        reportKeys.map(async (reportKey, n) => ({ reportKey, gasKey: newKey(), port: await portLike(3010 + n) })),
      ),
      chainPort: await portLike(8545),
      apiPort: await portLike(3000),
    };
    replaceFileSync(join(folder, KEPT_FILE), `${JSON.stringify(kept, null, 2)}\n`);
  }
  return trialIn(folder);
}

/** The trial in a folder that is prepared. */
export function openTrial(folder: string): Trial {
  if (!existsSync(join(folder, SETTINGS_FILE)))
    throw new Failure(
      "Config_Missing",
      `${folder} has no trial; make one with: rackbond trial prepare ${shellWord(folder)}`,
    );
  return trialIn(folder);
}

function trialIn(folder: string): Trial {
  const kept = JSON.parse(readFileSync(join(folder, KEPT_FILE), "utf8")) as Kept;
  return { ...kept, at: (...names) => resolve(folder, ...names) };
}

/** This port if it is free, or else another. */
async function portLike(port: number): Promise<number> {
  return (await isFree(port)) ? port : await freePort();
}
