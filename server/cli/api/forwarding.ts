import { buffer } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { LRUCache } from "lru-cache";

import { HttpProblem } from "../../api/problems.ts";
import { cardListBeside, readCardList } from "../../base/cardFiles.ts";
import type { Config } from "../../base/config.ts";
import { messageOf } from "../../base/failure.ts";
import { isPrivate, resolved } from "../../base/outbound.ts";
import { RetryLater } from "../../base/retryLater.ts";
import { telemetryHead } from "../../chain/telemetryHead.ts";
import { checkedIdentities, deviceCountOf } from "../../ingest/identityIntake.ts";
import type { FileSink } from "../../ingest/sinks.ts";
import { openUploads } from "../../ingest/uploads.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { signerCards } from "../../protocol/signerCards.ts";
import type { Db } from "../../store/db.ts";
import { piecesOf, type Files } from "../../store/files.ts";
import { hand, oracleUrls } from "../operator/handOver.ts";

// The portal's pages may talk only to their own server, and an API without an oracle stores no files. So it passes a
// lot's identities on to the oracles. It checks them first, so that nobody can use it to send them anything else.

export interface ForwardingOptions {
  readonly db: Db;
  /** The published files of the oracle beside this API. */
  readonly files: Pick<Files, "has">;
  readonly config: Pick<Config, "host" | "publicUrl">;
  readonly deploymentFile: string;
  readonly chainId: number;
  readonly log: (line: string) => void;
  /** Ends the forwarding when the program stops. */
  readonly signal: AbortSignal;
}

/** A request waits this long for the oracles. Slower ones still get the list afterwards. */
const WAIT_MS = 3_000;
/** A list that was passed on is not sent again within this time, whoever repeats it. */
const KEPT_MS = 600_000;
/** The lists under way may take this much memory, and each counts as at least `LEAST_BYTES`. */
const ROOM_BYTES = 64 << 20;
const LEAST_BYTES = 1 << 20;
const LOOKUP_MS = 2_000;

export function openForwarding(options: ForwardingOptions): FileSink {
  const { db, files, deploymentFile, log, signal } = options;
  const uploads = openUploads();
  /** By root: whether any oracle took the list, once all have answered or their time is over. */
  const sendings = new LRUCache<Hex, Promise<boolean>>({ max: 1_000, ttl: KEPT_MS });
  let usedBytes = 0;

  const oraclesNow = async (): Promise<URL[]> => {
    const listed = readCardList(cardListBeside(deploymentFile))?.cards ?? [];
    const { cards } = signerCards(listed, options.chainId, (await telemetryHead(db)).lastSigners);
    if (cards.length > 0) return oracleUrls(cards.map(({ url }) => url).join(","));
    throw new HttpProblem(
      404,
      "Route_Unknown",
      "this server stores no files and knows no oracle's address; send them to an oracle, or put oracles.json beside its deployment file",
    );
  };

  const send = async (oracles: readonly URL[], identityRoot: Hex, body: Buffer): Promise<boolean> => {
    const byteCount = Math.max(body.length, LEAST_BYTES);
    usedBytes += byteCount;
    const handing = { identityRoot, isPrivateAllowed: await isInPrivateNetwork(options.config), signal };
    const areTaken = await Promise.all(
      oracles.map((oracle) =>
        hand(oracle, "identities", body, handing).then(
          () => true,
          (error: unknown) => {
            if (!signal.aborted) log(`${oracle.host} did not take the identities ${identityRoot}: ${messageOf(error)}`);
            return false;
          },
        ),
      ),
    );
    usedBytes -= byteCount;
    return areTaken.includes(true);
  };

  return {
    async take(identityRoot, pieces, from) {
      const isKnown = sendings.has(identityRoot);
      if (!isKnown) {
        const oracles = await oraclesNow();
        const maxCount = await deviceCountOf(db, identityRoot);
        if (maxCount === undefined) return undefined;
        if (usedBytes >= ROOM_BYTES)
          throw new RetryLater(
            "Files_TooManyAtOnce",
            "too many files are being uploaded at the moment; try again later",
            false,
            10_000,
          );
        await uploads.run(from, async () => {
          const lines = await checkedIdentities(db, identityRoot, maxCount, pieces);
          const body = await buffer(piecesOf(lines));
          if (!sendings.has(identityRoot)) sendings.set(identityRoot, send(oracles, identityRoot, body));
        });
      }
      const isTaken = await Promise.race([sendings.get(identityRoot), sleep(WAIT_MS, undefined, { ref: false })]);
      // One oracle that is away must not hold up a registration. It asks its peers for the list later.
      if (isTaken === true || (await files.has("identities", identityRoot))) return isKnown ? "known" : "kept";
      if (isTaken === undefined)
        throw new RetryLater(
          "Files_NotForwardedYet",
          "the oracles have not taken the list yet, because they are behind the chain or away; try again later",
          false,
          1_000,
        );
      sendings.delete(identityRoot);
      throw new HttpProblem(
        422,
        "Files_NotForwarded",
        "no oracle took the list; ask the platform to read its API's log, or run rackbond operator register",
      );
    },
  };
}

/** Only a portal that is itself in a private network follows a card's address into one. */
async function isInPrivateNetwork({ host, publicUrl }: ForwardingOptions["config"]): Promise<boolean> {
  const name = publicUrl === undefined ? host : (URL.parse(publicUrl)?.hostname.replace(/^\[|\]$/g, "") ?? "");
  const address = await resolved(name, LOOKUP_MS);
  // An API that listens on every address may well be public.
  return address !== undefined && !["0.0.0.0", "::"].includes(address) && isPrivate(address);
}
