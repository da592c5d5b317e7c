import { Failure } from "../../base/failure.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { storesOf, type ArchivePlace } from "./archive.ts";
import { damageOf, listedSets } from "./checking.ts";
import { partsOf, topIn, topKey, zipped } from "./layout.ts";
import { getChecked, putChecked, unlessDamaged, type Objects } from "./objects.ts";
import { unreportedIn } from "./unreported.ts";

/**
 * Copies the hours that an archive lacks, and returns the number of objects written. With `repairs`, it also reads the
 * hours that are there, and replaces their damaged objects. What is damaged in the source is thrown after the rest.
 */
export async function copyArchive(
  from: ArchivePlace,
  to: ArchivePlace,
  { repairs }: { repairs: boolean },
): Promise<number> {
  const [target] = storesOf(to);
  const held = async () => [...[...(await listedSets([target]))].map(topKey), ...(await target.keysIn("unreported"))];
  const done = new Set(repairs ? [] : await held());
  const damaged: string[] = [];
  let count = 0;

  const copy = async (source: Objects, { key, sha256 }: { key: string; sha256: string }) => {
    if (done.has(key)) return;
    if ((await getChecked(target, key, sha256).catch(unlessDamaged)) === undefined) {
      await putChecked(target, key, await getChecked(source, key, sha256));
      count++;
    }
    done.add(key);
  };

  const isIntactThere = async (dataHash: Hex) => {
    const top = await topIn(target, dataHash);
    if (top === undefined) return false;
    for (const { key, sha256 } of await partsOf(target, top)) {
      if (!done.has(key)) await getChecked(target, key, sha256);
      if (key.startsWith("ids/")) done.add(key);
    }
    return true;
  };

  const copyHour = async (source: Objects, dataHash: Hex) => {
    // Two versions write an hour with different bytes under the same keys, so an intact one must be left alone.
    if (await isIntactThere(dataHash).catch(unlessDamaged)) return;
    const top = await topIn(source, dataHash);
    if (top === undefined) return;
    for (const part of await partsOf(source, top)) await copy(source, part);
    if (JSON.stringify(await topIn(target, dataHash).catch(unlessDamaged)) !== JSON.stringify(top)) {
      await putChecked(target, topKey(dataHash), zipped(JSON.stringify(top)));
      count++;
    }
    done.add(topKey(dataHash));
  };

  for (const source of storesOf(from)) {
    const note = (key: string) => (error: unknown) => damaged.push(`${key}: ${damageOf(error)}`);
    for (const key of await source.keysIn("tops")) {
      const dataHash = /0x[0-9a-f]{64}/.exec(key)?.[0] as Hex | undefined;
      if (dataHash !== undefined && !done.has(key)) await copyHour(source, dataHash).catch(note(key));
    }
    for (const file of await unreportedIn(source)) await copy(source, file).catch(note(file.key));
  }
  if (damaged.length === 0) return count;
  throw new Failure(
    "Backup_Damaged",
    `all is copied but these damaged hours of the archive; repair them and run this again:\n${damaged.join("\n")}`,
  );
}
