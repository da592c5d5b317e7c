import { codeOf, messageOf } from "../base/failure.ts";
import type { Hex } from "../protocol/bytes.ts";
import type { PeerState, PeerStatus } from "../schemas/status.ts";
import type { PeerPlace } from "./peerBook.ts";
import { askPeer } from "./peerRequest.ts";
import type { SignToken } from "./peerToken.ts";

// Oracles talk only during a vote, so a closed peer port would stay unnoticed for up to an hour. A timer therefore asks
// each peer for the inventory of epoch 0, which needs a token and is empty.

const TIMEOUT_MS = 10_000;
const EVERY_MS = 20_000;
/** A peer that is not reached is asked sooner, so that a network that starts is soon shown as whole. */
const RETRY_MS = 2_000;
const TICK_MS = 1_000;
const ANSWER_LIMIT_BYTES = 1 << 10;
const CHALLENGE = /"challenge":\s*"(0x[0-9a-f]{64})"/;

export interface ProbeResult {
  readonly state: PeerState;
  /** It can hold the peer's address, so it is for the log only. */
  readonly cause?: string;
}

interface ProbeOptions {
  readonly tokenFor: (challenge: Hex) => Promise<string>;
  /** The challenge of the asking oracle, by which it recognises its own port. */
  readonly ownChallenge?: Hex;
  /** Whether the address must not lead into a private network. */
  readonly isPublicOnly?: boolean | undefined;
  /** Ends the request. */
  readonly signal: AbortSignal;
}

/** Sends one authenticated request to a peer port. It never throws. */
export async function probePeer(base: string, options: ProbeOptions): Promise<ProbeResult> {
  const { tokenFor, ownChallenge, isPublicOnly, signal } = options;
  const textOf = async (path: string, token?: string) => {
    const pieces = await askPeer({ base: base.replace(/\/+$/, ""), path, token, signal, isPublicOnly });
    let text = "";
    for await (const piece of pieces ?? []) {
      text += Buffer.from(piece).toString();
      if (text.length > ANSWER_LIMIT_BYTES) return undefined;
    }
    return pieces && text;
  };
  const noOracle = { state: "wrongPort", cause: `${base} does not answer like an oracle's peer port` } as const;
  try {
    const challenge = CHALLENGE.exec((await textOf("challenge")) ?? "")?.[1] as Hex | undefined;
    if (challenge === undefined) return noOracle;
    if (challenge === ownChallenge) return { state: "itself", cause: `${base} is this oracle's own peer port` };
    const late = new Promise<undefined>((resolve) => signal.addEventListener("abort", () => resolve(undefined)));
    const token = signal.aborted ? undefined : await Promise.race([tokenFor(challenge).catch(() => undefined), late]);
    if (token === undefined) return { state: "unknown", cause: "the report key did not sign a token for it" };
    return (await textOf("inventory/0", token)) === "" ? { state: "reached" } : noOracle;
  } catch (error) {
    const code = codeOf(error);
    const state = code === "Peer_NoToken" ? "refused" : code === "Peer_WrongPort" ? "wrongPort" : "silent";
    return { state, cause: messageOf(error) };
  }
}

export interface PeerProbeOptions {
  /** The address of this oracle's report key. */
  readonly address: string;
  readonly signers: () => readonly string[];
  /** The addresses of the peer ports, in the order of the signers. */
  readonly places: () => readonly PeerPlace[];
  readonly signToken: SignToken;
  readonly ownChallenge: () => Hex;
  /** Gets a line when a peer stops answering, and when it answers again. */
  readonly log: (line: string) => void;
}

export interface PeerProbes {
  isSigner(): boolean;
  /** The newest result for each other signer; none unless this oracle is a signer. */
  peers(): PeerStatus[];
  /** Asks each peer once. */
  probe(): Promise<void>;
  start(): void;
  stop(): void;
}

export function openPeerProbes({
  address,
  signers,
  places,
  signToken,
  ownChallenge,
  log,
}: PeerProbeOptions): PeerProbes {
  const stopping = new AbortController();
  const states = new Map<string, PeerState>();
  const challenges = new Map<string, Hex>();
  const dueMs = new Map<string, number>();
  let timer: NodeJS.Timeout | undefined;

  const isOwn = (signer: string) => signer.toLowerCase() === address.toLowerCase();
  const isSigner = () => signers().some(isOwn);
  const others = () => (isSigner() ? [...signers().entries()].filter(([, signer]) => !isOwn(signer)) : []);
  const peers = () => others().map(([, signer]) => ({ signer, state: states.get(signer) ?? "unknown" }));

  const probeOne = async ([place, signer]: [number, string]) => {
    const { url, isPublicOnly } = places()[place] ?? {};
    const lastChallenge = challenges.get(signer);
    const tokenFor = (challenge: Hex) => {
      challenges.set(signer, challenge);
      return signToken({ challenge, place });
    };
    dueMs.set(signer, Infinity);
    const { state, cause }: ProbeResult =
      url === undefined
        ? { state: "noAddress", cause: "neither the list of oracles nor RACKBOND_PEERS has its address" }
        : await probePeer(url, {
            tokenFor,
            ownChallenge: ownChallenge(),
            isPublicOnly,
            signal: AbortSignal.any([stopping.signal, AbortSignal.timeout(TIMEOUT_MS)]),
          });
    // Each new challenge costs a signature, so a peer that keeps changing it must not be asked sooner.
    const isChanging = lastChallenge !== undefined && challenges.get(signer) !== lastChallenge;
    dueMs.set(signer, performance.now() + (state === "reached" || isChanging ? EVERY_MS : RETRY_MS));
    const before = states.get(signer) ?? "reached";
    states.set(signer, state);
    if (state === before || stopping.signal.aborted) return;
    log(cause === undefined ? `the peer ${signer} answers again` : `the peer ${signer} is not reached: ${cause}`);
  };
  const probeDue = () => {
    for (const other of others()) if (performance.now() >= (dueMs.get(other[1]) ?? 0)) void probeOne(other);
  };

  return {
    isSigner,
    peers,
    async probe() {
      await Promise.all(others().map(probeOne));
    },
    start() {
      probeDue();
      timer = setInterval(probeDue, TICK_MS);
    },
    stop() {
      stopping.abort();
      clearInterval(timer);
    },
  };
}
