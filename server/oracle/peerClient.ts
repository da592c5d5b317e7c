import { Readable, pipeline } from "node:stream";
import { createZstdDecompress } from "node:zlib";

import { Failure, messageOf } from "../base/failure.ts";
import { inSlices } from "../base/inSlices.ts";
import { bundleJson, parseBundle } from "../protocol/telemetry/ballot.ts";
import { bytes32, type Hex } from "../protocol/bytes.ts";
import { requireCheapJson } from "../protocol/files/largeJson.ts";
import { linesOf } from "../protocol/lines.ts";
import type { KeyAnswer } from "../protocol/sealed/handover.ts";
import { FILE_LIMITS } from "../protocol/telemetry/publication.ts";
import type { SignedReadingJson } from "../protocol/telemetry/reading.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import { parseU64 } from "../protocol/units.ts";
import { HELD_LIMITS, type HeldReading, type Peer } from "./peers.ts";

export interface PeerClientOptions {
  readonly url: string;
  /** Time limit of a message or an inventory. A file may take `FILE_FACTOR` times as long. */
  readonly timeoutMs: number;
  /** Called for each request that fails, also in the middle of its answer. */
  readonly onFailure?: (line: string) => void;
}

const MESSAGE_LIMIT_BYTES = 1 << 22;
const READINGS_LIMIT_BYTES = 1 << 25;
const FILE_FACTOR = 30;

/** Another oracle over HTTP. Its answers are limited in time and size; the caller must check their content. */
export function peerClient(options: PeerClientOptions): Peer {
  const peer = overHttp(options);
  const failed = (what: string) => (error: unknown) => {
    options.onFailure?.(`asking a peer for ${what} failed: ${messageOf(error)}`);
    throw error;
  };
  async function* watched(lines: AsyncIterable<string>) {
    try {
      yield* lines;
    } catch (error) {
      failed("a file")(error);
    }
  }
  return {
    exchange: (bundle) => peer.exchange(bundle).catch(failed("its votes")),
    inventory: (epoch, isWanted) => peer.inventory(epoch, isWanted).catch(failed("its inventory")),
    readings: (epoch, hashes) => peer.readings(epoch, hashes).catch(failed("readings")),
    keys: (request) => peer.keys(request).catch(failed("keys")),
    file: (kind, hash) => peer.file(kind, hash).then((lines) => lines && watched(lines), failed("a file")),
  };
}

function overHttp({ url, timeoutMs }: PeerClientOptions): Required<Peer> {
  const base = url.replace(/\/+$/, "");

  const ask = async (path: string, limitMs: number, body?: unknown): Promise<Response> => {
    const response = await fetch(`${base}/peer/v1/${path}`, {
      ...(body === undefined
        ? {}
        : { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) }),
      redirect: "error",
      signal: AbortSignal.timeout(limitMs),
    }).catch((error: unknown) => {
      throw new Failure("Peer_Unreachable", `the oracle ${base} does not answer: ${messageOf(error)}`);
    });
    if (response.status === 404 || response.status === 204 || response.ok) return response;
    await response.body?.cancel();
    throw new Failure("Peer_Refused", `the oracle ${base} answered ${path} with status ${response.status}`);
  };

  const jsonOf = async (response: Response, limitBytes: number): Promise<unknown> => {
    const pieces: Uint8Array[] = [];
    let size = 0;
    for await (const piece of response.body ?? []) {
      size += (piece as Uint8Array).length;
      demand(size <= limitBytes, "Peer_AnswerTooLarge", { limitBytes });
      pieces.push(piece as Uint8Array);
    }
    const text = Buffer.concat(pieces).toString("utf8");
    requireCheapJson(text);
    try {
      return JSON.parse(text);
    } catch {
      throw new Refusal("Peer_NotJson", { size });
    }
  };

  return {
    async exchange(bundle) {
      const response = await ask("messages", timeoutMs, bundleJson(bundle));
      if (response.status !== 200) {
        await response.body?.cancel();
        return undefined;
      }
      return parseBundle(await jsonOf(response, MESSAGE_LIMIT_BYTES));
    },

    async inventory(epoch, isWanted = () => true) {
      const { body } = await ask(`inventory/${epoch}`, timeoutMs);
      const held = new Map<bigint, HeldReading>();
      for await (const line of linesOf(body ?? [], HELD_LIMITS)) {
        const [id = "", hash = ""] = line.split(" ");
        const nodeId = parseU64(id, "nodeId");
        if (isWanted(nodeId)) held.set(nodeId, { nodeId, readingHash: bytes32(hash, "readingHash") });
      }
      return [...held.values()];
    },

    async readings(epoch, hashes: readonly Hex[]) {
      const response = await ask("readings", timeoutMs, { epoch: String(epoch), hashes });
      const json = await jsonOf(response, READINGS_LIMIT_BYTES);
      demand(Array.isArray(json), "Peer_NoReadings", { epoch });
      return json as SignedReadingJson[]; // each is checked like any other reading
    },

    async keys(request) {
      const response = await ask("keys", timeoutMs, { ...request, epoch: String(request.epoch) });
      const json = await jsonOf(response, MESSAGE_LIMIT_BYTES);
      return response.status === 200 ? (json as KeyAnswer) : undefined; // a malformed answer does not decrypt
    },

    async file(kind, hash) {
      const { status, body } = await ask(`files/${kind}/${hash}`, timeoutMs * FILE_FACTOR);
      if (status !== 200 || body === null) {
        await body?.cancel();
        return undefined;
      }
      const plain = pipeline(Readable.fromWeb(body as never), createZstdDecompress(), () => undefined);
      return linesOf(inSlices(plain), FILE_LIMITS[kind]);
    },
  };
}
