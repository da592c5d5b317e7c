import { createHash } from "node:crypto";
import { copyFileSync, globSync, readFileSync, rmSync } from "node:fs";
import { join, relative } from "node:path";

import type { Hex } from "../../server/protocol/bytes.ts";
import { FILE_KINDS } from "../../server/protocol/telemetry/publication.ts";
import { filesIn } from "../../server/store/files.ts";
import { ROOT } from "../packages/files.ts";
import { dataFolder } from "./older.ts";
import { compareRows, readRows } from "./rows.ts";
import { commandsOn, type Upgrade } from "./stage.ts";

/**
 * The older version saves a backup, and today's restores it into an empty folder. Its rows, events and files must be
 * those of the folder that was saved.
 */
export async function checkBackup(upgrade: Upgrade, rpcUrl: string): Promise<void> {
  const { older, data, closing, report } = upgrade;
  const empty = dataFolder();
  closing.add(() => rmSync(empty, { recursive: true, force: true }));
  copyFileSync(join(data, "deployment.json"), join(empty, "deployment.json"));
  const backup = join(empty, "backup");
  const run = (build: string, folder: string, verb: string) =>
    commandsOn({ ...upgrade, data: folder }, rpcUrl)(
      build,
      `backup ${verb} ${relative(folder, backup)} --json`,
    ).output();
  // Backups before 0.9.0 have no events.
  const { eventCount = 0 } = JSON.parse(await run(older, data, "save")) as { eventCount?: number };
  await run(ROOT, empty, "restore");

  const named = readFileSync(join(backup, "rows.txt"), "utf8").match(/^\w+(?= \{)/gm) ?? [];
  const tables = [...new Set(["orders", ...named]), ...(eventCount > 0 ? ["events"] : [])];
  const [saved, restored] = [await readRows(data, tables), await readRows(empty, tables)];
  report(
    `its backup is restored with the same ${[...saved.values()].flat().length} rows of ${tables.join(", ")}`,
    tables.flatMap((table) => compareRows(table, saved.get(table)!, restored.get(table)!)),
  );
  const [files, copies] = [await hashFiles(join(data, "files")), await hashFiles(join(empty, "files"))];
  report(
    `and with the same ${files.size} files`,
    files.size === 0
      ? ["the folder has no files"]
      : [...files].flatMap(([name, hash]) => (copies.get(name) === hash ? [] : [`${name} differs, or is missing`])),
  );
}

/** The hash of each published file's lines, however it is packed. */
async function hashFiles(folder: string): Promise<Map<string, string>> {
  const hashes = new Map<string, string>();
  for (const kind of FILE_KINDS)
    for (const name of globSync("0x*.ndjson*", { cwd: join(folder, kind) })) {
      const [root, hash] = [name.slice(0, 66) as Hex, createHash("sha256")];
      for await (const line of filesIn(folder).open(kind, root)) hash.update(`${line}\n`);
      hashes.set(`${kind}/${root}`, hash.digest("hex"));
    }
  return hashes;
}
