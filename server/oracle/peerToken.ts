import { randomBytes } from "node:crypto";

import { Failure } from "../base/failure.ts";
import { recoverSigner } from "../base/secp256k1.ts";
import { bytesOf, hexOf, type Hex } from "../protocol/bytes.ts";
import { keccakHex } from "../protocol/keccak.ts";
import { Refusal } from "../protocol/refusal.ts";
import { signerIndexOf } from "../protocol/telemetry/quorum.ts";
import { structHash, typedStruct } from "../protocol/typed.ts";

// How an oracle proves to another one that it is a signer: it signs the receiver's random challenge. So a token is worth
// nothing elsewhere, no clocks are compared, and the sender need not know which signer is behind an address.

export interface TokenClaim {
  readonly challenge: Hex;
  /**
   * The receiver's place in the sender's list of peers. A faulty peer can pass a third oracle's challenge off as its own.
   * The token that it gets names another place, so it cannot use up the sender's lanes at that oracle.
   */
  readonly place: number;
}

/** A token has its own header, because a proxy between two parties may use `authorization`. */
export const TOKEN_HEADER = "rackbond-token";

export type SignToken = (claim: TokenClaim) => Promise<string>;

/** A challenge is handed out for this time, and a sender uses its token for this time. */
export const RENEW_MS = 300_000;
const VALID_MS = 3 * RENEW_MS;
/** A peer that keeps changing its challenge must not keep a slow signing device from the votes. */
const SIGN_PAUSE_MS = 1_000;
const TOKEN = /^(\d{1,3})\.(0x[0-9a-f]{64})\.(0x[0-9a-f]{128})$/;
const CLAIM = typedStruct("PeerToken", {
  PeerToken: [
    { name: "challenge", type: "bytes32" },
    { name: "place", type: "uint64" },
  ],
});

const elapsedMs = () => performance.now();

function preimageOf(ballotDomain: Hex, { challenge, place }: TokenClaim): Uint8Array {
  return bytesOf(`0x1901${ballotDomain.slice(2)}${structHash(CLAIM, { challenge, place: BigInt(place) }).slice(2)}`);
}

/** Signs each peer's challenge once, however many threads and requests need the token. */
export function tokenSigner(
  ballotDomain: Hex,
  sign: (preimage: Uint8Array) => Promise<Hex>,
  nowMs = elapsedMs,
): SignToken {
  const newest = new Map<number, { challenge: Hex; atMs: number; token: Promise<string> }>();
  return async (claim) => {
    const { challenge, place } = claim;
    const kept = newest.get(place);
    if (kept?.challenge === challenge) return await kept.token;
    if (kept !== undefined && nowMs() - kept.atMs < SIGN_PAUSE_MS)
      throw new Failure(
        "Peer_NewChallenge",
        `oracle ${place} changed its challenge within a second; check that its address leads to one process`,
      );
    const token = sign(preimageOf(ballotDomain, claim)).then((signature) => `${place}.${challenge}.${signature}`);
    newest.set(place, { challenge, token, atMs: nowMs() });
    token.catch(() => newest.delete(place));
    return await token;
  };
}

export interface TokenCheck {
  challenge(): Hex;
  /** The name of the lanes that a token opens; undefined unless a present signer has signed a valid challenge. */
  callerOf(token: string): string | undefined;
}

export function tokenCheck(ballotDomain: Hex, signersNow: () => readonly string[], nowMs = elapsedMs): TokenCheck {
  let issued: { challenge: Hex; atMs: number }[] = [];
  const youngerThan = (ageMs: number) => issued.filter(({ atMs }) => nowMs() - atMs < ageMs);
  return {
    challenge() {
      if (youngerThan(RENEW_MS).length === 0)
        issued = [{ challenge: hexOf(randomBytes(32)), atMs: nowMs() }, ...youngerThan(VALID_MS)];
      return issued[0]!.challenge;
    },
    callerOf(token) {
      const [, place, challenge, signature = ""] = TOKEN.exec(token) ?? [];
      const valid = youngerThan(VALID_MS).find((one) => one.challenge === challenge);
      if (valid === undefined) return undefined;
      const digest = keccakHex(preimageOf(ballotDomain, { challenge: valid.challenge, place: Number(place) }));
      const signers = signersNow();
      try {
        // The remainder bounds the lanes of a signer that invents places.
        return `${signers[signerIndexOf(digest, signers, signature, recoverSigner)]!} ${Number(place) % signers.length}`;
      } catch (error) {
        if (error instanceof Refusal) return undefined;
        throw error;
      }
    },
  };
}
