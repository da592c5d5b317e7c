import type { KeyObject } from "node:crypto";

import { LRUCache } from "lru-cache";

import { verifyP256 } from "../base/p256.ts";
import { isDeviceOf, keyAt, lotAt, pemAt, searchId, type Roster } from "../chain/roster.ts";
import { putHex, type Hex } from "../protocol/bytes.ts";
import type { Lot } from "../protocol/telemetry/lot.ts";
import { SIGNATURE_BYTES, packReading, packedIdAt, parsePacked } from "../protocol/telemetry/packed.ts";
import { readingHash, type Reading, type SignedReadingJson } from "../protocol/telemetry/reading.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import { checkHidden, checkSeal } from "../protocol/sealed/seal.ts";
import { checkReading, parseSigned, timingOf, type Window } from "../protocol/telemetry/rules.ts";
import { checkSignatureBytes, parseNodeSignature } from "../protocol/telemetry/signature.ts";
import { EPOCH_SEC, epochEndAt } from "../protocol/units.ts";

/**
 * How many signatures of a batch may fail verification. After that, only trusted nodes are verified. Nodes are given by
 * their index in the roster.
 */
export interface Allowance {
  readonly failureCount: number;
  /** A node is no longer trusted once a signature in its name was false. */
  readonly trustedNodes: Set<number>;
  readonly falseNodes: Set<number>;
}

/** What a reading is checked against. */
export interface ReadingContext {
  readonly roster: Roster;
  readonly domain: Hex;
  readonly window: Window;
  readonly nowAt: bigint;
  readonly isSealingAllowed?: boolean;
  /** Whether the reading is the only one of its request. Its key is then not kept: that takes 4 KB, and saves little. */
  readonly isAlone?: boolean;
}

/** A reading that passed all checks, in the form in which it is stored. */
export interface Passed {
  readonly node: number; // its index in the roster
  readonly body: Uint8Array;
  readonly readingHash: Uint8Array;
  readonly signature: Uint8Array;
}

/** The largest size of one reading: 256 boards, with room for white space. */
export const MAX_READING_BYTES = 131_072;
/** A late reading may have this many times its node's present boards. So invented ones cannot fill the database. */
const FORMER_BOARDS_FACTOR = 8;

/** This thread's key objects by their point, so that they outlive a roster. Making one costs about a verification. */
const keys = new LRUCache<string, KeyObject>({ maxSize: 250_000, sizeCalculation: () => 1 });

/** Checks readings against one roster, cheap checks first. */
export class ReadingVerifier {
  /** Only those that readings have named, because strangers can register any number. */
  readonly #lots = new Map<number, Lot>();
  readonly #roster: Roster;
  /** By a node's index plus one, as in `deviceNodes`. */
  readonly #boardCounts: Uint32Array;

  constructor(roster: Roster) {
    this.#roster = roster;
    this.#boardCounts = new Uint32Array(roster.nodeIds.length + 1);
    for (const owner of roster.deviceNodes) this.#boardCounts[owner]!++;
  }

  /**
   * Checks a reading, as text or packed. If it returns, the node signed the reading, and its time and figures are within
   * bounds.
   */
  verify(
    sent: string | Buffer,
    context: ReadingContext,
    allowance: Allowance & { readonly failed: { count: number } },
  ): Passed {
    const { reading, signature, packed } = typeof sent === "string" ? signedReadingOf(sent) : packedReadingOf(sent);
    const roster = this.#roster;
    const { nodeId, lotId, epoch } = reading;
    const node = searchId(roster.nodeIds, nodeId);
    demand(node >= 0, "Reading_UnknownNode", { nodeId, epoch });
    const place = searchId(roster.lotIds, lotId);
    demand(place >= 0, "Reading_WrongLot", { nodeId, lotId, epoch });
    requireOpen(reading, context);
    demand(searchId(roster.waitingIds, lotId) < 0, "Reading_LotWaits", { nodeId, lotId, epoch });
    demand(context.isSealingAllowed === true || reading.seal === undefined, "Ingest_SealingOff", { nodeId, epoch });
    const lot = this.#lots.get(place) ?? lotAt(roster, place);
    this.#lots.set(place, lot);
    checkReading(reading, epoch, lot);
    const body = packed ?? packReading(reading);
    // Boards may have been swapped since an earlier hour. Which node had them then is checked when that hour's report
    // is made.
    const isNewest = epochEndAt(epoch) + EPOCH_SEC > context.nowAt;
    const maxCount = isNewest ? 0 : FORMER_BOARDS_FACTOR * this.#boardCounts[node + 1]!;
    reading.devices.forEach(({ deviceIndex, deviceId }, i) => {
      const isOwn = isDeviceOf(roster, { node, lot: place }, deviceIndex, body, packedIdAt(i));
      if (!isOwn && reading.devices.length > maxCount)
        throw new Refusal("Reading_WrongDevice", { nodeId, epoch, deviceIndex, deviceId });
    });
    if (allowance.failed.count >= allowance.failureCount && !allowance.trustedNodes.has(node))
      throw new Refusal("Reading_TooManyFailures", { nodeId, epoch });
    const hash = readingHash(context.domain, reading);
    const hashBytes = Buffer.allocUnsafe(32);
    putHex(hashBytes, 0, hash);
    if (!verifyP256(this.#keyOf(node, context), hashBytes, signature)) {
      allowance.failed.count++;
      allowance.trustedNodes.delete(node);
      allowance.falseNodes.add(node);
      throw new Refusal("Reading_BadSignature", { nodeId, epoch, readingHash: hash });
    }
    checkSeal(reading);
    checkHidden(reading, lot);
    return { node, body, readingHash: hashBytes, signature };
  }

  #keyOf(node: number, { isAlone }: ReadingContext): KeyObject | string {
    const { buffer, byteOffset } = this.#roster.points;
    const point = Buffer.from(buffer, byteOffset + 64 * node, 64).toString("latin1");
    const known = keys.get(point);
    if (known !== undefined) return known;
    if (isAlone === true) return pemAt(this.#roster, node);
    const key = keyAt(this.#roster, node);
    keys.set(point, key);
    return key;
  }
}

/** A well-formed reading, with a signature in its one allowed form. */
interface Parsed {
  readonly reading: Reading;
  readonly signature: Uint8Array;
  readonly packed?: Uint8Array;
}

function packedReadingOf(sent: Buffer): Parsed {
  const [packed, signature] = [sent.subarray(0, -SIGNATURE_BYTES), sent.subarray(-SIGNATURE_BYTES)];
  const reading = parsePacked(packed);
  checkSignatureBytes(signature);
  return { reading, signature, packed };
}

function signedReadingOf(text: string): Parsed {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    throw new Refusal("Reading_NotJson", { text: text.slice(0, 80) });
  }
  const isObject = typeof json === "object" && json !== null && !Array.isArray(json);
  demand(isObject, "Reading_Malformed", { at: "", rule: "must be an object with reading and signature" });
  const { reading: fields, signature, key, ...others } = json as Partial<SignedReadingJson>;
  const [other] = Object.keys(others);
  demand(other === undefined, "Reading_Malformed", {
    at: `/${(other ?? "").slice(0, 80)}`,
    rule: "is not a known field",
  });
  const signed = parseSigned({ reading: fields, signature, key });
  parseNodeSignature(signed.signature);
  return { reading: signed.reading, signature: Buffer.from(signed.signature.slice(2), "hex") };
}

/** Refuses a reading if its epoch is not over yet, or was over too long ago. */
function requireOpen({ nodeId, epoch }: Reading, { window, nowAt }: ReadingContext): void {
  const { opensAt, closesAt, isEarly, isLate } = timingOf(epoch, window, nowAt);
  demand(!isEarly, "Reading_TooEarly", { nodeId, epoch, opensAt, nowAt });
  demand(!isLate, "Reading_TooLate", { nodeId, epoch, closesAt, nowAt });
}
