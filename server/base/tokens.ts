import { hash, randomBytes, timingSafeEqual } from "node:crypto";

// Random secrets that a client shows to a server.

export function makeToken(): string {
  return randomBytes(32).toString("hex");
}

/** Compares in a time that tells nothing about the token. */
export function isToken(given: string | null | undefined, token: string): boolean {
  return timingSafeEqual(hash("sha256", given ?? "", "buffer"), hash("sha256", token, "buffer"));
}
