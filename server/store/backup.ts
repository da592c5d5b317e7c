import { randomUUID } from "node:crypto";
import { createReadStream, existsSync, globSync, readFileSync } from "node:fs";
import { mkdir, readdir, rename, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";

import { replaceFileSync, syncFolder } from "../base/disk.ts";
import { Failure, messageOf } from "../base/failure.ts";
import type { Hex } from "../protocol/bytes.ts";
import { FILE_KINDS } from "../protocol/telemetry/publication.ts";
import type { Db } from "./db.ts";
import { filesIn, openFiles } from "./files.ts";
import { markOf, setMark } from "./queries.ts";
import type { Store } from "./store.ts";

// Copies the data that neither the chain nor a peer can restore. The file of rows has a title, a line "TABLE JSON" for
// each row, and a last line with their number.

/** The tables of a backup, each with the order of its rows. */
const TABLES: Readonly<Record<string, string>> = {
  orders: "place",
  lease_drafts: "place",
  findings: "findings_hash",
  credential_requests: "place",
  prospectuses: "facility, version",
  applications: "application_id",
  hosts: "operator, node_id",
  ended_sessions: "session_id",
  past_prices: "block_hash",
  // Only an older deployment has these rows, and nothing can restore them.
  vault_prices: "day_index",
  equivocations: "epoch",
};
const ROWS_FILE = "rows.txt";
/** The id of the database that a backup is of: in this file of the backup, and under this name in the database. */
const [ORIGIN_FILE, ORIGIN_MARK] = ["origin.txt", "backupOrigin"];
/** When the rows were saved. A file's own date does not survive every copy. */
const SAVED_FILE = "saved.txt";
const FETCH_COUNT = 1_000;

const titleOf = (deploymentId: string) => `rackbond backup 1 of deployment ${deploymentId}`;
const endOf = (rowCount: number) => `end ${rowCount}`;
const linesIn = (folder: string) => createInterface(createReadStream(join(folder, ROWS_FILE)));

/** Whether a folder holds a backup. Throws if it is that of another deployment. */
export async function hasBackup(folder: string, deploymentId: string): Promise<boolean> {
  if (!existsSync(join(folder, ROWS_FILE))) return false;
  for await (const line of linesIn(folder)) {
    if (line === titleOf(deploymentId)) return true;
    break;
  }
  throw new Failure(
    "Backup_OtherDeployment",
    `${folder} holds no backup of deployment ${deploymentId}; name another folder`,
  );
}

export function writeSavedTime(folder: string): void {
  replaceFileSync(join(folder, SAVED_FILE), `${new Date(Date.now()).toISOString()}\n`);
}

/** In Unix seconds; undefined for a backup that 0.9.0 or an earlier version saved. */
export function readSavedAt(folder: string): number | undefined {
  const file = join(folder, SAVED_FILE);
  const savedMs = existsSync(file) ? Date.parse(readFileSync(file, "utf8").trim()) : NaN;
  return Number.isNaN(savedMs) ? undefined : Math.floor(savedMs / 1000);
}

/** The backups in a folder's own folders, where a schedule keeps one for each service. */
export function findInnerBackups(folder: string): string[] {
  return globSync(join("*", ROWS_FILE), { cwd: folder })
    .map((file) => join(folder, dirname(file)))
    .sort();
}

/**
 * Writes a consistent snapshot of the rows, and returns their number. The earlier file is replaced only by a complete
 * one.
 */
export async function saveRows(store: Store, folder: string, deploymentId: string): Promise<number> {
  let rowCount = 0;
  async function* lines(tx: Db) {
    await tx.query("set transaction isolation level repeatable read, read only");
    yield `${titleOf(deploymentId)}\n`;
    for (const [table, order] of Object.entries(TABLES)) {
      await tx.query(
        `declare of_${table} cursor for select to_jsonb(t)::text as json from ${table} t order by ${order}`,
      );
      for (;;) {
        const { rows } = await tx.query<{ json: string }>(`fetch ${FETCH_COUNT} from of_${table}`);
        if (rows.length === 0) break;
        rowCount += rows.length;
        yield rows.map(({ json }) => `${table} ${json.replace(/[\u2028\u2029]/g, escaped)}\n`).join("");
      }
    }
    yield `${endOf(rowCount)}\n`;
  }
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await claimFolder(store.db, folder);
  const fresh = join(folder, `${ROWS_FILE}.${process.pid}`);
  try {
    await store.transaction((tx) => writeFile(fresh, lines(tx), { mode: 0o600, flush: true }));
    await rename(fresh, join(folder, ROWS_FILE));
  } finally {
    await rm(fresh, { force: true });
  }
  await syncFolder(folder);
  return rowCount;
}

/**
 * Binds a folder to this database. A service that lost its database starts again with an empty one, and the next
 * scheduled save must not replace the only copy of the rows with that.
 */
async function claimFolder(db: Db, folder: string): Promise<void> {
  const own = (await markOf(db, ORIGIN_MARK)) ?? randomUUID();
  if ((originOf(folder) ?? own) !== own)
    throw new Failure(
      "Backup_OtherDatabase",
      `${folder} holds the backup of another database; if that one was lost, run \`rackbond backup restore\` first, otherwise name another folder`,
    );
  await setMark(db, ORIGIN_MARK, own);
  replaceFileSync(join(folder, ORIGIN_FILE), own);
}

function originOf(folder: string): string | undefined {
  const file = join(folder, ORIGIN_FILE);
  return existsSync(file) ? readFileSync(file, "utf8").trim() : undefined;
}

/** JSON may hold Unicode's separators of lines as they are, but Node's reader ends a line at them. */
function escaped(separator: string): string {
  return `\\u${separator.charCodeAt(0).toString(16)}`;
}

/** A database in SQL_ASCII takes these characters, but not their escapes. */
function restoreSeparators(json: string): string {
  return json.replace(/\\\\|\\u202[89]/g, (found) =>
    found.length === 2 ? found : (JSON.parse(`"${found}"`) as string),
  );
}

/** Adds the rows that the database lacks, all or none, and returns their number. */
export function restoreRows(store: Store, folder: string): Promise<number> {
  const damaged = (why: string) =>
    new Failure("Backup_Damaged", `${join(folder, ROWS_FILE)} ${why}; no row was restored. Use another copy`);
  return store.transaction(async (tx) => {
    const origin = originOf(folder);
    if (origin !== undefined) await setMark(tx, ORIGIN_MARK, origin);
    const inserts = new Map<string, string>();
    for (const table of Object.keys(TABLES)) inserts.set(table, await insertInto(tx, table));
    let [lineCount, addedCount] = [0, 0];
    for await (const line of linesIn(folder)) {
      if (++lineCount === 1) continue;
      if (line === endOf(lineCount - 2)) return addedCount;
      const [table = ""] = line.split(" ", 1);
      const insert = inserts.get(table);
      if (insert === undefined) throw damaged(`has no row in line ${lineCount}`);
      const { rows } = await tx.query(insert, [restoreSeparators(line.slice(table.length))]).catch((error: unknown) => {
        throw damaged(`has a row in line ${lineCount} that the database refuses (${messageOf(error)})`);
      });
      addedCount += rows.length;
    }
    throw damaged("ends too early");
  });
}

/** The statement that inserts a row from its JSON. The database numbers the rows anew, after those that it has. */
async function insertInto(db: Db, table: string): Promise<string> {
  const { rows } = await db.query<{ name: string }>(
    `select quote_ident(attname) as name from pg_attribute
     where attrelid = $1::regclass and attnum > 0 and not attisdropped and attidentity = ''`,
    [table],
  );
  const columns = rows.map(({ name }) => name).join(", ");
  return `insert into ${table} (${columns}) select ${columns} from jsonb_populate_record(null::${table}, $1::jsonb)
    on conflict do nothing returning 1`;
}

/**
 * Copies the published files that a folder lacks, and returns their number. Each is unpacked on the way, so a damaged one
 * is not copied; that is thrown after the others. Only the names of a lot's boards can change: `renewsNames` copies them
 * in any case.
 */
export async function copyFiles(from: string, to: string, { renewsNames }: { renewsNames: boolean }): Promise<number> {
  const [source, target] = [filesIn(from), await openFiles(to)];
  const damaged: string[] = [];
  let count = 0;
  for (const kind of FILE_KINDS.filter((one) => existsSync(join(from, one)))) {
    for (const name of await readdir(join(from, kind))) {
      const hash = /^(0x[0-9a-f]{64})\.ndjson(\.zst)?$/.exec(name)?.[1] as Hex | undefined;
      if (hash === undefined) continue;
      if (!(renewsNames && kind === "boards") && (await target.has(kind, hash))) continue;
      try {
        await target.put(kind, hash, source.open(kind, hash));
        count += 1;
      } catch (error) {
        if (error instanceof Failure && error.code === "Files_NotWritten") throw error;
        if (await source.has(kind, hash)) damaged.push(join(from, kind, name)); // else its retention has just ended
      }
    }
  }
  if (damaged.length === 0) return count;
  throw new Failure(
    "Backup_Damaged",
    `all is copied but these damaged files; take them from another oracle: ${damaged.join(", ")}`,
  );
}
