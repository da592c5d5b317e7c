import { bytesOf, type Hex } from "../protocol/bytes.ts";
import { SEALED_FORM } from "../protocol/telemetry/packed.ts";
import { byteaArray } from "./arrays.ts";
import type { Db } from "./db.ts";

// Queries on the keys of sealed readings. Each key was checked on its reading before it was stored.

/** The keys that an oracle has of these readings of an epoch, by the reading's hash. */
export async function keysOf(db: Db, oracleId: number, epoch: bigint, hashes: readonly Hex[]): Promise<Map<Hex, Hex>> {
  const { rows } = await db.query<{ hash: Hex; key: Hex }>(
    `select reading_hash hash, key from (
       select oracle_id, epoch, reading_hash, key from reading_keys
       union all
       select oracle_id, epoch, reading_hash, substr(body, length(body) - 31) from readings where get_byte(body, 0) = $4
     ) known where oracle_id = $1 and epoch = $2 and reading_hash = any ($3::bytea[])`,
    [oracleId, epoch, byteaArray(hashes.map(bytesOf)), SEALED_FORM],
  );
  return new Map(rows.map(({ hash, key }) => [hash, key]));
}

/** Stores keys that came from peers. */
export async function saveKeys(db: Db, oracleId: number, epoch: bigint, keys: ReadonlyMap<Hex, Hex>): Promise<void> {
  await db.query(
    `insert into reading_keys (oracle_id, epoch, reading_hash, key)
     select $1, $2, hash, key from unnest($3::bytea[], $4::bytea[]) as input (hash, key) order by hash
     on conflict do nothing`,
    [oracleId, epoch, byteaArray([...keys.keys()].map(bytesOf)), byteaArray([...keys.values()].map(bytesOf))],
  );
}
