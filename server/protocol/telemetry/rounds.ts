import type { Hex } from "../bytes.ts";

// The messages of a consensus that one oracle keeps, by round. Their number is bounded, whatever a faulty signer sends.

/**
 * The value that a signer proposes for a round. `validRound` is the round in which it had a quorum of prevotes, −1 if
 * none.
 */
export interface Proposal {
  readonly type: "proposal";
  readonly signerIndex: number;
  readonly round: number;
  readonly validRound: number;
  readonly value: Hex;
}

/** A signer's prevote or precommit in a round. A null value is a vote for nil, that is for no value. */
export interface Vote {
  readonly type: "prevote" | "precommit";
  readonly signerIndex: number;
  readonly round: number;
  readonly value: Hex | null;
}

export type Message = Proposal | Vote;

/** More than two thirds of the signers for one value in one round and step. */
export interface Quorum {
  readonly value: Hex | null;
  readonly votes: readonly Vote[];
}

export interface Round {
  proposal: Proposal | undefined;
  /** The first vote of each signer. */
  readonly votes: Record<Vote["type"], Map<number, Vote>>;
  readonly quorums: Partial<Record<Vote["type"], Quorum>>;
  /** Names of the steps that are done only once in a round, and were done. */
  readonly done: Set<string>;
}

/** How many rounds before the current one keep their single votes. */
const KEPT_ROUNDS = 2;

function isEmpty({ proposal, votes, quorums }: Round): boolean {
  return proposal === undefined && votes.prevote.size + votes.precommit.size + Object.keys(quorums).length === 0;
}

/** Messages by round. */
export class Rounds {
  readonly #rounds = new Map<number, Round>();
  readonly #newest = new Map<number, number>(); // the latest round of each signer
  readonly #signerCount: number;
  readonly #quorumCount: number;
  readonly #firstProposerIndex: number;

  constructor(faultyCount: number, firstProposerIndex: number) {
    this.#signerCount = 3 * faultyCount + 1;
    this.#quorumCount = 2 * faultyCount + 1;
    this.#firstProposerIndex = firstProposerIndex;
  }

  at(number: number): Round {
    const known = this.#rounds.get(number);
    if (known !== undefined) return known;
    const votes = { prevote: new Map<number, Vote>(), precommit: new Map<number, Vote>() };
    const fresh: Round = { proposal: undefined, votes, quorums: {}, done: new Set() };
    this.#rounds.set(number, fresh);
    return fresh;
  }

  find(number: number): Round | undefined {
    return this.#rounds.get(number);
  }

  all(): [number, Round][] {
    return [...this.#rounds];
  }

  proposerOf(number: number): number {
    return (this.#firstProposerIndex + number) % this.#signerCount;
  }

  newestOf(signerIndex: number): number | undefined {
    return this.#newest.get(signerIndex);
  }

  /** The highest round that at least `signerCount` signers have reached; −1 if there is none. */
  reachedBy(signerCount: number): number {
    return [...this.#newest.values()].sort((a, b) => b - a)[signerCount - 1] ?? -1;
  }

  isSound({ signerIndex, round }: Message): boolean {
    const isSigner = Number.isInteger(signerIndex) && signerIndex >= 0 && signerIndex < this.#signerCount;
    return isSigner && Number.isSafeInteger(round) && round >= 0;
  }

  take(message: Message, current: number): void {
    if (!this.#isKept(message, current)) return;
    const place = this.at(message.round);
    if (message.type === "proposal") {
      if (message.signerIndex === this.proposerOf(message.round)) place.proposal ??= message;
      return;
    }
    const votes = place.votes[message.type];
    if (votes.has(message.signerIndex)) return;
    votes.set(message.signerIndex, message);
    const same = [...votes.values()].filter(({ value }) => value === message.value);
    this.#noteQuorum(message.type, message.round, same);
  }

  /**
   * Takes every quorum that the messages contain for one round, step and value, even if other votes of its signers came
   * first.
   */
  takeQuorums(messages: readonly Message[]): void {
    const groups = new Map<string, Map<number, Vote>>();
    for (const message of messages) {
      if (message.type === "proposal") continue;
      const key = `${message.round}/${message.type}/${message.value}`;
      const group = groups.get(key) ?? new Map<number, Vote>();
      groups.set(key, group.set(message.signerIndex, message));
    }
    for (const group of groups.values()) {
      const votes = [...group.values()];
      const [first] = votes;
      if (first !== undefined) this.#noteQuorum(first.type, first.round, votes);
    }
  }

  /**
   * Removes messages that no rule needs any more. Old rounds lose their proposal and single votes, and are removed
   * unless they have a quorum of prevotes.
   */
  forgetBefore(current: number): void {
    for (const [number, place] of this.#rounds) {
      if (number >= current - KEPT_ROUNDS) continue;
      place.proposal = undefined;
      place.votes.prevote.clear();
      place.votes.precommit.clear();
      if (place.quorums.prevote === undefined) this.#rounds.delete(number);
    }
  }

  #noteQuorum(type: Vote["type"], number: number, votes: readonly Vote[]): void {
    const [first] = votes;
    if (first === undefined || votes.length < this.#quorumCount) return;
    const place = this.at(number);
    place.quorums[type] ??= { value: first.value, votes: votes.slice(0, this.#quorumCount) };
    for (const vote of votes) {
      if (!place.votes[type].has(vote.signerIndex)) place.votes[type].set(vote.signerIndex, vote);
    }
  }

  /**
   * Whether to keep a message. Beyond the next round, only the latest round of each signer is kept, so that no signer
   * can fill the memory. When a signer goes on to a later round, its messages of the former one are removed here.
   */
  #isKept({ signerIndex, round }: Message, current: number): boolean {
    const newest = this.#newest.get(signerIndex) ?? -1;
    if (round < current - KEPT_ROUNDS || (round > current + 1 && round < newest)) return false;
    if (round <= newest) return true;
    const before = newest > current + 1 ? this.#rounds.get(newest) : undefined;
    if (before?.proposal?.signerIndex === signerIndex) before.proposal = undefined;
    before?.votes.prevote.delete(signerIndex);
    before?.votes.precommit.delete(signerIndex);
    if (before !== undefined && isEmpty(before)) this.#rounds.delete(newest);
    this.#newest.set(signerIndex, round);
    return true;
  }
}
