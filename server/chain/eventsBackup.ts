import { createReadStream, createWriteStream, existsSync } from "node:fs";
import { readdir, rename, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { constants, createZstdCompress, createZstdDecompress } from "node:zlib";

import { syncFolder } from "../base/disk.ts";
import { Failure, messageOf } from "../base/failure.ts";
import type { Db } from "../store/db.ts";
import type { Store } from "../store/store.ts";
import { REPLACED_MARK, forgetAll, headBlock, lockBlocks } from "./events.ts";

// Copies the stored chain to a backup and back, so that a restored server reads only the blocks since then. The file is
// apart from the other rows, because older versions refuse a table that they do not know. It has a title, the number of
// its newest block, lines "TABLE JSON" with a list of rows each, and a last line with the number of events.

export const EVENTS_FILE = "events.txt.zst";

/** What is copied, in an order that the references allow. Triggers add the sums of the class tokens up again. */
const ROWS: Readonly<Record<string, string>> = {
  kv: `kv t where starts_with(name, '${REPLACED_MARK}')`,
  blocks: "blocks t order by number",
  events: "events t order by block, log_index",
};
/** A report of 350 lots is an event of about 200 kB. */
const FETCH_COUNT = 100;
const COMPRESSION = { params: { [constants.ZSTD_c_checksumFlag]: 1 } };
/** A temporary file of this age was left by a save that was killed. */
const ABANDONED_MS = 3_600_000;

const titleOf = (deploymentId: string) => `rackbond events 1 of deployment ${deploymentId}`;

/** Writes a consistent snapshot, and returns the number of its events. Only a complete file replaces the earlier one. */
export async function saveEvents(store: Store, folder: string, deploymentId: string): Promise<number> {
  if ((await headBlock(store.db)) === undefined) return 0;
  let eventCount = 0;
  async function* lines(tx: Db) {
    await tx.query("set transaction isolation level repeatable read, read only");
    yield `${titleOf(deploymentId)}\n${(await headBlock(tx))?.number ?? 0}\n`;
    for (const [table, source] of Object.entries(ROWS)) {
      await tx.query(`declare of_${table} cursor for select to_jsonb(t)::text as json from ${source}`);
      for (;;) {
        const { rows } = await tx.query<{ json: string }>(`fetch ${FETCH_COUNT} from of_${table}`);
        if (rows.length === 0) break;
        if (table === "events") eventCount += rows.length;
        yield `${table} [${rows.map(({ json }) => json).join()}]\n`;
      }
    }
    yield `end ${eventCount}\n`;
  }
  await removeAbandoned(folder);
  const fresh = join(folder, `${EVENTS_FILE}.${process.pid}`);
  try {
    await store.transaction((tx) =>
      pipeline(lines(tx), createZstdCompress(COMPRESSION), createWriteStream(fresh, { mode: 0o600, flush: true })),
    );
    await rename(fresh, join(folder, EVENTS_FILE));
  } finally {
    await rm(fresh, { force: true });
  }
  await syncFolder(folder);
  return eventCount;
}

async function removeAbandoned(folder: string): Promise<void> {
  for (const name of (await readdir(folder)).filter((one) => one.startsWith(`${EVENTS_FILE}.`))) {
    const file = join(folder, name);
    const { mtimeMs = Infinity } = (await stat(file).catch(() => undefined)) ?? {};
    if (Date.now() - mtimeMs > ABANDONED_MS) await rm(file, { force: true });
  }
}

/**
 * Replaces the stored chain by that of a backup, whole or not at all, and returns the number of its events. Nothing is
 * replaced if the database has read as far itself. The follower removes the blocks that a re-org has taken back since.
 */
export async function restoreEvents(store: Store, folder: string, deploymentId: string): Promise<number> {
  const file = join(folder, EVENTS_FILE);
  if (!existsSync(file)) return 0;
  try {
    return await store.transaction(async (tx) => {
      await lockBlocks(tx);
      let [lineCount, eventCount, isEnded] = [0, 0, false];
      // The checksum comes after the last line, so the file is read to its end.
      for await (const line of linesIn(file)) {
        const [table = ""] = line.split(" ", 1);
        if (++lineCount === 1) {
          if (line !== titleOf(deploymentId)) throw new Error("it is of another deployment or version");
        } else if (lineCount === 2) {
          if (((await headBlock(tx))?.number ?? -1n) >= BigInt(line)) return 0;
          await forgetAll(tx);
          await tx.query("delete from kv where starts_with(name, $1)", [REPLACED_MARK]);
        } else if (Object.hasOwn(ROWS, table)) {
          const insert = `insert into ${table} select * from jsonb_populate_recordset(null::${table}, $1::jsonb) returning 1`;
          const { rows } = await tx.query(insert, [line.slice(table.length)]);
          if (table === "events") eventCount += rows.length;
        } else if (line === `end ${eventCount}`) isEnded = true;
        else throw new Error(`line ${lineCount} has no rows`);
      }
      if (!isEnded) throw new Error("it ends too early");
      return eventCount;
    });
  } catch (error) {
    throw new Failure(
      "Backup_EventsUnusable",
      `no event was restored from ${file} (${messageOf(error)}), so the service reads them from the chain, which can take hours; to avoid that, restore another copy`,
      { cause: error },
    );
  }
}

/** Only a line feed ends a line here, because JSON may hold Unicode's other separators as they are. */
async function* linesIn(file: string): AsyncGenerator<string> {
  const [stored, text] = [createReadStream(file), createZstdDecompress().setEncoding("utf8")];
  stored.on("error", (error) => text.destroy(error)).pipe(text);
  try {
    let begun = "";
    for await (const piece of text as AsyncIterable<string>) {
      const [first, ...others] = piece.split("\n");
      begun += first!;
      for (const other of others) {
        yield begun;
        begun = other;
      }
    }
  } finally {
    stored.destroy();
  }
}
