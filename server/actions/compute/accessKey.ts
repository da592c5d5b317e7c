import { isWholeKey, sshKeyIn } from "../../protocol/compute/sshKey.ts";
import type { Text } from "../figures.ts";

// The public SSH keys with which buyers reach their devices. A key is on the chain for good, where anybody can write
// anything in its place.

const TYPE =
  /^(?:ssh-(?:ed25519|rsa)|ecdsa-sha2-nistp(?:256|384|521)|sk-(?:ssh-ed25519|ecdsa-sha2-nistp256)@openssh\.com)$/;
/** The most that the market takes. */
const MAX_KEY_BYTES = 1_024;
const MAX_TEXT_LENGTH = 16_384;
/** The file that PuTTYgen saves. */
const RFC_4716 = /---- BEGIN SSH2 PUBLIC KEY ----([^]*?)---- END SSH2 PUBLIC KEY ----/g;

export const KEY_FAULTS = {
  Private: {
    en: "This is a private key. Never share it. Use the file that ends in .pub.",
    ja: "これは秘密鍵です。絶対に共有しないでください。.pubで終わるファイルの内容を使用してください。",
  },
  Malformed: {
    en: "This is not a public SSH key. It must begin with its type, such as ssh-ed25519.",
    ja: "SSH公開鍵ではありません。ssh-ed25519などの種類で始まる必要があります。",
  },
  Several: {
    en: "This text has more than one key. Give only the one that you will log in with.",
    ja: "複数の鍵が含まれています。ログインに使う鍵を1つだけ入力してください。",
  },
  Damaged: {
    en: "This key is incomplete or was changed. Copy the whole .pub file again.",
    ja: "この鍵は途中で切れているか、変更されています。.pubファイルの全体をもう一度コピーしてください。",
  },
  OtherType: {
    en: "Hosts take neither DSA keys nor certificates. Use an Ed25519 key.",
    ja: "DSA鍵と証明書は使用できません。Ed25519の鍵を使用してください。",
  },
  Pem: {
    en: "This public key is in PEM format. Print it in SSH's format with ssh-keygen -y -f and your private key's file.",
    ja: "PEM形式の公開鍵です。ssh-keygen -y -fに秘密鍵のファイルを指定して、SSH形式で出力してください。",
  },
  Weak: {
    en: "No bastion takes this key: it is damaged, or an RSA key of fewer than 2,048 bits. Use an Ed25519 key.",
    ja: "この鍵は破損しているか、2,048ビット未満のRSA鍵のため使用できません。Ed25519の鍵を使用してください。",
  },
  TooLong: {
    en: "This key is too long for the market. Use an Ed25519 key.",
    ja: "この鍵は長すぎます。Ed25519の鍵を使用してください。",
  },
};

/** One public SSH key without its comment, which is often a mail address. All else is refused: it would be published. */
export function accessKeyIn(text: string): { key?: string; fault?: keyof typeof KEY_FAULTS } {
  if (/PRIVATE KEY|PuTTY-User-Key-File/.test(text)) return { fault: "Private" };
  if (/BEGIN (RSA )?PUBLIC KEY/.test(text)) return { fault: "Pem" };
  if (text.length > MAX_TEXT_LENGTH) return { fault: "TooLong" };
  const words = text
    .replace(RFC_4716, (_, body: string) => lineOf(body))
    .trim()
    .split(/\s+/);
  const [type = "", ...pieces] = words;
  if (/^ssh-dss$|-cert-v01@openssh\.com$/.test(type)) return { fault: "OtherType" };
  if (!TYPE.test(type)) return { fault: "Malformed" };
  if (words.filter((word, at) => TYPE.test(word) && words[at + 1]?.startsWith("AAAA")).length > 1)
    return { fault: "Several" };
  // A mail program may have broken the data into lines. Only the lengths in it tell where the comment begins.
  let data = "";
  for (const piece of pieces) {
    data += piece;
    const key = `${type} ${data}`;
    if (key.length > MAX_KEY_BYTES) return { fault: "TooLong" };
    if (isWholeKey(type, data)) return { key };
  }
  return { fault: "Damaged" };
}

/** The type and the data of a key in the format of RFC 4716. A header has a colon, and goes on after a backslash. */
function lineOf(body: string): string {
  const lines = body.replace(/\\(\r\n?|\n)/g, "").split(/[\r\n]+/);
  const data = lines
    .filter((line) => !line.includes(":"))
    .join("")
    .replace(/\s/g, "");
  // The data begins with the length of the type's name, and that name.
  const head = atob(/^[A-Za-z0-9+/]{52}/.exec(data)?.[0] ?? "");
  return `${head.slice(4, 4 + head.charCodeAt(3))} ${data} `;
}

/** A seller without a bastion may take a key that `rackbond provider` does not. */
export function keyWarnings(key: string): Text[] {
  return sshKeyIn(key) === undefined ? [KEY_FAULTS.Weak] : [];
}
