import type { Hex } from "../protocol/bytes.ts";
import { identityAnchor, nodeKeyHash } from "../protocol/telemetry/identity.ts";
import {
  MAX_LOT_DEVICES,
  SHORT_LIST_COUNT,
  identityLine,
  readIdentities,
  type NamedDevice,
} from "../protocol/telemetry/identityTree.ts";
import { identityLeafHash } from "../protocol/telemetry/leaf.ts";
import { linesOf } from "../protocol/lines.ts";
import { FILE_LIMITS } from "../protocol/telemetry/publication.ts";
import { Refusal } from "../protocol/refusal.ts";
import { buildTree, rootOf } from "../protocol/telemetry/tree.ts";
import { listAttestedSizes } from "../chain/attestedLots.ts";
import { eventSql } from "../chain/eventFields.ts";
import type { FileSink } from "./sinks.ts";
import { openUploads, refuseReserved, requireSpace, whole, type UploadOptions } from "./uploads.ts";
import type { Db } from "../store/db.ts";

// Accepts identities that an operator uploads. A lot in the registry must have their identity root, and they are stored
// only if they hash to it.

const PIECE_COUNT = 1024;

export function openIdentityIntake(options: UploadOptions): FileSink {
  const { db, files } = options;
  const uploads = openUploads();

  const take = async (identityRoot: Hex, maxCount: number, pieces: AsyncIterable<Uint8Array>): Promise<void> => {
    const count = (await requireSpace(files.folder, options)) ? await requireReserved(db, identityRoot) : maxCount;
    await files.put("identities", identityRoot, await checkedIdentities(db, identityRoot, count, pieces));
  };

  return {
    async take(identityRoot, pieces, from) {
      const maxCount = await deviceCountOf(db, identityRoot);
      if (maxCount === undefined) return undefined;
      if (await files.has("identities", identityRoot)) return "known";
      await uploads.run(from, () => take(identityRoot, maxCount, pieces));
      return "kept";
    },
  };
}

/** The lines of an upload of at most `maxCount` devices. They end in a refusal unless they hash to the root. */
export async function checkedIdentities(
  db: Db,
  identityRoot: Hex,
  maxCount: number,
  pieces: AsyncIterable<Uint8Array>,
): Promise<AsyncIterable<string>> {
  const { maxLineBytes, maxBytes } = FILE_LIMITS.identities;
  const lines = linesOf(whole(pieces), { maxLineBytes, maxBytes: Math.min(maxBytes, maxCount * maxLineBytes) });
  return checked(identityRoot, readIdentities(lines, maxCount), await keysOf(db));
}

/** Passes the lines on, and throws at the end if they do not hash to the root. */
async function* checked(
  identityRoot: Hex,
  devices: AsyncIterable<NamedDevice>,
  keyHashes: ReadonlyMap<bigint, Hex>,
): AsyncGenerator<string, void, undefined> {
  const pieces: Uint8Array[] = [];
  let index = 0;
  for await (const device of devices) {
    const { name, nodeId } = device;
    const keyHash = keyHashes.get(nodeId);
    if (keyHash === undefined) throw new Refusal("Identities_UnknownNode", { deviceIndex: index, nodeId });
    if (index % PIECE_COUNT === 0) pieces.push(new Uint8Array(32 * PIECE_COUNT));
    const leaf = identityLeafHash({ index, anchor: identityAnchor(name), nodeKeyHash: keyHash });
    pieces.at(-1)?.set(leaf, 32 * (index++ % PIECE_COUNT));
    yield identityLine(device);
  }
  if (index === 0) throw new Refusal("Identities_None", { identityRoot });
  const found = rootOf(buildTree(Buffer.concat(pieces, 32 * index)));
  if (found !== identityRoot) throw new Refusal("Identities_WrongRoot", { identityRoot, found });
}

/** The lots that have or had a root. */
async function listLotsWith(db: Db, identityRoot: Hex): Promise<{ lotId: bigint; gpuCount: number }[]> {
  const registered = eventSql("registry", "LotRegistered", "l");
  const swapped = eventSql("registry", "DevicesSwapped", "s");
  const { rows } = await db.query<{ lotId: bigint; gpuCount: number }>(
    `select ${registered.text("lotId")}::int8 "lotId",
       least(${registered.text("lot.gpuCount")}::int8, ${MAX_LOT_DEVICES})::int4 "gpuCount" from events l
     where ${registered.is} and (${registered.text("lot.identityRoot")} = $1
       or exists (select 1 from events s where ${swapped.is}
         and ${swapped.text("lotId")} = ${registered.text("lotId")} and ${swapped.text("identityRoot")} = $1))
     order by 2 desc`,
    [identityRoot],
  );
  return rows;
}

/** The number of devices in the largest lot that has or had this root; undefined if there is no such lot. */
export async function deviceCountOf(db: Db, identityRoot: Hex): Promise<number | undefined> {
  return (await listLotsWith(db, identityRoot))[0]?.gpuCount;
}

/** Like `deviceCountOf`, among the lots that may use the disk's reserve. Throws `RetryLater` if there is none. */
export async function requireReserved(db: Db, identityRoot: Hex): Promise<number> {
  const attested = await listAttestedSizes(db);
  const lots = await listLotsWith(db, identityRoot);
  const lot = lots.find(({ lotId, gpuCount }) => gpuCount <= SHORT_LIST_COUNT || attested.has(lotId));
  return lot?.gpuCount ?? refuseReserved();
}

async function keysOf(db: Db): Promise<Map<bigint, Hex>> {
  const registered = eventSql("registry", "NodeRegistered", "e");
  const { rows } = await db.query<{ id: string; x: Hex; y: Hex }>(
    `select ${registered.text("nodeId")} as id, ${registered.text("publicX")} as x, ${registered.text("publicY")} as y
     from events e where ${registered.is}`,
  );
  return new Map(rows.map(({ id, x, y }) => [BigInt(id), nodeKeyHash(x, y)]));
}
