import { sshKeyIn } from "../../protocol/compute/sshKey.ts";
import type { Text } from "../figures.ts";

// The public SSH keys with which buyers reach their devices. A key is on the chain for good, where anybody can write
// anything in its place.

const TYPE =
  /^(?:ssh-(?:ed25519|rsa)|ecdsa-sha2-nistp(?:256|384|521)|sk-(?:ssh-ed25519|ecdsa-sha2-nistp256)@openssh\.com)$/;
/** The most that the market takes. */
const MAX_KEY_BYTES = 1_024;

export const KEY_FAULTS = {
  Private: {
    en: "This is a private key. Never share it. Use the file that ends in .pub.",
    ja: "これは秘密鍵です。絶対に共有しないでください。.pub で終わるファイルの内容を使用してください。",
  },
  Malformed: {
    en: "This is not a public SSH key. It must begin with its type, such as ssh-ed25519.",
    ja: "SSH公開鍵ではありません。ssh-ed25519 などの種類で始まる必要があります。",
  },
  Weak: {
    en: "No bastion takes this key: it is damaged, or an RSA key of fewer than 2,048 bits. Use an Ed25519 key.",
    ja: "この鍵は破損しているか、2,048 ビット未満の RSA 鍵のため使用できません。Ed25519 の鍵を使用してください。",
  },
  TooLong: {
    en: "This key is too long for the market. Use an Ed25519 key.",
    ja: "この鍵は長すぎます。Ed25519 の鍵を使用してください。",
  },
};

/** One public SSH key without its comment, which is often a mail address. All else is refused: it would be published. */
export function accessKeyIn(text: string): { key?: string; fault?: keyof typeof KEY_FAULTS } {
  if (/PRIVATE KEY|PuTTY-User-Key-File/.test(text)) return { fault: "Private" };
  const [, type = "", data = ""] = /^(\S+) +([A-Za-z0-9+/]{52,}={0,2})(?: [^\r\n]*)?$/.exec(text.trim()) ?? [];
  const key = `${type} ${data}`;
  if (key.length > MAX_KEY_BYTES) return { fault: "TooLong" };
  // The data begins with the length of the type's name, and that name.
  return TYPE.test(type) && atob(data.slice(0, 52)).startsWith(type, 4) ? { key } : { fault: "Malformed" };
}

/** A seller without a bastion may take a key that `rackbond provider` does not. */
export function keyWarnings(key: string): Text[] {
  return sshKeyIn(key) === undefined ? [KEY_FAULTS.Weak] : [];
}
