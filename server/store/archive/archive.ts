import { join, resolve } from "node:path";

import { LRUCache } from "lru-cache";

import type { Hex } from "../../protocol/bytes.ts";
import type { FileKind } from "../../protocol/telemetry/publication.ts";
import { rebuiltFile, type Files } from "../files.ts";
import { archivedSetOf, keptPieces, type ArchivedSet } from "./archivedSet.ts";
import { objectsAt, type Bucket } from "./bucket.ts";
import { topIn, type Top } from "./layout.ts";
import { objectsIn, type Objects } from "./objects.ts";

/** Where an archive is. Without `elsewhere`, it is the folder `archive` among the published files. */
export interface ArchivePlace {
  readonly filesFolder: string;
  readonly elsewhere?: string | Bucket | undefined;
}

/** The reading sets of Final hours. */
export interface Archive {
  readonly place: ArchivePlace;
  /** Undefined if the set is not archived. */
  setOf(dataHash: Hex): Promise<ArchivedSet | undefined>;
}

/** An open set is forgotten after this time, because a repair replaces its top. */
const OPEN_MS = 60_000;
const OPEN_COUNT = 16;

/** The store that is written to, then the default folder, which has the hours from before another place was set. */
export function storesOf({ filesFolder, elsewhere }: ArchivePlace): [Objects, ...Objects[]] {
  const usual = objectsIn(join(filesFolder, "archive"));
  if (typeof elsewhere === "object") return [objectsAt(elsewhere), usual];
  return elsewhere === undefined || resolve(elsewhere) === resolve(usual.name)
    ? [usual]
    : [objectsIn(elsewhere), usual];
}

export async function findTop(
  stores: readonly Objects[],
  dataHash: Hex,
): Promise<{ objects: Objects; top: Top } | undefined> {
  for (const objects of stores) {
    const top = await topIn(objects, dataHash);
    if (top !== undefined) return { objects, top };
  }
  return undefined;
}

/** Opens an archive for reading. Nothing is asked of its store before the first set. */
export function openArchive(place: ArchivePlace): Archive {
  const [stores, pieces] = [storesOf(place), keptPieces()];
  const sets = new LRUCache<Hex, ArchivedSet>({ max: OPEN_COUNT, ttl: OPEN_MS });
  return {
    place,
    async setOf(dataHash) {
      const open = sets.get(dataHash);
      if (open !== undefined) return open;
      const found = await findTop(stores, dataHash);
      const set = found && archivedSetOf(found.objects, found.top, pieces);
      sets.set(dataHash, set);
      return set;
    },
  };
}

/** Published files together with the reading sets that only the archive has. */
export function withArchive<Own extends Omit<Files, "put">>(files: Own, archive: Archive): Own {
  const archived = async (kind: FileKind, hash: Hex) => (kind === "readings" ? await archive.setOf(hash) : undefined);
  const reading: Pick<Files, "has" | "find" | "open"> = {
    has: async (kind, hash) => (await files.has(kind, hash)) || (await archived(kind, hash)) !== undefined,

    async find(kind, hash) {
      const file = await files.find(kind, hash);
      const set = file === undefined ? await archived(kind, hash) : undefined;
      return set === undefined ? file : rebuiltFile(() => set.lines(), set.top.storedByteCount);
    },

    async *open(kind, hash) {
      const set = (await files.has(kind, hash)) ? undefined : await archived(kind, hash);
      yield* set?.lines() ?? files.open(kind, hash);
    },
  };
  return { ...files, ...reading };
}
