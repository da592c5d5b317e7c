import type { X509Certificate } from "node:crypto";

// The certificate of a GPU's attestation key names the firmware that the key belongs to (TCG DICE). Node's parser does
// not read this extension, so its DER is read here.

/** One element of a DER structure. */
interface Element {
  readonly tag: number;
  readonly value: Buffer;
}

const OBJECT_ID = 0x06;
const OCTETS = 0x04;
const IS_CONSTRUCTED = 0x20;
const EXTENSIONS = 0xa3;
/** 2.23.133.5.4.1 on Hopper and 2.23.133.5.4.1.1 on Blackwell, as DER writes them. */
const FIRMWARE_EXTENSIONS = new Set(["678105050401", "67810505040101"]);
const DIGEST_BYTES = 48;

/**
 * The SHA-384 digest of the firmware that a certificate names; undefined if it names none. Both structures that NVIDIA
 * uses contain it as their first pair of an algorithm and a digest.
 */
export function firmwareIdOf(certificate: X509Certificate): Buffer | undefined {
  const [whole] = elementsOf(certificate.raw);
  const [signed] = elementsOf(whole!.value);
  const listed = elementsOf(signed!.value).find(({ tag }) => tag === EXTENSIONS);
  const [list] = listed === undefined ? [] : elementsOf(listed.value);
  for (const extension of list === undefined ? [] : elementsOf(list.value)) {
    const [id, ...rest] = elementsOf(extension.value);
    const content = rest.at(-1);
    if (id !== undefined && content !== undefined && FIRMWARE_EXTENSIONS.has(id.value.toString("hex")))
      return firstDigest(elementsOf(content.value));
  }
  return undefined;
}

function firstDigest(elements: readonly Element[]): Buffer | undefined {
  for (const { tag, value } of elements) {
    if ((tag & IS_CONSTRUCTED) === 0) continue;
    const inner = elementsOf(value);
    const [algorithm, digest] = inner;
    const isPair = inner.length === 2 && algorithm?.tag === OBJECT_ID && digest?.tag === OCTETS;
    const found = isPair && digest.value.length === DIGEST_BYTES ? digest.value : firstDigest(inner);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** The elements that follow each other in DER. Throws a RangeError if one is longer than what is there. */
function elementsOf(der: Buffer): Element[] {
  const elements: Element[] = [];
  let at = 0;
  while (at < der.length) {
    const tag = der.readUInt8(at);
    const first = der.readUInt8(at + 1);
    // A first byte from 0x80 on gives the number of bytes that hold the length.
    const lengthBytes = first < 0x80 ? 0 : first - 0x80;
    const length = lengthBytes === 0 ? first : der.readUIntBE(at + 2, lengthBytes);
    const from = at + 2 + lengthBytes;
    at = from + length;
    if (at > der.length) throw new RangeError("an element is longer than the structure that contains it");
    elements.push({ tag, value: der.subarray(from, at) });
  }
  return elements;
}
