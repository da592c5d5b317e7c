import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";

import { eventSql } from "../chain/eventFields.ts";
import { headBlock, settledBlock } from "../chain/events.ts";
import { replaceFile } from "../base/disk.ts";
import { codeOf } from "../base/failure.ts";
import { isSignedBy, keyOf } from "../attestation/nodekey.ts";
import { evidenceHash, evidenceOf, parseNodeEvidence, type SignedEvidence } from "../protocol/audit/nodeEvidence.ts";
import type { Hex } from "../protocol/bytes.ts";
import { demand } from "../protocol/refusal.ts";
import type { NodePoint } from "../protocol/telemetry/nodePoint.ts";
import type { Db } from "../store/db.ts";
import type { EvidenceSink } from "./sinks.ts";
import { requireSpace } from "./uploads.ts";

// Keeps the newest evidence of each node's GPUs, for the auditors. It is not judged here: the auditor checks it anyway. It
// must be signed by the node, so that nobody else can replace it.

export interface EvidenceIntakeOptions {
  readonly db: Db;
  /** A folder for the evidence: one file for each node. */
  readonly folder: string;
  /** The domain that readings are signed in. */
  readonly domain: Hex;
  /** Nothing is accepted if the disk has less free space than this. */
  readonly minFreeBytes?: number;
}

/** A block of this age is not replaced any more on the usual chains. */
const SETTLED_SEC = 900n;

export async function openEvidenceIntake(options: EvidenceIntakeOptions): Promise<EvidenceSink> {
  const { db, folder, domain, minFreeBytes } = options;
  await mkdir(folder, { recursive: true });
  const fileOf = (nodeId: bigint) => join(folder, `${nodeId}.json`);

  const find = async (nodeId: bigint): Promise<SignedEvidence | undefined> => {
    try {
      return JSON.parse(await readFile(fileOf(nodeId), "utf8")) as SignedEvidence;
    } catch (error) {
      if (codeOf(error) === "ENOENT") return undefined;
      throw error;
    }
  };

  return {
    find,

    async take(nodeId, { text, signature }) {
      const point = await pointOf(db, nodeId);
      if (point === undefined) return undefined;
      const { blockNumber } = evidenceOf(nodeId, text);
      const isSigned = isSignedBy(keyOf(point), evidenceHash(domain, text), signature as Hex);
      demand(isSigned, "Evidence_BadSignature", { nodeId });
      const known = await find(nodeId);
      if (known?.text === text) return "known";
      const knownNumber = known === undefined ? -1n : parseNodeEvidence(known.text).blockNumber;
      demand(blockNumber >= knownNumber, "Evidence_Older", { nodeId, blockNumber, knownNumber });
      await requireSpace(folder, minFreeBytes);
      await replaceFile(fileOf(nodeId), JSON.stringify({ text, signature }), 0o644);
      return "kept";
    },

    async block() {
      const head = await headBlock(db);
      return head === undefined ? undefined : ((await settledBlock(db, head.time - SETTLED_SEC)) ?? head);
    },
  };
}

/** The public key of a node; undefined if it is not registered, or was revoked. */
async function pointOf(db: Db, nodeId: bigint): Promise<NodePoint | undefined> {
  const registered = eventSql("registry", "NodeRegistered", "e");
  const revoked = eventSql("registry", "NodeRevoked", "r");
  const { rows } = await db.query<NodePoint>(
    `select ${registered.text("publicX")} as x, ${registered.text("publicY")} as y from events e
     where ${registered.is} and ${registered.text("nodeId")} = $1
       and not exists (select 1 from events r where ${revoked.is} and ${revoked.text("nodeId")} = $1)`,
    [String(nodeId)],
  );
  return rows[0];
}
