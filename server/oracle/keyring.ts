import { messageOf } from "../base/failure.ts";
import type { Hex } from "../protocol/bytes.ts";
import { newClaim, type KeyClaim } from "../protocol/sealed/handover.ts";
import { lacksKey, withKey } from "../protocol/sealed/seal.ts";
import type { VerifiedReading } from "../protocol/telemetry/aggregate.ts";
import { compactReading } from "../protocol/telemetry/packed.ts";
import { keyedReading } from "../protocol/telemetry/reading.ts";
import { keysOf, saveKeys } from "../store/readingKeys.ts";
import type { Store } from "../store/store.ts";
import { KEYS_AT_ONCE, type Peer } from "./peers.ts";

// Finds the keys of sealed readings that came without them: from a peer's list, or in a proposal.

/** Hears of a peer that failed to answer a request for keys, or gave a false key. */
export type OnKeyFailure = (peer: Peer, error: unknown) => void;

export interface KeyringOptions {
  readonly oracleId: number;
  readonly store: Store;
  readonly peers?: () => readonly Peer[];
  /** Signs a request for keys with the report key. Without it, no peer is asked. */
  readonly signClaim?: (claim: KeyClaim) => Promise<Hex>;
  readonly log?: (line: string) => void;
  readonly onKeyFailure?: OnKeyFailure | undefined;
  /** Extends the time limit of each request. */
  readonly extraMs?: number | undefined;
}

/**
 * The readings of one epoch, each with its key if this oracle or a peer has it. Keys from peers are stored, so every
 * oracle that votes for a report can hand all its keys on.
 */
export async function withKeys(
  options: KeyringOptions,
  readings: readonly VerifiedReading[],
): Promise<readonly VerifiedReading[]> {
  const { store, oracleId } = options;
  const lacking = readings.filter(({ reading }) => lacksKey(reading));
  if (lacking.length === 0) return readings;
  const { epoch } = lacking[0]!.reading;
  const own = await keysOf(store.db, oracleId, epoch, hashesOf(lacking));
  const wanted = lacking.filter(({ readingHash }) => !own.has(readingHash));
  const fetched = await fromPeers(options, epoch, wanted);
  if (fetched.size > 0) await saveKeys(store.db, oracleId, epoch, fetched);
  if (fetched.size < wanted.length)
    options.log?.(`no oracle gave the keys of ${wanted.length - fetched.size} sealed readings of epoch ${epoch}`);
  return readings.map((one) => {
    const key = own.get(one.readingHash) ?? fetched.get(one.readingHash);
    return key === undefined ? one : { ...one, reading: compactReading(keyedReading(one.reading, key)) };
  });
}

/** Asks all peers at once, and waits for none of them once all keys are here. */
async function fromPeers(options: KeyringOptions, epoch: bigint, wanted: readonly VerifiedReading[]) {
  const found = new Map<Hex, Hex>();
  if (wanted.length === 0 || options.signClaim === undefined) return found;
  const { claim, read } = newClaim(epoch);
  const signature = await options.signClaim(claim);
  const allFound = Promise.withResolvers<undefined>();
  const ask = async (peer: Peer) => {
    for (let from = 0; from < wanted.length && found.size < wanted.length; from += KEYS_AT_ONCE) {
      const asked = wanted.slice(from, from + KEYS_AT_ONCE);
      const answer = await peer.keys({ ...claim, signature, hashes: hashesOf(asked) }, options.extraMs);
      const keys = answer === undefined ? [] : read(answer);
      for (const [place, { reading, readingHash }] of asked.entries()) {
        const key = keys[place];
        if (key === undefined || found.has(readingHash)) continue;
        withKey(reading, key); // throws at the peer's first false key
        found.set(readingHash, key);
      }
    }
    if (found.size === wanted.length) allFound.resolve(undefined);
  };
  const asking = (options.peers?.() ?? []).map((peer, index) =>
    ask(peer).catch((error: unknown) => {
      options.log?.(`oracle ${index} gave no valid keys: ${messageOf(error)}`);
      options.onKeyFailure?.(peer, error);
    }),
  );
  await Promise.race([allFound.promise, Promise.all(asking)]);
  return found;
}

function hashesOf(readings: readonly VerifiedReading[]): Hex[] {
  return readings.map(({ readingHash }) => readingHash);
}
