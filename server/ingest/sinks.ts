import type { Readable } from "node:stream";

import type { BlockRow } from "../chain/events.ts";
import type { SignedEvidence } from "../audit/nodeEvidence.ts";
import type { Hex } from "../protocol/bytes.ts";
import type { Refusal } from "../protocol/refusal.ts";

/** The result for a submitted reading that was not refused. It is returned only after the reading is stored. */
export interface ReadingReceipt {
  readonly outcome: "inserted" | "duplicate" | "equivocation";
  readonly epoch: bigint;
  readonly nodeId: bigint;
  readonly readingHash: Hex;
}

/** How the readings are written in a request's body: one per line (NDJSON), in a JSON array, a single one, or packed. */
export type BatchForm = "lines" | "array" | "single" | "packed";

/** The result for one reading. It is stored unless it was refused. */
export type Taken = ReadingReceipt | { readonly outcome: "refused"; readonly refusal: Refusal };

/** Accepts signed readings. Both functions throw `RetryLater` if nothing can be accepted now. */
export interface ReadingSink {
  /** Why sealed readings are refused. Only null lets them in. */
  readonly sealingObstacle?: (() => string | null) | undefined;
  /** The seconds over which agents should spread their sending, once the number of nodes is known. */
  spreadSec?(): number | undefined;
  /** The number of nodes whose last new reading came from this address. */
  trustedCount?(from: string): number;
  /** Must be called before a body of this size is read. */
  admit(from: string, byteCount: number): void;
  /** Stores the valid readings. A refused reading does not affect the others. */
  take(bytes: Uint8Array, form: BatchForm, from: string): Promise<Taken[]>;
}

/**
 * Accepts the published files of lots from their operators. Throws `RetryLater`, or a `Refusal` that names what is wrong.
 */
export interface FileSink {
  /**
   * Stores a file if it belongs to the lot with this root; undefined if no lot has that root. A known file is not read
   * again.
   */
  take(identityRoot: Hex, pieces: AsyncIterable<Uint8Array>, from: string): Promise<"kept" | "known" | undefined>;
}

/** A node's `SignedEvidence` as it is stored. Its stream must be read to its end or destroyed. */
export interface EvidenceFile {
  readonly json: Readable;
  readonly byteCount: number;
  /** A text that changes when the file is replaced. */
  readonly stamp: string;
}

/** Keeps the newest evidence of each node's GPUs, between the nodes' agents and the auditors. */
export interface EvidenceSink {
  /**
   * Stores evidence if the node signed it and it is not older than what is stored; undefined if there is no such node.
   */
  take(nodeId: bigint, signed: SignedEvidence): Promise<"kept" | "known" | undefined>;
  find(nodeId: bigint): Promise<SignedEvidence | undefined>;
  /** Like `find`, without reading the file into memory. */
  open(nodeId: bigint): Promise<EvidenceFile | undefined>;
  /**
   * The block that new evidence has to be made after; undefined before the first one. With a number: that block, if it
   * is recent.
   */
  block(number?: bigint): Promise<BlockRow | undefined>;
}

/** The parts of the program that accept the data which the API receives. */
export interface Sinks {
  /** Accepts readings; undefined if this program stores no readings. */
  readonly readings?: ReadingSink | undefined;
  /** Accepts identities; undefined if this program stores no files. */
  readonly identities?: FileSink | undefined;
  /** Accepts the names of boards; undefined if this program stores no files. */
  readonly names?: FileSink | undefined;
  /** Accepts the evidence of GPUs; undefined if this program stores none. */
  readonly evidence?: EvidenceSink | undefined;
}
