import type { Hex } from "../bytes.ts";
import { FileFault, decodeText } from "../files/text.ts";
import type { ViewingKeys } from "./keys.ts";

// A file of keys has one line for each: what it opens, then the key. A line that begins with # is a comment.

/** Room for a year's keys of 25,000 hosts. */
export const MAX_KEY_FILE_BYTES = 32 * 1024 * 1024;

const ID = "[1-9][0-9]{0,18}";
const KEY = "0x[0-9a-f]{64}";
const MONTH = "[0-9]{4}-(?:0[1-9]|1[0-2])";
const LINE = new RegExp(`^(lot ${ID}(?: node ${ID}(?: month ${MONTH}(?: reading ${KEY})?)?)?) (${KEY})$`);

export function keyFileText(keys: ViewingKeys): string {
  const lines = [...keys].map(([scope, key]) => `${scope} ${key}\n`);
  return `# Keys of sealed readings. Whoever has this file sees the figures that its lines name.\n${lines.join("")}`;
}

/** Reads a file of keys. Throws a `FileFault`, which never quotes a key. */
export function readKeyFile(bytes: Uint8Array): ViewingKeys {
  if (bytes.length > MAX_KEY_FILE_BYTES)
    throw new FileFault(`a file of keys may have ${MAX_KEY_FILE_BYTES} bytes; use one for fewer months or hosts`);
  const keys = new Map<string, Hex>();
  for (const [index, text] of decodeText(bytes)
    .split(/\r\n?|\n/)
    .entries()) {
    const line = text.trim().replace(/\s+/g, " ").toLowerCase();
    if (line === "" || line.startsWith("#")) continue;
    const [, scope, key] = LINE.exec(line) ?? [];
    if (scope === undefined)
      throw new FileFault('the line is no key like "lot 7 node 12 month 2026-12 0x…"; copy the file again', index + 1);
    if ((keys.get(scope) ?? key) !== key)
      throw new FileFault(
        `${scope} has two different keys; keep those of each secret in a file of their own`,
        index + 1,
      );
    keys.set(scope, key as Hex);
  }
  if (keys.size === 0) throw new FileFault("the file has no key; ask the lot's operator for one");
  return keys;
}
