import { unescape } from "node:querystring";

import type { RpcError } from "./rpcError.ts";

// A node's address can hold its provider's key: in the path, in the query, or as a user and password. No message may.

/** A part of an address that is this long may be an access key. */
const SECRET = /[\w%+.~-]{12,}/g;
/** A shorter password or parameter would also be found in a node's own words, which tell what kind of error it is. */
const SHORTEST_KEY_COUNT = 7;

/** All of a node's address that a message may show. */
export function shownAddress(address: string): string {
  const url = URL.parse(address);
  return url === null || url.host === "" ? "an address that is no URL" : `${url.protocol}//${url.host}`;
}

/** An answer without the access key in `url`, which some services repeat in any part of their errors. */
export function withoutKey<T extends { readonly error?: RpcError }>(answer: T, url: string): T {
  if (!answer.error) return answer;
  const keys = keysIn(url);
  const hide = (_name: string, value: unknown) =>
    typeof value === "string" ? keys.reduce((text, key) => text.replaceAll(key, "…"), value) : value;
  return JSON.parse(JSON.stringify(answer, hide)) as T;
}

/** The parts of an address that may be secret, in each form in which a service gets them. The longest comes first. */
function keysIn(address: string): string[] {
  const { username, password, pathname, search } = new URL(address);
  const login = password === "" ? username : password;
  const basic = login === "" ? "" : Buffer.from(unescape(`${username}:${password}`)).toString("base64");
  const values = search.split("&").map((pair) => pair.slice(pair.indexOf("=") + 1));
  const named = [login, basic, ...values].filter((part) => part.length >= SHORTEST_KEY_COUNT);
  const long = `${username}${pathname}${search}`.match(SECRET) ?? [];
  return [...named, ...long].flatMap((key) => [key, unescape(key)]).sort((a, b) => b.length - a.length);
}
