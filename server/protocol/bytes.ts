import { Refusal } from "./refusal.ts";

/** 0x-prefixed lower-case hexadecimal. */
export type Hex = `0x${string}`;

const DIGITS = new TextEncoder().encode("0123456789abcdef");
const decoder = new TextDecoder();
/** Room for the text of a hash, which is by far the most frequent length. */
const hashText = new Uint8Array(66);
const BYTES32 = /^0x[0-9a-f]{64}$/;

/** Thirty-two zero bytes. */
export const ZERO_BYTES32: Hex = `0x${"0".repeat(64)}`;

/** Lower-case hexadecimal of bytes. A text that is joined from its digits would take nine times the memory. */
export function hexOf(bytes: Uint8Array): Hex {
  const text = bytes.length === 32 ? hashText : new Uint8Array(2 + 2 * bytes.length);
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
  for (let i = 0; i < bytes.length; i++) {
    bytes[i] = (nibble(hex.charCodeAt(2 * i + 2)) << 4) | nibble(hex.charCodeAt(2 * i + 3));
  }
  return bytes;
}

/** The text as a bytes32; refuses anything but 0x and 64 lower-case digits. */
export function bytes32(text: string, name: string): Hex {
  if (!BYTES32.test(text)) throw new Refusal("Hex_NotBytes32", { name, text: text.slice(0, 80) });
  return text as Hex;
}

function nibble(code: number): number {
  return code < 58 ? code - 48 : code - 87;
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
    for (let i = 0; i < 32; i++) {
      const high = nibble(hex.charCodeAt(2 * i + 2));
      this.bytes[32 * word + i] = (high << 4) | nibble(hex.charCodeAt(2 * i + 3));
    }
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
