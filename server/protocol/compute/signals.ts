import { concat, dataSlice, encodeBase64, id as hashOf, toUtf8Bytes } from "ethers";

import { HOUR_SEC } from "../units.ts";
import { AHEAD_HOUR_COUNT } from "./sale.ts";

// How a buyer learns the state of a seller's provider before paying. An SSH server tells any client whether it would
// accept a public key (RFC 4252, section 7). So the provider lists one key on the bastion for each fact that holds. The
// keys are hashes: nobody has their private halves, and nobody can log in with them.

/** The start of an Ed25519 key. Its 27 bytes fill whole groups of base64, so all signals begin with the same text. */
const HEAD = toUtf8Bytes("\0\0\0\x0bssh-ed25519\0\0\0\x20rackbond");

const keyOf = (fact: string) => `ssh-ed25519 ${encodeBase64(concat([HEAD, dataSlice(hashOf(fact), 0, 24)]))}`;

export const SIGNALS = {
  /** The provider follows the chain in the minute of this Unix time. */
  running: (nowAt: number) => keyOf(`running ${Math.floor(nowAt / 60)}`),
  /** The hosts that this series sells have passed their check. */
  ready: (seriesId: bigint) => keyOf(`ready ${seriesId}`),
};

/** Whether a provider says anything about a series with this window. It does only while the spot sale has its hours. */
export function isSignalled({ fromAt, untilAt }: { fromAt: bigint; untilAt: bigint }, nowAt: bigint): boolean {
  return fromAt <= nowAt + BigInt(AHEAD_HOUR_COUNT) * HOUR_SEC && nowAt < untilAt;
}

export function isSignal(key: string): boolean {
  return key.startsWith(`ssh-ed25519 ${encodeBase64(HEAD)}`);
}
