import { Signature, recoverAddress } from "ethers";
import { bytesOf, hexOf, type Hex } from "../bytes.ts";
import { Refusal } from "../refusal.ts";

// A node signs the 32 bytes of its reading's hash with ECDSA over P-256 and SHA-256, as node:crypto, WebCrypto and TPMs
// do. So a contract verifies (sha256(readingHash), r, s). Both (r, s) and (r, n − s) would be valid. Only the one with
// s ≤ n/2 is accepted, as in OpenZeppelin's P256, so that nobody can make a second signature out of the first.

/** Order of the P-256 group. */
export const P256_ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;
const SIGNATURE = /^0x[0-9a-f]{128}$/;

/** Reads r and s from a node signature: 64 bytes, r ‖ s. Refuses values out of range and an s in the upper half. */
export function parseNodeSignature(signature: string): { r: bigint; s: bigint } {
  if (!SIGNATURE.test(signature)) throw new Refusal("Signature_Malformed", { text: signature.slice(0, 140) });
  const r = BigInt(signature.slice(0, 66));
  const s = BigInt(`0x${signature.slice(66)}`);
  if (r === 0n || r >= P256_ORDER || s === 0n || s >= P256_ORDER) throw new Refusal("Signature_OutOfRange", { r, s });
  if (s > P256_ORDER >> 1n) throw new Refusal("Signature_HighS", { s });
  return { r, s };
}

/** Refuses the 64 bytes of a signature as `parseNodeSignature` does. The first bytes of r and s mostly decide. */
export function checkSignatureBytes(signature: Uint8Array): void {
  const [r, s] = [signature[0]!, signature[32]!];
  if (r === 0 || r === 0xff || s === 0 || s >= 0x7f) parseNodeSignature(hexOf(signature));
}

/** The same signature with s in the lower half. Signers use it because their libraries may return either half. */
export function lowerS(signature: Hex): Hex {
  if (!SIGNATURE.test(signature)) throw new Refusal("Signature_Malformed", { text: signature.slice(0, 140) });
  const s = BigInt(`0x${signature.slice(66)}`);
  const lower = s > P256_ORDER >> 1n ? P256_ORDER - s : s;
  return `${signature.slice(0, 66)}${lower.toString(16).padStart(64, "0")}` as Hex;
}

/** The bytes that a node signs (its signature algorithm hashes them with SHA-256). */
export function signedBytes(readingHash: Hex): Uint8Array {
  return bytesOf(readingHash);
}

/** Whether the key of a registered point signed the hash. For browsers, which have no node:crypto. */
export async function isSignedByPoint(point: { x: Hex; y: Hex }, readingHash: Hex, signature: Hex): Promise<boolean> {
  parseNodeSignature(signature);
  const algorithm = { name: "ECDSA", namedCurve: "P-256" };
  const raw = new Uint8Array([4, ...bytesOf(point.x), ...bytesOf(point.y)]);
  const key = await crypto.subtle.importKey("raw", raw, algorithm, false, ["verify"]);
  const signed = new Uint8Array(signedBytes(readingHash));
  return await crypto.subtle.verify(
    { name: "ECDSA", hash: "SHA-256" },
    key,
    new Uint8Array(bytesOf(signature)),
    signed,
  );
}

/** The account whose key signed a digest; undefined if the signature is malformed. */
export function signerOf(digest: Hex, signature: string): string | undefined {
  try {
    return recoverAddress(digest, signature);
  } catch {
    return undefined;
  }
}

/**
 * A signature in the one form that the contracts take from a key: 65 bytes that end in 27 or 28. Some hardware wallets
 * end it in 0 or 1, and some send 64 bytes. What is not by the account's own key stays as it is, because a contract
 * account gives the last byte a meaning of its own.
 */
export function asContractsTake(signature: string, digest: Hex, account: string): Hex {
  const isOwn = signerOf(digest, signature)?.toLowerCase() === account.toLowerCase();
  return (isOwn ? Signature.from(signature).serialized : signature) as Hex;
}
