import { LRUCache } from "lru-cache";

import { RetryLater } from "../base/retryLater.ts";
import type { Hex } from "../protocol/bytes.ts";
import {
  NamesHash,
  boardsOfLot,
  namesSigner,
  openNames,
  parseNamesSignature,
  requireSame,
  signatureLine,
  type NamesSignature,
} from "../audit/signedNames.ts";
import { linesOf } from "../protocol/lines.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import { boardLine } from "../protocol/telemetry/boardNames.ts";
import { SHORT_LIST_COUNT } from "../protocol/telemetry/identityTree.ts";
import { FILE_LIMITS } from "../protocol/telemetry/publication.ts";
import type { Domain } from "../protocol/typed.ts";
import { eventSql } from "../chain/eventFields.ts";
import { headBlock } from "../chain/events.ts";
import type { Db } from "../store/db.ts";
import { deviceCountOf, requireReserved } from "./identityIntake.ts";
import type { FileSink } from "./sinks.ts";
import { openUploads, requireSpace, whole, type UploadOptions } from "./uploads.ts";

// Accepts the names of a lot's boards that its operator signed. Nobody can check that two names belong to one board, so
// what counts is whose word it is. Later names replace earlier ones.

/** The operator signs with the chain's time, which this server may not have reached yet. */
const SKEW_SEC = 3600n;
/** Replacing names costs no gas, and the search then indexes their list again. */
const REPLACED_EVERY_MS = 600_000;

export interface NameIntakeOptions extends UploadOptions {
  /** The domain in which operators sign names. */
  readonly domain: Domain;
}

export function openNameIntake(options: NameIntakeOptions): FileSink {
  const { db, files, domain } = options;
  const uploads = openUploads();
  /** The long lists whose names were replaced a short time ago. */
  const replaced = new LRUCache<Hex, true>({ max: 10_000, ttl: REPLACED_EVERY_MS });

  const kept = async (root: Hex): Promise<NamesSignature | undefined> => {
    if ((await files.find("boards", root)) === undefined) return undefined;
    for await (const line of files.open("boards", root)) return parseNamesSignature(line);
    return undefined;
  };

  /** Passes the file on and counts its boards. Throws at the end if the names are not the signed ones. */
  async function* checked(
    root: Hex,
    signed: NamesSignature,
    lines: AsyncIterable<string>,
    read: { count: number },
  ): AsyncGenerator<string, void, undefined> {
    const hash = new NamesHash();
    yield signatureLine(signed);
    for await (const board of boardsOfLot(lines, files.open("identities", root))) {
      hash.add(board);
      read.count++;
      yield boardLine(board);
    }
    requireSame(signed, root, hash.end());
  }

  return {
    async take(root, pieces, from) {
      const maxCount = await deviceCountOf(db, root);
      const operator = await operatorOf(db, root);
      if (maxCount === undefined || operator === undefined) return undefined;
      demand(await files.has("identities", root), "Names_NoIdentities", { identityRoot: root });
      let outcome: "kept" | "known" = "kept";
      await uploads.run(from, async () => {
        const count = (await requireSpace(files.folder, options)) ? await requireReserved(db, root) : maxCount;
        const { maxLineBytes, maxBytes } = FILE_LIMITS.boards;
        const limits = { maxLineBytes, maxBytes: Math.min(maxBytes, (count + 1) * maxLineBytes) };
        const { signed, rest } = await openNames(linesOf(whole(pieces), limits));
        if (signed === undefined) throw new Refusal("Names_NotSigned", { identityRoot: root });
        requireSigned(domain, signed, operator);
        const nowAt = (await headBlock(db))?.time ?? 0n;
        const { signedAt } = signed;
        demand(signedAt <= nowAt + SKEW_SEC, "Names_FromFuture", { signedAt, nowAt });
        const before = await kept(root);
        if (before?.namesHash === signed.namesHash) {
          outcome = "known";
          return;
        }
        demand(before === undefined || before.signedAt <= signedAt, "Names_Older", {
          signedAt,
          keptSignedAt: before?.signedAt ?? 0n,
        });
        if (replaced.has(root))
          throw new RetryLater(
            "Names_TooOften",
            "the names of a list of more than 1,024 GPUs can be replaced once in ten minutes; send them again then",
            true,
            replaced.getRemainingTTL(root),
          );
        const read = { count: 0 };
        await files.put("boards", root, checked(root, signed, rest, read));
        if (before !== undefined && read.count > SHORT_LIST_COUNT) replaced.set(root, true);
      });
      return outcome;
    },
  };
}

function requireSigned(domain: Domain, signed: NamesSignature, operator: string): void {
  const signer = namesSigner(domain, signed) ?? "nobody";
  demand(signer === operator, "Names_NotOperator", { signer, operator });
}

/**
 * The operator of the lot that had this root first. Anyone can register a second lot with the same root, and must not
 * speak for the first.
 */
async function operatorOf(db: Db, identityRoot: Hex): Promise<string | undefined> {
  const registered = eventSql("registry", "LotRegistered", "r");
  const swapped = eventSql("registry", "DevicesSwapped", "r");
  const owned = eventSql("registry", ["LotRegistered", "LotPassed"], "o");
  const rooted = eventSql("registry", ["LotRegistered", "DevicesSwapped"], "r");
  const { rows } = await db.query<{ operator: string }>(
    `select ${owned.text("operator")} operator from events o where ${owned.is} and ${owned.text("lotId")} =
       (select ${rooted.text("lotId")} from events r where ${rooted.is}
          and coalesce(${registered.text("lot.identityRoot")}, ${swapped.text("identityRoot")}) = $1
        order by r.block, r.log_index limit 1)
     order by o.block + 0 desc, o.log_index desc limit 1`,
    [identityRoot],
  );
  return rows[0]?.operator;
}
