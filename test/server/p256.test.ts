import { createHash, verify } from "node:crypto";

import { p256 } from "@noble/curves/nist.js";
import { expect } from "chai";
import { toBeHex } from "ethers";

import { keyOf } from "../../server/attestation/nodekey.ts";
import { verifyP256 } from "../../server/base/p256.ts";
import type { Hex } from "../../server/protocol/bytes.ts";

const MESSAGE = Buffer.from("an hour");

/** A signature with this s and the next possible r, and the key for which it is valid. */
function signedWith(r: bigint, s: bigint): { key: ReturnType<typeof keyOf>; signature: Uint8Array } {
  const signature = new p256.Signature(r, s, 0);
  try {
    const { x, y } = signature.recoverPublicKey(createHash("sha256").update(MESSAGE).digest()).toAffine();
    return { key: keyOf({ x: toBeHex(x, 32) as Hex, y: toBeHex(y, 32) as Hex }), signature: signature.toBytes() };
  } catch {
    return signedWith(r + 1n, s);
  }
}

describe("a P-256 signature", () => {
  it("is valid as it is for Node, whatever the number of bits in r and s", () => {
    for (let bit = 0n; bit < 256n; bit++)
      for (const { key, signature } of [signedWith(1n << bit, 1n << bit), signedWith(1n << bit, 1n << (255n - bit))]) {
        expect(verify("sha256", MESSAGE, { key, dsaEncoding: "ieee-p1363" }, signature)).to.equal(true);
        expect(verifyP256(key, MESSAGE, signature), `bit ${bit}`).to.equal(true);
      }
  });

  it("is false with a changed byte, another length, only zeros or another message", () => {
    const { key, signature } = signedWith(1n << 200n, 1n << 247n);
    const changed = Array.from(signature, (byte, at) => signature.with(at, byte ^ 0x80));
    for (const other of [...changed, signature.subarray(0, 63), Uint8Array.of(...signature, 0), new Uint8Array(64)])
      expect(verifyP256(key, MESSAGE, other)).to.equal(false);
    expect(verifyP256(key, MESSAGE.subarray(1), signature)).to.equal(false);
  });
});
