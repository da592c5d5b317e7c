import { Failure } from "../../base/failure.ts";
import { readBounded } from "../attest/boundedFiles.ts";

// The public SSH keys with which buyers reach their devices. A key is on the chain for good, where anybody can write
// anything in its place.

const TYPE =
  /^(?:ssh-(?:ed25519|rsa)|ecdsa-sha2-nistp(?:256|384|521)|sk-(?:ssh-ed25519|ecdsa-sha2-nistp256)@openssh\.com)$/;
const MAX_FILE_BYTES = 16_384;
/** The most that the market takes. */
const MAX_KEY_BYTES = 1_024;

/** The type and the data of one public SSH key, without its comment; undefined if the text is anything else. */
export function sshKeyOf(text: string): string | undefined {
  const [, type = "", data = ""] = /^(\S+) +([A-Za-z0-9+/]+={0,2})(?: [^\r\n]*)?$/.exec(text.trim()) ?? [];
  // The data begins with the length of the type's name, and that name.
  const named = Buffer.from(data, "base64").subarray(4, 4 + type.length);
  return TYPE.test(type) && named.toString("latin1") === type ? `${type} ${data}` : undefined;
}

/** The public key in a file. Its comment, often a mail address, is left out. No error repeats what the file holds. */
export async function accessKeyIn(file: string): Promise<string> {
  const text = await readBounded(file, MAX_FILE_BYTES);
  if (/PRIVATE KEY|PuTTY-User-Key-File/.test(text))
    throw new Failure("Config_NoAccessKey", `${file} is a private key, and nothing was sent; name its .pub file`);
  const key = sshKeyOf(text);
  if (key === undefined)
    throw new Failure("Config_NoAccessKey", `${file} is not one public SSH key; "ssh-keygen -t ed25519" makes one`);
  if (key.length > MAX_KEY_BYTES)
    throw new Failure(
      "Config_NoAccessKey",
      `the key in ${file} is longer than ${MAX_KEY_BYTES} bytes; use an Ed25519 key`,
    );
  return key;
}

/** A line of `authorized_keys` that ends at a time. OpenSSH reads the Z for UTC since version 9.1. */
export function authorizedLine(key: string, untilAt: bigint, comment: string): string {
  const time = new Date(Number(untilAt) * 1000).toISOString().slice(0, 16).replace(/\D/g, "");
  return `expiry-time="${time}Z" ${key} ${comment}`;
}
