import { decodeBase64, encodeBase64 } from "ethers";

// Public SSH keys in their one canonical form. sshd reads several spellings as the same key, and takes the first line
// that matches. So a stranger could hide a buyer's line behind another spelling of the buyer's key.

const LINE = /^([a-z0-9@.-]{1,40}) +([A-Za-z0-9+/]{52,1400}={0,2})(?: [^\r\n]*)?$/;

/** Checks one field of a key, which is given as one character for each byte. */
type Rule = (field: string) => boolean;

const ed25519: Rule = (field) => field.length === 32;
const application: Rule = (field) => /^ssh:[!-~]*$/.test(field);
const curve = (bitCount: number): Rule[] => [
  (field) => field === `nistp${bitCount}`,
  (field) => field.startsWith("\x04") && field.length === 1 + 2 * Math.ceil(bitCount / 8),
];
/** A positive number that has a leading zero only where its sign needs one. */
const number =
  (leastByteCount: number): Rule =>
  (field) =>
    field.length >= leastByteCount && (field.startsWith("\0") ? field.charCodeAt(1) > 127 : field.charCodeAt(0) < 128);

const RULES = new Map<string, readonly Rule[]>([
  ["ssh-ed25519", [ed25519]],
  ["ssh-rsa", [number(1), number(256)]],
  ["ecdsa-sha2-nistp256", curve(256)],
  ["ecdsa-sha2-nistp384", curve(384)],
  ["ecdsa-sha2-nistp521", curve(521)],
  ["sk-ssh-ed25519@openssh.com", [ed25519, application]],
  ["sk-ecdsa-sha2-nistp256@openssh.com", [...curve(256), application]],
]);

/** The type and the data of a public key as ssh-keygen writes them. Undefined for any other text, and for a short RSA key. */
export function sshKeyIn(text: string): string | undefined {
  const [, type = "", data = ""] = LINE.exec(text.trim()) ?? [];
  const rules = RULES.get(type);
  if (rules === undefined || data.length % 4 !== 0) return undefined;
  const bytes = decodeBase64(data);
  const [name, ...fields] = fieldsOf(bytes);
  const isWhole = name === type && fields.length === rules.length && rules.every((rule, at) => rule(fields[at]!));
  return isWhole && encodeBase64(bytes) === data ? `${type} ${data}` : undefined;
}

/** Whether base64 data has all the fields of a key of this type, whatever their values. */
export function isWholeKey(type: string, data: string): boolean {
  if (!/^[A-Za-z0-9+/]+={0,2}$/.test(data) || data.length % 4 !== 0) return false;
  const [name, ...fields] = fieldsOf(decodeBase64(data));
  return name === type && fields.length === RULES.get(type)?.length;
}

/** The fields of a key, each of which follows its length. There are none if the lengths do not add up. */
function fieldsOf(bytes: Uint8Array): string[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const fields: string[] = [];
  let at = 0;
  while (at + 4 <= bytes.length) {
    const end = at + 4 + view.getUint32(at);
    fields.push(String.fromCharCode(...bytes.subarray(at + 4, end)));
    at = end;
  }
  return at === bytes.length ? fields : [];
}
