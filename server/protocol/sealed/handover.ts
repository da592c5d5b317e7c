import { x25519 } from "@noble/curves/ed25519.js";
import { concatBytes } from "@noble/hashes/utils.js";

import { ZERO_BYTES32, bytesOf, hexOf, type Hex } from "../bytes.ts";
import { demand } from "../refusal.ts";
import { structHash, typedStruct } from "../typed.ts";
import { decrypt, encrypt } from "./cipher.ts";
import { derived } from "./keys.ts";

// How an oracle hands the keys of readings to another one. The asker signs a new X25519 key, and the answer is
// encrypted to it. So whoever overhears or repeats a request learns nothing.

/** What the asking oracle signs. */
export interface KeyClaim {
  readonly epoch: bigint;
  readonly replyKey: Hex;
}

export interface KeyRequest extends KeyClaim {
  readonly signature: Hex;
  readonly hashes: readonly Hex[];
}

export interface KeyAnswer {
  /** A new X25519 key of the answering oracle. */
  readonly senderKey: Hex;
  /** A key for each hash of the request, or zeros. */
  readonly ciphertext: Hex;
}

const CLAIM = typedStruct("KeyRequest", {
  KeyRequest: [
    { name: "epoch", type: "uint64" },
    { name: "replyKey", type: "bytes32" },
  ],
});

/** The bytes that the asker hashes and signs, in the domain of the oracles' votes. */
export function claimPreimage(ballotDomain: Hex, { epoch, replyKey }: KeyClaim): Uint8Array {
  return bytesOf(`0x1901${ballotDomain.slice(2)}${structHash(CLAIM, { epoch, replyKey }).slice(2)}`);
}

function sharedKey(own: Uint8Array, other: Hex, { replyKey, senderKey }: { replyKey: Hex; senderKey: Hex }): Hex {
  return hexOf(derived(hexOf(x25519.getSharedSecret(own, bytesOf(other))), `handover ${replyKey} ${senderKey}`));
}

/** Encrypts keys for the asker. */
export function keyAnswerOf({ replyKey }: KeyClaim, keys: readonly (Hex | undefined)[]): KeyAnswer {
  const { secretKey, publicKey } = x25519.keygen();
  const senderKey = hexOf(publicKey);
  const plain = concatBytes(...keys.map((key) => bytesOf(key ?? ZERO_BYTES32)));
  return { senderKey, ciphertext: encrypt(sharedKey(secretKey, replyKey, { replyKey, senderKey }), plain) };
}

/** A new claim, and the function that reads the answers to it. The caller must check each key on its reading. */
export function newClaim(epoch: bigint): { claim: KeyClaim; read: (answer: KeyAnswer) => (Hex | undefined)[] } {
  const { secretKey, publicKey } = x25519.keygen();
  const replyKey = hexOf(publicKey);
  const read = ({ senderKey, ciphertext }: KeyAnswer) => {
    const plain = decrypt(sharedKey(secretKey, senderKey, { replyKey, senderKey }), ciphertext);
    demand(plain !== undefined, "Peer_NoKeys", { epoch });
    const keys = Array.from({ length: plain.length >> 5 }, (_, i) => hexOf(plain.subarray(32 * i, 32 * i + 32)));
    return keys.map((key) => (key === ZERO_BYTES32 ? undefined : key));
  };
  return { claim: { epoch, replyKey }, read };
}
