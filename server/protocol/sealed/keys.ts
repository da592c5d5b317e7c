import { hkdf } from "@noble/hashes/hkdf.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { utf8ToBytes } from "@noble/hashes/utils.js";

import { bytesOf, hexOf, type Hex } from "../bytes.ts";
import type { Reading } from "../telemetry/reading.ts";
import { epochStartAt } from "../units.ts";

// The keys of a sealed lot. The lot's secret gives a key for each node, that one a key for each month, and that one a
// key for each reading. No key gives the one above it or one beside it.

/** What a key opens. Each part narrows the one before it, and is only given together with it. */
export interface Scope {
  readonly lotId: bigint;
  readonly nodeId?: bigint;
  /** A month in UTC, like 2026-12. */
  readonly month?: string;
  /** The nonce of one reading. */
  readonly nonce?: Hex;
}

/** Keys by the `scopeText` of what they open. A lot's secret is the key whose scope is the lot alone. */
export type ViewingKeys = ReadonlyMap<string, Hex>;

/** A lot with fewer sealed hosts hides little, because its totals are close to each host's figures. */
export const LEAST_HIDING_HOSTS = 8;

function stepsOf({ lotId, nodeId, month, nonce }: Scope): string[] {
  const parts = Object.entries({ lot: lotId, node: nodeId, month, reading: nonce });
  return parts.flatMap(([name, value]) => (value === undefined ? [] : [`${name} ${value}`]));
}

/** A scope in words, like `lot 7 node 12 month 2026-12`. */
export function scopeText(scope: Scope): string {
  return stepsOf(scope).join(" ");
}

/** The month in UTC in which an epoch lies. */
export function monthOf(epoch: bigint): string {
  return new Date(Number(epochStartAt(epoch)) * 1000).toISOString().slice(0, 7);
}

/** The scope of a sealed reading's key, or of the month's key for a reading that is not sealed yet. */
export function scopeOf({ lotId, nodeId, epoch, seal }: Reading): Scope {
  return { lotId, nodeId, month: monthOf(epoch), ...(seal && { nonce: seal.nonce }) };
}

/** Bytes for one purpose from a key, by HKDF with SHA-256. */
export function derived(key: Hex, purpose: string, byteCount = 32): Uint8Array {
  return hkdf(sha256, bytesOf(key), utf8ToBytes("rackbond sealed 1"), utf8ToBytes(purpose), byteCount);
}

/** The key of a scope, from the narrowest of the given keys that covers it; undefined if none does. */
export function keyOf(keys: ViewingKeys, scope: Scope): Hex | undefined {
  const steps = stepsOf(scope);
  const keyAt = (depth: number): Hex | undefined => {
    const text = steps.slice(0, depth).join(" ");
    if (depth === 1 || keys.has(text)) return keys.get(text);
    const above = keyAt(depth - 1);
    return above && hexOf(derived(above, text));
  };
  return keyAt(steps.length);
}

/** A new, random secret for a lot. */
export function newSecret(lotId: bigint): ViewingKeys {
  return new Map([[scopeText({ lotId }), hexOf(crypto.getRandomValues(new Uint8Array(32)))]]);
}
