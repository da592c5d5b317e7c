import { Refusal } from "./refusal.ts";

/** 0x-prefixed lower-case hexadecimal. */
export type Hex = `0x${string}`;

const DIGITS = new TextEncoder().encode("0123456789abcdef");
const decoder = new TextDecoder();
const BYTES32 = /^0x[0-9a-f]{64}$/;

/** Thirty-two zero bytes. */
export const ZERO_BYTES32: Hex = `0x${"0".repeat(64)}`;

const hashCodes = Array.from(ZERO_BYTES32, (letter) => letter.charCodeAt(0));

/** The 32 bytes at an offset, in hexadecimal. This is by far the most frequent length, and it needs no decoder. */
export function bytes32At(bytes: Uint8Array, at: number): Hex {
  for (let i = 0; i < 32; i++) {
    hashCodes[2 * i + 2] = DIGITS[bytes[at + i]! >> 4]!;
    hashCodes[2 * i + 3] = DIGITS[bytes[at + i]! & 15]!;
  }
  return String.fromCharCode(...hashCodes) as Hex;
}

/** Writes the bytes of canonical hexadecimal at an offset. The text is not checked. */
export function putHex(bytes: Uint8Array, at: number, hex: string, byteCount = 32): void {
  for (let i = 0; i < byteCount; i++)
    bytes[at + i] = (nibble(hex.charCodeAt(2 * i + 2)) << 4) | nibble(hex.charCodeAt(2 * i + 3));
}

/** Lower-case hexadecimal of bytes. A text that is joined from its digits would take nine times the memory. */
export function hexOf(bytes: Uint8Array): Hex {
  if (bytes.length === 32) return bytes32At(bytes, 0);
  const text = new Uint8Array(2 + 2 * bytes.length);
  text[0] = 0x30; // 0
  text[1] = 0x78; // x
  for (let i = 0; i < bytes.length; i++) {
    text[2 * i + 2] = DIGITS[bytes[i]! >> 4]!;
    text[2 * i + 3] = DIGITS[bytes[i]! & 15]!;
  }
  return decoder.decode(text) as Hex;
}

/** Bytes of canonical hexadecimal; refuses upper case, odd lengths and a missing prefix. */
export function bytesOf(hex: string): Uint8Array {
  if (!/^0x([0-9a-f]{2})*$/.test(hex)) throw new Refusal("Hex_NotCanonical", { text: hex.slice(0, 80) });
  const bytes = new Uint8Array(hex.length / 2 - 1);
  putHex(bytes, 0, hex, bytes.length);
  return bytes;
}

/** The text as a bytes32; refuses anything but 0x and 64 lower-case digits. */
export function bytes32(text: string, name: string): Hex {
  if (!BYTES32.test(text)) throw new Refusal("Hex_NotBytes32", { name, text: text.slice(0, 80) });
  return text as Hex;
}

/** The value of a digit. It has no branch, because a processor cannot predict the digits of a hash. */
function nibble(code: number): number {
  return (code & 15) + 9 * (code >> 6);
}

/** A buffer of 32-byte big-endian words, as abi.encode makes it from static values. */
export class Words {
  readonly bytes: Uint8Array;
  readonly #view: DataView;

  constructor(wordCount: number) {
    this.bytes = new Uint8Array(32 * wordCount);
    this.#view = new DataView(this.bytes.buffer);
  }

  /** Puts a value of at most 64 bits at a byte offset as eight bytes. */
  putU64(offset: number, value: bigint): void {
    this.#view.setBigUint64(offset, value);
  }

  /** Puts a value of at most 32 bits at a byte offset as four bytes. */
  putU32(offset: number, value: number): void {
    this.#view.setUint32(offset, value);
  }

  /** Puts a value of at most 64 bits into a whole word. */
  putWord(word: number, value: bigint): void {
    this.#view.setBigUint64(32 * word, 0n);
    this.#view.setBigUint64(32 * word + 8, 0n);
    this.#view.setBigUint64(32 * word + 16, 0n);
    this.#view.setBigUint64(32 * word + 24, value);
  }

  /** Puts a canonical bytes32 into a word. */
  putBytes32(word: number, hex: Hex): void {
    putHex(this.bytes, 32 * word, hex);
  }

  /** Puts thirty-two raw bytes into a word. */
  putRaw(word: number, raw: Uint8Array): void {
    this.bytes.set(raw, 32 * word);
  }
}

/** The letters of a country code, which the contracts store as two bytes. */
export function countryText(code: string): string {
  return String.fromCharCode(...[2, 4].map((at) => Number.parseInt(code.slice(at, at + 2), 16)));
}
