import { expect } from "chai";
import { Signature, SigningKey, ZeroHash, computeAddress, id, recoverAddress, toBeHex } from "ethers";
import { FastSigningKey, isNative, recoverSigner } from "../../server/base/secp256k1.ts";

const ORDER = 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141n;
const BUILT_FOR = ["linux x64", "darwin arm64", "win32 x64"];

describe("libsecp256k1", () => {
  // A digest from the curve's order up gets another valid signature. One hash in 2^128 is such a digest.
  const edges = [ZeroHash, toBeHex(ORDER - 1n)];
  const digests = [...edges, ...Array.from({ length: 100 }, (_, i) => id(`digest ${i}`))];

  it("does the work on the platforms for which its package has a build", () =>
    expect(isNative || !BUILT_FOR.includes(`${process.platform} ${process.arch}`)).to.equal(true));

  it("signs the bytes that ethers signs, and recovers the same signer", () => {
    for (const [index, digest] of digests.entries()) {
      const key = id(`key ${index}`);
      const signature = new FastSigningKey(key).sign(digest);
      expect(signature.serialized, digest).to.equal(new SigningKey(key).sign(digest).serialized);
      expect(new FastSigningKey(key).publicKey).to.equal(new SigningKey(key).publicKey);
      expect(recoverSigner(digest, signature), digest).to.equal(computeAddress(key));
    }
  });

  it("refuses the signatures that ethers refuses", () => {
    const noPoint = 5n; // no point of the curve has this x
    for (const [r, s] of [
      [0n, 1n],
      [1n, 0n],
      [ORDER, 1n],
      [noPoint, 1n],
    ] as const) {
      const signature = Signature.from({ r: toBeHex(r, 32), s: toBeHex(s, 32), v: 27 });
      expect(() => recoverAddress(id("a"), signature), `ethers, ${r}`).to.throw();
      expect(() => recoverSigner(id("a"), signature), `${r}`).to.throw();
    }
  });
});
