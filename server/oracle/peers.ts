import type { Bundle } from "../protocol/telemetry/ballot.ts";
import type { Hex } from "../protocol/bytes.ts";
import type { KeyAnswer, KeyRequest } from "../protocol/sealed/handover.ts";
import type { FileKind } from "../protocol/telemetry/publication.ts";
import type { SignedReadingJson } from "../protocol/telemetry/reading.ts";

/** A reading that an oracle holds. */
export interface HeldReading {
  readonly nodeId: bigint;
  readonly readingHash: Hex;
}

/**
 * The requests that oracles make to each other, over HTTP or within one process. Every answer has to be checked.
 * `extraMs` extends the time limit of a request. It grows with the rounds, so that they outgrow a slow peer.
 */
export interface Peer {
  /** Sends messages to the peer. If the bundle asks for them, returns the peer's own messages. */
  exchange(bundle: Bundle, extraMs?: number): Promise<Bundle | undefined>;
  /** The readings of an epoch that the peer holds. Those of nodes that are not wanted may be left out. */
  inventory(epoch: bigint, isWanted?: (nodeId: bigint) => boolean, extraMs?: number): Promise<readonly HeldReading[]>;
  /** The readings with these hashes, as far as the peer holds them. Sealed ones come without their keys. */
  readings(epoch: bigint, hashes: readonly Hex[], extraMs?: number): Promise<readonly SignedReadingJson[]>;
  /** The keys of sealed readings, for a request that an oracle signed; undefined if the peer has no such route. */
  keys(request: KeyRequest, extraMs?: number): Promise<KeyAnswer | undefined>;
  /** The lines of a published file; undefined if the peer does not have it. `workMs` extends the time limit. */
  file(kind: FileKind, hash: Hex, workMs?: number): Promise<AsyncIterable<string> | undefined>;
}

/** A file may take this many times as long as another request. */
export const FILE_FACTOR = 30;
/** The most readings that one request may ask for. */
export const READINGS_AT_ONCE = 500;
/** How many a proposer asks for at once. So many of the largest readings fit into an answer. */
export const ASKED_AT_ONCE = 200;
/** The most keys that one request may ask for. */
export const KEYS_AT_ONCE = 2_000;

/** Size limits of an inventory, which has one line per node. */
export const HELD_LIMITS = { maxLineBytes: 100, maxBytes: 1 << 27 };
