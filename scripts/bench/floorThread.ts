import { createPublicKey } from "node:crypto";
import Fastify from "fastify";

import { serveApart } from "../../server/base/apart.ts";
import { verifyP256 } from "../../server/base/p256.ts";
import { bytesOf, type Hex } from "../../server/protocol/bytes.ts";
import { PACKED_TYPE, packedHead } from "../../server/protocol/telemetry/packed.ts";
import { insertPacked, type PackedRow } from "../../server/store/queries.ts";
import { openStore } from "../../server/store/store.ts";

// The least that any intake must do for a reading: accept its connection, check its signature with a key that is
// already loaded, and store it together with others.

const SIGNATURE_BYTES = 64;
const GATHER_MS = 100;
/** No oracle of the benchmark has this number, so their readings are left alone. */
const ORACLE_ID = 255;

/** Serves nodes 1, 2 and so on, whose public keys and reading hashes are given. Returns the port. */
async function listen(
  host: string,
  databaseUrl: string,
  nodes: readonly { pem: string; hash: Hex }[],
): Promise<number> {
  const store = await openStore({ dataDir: ".", databaseUrl });
  const keys = nodes.map(({ pem }) => createPublicKey(pem));
  let group: { rows: PackedRow[]; stored: Promise<unknown> } | undefined;
  const gather = () => {
    const rows: PackedRow[] = [];
    const stored = new Promise((resolve) => setTimeout(resolve, GATHER_MS)).then(() => {
      group = undefined;
      return insertPacked(store.db, ORACLE_ID, rows);
    });
    return { rows, stored };
  };
  const app = Fastify();
  app.addContentTypeParser(PACKED_TYPE, { parseAs: "buffer" }, (_request, body, done) => done(null, body));
  app.post<{ Body: Buffer }>("/v1/readings/batch", async ({ body: bytes }) => {
    const [body, signature] = [bytes.subarray(0, -SIGNATURE_BYTES), bytes.subarray(-SIGNATURE_BYTES)];
    const head = packedHead(bytes);
    const place = Number(head.nodeId) - 1;
    const readingHash = bytesOf(nodes[place]!.hash);
    if (!verifyP256(keys[place]!, readingHash, signature)) throw new Error("a false signature");
    group ??= gather();
    group.rows.push({ ...head, sequence: 0n, readingHash, body, signature, receivedAt: 0n });
    await group.stored;
    return { results: [{ outcome: "inserted" }] };
  });
  return Number(new URL(await app.listen({ host, port: 0 })).port);
}

function usedSec(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1e6;
}

const jobs = { listen, usedSec };
export type FloorJobs = typeof jobs;

serveApart(jobs);
