import { resolve } from "node:path";

import { Failure } from "../base/failure.ts";

// A URI says where a key is kept: SCHEME:PLACE?NAME=VALUE&… Secrets are never part of it, except with `plain:`. So
// errors do not repeat the URI.

export interface KeyUri {
  readonly scheme: string;
  readonly place: string;
  readonly options: ReadonlyMap<string, string>;
}

/**
 * Splits a key's URI. Refuses an unknown scheme, an option that the scheme does not have, and one that is given twice.
 */
export function parseKeyUri(uri: string, what: string, schemes: Readonly<Record<string, readonly string[]>>): KeyUri {
  const colon = uri.indexOf(":");
  const scheme = colon > 0 ? uri.slice(0, colon) : "";
  const allowed = Object.hasOwn(schemes, scheme) ? schemes[scheme] : undefined;
  if (allowed === undefined) {
    const forms = Object.keys(schemes).map((name) => `${name}:…`);
    throw new Failure("Config_Key", `${what} must start with one of: ${forms.join(", ")}`);
  }
  const mark = uri.indexOf("?", colon);
  const place = uri.slice(colon + 1, mark < 0 ? undefined : mark);
  const options = new Map<string, string>();
  for (const part of mark < 0 ? [] : uri.slice(mark + 1).split("&")) {
    const equals = part.indexOf("=");
    const name = part.slice(0, Math.max(equals, 0));
    if (!allowed.includes(name) || options.has(name)) {
      const known = allowed.length === 0 ? "none" : allowed.join(", ");
      throw new Failure(
        "Config_Key",
        `${what}: the options of ${scheme}: are ${known}; write each at most once as NAME=VALUE`,
      );
    }
    options.set(name, decoded(part.slice(equals + 1), what));
  }
  if (place === "" && scheme !== "pkcs11")
    throw new Failure("Config_Key", `${what}: add the place of the key after ${scheme}:`);
  return { scheme, place, options };
}

/** Decodes the %XX in a text. */
export function decoded(text: string, what: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw new Failure("Config_Key", `${what}: a % must be followed by two hexadecimal digits`);
  }
}

/** The URI with the paths of its files resolved from a folder, so that it means the same in every working directory. */
export function keyUriFrom(
  folder: string,
  uri: string,
  locate: (folder: string, path: string) => string = resolve,
): string {
  const [, start, place = "", query] = /^(\w+:)([^?]*)(?:\?(.*))?$/.exec(uri) ?? [];
  if (start === undefined) return uri;
  const file = ["keystore:", "module:"].includes(start) && place !== "" ? locate(folder, place) : place;
  if (file.includes("?"))
    throw new Failure("Config_Key", `a key's URI cannot name ${file}; use a folder without a question mark`);
  const options = query?.split("&").map((option) => {
    const [, name, path = ""] = /^([a-z]+-file=|pin-source=file:|module-path=(?=\.))(.+)$/.exec(option) ?? [];
    if (name === undefined) return option;
    return `${name}${locate(folder, decoded(path, "a key's URI")).replace(/[%&]/g, encodeURIComponent)}`;
  });
  return `${start}${file}${options === undefined ? "" : `?${options.join("&")}`}`;
}
