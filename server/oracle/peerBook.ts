import { Failure } from "../base/failure.ts";
import { peerClient } from "./peerClient.ts";
import type { SignToken } from "./peerToken.ts";
import type { Peer } from "./peers.ts";

/** Where one oracle is asked. It is plain data, so that it can go to another thread or process. */
export interface PeerPlace {
  /** Undefined for a signer that has no card. */
  readonly url: string | undefined;
  /** Undefined where RACKBOND_PEERS gave the address. */
  readonly signer?: string;
  readonly name?: string;
  /** The URL leads to a public port, which needs no token and serves only files. */
  readonly isPublicPort?: boolean;
  /** The URL comes from another firm, and must not lead into a private network. */
  readonly isPublicOnly?: boolean;
}

/** The clients of all oracles, whose addresses may change. */
export interface PeerBook {
  /** In the order of the signers. A peer asks whatever address its position has at the time, also in a running vote. */
  readonly peers: () => readonly Peer[];
  readonly set: (places: readonly PeerPlace[]) => void;
}

/** The places of a list of addresses, as in RACKBOND_PEERS. */
export function placesAt(urls: string): PeerPlace[] {
  return urls.split(",").map((url) => ({ url }));
}

export function openPeerBook(
  timeoutMs: number,
  signToken: SignToken | undefined,
  onFailure: (failure: { line: string; peerUrl: string }) => void,
): PeerBook {
  let entries: readonly { readonly text: string; readonly client: Peer | undefined }[] = [];
  let peers: readonly Peer[] = [];

  const connect = ({ url, isPublicPort = false, isPublicOnly }: PeerPlace, place: number) =>
    url === undefined
      ? undefined
      : peerClient({
          url,
          timeoutMs,
          isPublicOnly,
          tokenFor: isPublicPort ? undefined : signToken && ((challenge) => signToken({ challenge, place })),
          onFailure: (line) => onFailure({ line, peerUrl: url }),
        });

  const peerAt = (place: number): Peer => {
    const client = () => {
      const found = entries[place]?.client;
      if (found !== undefined) return found;
      throw new Failure("Peer_NoCard", `oracle ${place} has no card; copy the platform's newest oracles.json`);
    };
    return {
      exchange: async (...asked) => await client().exchange(...asked),
      inventory: async (...asked) => await client().inventory(...asked),
      readings: async (...asked) => await client().readings(...asked),
      keys: async (...asked) => await client().keys(...asked),
      file: async (...asked) => await client().file(...asked),
    };
  };

  return {
    peers: () => peers,
    set(places) {
      entries = places.map((one, place) => {
        const text = JSON.stringify(one);
        return entries[place]?.text === text ? entries[place] : { text, client: connect(one, place) };
      });
      if (peers.length !== places.length) peers = places.map((_, place) => peers[place] ?? peerAt(place));
    },
  };
}
