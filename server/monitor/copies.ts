import { createHash, hash } from "node:crypto";
import { existsSync, statSync } from "node:fs";
import { mkdir, mkdtemp, open, readFile, readdir, rename, rm, writeFile } from "node:fs/promises";
import { dirname, join, resolve, sep } from "node:path";

import { replaceFile, syncFolder } from "../base/disk.ts";
import { Failure, codeOf } from "../base/failure.ts";
import { openFiles } from "../store/files.ts";
import { declarationsFor, declarationsOf, loansAt, saveDeclarations } from "./declarations.ts";
import { FILES, deploymentOf, exclusively, pathIn, settingsOf, type Say } from "./folder.ts";
import { loanNamed, loanText } from "./loans.ts";
import { savedMonths } from "./months.ts";
import { writeUnit } from "./unit.ts";

// Copies of a monitor's folder: the auditor's, which has no secret, and the backup. Each appears whole or not at all.

/** In the format of `sha256sum`. */
const SUMS = "SHA256SUMS";
/** Files that belong to a running process, or are still being written. */
const PASSING =
  /(?:^|\/)(?:unfinished\/|\.[\da-f-]{36}$|(?:chain\.)?run\.json$)|\.(?:lock(?:\.\d+)?|new|fresh)(?:\/|$)/;

/** What the hours' hashes and the chain cover of all loans, so that no copy that passes an audit can leave it out. */
const SHARED =
  "Every copy must have the whole chain and all signed readings. From them, its reader learns this of the other lenders' GPUs: their number, models, countries and UUIDs; the total cost and the first day of service with which each lot was registered; when they were pledged, replaced and released; and each GPU's hourly availability, faults, use and energy. To keep that from a lender, run one monitor's folder for each lender.";

export interface ExportFlags {
  readonly loan?: string;
  readonly allLoans?: true;
}

/** Saves the record and the reports, of one loan or of all. */
export async function exportRecord(folder: string, to: string, flags: ExportFlags, say: Say): Promise<void> {
  deploymentOf(folder);
  const loans = loansAt(declarationsOf(folder));
  const loan = flags.allLoans ? undefined : loanNamed(loans, flags.loan);
  if (loan === undefined || loans.length === 1) {
    await saveCopy(folder, to, say, (fresh) => copyTree(folder, fresh, [FILES.record, FILES.reports]));
  } else {
    await saveCopy(folder, to, say, async (fresh) => {
      const months = savedMonths(folder, loan.loanId).map(({ name }) => `${FILES.reports}/${name}`);
      const sums = await copyTree(folder, fresh, [FILES.record, ...months]);
      saveDeclarations(fresh, declarationsFor(declarationsOf(folder), loan.loanId));
      for (const path of [FILES.declarations, FILES.terms])
        sums.set(path, hash("sha256", await readFile(join(fresh, path))));
      return sums;
    });
    say(`The copy has the terms, debt, hosts and reports of ${loanText(loan)} only.`);
    say(SHARED);
  }
}

/** Saves everything that a start cannot make again. */
export function backUp(folder: string, to: string, say: Say): Promise<void> {
  settingsOf(folder);
  return saveCopy(folder, to, say, async (fresh) =>
    copyTree(folder, fresh, await namesBut(folder, FILES.data, SUMS, "lost+found")),
  );
}

export async function restore(backup: string, folder: string): Promise<void> {
  const damaged = (why: string) => new Failure("Backup_Damaged", `${backup} ${why}; use another backup`);
  const sums = await readFile(join(backup, SUMS), "utf8").catch(() => "");
  const listed = new Map([...sums.matchAll(/^(\w{64}) {2}(.+)$/gm)].map(([, sum, path]) => [path!, sum!]));
  if (!listed.has(FILES.secret)) throw damaged("was not made by rackbond monitor backup");
  await intoNewFolder(backup, folder, async (fresh) => {
    const copied = await copyTree(backup, fresh, await namesBut(backup, SUMS));
    for (const [path, sum] of listed) if (copied.get(path) !== sum) throw damaged(`has lost or changed ${path}`);
  });
  writeUnit(folder);
}

const namesBut = async (folder: string, ...left: string[]) =>
  (await readdir(folder)).filter((name) => !left.includes(name));

/** `copy` fills the new folder, and returns each file's SHA-256. */
async function saveCopy(folder: string, to: string, say: Say, copy: (fresh: string) => Promise<Map<string, string>>) {
  deploymentOf(folder);
  await intoNewFolder(folder, to, async (fresh) => {
    const sums = await exclusively(folder, say, () => copy(fresh));
    await openFiles(pathIn(fresh, "published")); // a reader expects the empty folders too
    await replaceFile(join(fresh, SUMS), [...sums].map(([path, sum]) => `${sum}  ${path}\n`).join(""));
  });
}

async function intoNewFolder(from: string, to: string, fill: (fresh: string) => Promise<void>): Promise<void> {
  const target = resolve(to);
  if (existsSync(target) || target.startsWith(resolve(from) + sep))
    throw new Failure("Config_Invalid", `${to} must be a new folder outside ${from}`);
  await mkdir(dirname(target), { recursive: true });
  const fresh = await mkdtemp(`${target}.unfinished-`);
  try {
    await fill(fresh);
    await rename(fresh, target);
    await syncFolder(dirname(target));
  } finally {
    await rm(fresh, { recursive: true, force: true });
  }
}

/** The files at a path below a folder, in the order of their names. */
async function* filesAt(folder: string, path: string): AsyncGenerator<string> {
  if (PASSING.test(path)) return;
  const found = statSync(join(folder, path), { throwIfNoEntry: false });
  if (found?.isFile() === true) yield path;
  if (found?.isDirectory() !== true) return;
  for (const name of (await readdir(join(folder, path))).sort()) yield* filesAt(folder, `${path}/${name}`);
}

/**
 * Copies some entries of a folder, and returns each file's SHA-256. The chain's journal comes before its state, so
 * a save between the two only makes the journal redundant.
 */
async function copyTree(from: string, to: string, names: readonly string[]): Promise<Map<string, string>> {
  const sums = new Map<string, string>();
  for (const name of names) {
    for await (const path of filesAt(from, name)) {
      const source = await open(join(from, path)).catch((error: unknown) => {
        if (codeOf(error) !== "ENOENT") throw error; // an old hour was pruned, and is in the archive
      });
      if (source === undefined) continue;
      await mkdir(dirname(join(to, path)), { recursive: true });
      const sum = createHash("sha256");
      const chunks = source.createReadStream().map((chunk: Buffer) => {
        sum.update(chunk);
        return chunk;
      });
      await writeFile(join(to, path), chunks, { mode: 0o600, flush: true });
      sums.set(path, sum.digest("hex"));
    }
  }
  return sums;
}
