import { verify, type KeyObject } from "node:crypto";

const [SEQUENCE, INTEGER] = [0x30, 0x02];
const NUMBER_BYTES = 32;
const der = new Uint8Array(2 + 2 * (3 + NUMBER_BYTES));

/**
 * Whether 64 bytes r ‖ s are a key's ECDSA signature of a message, with SHA-256. Node gets them as DER, and the key
 * without options: with `dsaEncoding: "ieee-p1363"`, a verification takes about two thirds longer.
 */
export function verifyP256(key: KeyObject | string, message: Uint8Array, signature: Uint8Array): boolean {
  if (signature.length !== 2 * NUMBER_BYTES) return false;
  let end = 2;
  for (const until of [NUMBER_BYTES, 2 * NUMBER_BYTES]) {
    // An integer has no leading zeros, except one that keeps it from being negative.
    let from = until - NUMBER_BYTES;
    while (from < until - 1 && signature[from] === 0) from++;
    const zeroCount = signature[from]! >> 7;
    der[end++] = INTEGER;
    der[end++] = zeroCount + until - from;
    if (zeroCount > 0) der[end++] = 0;
    while (from < until) der[end++] = signature[from++]!;
  }
  der[0] = SEQUENCE;
  der[1] = end - 2;
  return verify("sha256", message, key, der.subarray(0, end));
}
