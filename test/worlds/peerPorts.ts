import { Wallet, id } from "ethers";

import { buildPeerListener, type PeerListenerOptions } from "../../server/api/peerListener.ts";
import type { PeerSources } from "../../server/api/routes/peers.ts";
import { tokenCheck, tokenSigner } from "../../server/oracle/peerToken.ts";
import type { Hex } from "../../server/protocol/bytes.ts";
import { keccakHex } from "../../server/protocol/keccak.ts";
import { testConfig } from "../server/testConfig.ts";

export const DOMAIN = id("peer ports") as Hex;
export const CALLERS = [0, 1, 2, 3].map((index) => new Wallet(id(`caller ${index}`)));

export const signingWith = (wallet: Wallet) => (preimage: Uint8Array) =>
  Promise.resolve(wallet.signingKey.sign(keccakHex(preimage)).compactSerialized as Hex);

export const tokenOf = (challenge: Hex, wallet = CALLERS[0]!, place = 0) =>
  tokenSigner(DOMAIN, signingWith(wallet))({ challenge, place });

/** Gives each request its own lane, because the four oracles of a stage share their clients. */
export function laneForEach(): PeerListenerOptions["tokens"] {
  let count = 0;
  return { challenge: () => DOMAIN, callerOf: () => String(count++) };
}

/** Starts a peer listener on loopback that admits the `CALLERS`. */
export async function openPeerPort(options: PeerSources & Partial<PeerListenerOptions>) {
  const tokens = options.tokens ?? tokenCheck(DOMAIN, () => CALLERS.map(({ address }) => address));
  const app = await buildPeerListener({ config: testConfig(), ...options, tokens });
  return { app, tokens, url: await app.listen({ host: "127.0.0.1", port: 0 }) };
}
