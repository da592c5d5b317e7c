import { createPublicKey } from "node:crypto";
import { statSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";

import { Signature, computeAddress, recoverAddress } from "ethers";

import { Failure, codeOf } from "../base/failure.ts";
import { hexOf, type Hex } from "../protocol/bytes.ts";
import { keccak256 } from "../protocol/keccak.ts";
import { shellWord } from "../protocol/shellWord.ts";
import type { KeySigner } from "./key.ts";

/** A secp256k1 key that is kept outside this program, in a key management service or a hardware module. */
export interface DigestSource {
  /** The public key in DER (SubjectPublicKeyInfo), as key management services give it, or the 65 bytes of the point. */
  readonly publicKey: Uint8Array;
  /**
   * Signs 32 bytes without hashing them. Returns an ECDSA signature in DER, or r ‖ s of 32 bytes each; s may be high.
   */
  signDigest(digest: Uint8Array): Promise<Uint8Array>;
  /** Closes the source's connections and sessions. */
  close?(): Promise<void>;
}

export const SECP256K1_ORDER = 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141n;

/**
 * A signer that uses an external source. It checks that each signature is of the source's key. `what` names the source
 * in errors.
 */
export function externalSigner(source: DigestSource, what: string): KeySigner {
  const address = addressOf(source.publicKey, what);
  return {
    address,
    async sign(preimage) {
      const digest = keccak256(preimage);
      const { r, s } = parseEcdsa(await source.signDigest(digest), SECP256K1_ORDER, what);
      return compactOf(digest, r, s, address, what);
    },
    close: async () => await source.close?.(),
  };
}

/**
 * A signer whose source comes from a JavaScript module. The module's default export is a function that returns a
 * `DigestSource`.
 */
export async function moduleSigner(file: string): Promise<KeySigner> {
  const what = `the key module ${file}`;
  const found = statSync(file, { throwIfNoEntry: false });
  if (found === undefined || !found.isFile())
    throw new Failure("Key_Unreadable", `${what} is not a file; check the path`);
  if (process.getuid !== undefined && (found.mode & 0o022) !== 0)
    throw new Failure("Key_FileOpen", `other users can change ${what}; run: chmod go-w ${shellWord(file)}`);
  const signer = await withoutMessages(`${what} could not be opened`, async () => {
    const { default: open } = (await import(pathToFileURL(resolve(file)).href)) as {
      default: () => Promise<DigestSource>;
    };
    return externalSigner(await open(), what);
  });
  return {
    address: signer.address,
    sign: (preimage) => withoutMessages(`${what} could not sign`, () => signer.sign(preimage)),
    close: () => withoutMessages(`${what} could not be closed`, () => signer.close()),
  };
}

/** Passes on only the code or name of an error, because the message of a foreign module may contain its credentials. */
async function withoutMessages<T>(problem: string, call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (error) {
    if (error instanceof Failure) throw error;
    throw new Failure(
      "Key_Module",
      `${problem}: ${codeOf(error) ?? (error as Error | null)?.name ?? "unknown"}; check the module and its settings`,
    );
  }
}

/** The address of a public key, in DER or as a point. */
export function addressOf(publicKey: Uint8Array, what: string): string {
  const isPoint = publicKey.length === 65 && publicKey[0] === 4;
  try {
    return computeAddress(hexOf(isPoint ? publicKey : pointOfSpki(publicKey, "secp256k1", what)));
  } catch (error) {
    if (error instanceof Failure) throw error;
    throw new Failure(
      "Key_BadPublicKey",
      `${what}: the public key is not on the curve secp256k1; create a key on that curve`,
    );
  }
}

/** The 65 bytes of the point in a SubjectPublicKeyInfo; refuses another curve. */
export function pointOfSpki(der: Uint8Array, curve: "secp256k1" | "P-256", what: string): Uint8Array {
  try {
    const { crv, x, y } = createPublicKey({ key: Buffer.from(der), format: "der", type: "spki" }).export({
      format: "jwk",
    });
    if (crv === curve && x !== undefined && y !== undefined)
      return Buffer.concat([Buffer.of(4), Buffer.from(x, "base64url"), Buffer.from(y, "base64url")]);
  } catch {
    // The error is thrown below.
  }
  throw new Failure(
    "Key_BadPublicKey",
    `${what}: the public key is not a SubjectPublicKeyInfo on the curve ${curve}; create a key on that curve`,
  );
}

/** r and s of an ECDSA signature in DER or of 64 bytes. A high s is converted to the lower half. */
export function parseEcdsa(signature: Uint8Array, order: bigint, what: string): { r: bigint; s: bigint } {
  const bad = () =>
    new Failure(
      "Key_BadSignature",
      `${what}: the answer is not an ECDSA signature; let the signer return r and s, or DER`,
    );
  const [r, s] =
    signature.length === 64
      ? [BigInt(hexOf(signature.subarray(0, 32))), BigInt(hexOf(signature.subarray(32)))]
      : derIntegers(signature, bad);
  if (r <= 0n || r >= order || s <= 0n || s >= order) throw bad();
  return { r, s: s > order >> 1n ? order - s : s };
}

// Reads a SEQUENCE of two INTEGERs of at most 33 bytes each. Only DER's canonical form is accepted: lengths below 128,
// no needless zero, no negative number.
function derIntegers(der: Uint8Array, bad: () => Failure): [bigint, bigint] {
  if (der[0] !== 0x30 || der[1] !== der.length - 2 || der.length > 72) throw bad();
  let at = 2;
  const integer = () => {
    const length = der[at + 1];
    const bytes = der.subarray(at + 2, at + 2 + (length ?? 0));
    if (der[at] !== 2 || length === undefined || length === 0 || length > 33 || bytes.length !== length) throw bad();
    if (bytes[0]! >= 128 || (bytes[0] === 0 && (bytes[1] ?? 0) < 128)) throw bad();
    at += 2 + length;
    return BigInt(hexOf(bytes));
  };
  const integers: [bigint, bigint] = [integer(), integer()];
  if (at !== der.length) throw bad();
  return integers;
}

/**
 * The signature in the compact form of EIP-2098, with the parity that gives the key's address. Refuses the signature if
 * neither parity does.
 */
export function compactOf(digest: Uint8Array, r: bigint, s: bigint, address: string, what: string): Hex {
  const word = (value: bigint) => `0x${value.toString(16).padStart(64, "0")}`;
  for (const yParity of [0, 1] as const) {
    const signature = Signature.from({ r: word(r), s: word(s), yParity });
    try {
      if (recoverAddress(digest, signature) === address) return signature.compactSerialized as Hex;
    } catch {
      // No point has this r.
    }
  }
  throw new Failure(
    "Key_WrongSignature",
    `${what}: the signature was not made by the key of ${address}; check which key the signer uses`,
  );
}
