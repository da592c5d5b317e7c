import { once } from "node:events";
import http, { type IncomingMessage } from "node:http";
import https from "node:https";
import { addAbortSignal, pipeline } from "node:stream";
import { constants, createZstdDecompress } from "node:zlib";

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
/** Oracles compress their files with half this window. */
const DECOMPRESSION = { params: { [constants.ZSTD_d_windowLogMax]: 22 } };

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

  /**
   * The body of an answer; undefined if the peer has nothing. This does not use `fetch`, which decodes any content
   * encoding that a peer names, without a bound.
   */
  const ask = async (path: string, limitMs: number, body?: unknown): Promise<IncomingMessage | undefined> => {
    const signal = AbortSignal.timeout(limitMs);
    const target = new URL(`${base}/peer/v1/${path}`);
    const request = (target.protocol === "https:" ? https : http).request(target, {
      method: body === undefined ? "GET" : "POST",
      headers: { "accept-encoding": "identity", ...(body !== undefined && { "content-type": "application/json" }) },
    });
    request.on("error", () => undefined).end(JSON.stringify(body)); // a later error also ends the answer's stream
    const [response] = (await once(request, "response", { signal }).catch((error: unknown) => {
      request.destroy();
      throw new Failure("Peer_Unreachable", `the oracle ${base} does not answer: ${messageOf(signal.reason ?? error)}`);
    })) as [IncomingMessage];
    const status = response.statusCode;
    if (status === 200) return addAbortSignal(signal, response);
    if (response.complete)
      response.resume(); // the connection can then be used again
    else response.destroy();
    if (status === 404 || status === 204) return undefined;
    throw new Failure("Peer_Refused", `the oracle ${base} answered ${path} with status ${status}`);
  };

  const jsonOf = async (response: IncomingMessage | undefined, limitBytes: number): Promise<unknown> => {
    const pieces: Uint8Array[] = [];
    let size = 0;
    for await (const piece of response ?? []) {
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
      return response && parseBundle(await jsonOf(response, MESSAGE_LIMIT_BYTES));
    },

    async inventory(epoch, isWanted = () => true) {
      const body = await ask(`inventory/${epoch}`, timeoutMs);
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
      return response && ((await jsonOf(response, MESSAGE_LIMIT_BYTES)) as KeyAnswer); // a malformed answer does not decrypt
    },

    async file(kind, hash) {
      const body = await ask(`files/${kind}/${hash}`, timeoutMs * FILE_FACTOR);
      if (body === undefined) return undefined;
      const plain = pipeline(body, createZstdDecompress(DECOMPRESSION), () => undefined);
      return linesOf(inSlices(plain), FILE_LIMITS[kind]);
    },
  };
}
