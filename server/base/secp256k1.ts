import { createRequire } from "node:module";

import { Signature, SigningKey, computeAddress, getBytes, hexlify, recoverAddress, type BytesLike } from "ethers";
import type * as Library from "secp256k1";

// Signs and recovers with libsecp256k1, which is ten to thirty times as fast as ethers and gives the same bytes. ethers
// does the work where the library has no build: on some platforms, and in the programs that are shipped as one file.

const library = loadLibrary();

/** Whether libsecp256k1 does the work on this machine. */
export const isNative = library !== undefined;

function loadLibrary(): typeof Library | undefined {
  try {
    // Not the package's main module, which falls back to a JavaScript curve of its own.
    return createRequire(import.meta.url)("secp256k1/bindings.js") as typeof Library;
  } catch {
    return undefined;
  }
}

/** A private key for ethers that signs with the library. */
export class FastSigningKey extends SigningKey {
  /** ethers asks for this each time that a wallet is connected to a provider. */
  override get publicKey(): string {
    return library === undefined ? super.publicKey : hexlify(library.publicKeyCreate(getBytes(this.privateKey), false));
  }

  override sign(digest: BytesLike): Signature {
    if (library === undefined) return super.sign(digest);
    const { signature, recid } = library.ecdsaSign(getBytes(digest), getBytes(this.privateKey));
    return Signature.from(hexlify(Uint8Array.of(...signature, recid)));
  }
}

/** The address of the key that signed a digest. Throws if no key can have made the signature. */
export function recoverSigner(digest: string, signature: Signature): string {
  if (library === undefined) return recoverAddress(digest, signature);
  const rs = getBytes(signature.serialized).subarray(0, 64);
  return computeAddress(hexlify(library.ecdsaRecover(rs, signature.yParity, getBytes(digest), false)));
}
