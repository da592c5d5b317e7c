import type { Provider } from "ethers";
import { LRUCache } from "lru-cache";

import { listAttestedSizes } from "../chain/attestedLots.ts";
import { eventSql } from "../chain/eventFields.ts";
import { headBlock, settledBlock, type BlockRow } from "../chain/events.ts";
import { openQueue } from "../base/queue.ts";
import { isSignedBy, keyOf } from "../attestation/nodekey.ts";
import { evidenceHash, evidenceOf, parseNodeEvidence } from "../audit/nodeEvidence.ts";
import type { Hex } from "../protocol/bytes.ts";
import { demand } from "../protocol/refusal.ts";
import type { NodePoint } from "../protocol/telemetry/nodePoint.ts";
import type { Db } from "../store/db.ts";
import { openEvidenceRoom, type EvidenceRoomOptions } from "./evidenceRoom.ts";
import type { EvidenceSink } from "./sinks.ts";
import { refuseReserved, requireSpace, type DiskOptions } from "./uploads.ts";

// Keeps the newest evidence of each node's GPUs, for the auditors. It is not judged here: the auditor checks it anyway. It
// must be signed by the node, so that nobody else can replace it.

export interface EvidenceIntakeOptions extends EvidenceRoomOptions, DiskOptions {
  readonly db: Db;
  /** Gives the hash of a block that another oracle named. Without it, only this oracle's own choice is confirmed. */
  readonly provider?: Pick<Provider, "getBlock">;
  /** The domain that readings are signed in. */
  readonly domain: Hex;
}

/** A block of this age is not replaced any more on the usual chains. */
const SETTLED_SEC = 900n;
const SWEEP_MS = 86_400_000;

export async function openEvidenceIntake(options: EvidenceIntakeOptions): Promise<EvidenceSink> {
  const { db, folder, domain, provider } = options;
  const room = await openEvidenceRoom(options);
  const writes = openQueue();
  const confirmed = new LRUCache<bigint, BlockRow>({
    max: 10_000,
    ttl: 600_000,
    async fetchMethod(number) {
      const block = await provider?.getBlock(number);
      return block?.hash ? { number, hash: block.hash as Hex, time: BigInt(block.timestamp) } : undefined;
    },
  });
  let sweptMs = -Infinity;

  const forgetRevoked = async () => {
    if (performance.now() < sweptMs + SWEEP_MS) return;
    for (const nodeId of await revokedNodes(db)) await room.forget(nodeId);
    sweptMs = performance.now();
  };

  return {
    find: (nodeId) => room.find(nodeId),
    open: (nodeId) => room.open(nodeId),

    async take(nodeId, { text, signature }) {
      const node = await nodeOf(db, nodeId);
      if (node === undefined) return undefined;
      const { blockNumber } = evidenceOf(nodeId, text);
      const isSigned = isSignedBy(keyOf(node), evidenceHash(domain, text), signature as Hex);
      demand(isSigned, "Evidence_BadSignature", { nodeId });
      // Evidence for a block that the chain does not have would count as the newest for good.
      const headNumber = (await headBlock(db))?.number ?? 0n;
      demand(blockNumber <= headNumber, "Evidence_BlockAhead", { nodeId, blockNumber, headNumber });
      return await writes.run(async () => {
        const known = await room.find(nodeId);
        if (known?.text === text) return "known";
        const knownNumber = known === undefined ? -1n : parseNodeEvidence(known.text).blockNumber;
        const isNewer = blockNumber >= knownNumber || knownNumber > headNumber;
        demand(isNewer, "Evidence_Older", { nodeId, blockNumber, knownNumber });
        await forgetRevoked();
        // The room of the other sites is small, so it needs no further limit.
        if ((await requireSpace(folder, options)) && node.isAttested && !(await isCovered(db, nodeId)))
          refuseReserved();
        await room.keep(nodeId, { text, signature }, node.isAttested);
        return "kept";
      });
    },

    async block(number) {
      const head = await headBlock(db);
      if (head === undefined) return undefined;
      const own = (await settledBlock(db, head.time - SETTLED_SEC)) ?? head;
      if (number === undefined || number === own.number) return own;
      // Only blocks near its own choice are looked up, so that strangers cannot use up the node's quota.
      const oldest = (await settledBlock(db, own.time - SETTLED_SEC)) ?? { number: 0n };
      return number < oldest.number || number > head.number ? undefined : await confirmed.fetch(number);
    },
  };
}

const revoked = eventSql("registry", "NodeRevoked", "r");

/**
 * Whether a node may use the disk's reserve. A host has at least one GPU, so a site's first nodes may, as many as its
 * attested lots have GPUs. An operator with one small attested lot could otherwise fill the reserve with further keys.
 */
async function isCovered(db: Db, nodeId: bigint): Promise<boolean> {
  const registered = eventSql("registry", "NodeRegistered", "e");
  const placed = eventSql("registry", ["LotRegistered", "LotMoved"], "p");
  const site = `(select ${registered.text("siteId")} from events e
    where ${registered.is} and ${registered.text("nodeId")} = $1)`;
  const { rows } = await db.query<{ nodeCount: bigint; lotIds: string[] }>(
    `select array(select distinct ${placed.text("lotId")} from events p
         where ${placed.is} and ${placed.text("siteId")} = ${site}) "lotIds",
       (select count(*) from events e where ${registered.is} and ${registered.text("siteId")} = ${site}
         and ${registered.text("nodeId")}::int8 <= $1::int8
         and ${registered.text("nodeId")} not in (select ${revoked.text("nodeId")} from events r where ${revoked.is}))
         "nodeCount"`,
    [String(nodeId)],
  );
  const [{ nodeCount, lotIds }, sizes] = [rows[0]!, await listAttestedSizes(db)];
  return nodeCount <= lotIds.reduce((sum, lotId) => sum + (sizes.get(BigInt(lotId)) ?? 0), 0);
}

async function revokedNodes(db: Db): Promise<bigint[]> {
  const { rows } = await db.query<{ id: string }>(
    `select ${revoked.text("nodeId")} as id from events r where ${revoked.is}`,
  );
  return rows.map(({ id }) => BigInt(id));
}

/**
 * The public key of a node, and whether an auditor has ever attested a lot of its site. Undefined if the node is not
 * registered, or was revoked.
 */
async function nodeOf(db: Db, nodeId: bigint): Promise<(NodePoint & { isAttested: boolean }) | undefined> {
  const registered = eventSql("registry", "NodeRegistered", "e");
  const placed = eventSql("registry", ["LotRegistered", "LotMoved"], "p");
  const attested = eventSql("registry", "Attested", "a");
  const { rows } = await db.query<NodePoint & { isAttested: boolean }>(
    `select ${registered.text("publicX")} as x, ${registered.text("publicY")} as y,
       exists (select 1 from events p join events a on ${attested.is} and ${attested.text("lotId")} = ${placed.text("lotId")}
         where ${placed.is} and ${placed.text("siteId")} = ${registered.text("siteId")}) as "isAttested"
     from events e
     where ${registered.is} and ${registered.text("nodeId")} = $1
       and not exists (select 1 from events r where ${revoked.is} and ${revoked.text("nodeId")} = $1)`,
    [String(nodeId)],
  );
  return rows[0];
}
