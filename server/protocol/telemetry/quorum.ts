import { Signature, concat, recoverAddress } from "ethers";
import type { Hex } from "../bytes.ts";
import { Refusal, demand } from "../refusal.ts";

const HALF_ORDER = 0x7fffffffffffffffffffffffffffffff5d576e7357a4501ddfe92f46681b20a0n;

/**
 * The signatures as Telemetry.submit takes them: bit i for signer i, and 64 bytes (EIP-2098) per set bit by ascending
 * index.
 */
export interface PackedSignatures {
  readonly signerBitmap: bigint;
  readonly signatures: Hex;
}

/** The number of signatures in a quorum of n = 3f+1 oracles. */
export function quorumCount(faultyCount: number): number {
  return 2 * faultyCount + 1;
}

function compactOf(text: string): Signature {
  if (!/^0x([0-9a-fA-F]{128}|[0-9a-fA-F]{130})$/.test(text)) throw malformed(text);
  // A signature of 65 bytes has the whole of s. In 64 bytes the top bit of s is the parity.
  const word = BigInt(`0x${text.slice(66, 130)}`);
  const s = text.length === 132 ? word : BigInt.asUintN(255, word);
  demand(s <= HALF_ORDER, "Signature_HighS", { s });
  try {
    return Signature.from(text);
  } catch {
    throw malformed(text);
  }
}

/** Returns the address that signed a digest. A server passes one that is faster than that of ethers. */
type Recover = (digest: Hex, signature: Signature) => string;

// Signers by digest and signature. The same few signatures are checked again and again, so the newest results are kept.
const known = new Map<string, string>();
const KNOWN_COUNT = 2048;

function signerOf(digest: Hex, signature: string, recover: Recover): string {
  const key = `${digest}/${signature}`;
  const before = known.get(key);
  if (before !== undefined) return before;
  const compact = compactOf(signature);
  try {
    const signer = recover(digest, compact);
    for (const oldest of known.keys()) {
      if (known.size < KNOWN_COUNT) break;
      known.delete(oldest);
    }
    known.set(key, signer);
    return signer;
  } catch {
    throw malformed(signature);
  }
}

function malformed(text: string): Refusal {
  return new Refusal("Signature_Malformed", { text: text.slice(0, 140) });
}

/** The index in `signers` of the account that signed a digest. Refuses the signature of any other account. */
export function signerIndexOf(
  digest: Hex,
  signers: readonly string[],
  signature: string,
  recover: Recover = recoverAddress,
): number {
  const signer = signerOf(digest, signature, recover);
  const index = signers.findIndex((address) => address.toLowerCase() === signer.toLowerCase());
  demand(index >= 0, "Quorum_UnknownSigner", { signer });
  return index;
}

/**
 * Packs exactly 2f+1 signatures: those of the lowest signer indices, in order of the index. Signatures may have 64 or
 * 65 bytes and come in any order. Refuses the signature of an unknown account, two by one signer, and fewer than 2f+1.
 */
export function packSignatures(
  digest: Hex,
  signers: readonly string[],
  faultyCount: number,
  signatures: readonly string[],
  recover: Recover = recoverAddress,
): PackedSignatures {
  const byIndex = new Map<number, string>();
  for (const signature of signatures) {
    const signerIndex = signerIndexOf(digest, signers, signature, recover);
    demand(!byIndex.has(signerIndex), "Quorum_SignerTwice", { signerIndex, signer: signers[signerIndex] ?? "" });
    byIndex.set(signerIndex, compactOf(signature).compactSerialized);
  }
  const needed = quorumCount(faultyCount);
  demand(byIndex.size >= needed, "Quorum_TooFew", { signatureCount: byIndex.size, quorumCount: needed });
  const chosen = [...byIndex].sort(([a], [b]) => a - b).slice(0, needed);
  const signerBitmap = chosen.reduce((bitmap, [signerIndex]) => bitmap | (1n << BigInt(signerIndex)), 0n);
  return { signerBitmap, signatures: concat(chosen.map(([, compact]) => compact)) as Hex };
}
