import { gcm } from "@noble/ciphers/aes.js";

import { bytesOf, hexOf, type Hex } from "../bytes.ts";
import { derived } from "./keys.ts";

// AES-256-GCM for keys that encrypt one message only. The cipher's key and its IV both derive from the given key.

const [KEY_BYTES, IV_BYTES] = [32, 12];

function cipherOf(key: Hex) {
  const bytes = derived(key, "cipher", KEY_BYTES + IV_BYTES);
  return gcm(bytes.subarray(0, KEY_BYTES), bytes.subarray(KEY_BYTES));
}

export function encrypt(key: Hex, plain: Uint8Array): Hex {
  return hexOf(cipherOf(key).encrypt(plain));
}

/** The plain bytes; undefined if the key is another one, or the ciphertext was changed. */
export function decrypt(key: Hex, ciphertext: Hex): Uint8Array | undefined {
  try {
    return cipherOf(key).decrypt(bytesOf(ciphertext));
  } catch {
    return undefined;
  }
}
