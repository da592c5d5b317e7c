import { getAddress, isAddress, ZeroAddress } from "ethers";

import { plainValue } from "../protocol/files/pasted.ts";
import type { Typed } from "./typed.ts";

/**
 * Reads an address, and gives it with its checksum. A chain's prefix (EIP-3770, CAIP-10) is never just left out,
 * because a Safe of one chain may not exist on another, or have other owners there.
 */
export function typedAddress(text: string): Typed<string> {
  const plain = plainValue(text).replace(/^0X/, "0x");
  const prefix = /^([\w:-]{1,40}:) ?0x[0-9a-f]{40}\b/i.exec(plain)?.[1];
  const isWhole = /^(?:0x)?[0-9a-f]{40}$/i.test(plain);
  if (isAddress(plain)) return { value: getAddress(plain) };
  if (prefix !== undefined)
    return faulty(
      `The prefix "${prefix}" names a chain. Check that the account exists on this deployment's chain, then remove the prefix.`,
      `先頭の「${prefix}」はチェーンの名前です。このデプロイメントのチェーンにアカウントがあることを確認してから、削除してください。`,
    );
  if (isWhole)
    return faulty(
      "Its checksum is wrong, so a character was mistyped or has the wrong case. Copy the address again.",
      "チェックサムが一致しません。文字か、大文字・小文字が違います。アドレスをもう一度コピーしてください。",
    );
  return faulty(
    "It is not an address. Copy all of it: 0x and 40 hexadecimal digits. Names such as example.eth are not looked up.",
    "アドレスではありません。0xと16進数40桁の全体をコピーしてください。example.ethのような名前は使えません。",
  );
}

/** Reads the address of an account that acts or receives, which the zero address cannot. */
export function typedAccount(text: string): Typed<string> {
  const typed = typedAddress(text);
  if (typed.value !== ZeroAddress) return typed;
  return faulty("The zero address is not the address of an account.", "ゼロアドレスは使えません。");
}

/** The prefixes (EIP-3770) with which Safe's application copies an address, by chain. */
const CHAIN_PREFIXES: Readonly<Record<number, string>> = {
  1: "eth",
  10: "oeth",
  100: "gno",
  137: "matic",
  8453: "base",
  42_161: "arb1",
  84_532: "basesep",
  11_155_111: "sep",
};

/** Reads the address of an account, which may have the prefix of this chain but not that of another. */
export function typedAccountOn(text: string, chainId: number): Typed<string> {
  const prefixes = [`eip155:${chainId}`, CHAIN_PREFIXES[chainId] ?? []].flat();
  return typedAccount(plainValue(text).replace(new RegExp(`^(?:${prefixes.join("|")}): ?`, "i"), ""));
}

/** The items of a list of addresses, as it is typed or pasted from a column. A gap between two commas is an item too. */
export function addressTexts(text: string): string[] {
  return text.trim().split(/\s*[,;、，]\s*|\s+/);
}

function faulty(en: string, ja: string): Typed<string> {
  return { fault: { en, ja } };
}
