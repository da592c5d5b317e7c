import { messageOf } from "../base/failure.ts";
import { bundleJson, parseBundle } from "../protocol/telemetry/ballot.ts";
import { bytes32, type Hex } from "../protocol/bytes.ts";
import { requireCheapJson } from "../protocol/files/largeJson.ts";
import { linesOf } from "../protocol/lines.ts";
import type { KeyAnswer } from "../protocol/sealed/handover.ts";
import { FILE_LIMITS } from "../protocol/telemetry/publication.ts";
import type { SignedReadingJson } from "../protocol/telemetry/reading.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import { parseU64 } from "../protocol/units.ts";
import { askPeer } from "./peerRequest.ts";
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
    file: (...asked) => peer.file(...asked).then((lines) => lines && watched(lines), failed("a file")),
  };
}

function overHttp({ url, timeoutMs }: PeerClientOptions): Required<Peer> {
  const base = url.replace(/\/+$/, "");

  const ask = (path: string, body?: unknown) => askPeer({ base, path, limitMs: timeoutMs, body });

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
    async exchange(bundle) {
      const response = await ask("messages", bundleJson(bundle));
      return response && parseBundle(await jsonOf(response, MESSAGE_LIMIT_BYTES));
    },

    async inventory(epoch, isWanted = () => true) {
      const body = await ask(`inventory/${epoch}`);
      const held = new Map<bigint, HeldReading>();
      for await (const line of linesOf(body ?? [], HELD_LIMITS)) {
        const [id = "", hash = ""] = line.split(" ");
        const nodeId = parseU64(id, "nodeId");
        if (isWanted(nodeId)) held.set(nodeId, { nodeId, readingHash: bytes32(hash, "readingHash") });
      }
      return [...held.values()];
    },

    async readings(epoch, hashes: readonly Hex[]) {
      const response = await ask("readings", { epoch: String(epoch), hashes });
      const json = await jsonOf(response, READINGS_LIMIT_BYTES);
      demand(Array.isArray(json), "Peer_NoReadings", { epoch });
      return json as SignedReadingJson[]; // each is checked like any other reading
    },

    async keys(request) {
      const response = await ask("keys", { ...request, epoch: String(request.epoch) });
      return response && ((await jsonOf(response, MESSAGE_LIMIT_BYTES)) as KeyAnswer); // a malformed answer does not decrypt
    },

    async file(kind, hash, workMs = 0) {
      const file = await askPeer({
        base,
        path: `files/${kind}/${hash}`,
        limitMs: timeoutMs * FILE_FACTOR + workMs,
        isFile: true,
      });
      return file && linesOf(file, FILE_LIMITS[kind]);
    },
  };
}
