import type { KeyObject } from "node:crypto";

import { isSignedBy } from "../attestation/nodekey.ts";
import { isDeviceOf, keyAt, lotAt, searchId, type Roster } from "../chain/roster.ts";
import { bytesOf, type Hex } from "../protocol/bytes.ts";
import type { Lot } from "../protocol/telemetry/lot.ts";
import { packReading, packedIdAt } from "../protocol/telemetry/packed.ts";
import { readingHash, type Reading, type SignedReadingJson } from "../protocol/telemetry/reading.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import { checkReading, parseSigned, timingOf, type Window } from "../protocol/telemetry/rules.ts";
import { parseNodeSignature } from "../protocol/telemetry/signature.ts";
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

/** Checks readings against one roster, cheap checks first. Each node's key object is made once. */
export class ReadingVerifier {
  readonly #keys = new Map<number, KeyObject>();
  readonly #lots: Lot[];
  readonly #roster: Roster;

  constructor(roster: Roster) {
    this.#roster = roster;
    this.#lots = Array.from(roster.lotIds, (_, place) => lotAt(roster, place));
  }

  /**
   * Checks the text of a reading. If it returns, the node signed the reading, and its time and figures are within
   * bounds.
   */
  verify(text: string, context: ReadingContext, allowance: Allowance & { readonly failed: { count: number } }): Passed {
    const { reading, signature } = signedReadingOf(text);
    const roster = this.#roster;
    const { nodeId, lotId, epoch } = reading;
    const node = searchId(roster.nodeIds, nodeId);
    demand(node >= 0, "Reading_UnknownNode", { nodeId, epoch });
    const place = searchId(roster.lotIds, lotId);
    demand(place >= 0, "Reading_WrongLot", { nodeId, lotId, epoch });
    requireOpen(reading, context);
    checkReading(reading, epoch, this.#lots[place]!);
    const body = packReading(reading);
    // Boards may have been swapped since an earlier hour. Which node had them then is checked when that hour's report
    // is made.
    const isNewest = epochEndAt(epoch) + EPOCH_SEC > context.nowAt;
    reading.devices.forEach(({ deviceIndex, deviceId }, i) => {
      const isOwn = isDeviceOf(roster, { node, lot: place }, deviceIndex, body, packedIdAt(i));
      if (!isOwn && isNewest) throw new Refusal("Reading_WrongDevice", { nodeId, epoch, deviceIndex, deviceId });
    });
    if (allowance.failed.count >= allowance.failureCount && !allowance.trustedNodes.has(node))
      throw new Refusal("Reading_TooManyFailures", { nodeId, epoch });
    const hash = readingHash(context.domain, reading);
    if (!isSignedBy(this.#keyOf(node), hash, signature)) {
      allowance.failed.count++;
      allowance.trustedNodes.delete(node);
      allowance.falseNodes.add(node);
      throw new Refusal("Reading_BadSignature", { nodeId, epoch, readingHash: hash });
    }
    return { node, body, readingHash: bytesOf(hash), signature: bytesOf(signature) };
  }

  #keyOf(node: number): KeyObject {
    const known = this.#keys.get(node);
    if (known !== undefined) return known;
    const key = keyAt(this.#roster, node);
    this.#keys.set(node, key);
    return key;
  }
}

function signedReadingOf(text: string): { reading: Reading; signature: Hex } {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    throw new Refusal("Reading_NotJson", { text: text.slice(0, 80) });
  }
  const isObject = typeof json === "object" && json !== null && !Array.isArray(json);
  demand(isObject, "Reading_Malformed", { at: "", rule: "must be an object with reading and signature" });
  const { reading: fields, signature, ...others } = json as Partial<SignedReadingJson>;
  const [other] = Object.keys(others);
  demand(other === undefined, "Reading_Malformed", {
    at: `/${(other ?? "").slice(0, 80)}`,
    rule: "is not a known field",
  });
  const signed = parseSigned({ reading: fields, signature });
  parseNodeSignature(signed.signature);
  return signed;
}

/** Refuses a reading if its epoch is not over yet, or was over too long ago. */
function requireOpen({ nodeId, epoch }: Reading, { window, nowAt }: ReadingContext): void {
  const { opensAt, closesAt, isEarly, isLate } = timingOf(epoch, window, nowAt);
  demand(!isEarly, "Reading_TooEarly", { nodeId, epoch, opensAt, nowAt });
  demand(!isLate, "Reading_TooLate", { nodeId, epoch, closesAt, nowAt });
}
