import { readingOfBody } from "../../protocol/telemetry/packed.ts";
import { readingJson } from "../../protocol/telemetry/reading.ts";
import type { ReadingRow } from "../queries.ts";
import { zipped } from "./layout.ts";
import { putChecked, sha256Of, unlessDamaged, type Objects } from "./objects.ts";

// Readings that are in no archived set: late ones, and those of skipped hours. They may exist nowhere else.

/** Stores readings, unless exactly these are there already. Returns whether it wrote. */
export async function archiveUnreported(
  objects: Objects,
  epoch: bigint,
  rows: readonly ReadingRow[],
): Promise<boolean> {
  const lines = rows.map(({ body, signature, receivedAt }) =>
    JSON.stringify({ reading: readingJson(readingOfBody(body)), signature, receivedAt: String(receivedAt) }),
  );
  const bytes = zipped(`${lines.join("\n")}\n`);
  const key = `unreported/${epoch}-${sha256Of(bytes)}.ndjson.zst`;
  if ((await objects.get(key).catch(unlessDamaged))?.equals(bytes) === true) return false;
  await putChecked(objects, key, bytes);
  return true;
}

/** The files of such readings. Each has its checksum in its name. */
export async function unreportedIn(objects: Objects): Promise<{ key: string; sha256: string }[]> {
  return (await objects.keysIn("unreported")).flatMap((key) => {
    const sha256 = /^unreported\/\d+-([0-9a-f]{64})\.ndjson\.zst$/.exec(key)?.[1];
    return sha256 === undefined ? [] : [{ key, sha256 }];
  });
}
