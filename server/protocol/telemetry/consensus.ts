import type { Hex } from "../bytes.ts";
import { Rounds, type Message, type Proposal, type Round, type Vote } from "./rounds.ts";

// Tendermint's algorithm for one height (arXiv 1807.04938, algorithm 1), as a state machine without clock, network or
// disk: equal inputs give equal outputs. Line numbers in the comments below are those of the paper.
//
// It differs from the paper in three ways:
// - A value is known by its hash. The caller judges values when the machine asks for it, and may take its time. A value
//   that was invalid is judged again in a later round, because the caller may have lacked a file or a block.
// - Only the first vote of each signer counts in a round and step. But a whole quorum for one value always counts, even
//   if other votes of its signers came first, because there can be only one quorum. So a signer that votes twice cannot
//   hide a quorum from one oracle and show it to another.
// - A decision needs no proposal: a quorum of precommits proves that an honest signer judged the value.

export type Step = "propose" | "prevote" | "precommit";

/** `omits`: the value is right as far as it goes, but incomplete. It is accepted once it has a quorum of prevotes. */
export type Verdict = "valid" | "omits" | "invalid";

export type Output =
  /**
   * The caller stores the message durably, signs it and sends it to all. `quorum` has the prevotes that justify a
   * precommit.
   */
  | { readonly type: "send"; readonly message: Message; readonly quorum: readonly Vote[] }
  /** The caller calls `expire` after a time that grows with the round. */
  | { readonly type: "timeout"; readonly step: Step; readonly round: number }
  /** The caller makes a value and passes it to `propose`. */
  | { readonly type: "propose"; readonly round: number }
  /** The caller checks the value and passes the verdict to `judge`. */
  | { readonly type: "judge"; readonly value: Hex }
  | { readonly type: "decide"; readonly round: number; readonly value: Hex; readonly quorum: readonly Vote[] };

export interface ConsensusOptions {
  /** f: there are 3f+1 signers. */
  readonly faultyCount: number;
  readonly selfIndex: number;
  /** The signer that proposes in round 0. The signer with the next index proposes in the next round. */
  readonly firstProposerIndex: number;
}

/** The messages that this signer sent before a restart, and the prevotes that justified its precommits. */
export interface Restored {
  readonly messages: readonly Message[];
  readonly quorums: readonly Vote[];
}

export interface Consensus {
  readonly round: number;
  readonly step: Step;
  readonly decision: { readonly round: number; readonly value: Hex; readonly quorum: readonly Vote[] } | undefined;
  /** The index of the signer that proposes in a round. */
  proposerOf(round: number): number;
  start(): Output[];
  /** Takes messages whose signatures were checked. */
  receive(messages: readonly Message[]): Output[];
  propose(round: number, value: Hex): Output[];
  judge(value: Hex, verdict: Verdict): Output[];
  expire(step: Step, round: number): Output[];
  /**
   * The messages that a peer may need to catch up: those of this round, of the last one and of the round of the valid
   * value, with their quorums. After a decision, only its quorum.
   */
  messages(): Message[];
  /** The values in proposals and in quorums of votes, up to the next round. */
  named(): ReadonlySet<Hex>;
}

export function startConsensus(options: ConsensusOptions, restored?: Restored): Consensus {
  const { faultyCount, selfIndex } = options;
  const quorumCount = 2 * faultyCount + 1;
  const rounds = new Rounds(faultyCount, options.firstProposerIndex);
  const sent = new Map<string, Message>();
  const verdicts = new Map<Hex, Verdict | undefined>(); // undefined while the caller judges
  let round = 0;
  let step: Step = "propose";
  let locked: { value: Hex; round: number } | undefined;
  let valid: { value: Hex; round: number } | undefined;
  let decision: Consensus["decision"];
  let outputs: Output[] = [];

  const once = (place: Round, what: string) => !place.done.has(what) && place.done.add(what);

  const send = (message: Message, quorum: readonly Vote[] = []) => {
    const key = `${message.round}/${message.type}`;
    if (sent.has(key)) return; // a signed message is never replaced, not even after a restart
    sent.set(key, message);
    outputs.push({ type: "send", message, quorum });
    rounds.take(message, round);
  };

  // Rules

  const hasQuorum = (value: Hex) => rounds.all().some(([, { quorums }]) => quorums.prevote?.value === value);
  /** Undefined until the value is judged, which is requested here. */
  const isAcceptable = (value: Hex): boolean | undefined => {
    const verdict = verdicts.get(value);
    if (verdict !== undefined) return verdict === "valid" || (verdict === "omits" && hasQuorum(value));
    if (!verdicts.has(value)) outputs.push({ type: "judge", value });
    verdicts.set(value, undefined);
    return undefined;
  };

  // lines 11 to 21
  const startRound = (number: number) => {
    round = number;
    step = "propose";
    rounds.forgetBefore(number);
    for (const [value, verdict] of verdicts) if (verdict === "invalid") verdicts.delete(value);
    if (sent.has(`${number}/precommit`)) step = "precommit";
    else if (sent.has(`${number}/prevote`)) step = "prevote";
    if (step !== "propose") return;
    outputs.push({ type: "timeout", step: "propose", round: number });
    if (rounds.proposerOf(number) !== selfIndex || sent.has(`${number}/proposal`)) return;
    if (valid === undefined) outputs.push({ type: "propose", round: number });
    else send({ type: "proposal", signerIndex: selfIndex, round, validRound: valid.round, value: valid.value });
  };

  const prevote = (value: Hex | null) => {
    step = "prevote";
    send({ type: "prevote", signerIndex: selfIndex, round, value });
  };

  const precommit = (value: Hex | null, quorum: readonly Vote[] = []) => {
    step = "precommit";
    send({ type: "precommit", signerIndex: selfIndex, round, value }, quorum);
  };

  // lines 22 to 33: the value to prevote for; undefined if that cannot be said yet
  const answerTo = ({ value, validRound }: Proposal): Hex | null | undefined => {
    if (validRound >= round) return null;
    if (validRound >= 0 && rounds.find(validRound)?.quorums.prevote?.value !== value) return undefined;
    const isFree = locked === undefined || locked.value === value || locked.round <= validRound;
    if (!isFree) return null;
    const acceptable = isAcceptable(value);
    return acceptable === undefined ? undefined : acceptable ? value : null;
  };

  /** Applies one rule. Returns false if there is nothing more to apply. */
  const applyRule = (): boolean => {
    if (decision !== undefined) return false;
    for (const [number, { quorums }] of rounds.all()) {
      const { value, votes: quorum } = quorums.precommit ?? {};
      if (value === undefined || value === null || quorum === undefined) continue;
      decision = { round: number, value, quorum }; // lines 49 to 54
      outputs.push({ type: "decide", ...decision });
      return false;
    }
    // lines 55 and 56: f+1 signers are in a later round, so at least one of them is honest
    const ahead = rounds.reachedBy(faultyCount + 1);
    if (ahead > round) {
      startRound(ahead);
      return true;
    }
    const place = rounds.at(round);
    if (step === "propose") {
      const answer = place.proposal === undefined ? undefined : answerTo(place.proposal);
      if (answer !== undefined) prevote(answer);
      return answer !== undefined;
    }
    const agreed = place.quorums.prevote;
    if (
      agreed !== undefined &&
      agreed.value !== null &&
      !place.done.has("agreed") &&
      isAcceptable(agreed.value) === true
    ) {
      place.done.add("agreed");
      const { value, votes } = agreed; // lines 36 to 43
      valid = { value, round };
      if (step === "prevote") {
        locked = { value, round };
        precommit(value, votes);
      }
      return true;
    }
    if (step === "prevote" && agreed?.value === null) {
      precommit(null); // lines 44 to 46
      return true;
    }
    if (step === "prevote" && place.votes.prevote.size >= quorumCount && once(place, "prevote")) {
      outputs.push({ type: "timeout", step: "prevote", round }); // lines 34 and 35
    }
    if (place.votes.precommit.size >= quorumCount && once(place, "precommit")) {
      outputs.push({ type: "timeout", step: "precommit", round }); // lines 47 and 48
    }
    return false;
  };

  const run = (): Output[] => {
    while (applyRule());
    const given = outputs;
    outputs = [];
    return given;
  };

  const restore = ({ messages, quorums }: Restored) => {
    rounds.takeQuorums(quorums);
    for (const message of messages) {
      sent.set(`${message.round}/${message.type}`, message);
      rounds.take(message, message.round);
      if (message.type !== "precommit" || message.value === null || message.round < (locked?.round ?? 0)) continue;
      locked = valid = { value: message.value, round: message.round };
    }
  };

  return {
    get round() {
      return round;
    },
    get step() {
      return step;
    },
    get decision() {
      return decision;
    },
    proposerOf: (number) => rounds.proposerOf(number),
    start() {
      if (restored !== undefined) restore(restored);
      startRound(rounds.newestOf(selfIndex) ?? 0);
      return run();
    },
    receive(messages) {
      const sound = messages.filter((message) => rounds.isSound(message));
      rounds.takeQuorums(sound);
      for (const message of sound) rounds.take(message, round);
      return run();
    },
    propose(number, value) {
      verdicts.set(value, "valid");
      if (number === round && step === "propose" && rounds.proposerOf(round) === selfIndex) {
        send({ type: "proposal", signerIndex: selfIndex, round, validRound: -1, value });
      }
      return run();
    },
    judge(value, verdict) {
      verdicts.set(value, verdict);
      return run();
    },
    expire(of, number) {
      if (number === round && decision === undefined) {
        if (of === "propose" && step === "propose")
          prevote(null); // lines 57 to 60
        else if (of === "prevote" && step === "prevote")
          precommit(null); // lines 61 to 64
        else if (of === "precommit") startRound(round + 1); // lines 65 to 67
      }
      return run();
    },
    messages() {
      if (decision !== undefined) return [...decision.quorum];
      const wanted = rounds
        .all()
        .filter(([number]) => number === round || number === round - 1 || number === valid?.round);
      return wanted.flatMap(([, { proposal, votes, quorums }]) => [
        ...new Set<Message>([
          ...(proposal === undefined ? [] : [proposal]),
          ...votes.prevote.values(),
          ...votes.precommit.values(),
          ...(quorums.prevote?.votes ?? []),
          ...(quorums.precommit?.votes ?? []),
        ]),
      ]);
    },
    named() {
      const values = rounds
        .all()
        .filter(([number]) => number <= round + 1)
        .flatMap(([, { proposal, quorums }]) => [proposal?.value, ...Object.values(quorums).map(({ value }) => value)]);
      return new Set(values.filter((value) => value !== undefined && value !== null));
    },
  };
}
