import { once } from "node:events";

import { codeOf, messageOf } from "../base/failure.ts";
import { bundleJson, parseBundle } from "../protocol/telemetry/ballot.ts";
import { bytes32, type Hex } from "../protocol/bytes.ts";
import { requireCheapJson } from "../protocol/files/largeJson.ts";
import { linesOf } from "../protocol/lines.ts";
import type { KeyAnswer } from "../protocol/sealed/handover.ts";
import { FILE_LIMITS } from "../protocol/telemetry/publication.ts";
import type { SignedReadingJson } from "../protocol/telemetry/reading.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import { parseU64 } from "../protocol/units.ts";
import { askPeer, type PeerRequest } from "./peerRequest.ts";
import { RENEW_MS } from "./peerToken.ts";
import { FILE_FACTOR, HELD_LIMITS, type HeldReading, type Peer } from "./peers.ts";

export interface PeerClientOptions {
  readonly url: string;
  /** Time limit of a message or an inventory. A file may take `FILE_FACTOR` times as long. */
  readonly timeoutMs: number;
  /** Answers the peer's challenge. Without it, only a public port answers. */
  readonly tokenFor?: ((challenge: Hex) => Promise<string>) | undefined;
  /** Whether an address in a private network is refused. */
  readonly isPublicOnly?: boolean | undefined;
  /** Called for each request that fails, also in the middle of its answer. */
  readonly onFailure?: (line: string) => void;
}

const MESSAGE_LIMIT_BYTES = 1 << 22;
const READINGS_LIMIT_BYTES = 1 << 25;
const CHALLENGE_LIMIT_BYTES = 1 << 10;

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
    exchange: (...asked) => peer.exchange(...asked).catch(failed("its votes")),
    inventory: (...asked) => peer.inventory(...asked).catch(failed("its inventory")),
    readings: (...asked) => peer.readings(...asked).catch(failed("readings")),
    keys: (...asked) => peer.keys(...asked).catch(failed("keys")),
    file: (...asked) => peer.file(...asked).then((lines) => lines && watched(lines), failed("a file")),
  };
}

function overHttp({ url, timeoutMs, tokenFor, isPublicOnly }: PeerClientOptions): Peer {
  const target = { base: url.replace(/\/+$/, ""), isPublicOnly };

  let kept: { readonly token: string | undefined; readonly untilMs: number } | undefined;

  /** Undefined if the address has no challenge, as a public port that relays votes. */
  const tokenNow = async (signal: AbortSignal): Promise<string | undefined> => {
    if (tokenFor === undefined) return undefined;
    if (kept !== undefined && performance.now() < kept.untilMs) return kept.token;
    const response = await askPeer({ ...target, path: "challenge", signal });
    let token: string | undefined;
    if (response !== undefined) {
      const json = (await jsonOf(response, CHALLENGE_LIMIT_BYTES)) as { challenge?: unknown } | null;
      const signing = tokenFor(bytes32(String(json?.challenge), "challenge"));
      token = await Promise.race([signing, once(signal, "abort").then(() => undefined)]);
      if (token === undefined) throw new Error("the report key did not sign a token in time");
    }
    kept = { token, untilMs: performance.now() + RENEW_MS };
    return token;
  };

  /** One time limit covers the token and the request. A peer that has restarted needs a new token. */
  const ask = async (request: Pick<PeerRequest, "path" | "body" | "isFile">, extraMs = 0) => {
    const signal = AbortSignal.timeout(Math.ceil(timeoutMs * (request.isFile === true ? FILE_FACTOR : 1) + extraMs));
    const attempt = async () => await askPeer({ ...request, ...target, signal, token: await tokenNow(signal) });
    try {
      return await attempt();
    } catch (error) {
      // A public port has no challenge, and serves files to anyone, such as an oracle that is not a signer yet.
      if (codeOf(error) === "Peer_WrongPort" && request.isFile === true)
        return await askPeer({ ...request, ...target, signal });
      if (codeOf(error) !== "Peer_NoToken" || tokenFor === undefined) throw error;
      kept = undefined;
      return await attempt();
    }
  };

  const jsonOf = async (response: AsyncIterable<Uint8Array> | undefined, limitBytes: number): Promise<unknown> => {
    const pieces: Uint8Array[] = [];
    let size = 0;
    for await (const piece of response ?? []) {
      size += piece.length;
      demand(size <= limitBytes, "Peer_AnswerTooLarge", { limitBytes });
      pieces.push(piece);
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
    async exchange(bundle, extraMs) {
      const response = await ask({ path: "messages", body: bundleJson(bundle) }, extraMs);
      return response && parseBundle(await jsonOf(response, MESSAGE_LIMIT_BYTES));
    },

    async inventory(epoch, isWanted = () => true, extraMs = 0) {
      const body = await ask({ path: `inventory/${epoch}` }, extraMs);
      const held = new Map<bigint, HeldReading>();
      for await (const line of linesOf(body ?? [], HELD_LIMITS)) {
        const [id = "", hash = ""] = line.split(" ");
        const nodeId = parseU64(id, "nodeId");
        if (isWanted(nodeId)) held.set(nodeId, { nodeId, readingHash: bytes32(hash, "readingHash") });
      }
      return [...held.values()];
    },

    async readings(epoch, hashes: readonly Hex[], extraMs) {
      const response = await ask({ path: "readings", body: { epoch: String(epoch), hashes } }, extraMs);
      const json = await jsonOf(response, READINGS_LIMIT_BYTES);
      demand(Array.isArray(json), "Peer_NoReadings", { epoch });
      return json as SignedReadingJson[]; // each is checked like any other reading
    },

    async keys(request, extraMs) {
      const response = await ask({ path: "keys", body: { ...request, epoch: String(request.epoch) } }, extraMs);
      return response && ((await jsonOf(response, MESSAGE_LIMIT_BYTES)) as KeyAnswer); // a malformed answer does not decrypt
    },

    async file(kind, hash, workMs = 0) {
      const file = await ask({ path: `files/${kind}/${hash}`, isFile: true }, workMs);
      return file && linesOf(file, FILE_LIMITS[kind]);
    },
  };
}
