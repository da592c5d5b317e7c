import {
  ballotsOf,
  decisionOf,
  draftsOf,
  saveBallot,
  saveDecision,
  saveDraft,
  type Decision,
} from "../store/ballots.ts";
import type { OracleConfig } from "../chain/telemetryHead.ts";
import type { Peer } from "./peers.ts";
import type { Store } from "../store/store.ts";
import {
  ballotPreimage,
  type Bundle,
  type DecisionSignature,
  type Instance,
  type SignedMessage,
} from "../protocol/telemetry/ballot.ts";
import type { Hex } from "../protocol/bytes.ts";
import { startConsensus, type Output, type Restored, type Step } from "../protocol/telemetry/consensus.ts";
import { keccakHex } from "../protocol/keccak.ts";
import { recoverSigner } from "../base/secp256k1.ts";
import { MAX_LOT_COUNT } from "../protocol/telemetry/lotList.ts";
import { signerIndexOf } from "../protocol/telemetry/quorum.ts";
import { Refusal, demand } from "../protocol/refusal.ts";
import { parseReport, reportHashOf, reportJson, type Report } from "../protocol/telemetry/report.ts";
import type { Message, Vote } from "../protocol/telemetry/rounds.ts";
import type { TypedStruct } from "../protocol/typed.ts";
import type { Judgement } from "./reportDrafts.ts";
import { MAX_SENT_REPORTS, startGossip } from "./gossip.ts";

export interface InstanceOptions {
  readonly oracleId: number;
  readonly store: Store;
  readonly instance: Instance;
  readonly config: OracleConfig;
  readonly selfIndex: number;
  /** Signs messages between oracles. */
  readonly sign: (preimage: Uint8Array) => Promise<Hex>;
  readonly ballotDomain: Hex;
  readonly reportStruct: TypedStruct;
  readonly peers: readonly Peer[];
  readonly roundMs: number;
  /** The time that each wait allows for making and judging a report, beyond `roundMs`. */
  readonly workMs?: number;
  /** Makes the value that this oracle proposes in its round, for which the others wait `waitMs`. A skip has no report. */
  readonly propose: (
    waitMs: number,
    extraMs: number,
  ) => Promise<{ readonly value: Hex; readonly report: Report | undefined }>;
  readonly judge: (value: Hex, report: Report | undefined, extraMs: number) => Promise<Judgement>;
  /** Whether this is the signer's signature of the decision, valid on the chain. */
  readonly isChainSignature: (signature: DecisionSignature, report: Report | undefined) => boolean;
  /** Called after a change that the oracle waits for: a decision, a report, a signature. */
  readonly onChange: () => void;
  readonly onRefusal: (refusal: Refusal) => void;
  /** Called with errors of background work. If `isStopped` is true then, the instance must be started again. */
  readonly onError: (error: unknown) => void;
  readonly log?: ((line: string) => void) | undefined;
}

/** One instance of the consensus, under way or decided. */
export interface RunningInstance {
  readonly instance: Instance;
  readonly decision: Decision | undefined;
  /** Whether it has ended, also after an error. */
  readonly isStopped: boolean;
  /** The report behind a value, once it is known. */
  reportOf(value: Hex): Report | undefined;
  readonly signatures: readonly DecisionSignature[];
  /** Adds this oracle's signature for the chain, and sends it to all. */
  addSignature(signature: DecisionSignature): void;
  /** Takes messages from a peer. Refuses the bundle if a message is not signed by its signer. */
  receive(bundle: Bundle): Promise<void>;
  /** What anyone who asks is told. */
  answer(): Bundle;
  /** Starts nothing more. Resolves when the work under way has ended, so that nothing is written afterwards. */
  stop(): Promise<void>;
}

const KNOWN_COUNT = 20_000;
/** A bundle needs no more of one signer: five for each of three rounds, and the sender's newest. */
const MESSAGES_PER_SIGNER = 20;

/**
 * Runs an instance. After a restart it continues from its stored messages. A new message is stored before it is sent.
 */
export async function startInstance(options: InstanceOptions): Promise<RunningInstance> {
  const { oracleId, store, instance, config, selfIndex } = options;
  const { db } = store;
  const signerCount = config.signers.length;
  const own = new Map<string, SignedMessage>();
  const reports = new Map<Hex, Report>();
  const awaited = new Set<Hex>(); // values to judge once their report arrives
  const signatures = new Map<number, DecisionSignature>();
  const checked = new Set<string>();
  const timers = new Set<NodeJS.Timeout>();
  let isStopped = false;
  let decision: Decision | undefined;

  const [ballots, kept, decided] = await Promise.all([
    ballotsOf(db, oracleId, instance),
    draftsOf(db, oracleId, instance.epoch),
    decisionOf(db, oracleId, instance),
  ]);
  for (const json of kept) {
    const report = parseReport(json);
    reports.set(reportHashOf(options.reportStruct, report), report);
  }
  const restored: Restored = {
    messages: ballots.map(({ message }) => message),
    quorums: ballots.flatMap(({ quorum }) => [...quorum] as Message[]).filter(isVote),
  };
  for (const { message } of ballots) own.set(keyOf(message), message);
  const machine = startConsensus(
    {
      faultyCount: config.faultyCount,
      selfIndex,
      firstProposerIndex: Number(instance.epoch % BigInt(signerCount)),
    },
    restored,
  );

  /** A message with its signature. Empty for a message of our own that is not stored yet. */
  const signed = (message: Message): SignedMessage[] => {
    const whole = "signature" in message ? (message as SignedMessage) : own.get(keyOf(message));
    return whole === undefined ? [] : [whole];
  };

  const after = (delayMs: number, work: () => void) => {
    if (isStopped) return;
    const timer = setTimeout(() => {
      timers.delete(timer);
      if (!isStopped) work();
    }, delayMs);
    timers.add(timer);
  };

  const underWay = new Set<Promise<void>>();
  const inBackground = (work: Promise<void>) => {
    underWay.add(work);
    void work.finally(() => underWay.delete(work));
  };

  // One input at a time. Its results are stored before the next one is handled.
  let turn: Promise<void> = Promise.resolve();
  const apply = (input: () => Output[]): Promise<void> => {
    const next = turn.then(async () => {
      if (isStopped) return;
      await handle(input());
    });
    turn = next.catch((error: unknown) => {
      void stop();
      options.onError(error); // memory may be ahead of the disk, so the instance must be started again from the disk
    });
    return turn;
  };

  const handle = async (outputs: readonly Output[]): Promise<void> => {
    for (const output of outputs) {
      if (output.type === "send") await say(output.message, output.quorum);
      else if (output.type === "timeout") scheduleTimeout(output.step, output.round);
      else if (output.type === "propose") proposeIn(output.round);
      else if (output.type === "judge") judge(output.value);
      else await decide(output.value, output.quorum);
    }
  };

  const say = async (message: Message, quorum: readonly Vote[]): Promise<void> => {
    const preimage = ballotPreimage(options.ballotDomain, instance, message);
    const whole = { ...message, signature: await options.sign(preimage) };
    await saveBallot(db, oracleId, instance, { message: whole, quorum: quorum.flatMap(signed) });
    own.set(keyOf(message), whole);
    gossip.send({ ...emptyBundle(), messages: [whole], reports: reportsOf([message.value]) });
  };

  const decide = async (value: Hex, quorum: readonly Vote[]): Promise<void> => {
    if (decided === undefined) {
      const decidedAt = BigInt(Math.floor(Date.now() / 1000));
      decision = { value, quorum: quorum.flatMap(signed), decidedAt };
      await saveDecision(db, oracleId, instance, decision);
    } else decision = decided;
    options.onChange();
  };

  // The waits have no ceiling, so that they outgrow whatever time a slow peer or a large set costs.
  const waitMsOf = (round: number) => (options.roundMs + (options.workMs ?? 0)) * (1 + round / 2);
  // The time limit of a request is `roundMs` at first, and grows at the same rate.
  const extraMs = () => (options.roundMs * machine.round) / 2;

  const scheduleTimeout = (step: Step, round: number) => {
    const expire = () => {
      const outputs = machine.expire(step, round);
      if (step === "propose" && outputs.length > 0) {
        const proposerIndex = machine.proposerOf(round);
        options.log?.(
          `round ${round} of epoch ${instance.epoch}: no proposal of oracle ${proposerIndex} was checked within ` +
            `${waitMsOf(round) / 1000} s; if that oracle is up, give both more processor time, or raise RACKBOND_ROUND_MS`,
        );
      }
      return outputs;
    };
    after(waitMsOf(round), () => void apply(expire));
  };

  const proposeIn = (round: number) => {
    const run = async () => {
      const { value, report } = await options.propose(waitMsOf(round), extraMs());
      if (report !== undefined) {
        reports.set(value, report);
        await saveDraft(db, oracleId, instance.epoch, value, reportJson(report));
      }
      await apply(() => machine.propose(round, value));
    };
    const failed = (error: unknown) => {
      if (isStopped) return;
      if (error instanceof Refusal)
        options.onRefusal(error); // another oracle proposes next
      else options.onError(error);
    };
    inBackground(run().catch(failed));
  };

  const judge = (value: Hex) => {
    const report = reports.get(value);
    if (report === undefined && instance.kind === 0) {
      awaited.add(value);
      return;
    }
    const run = async () => {
      const { verdict, reason } = await options.judge(value, report, extraMs());
      if (reason !== undefined) options.onRefusal(reason);
      if (report !== undefined && verdict !== "invalid")
        await saveDraft(db, oracleId, instance.epoch, value, reportJson(report));
      await apply(() => machine.judge(value, verdict));
    };
    const failed = (error: unknown) => {
      options.onError(error);
      // Its reading set may be here soon. A value of a forgotten round waits until it is proposed again.
      if (decision === undefined && machine.named().has(value)) after(options.roundMs / 2, () => judge(value));
      else void apply(() => machine.judge(value, "invalid"));
    };
    inBackground(run().catch(failed));
  };

  // Bundles

  const emptyBundle = (): Bundle => ({ instance, messages: [], reports: [], signatures: [], isAsking: false });
  const reportsOf = (values: readonly (Hex | null)[]) =>
    [...new Set(values)].flatMap((value) => {
      const report = value === null ? undefined : reports.get(value);
      return report === undefined ? [] : [reportJson(report)];
    });

  // An oracle sends only the reports that it voted for. So no peer can make its bundle too large for the others.
  const bundle = (): Bundle => {
    const newest = [...own.values()].slice(1 - MAX_SENT_REPORTS);
    const messages = [...new Set([...machine.messages().flatMap(signed), ...newest])];
    const about = reportsOf([...newest.map(({ value }) => value), decision?.value ?? null]);
    return { instance, messages, reports: about, signatures: [...signatures.values()], isAsking: true };
  };

  // The difference of two proposals can be one sealed host's figures. So reports that are not decided only go to the
  // peers' own addresses. Without a report, nobody knows the name of its set.
  const answer = (): Bundle => ({ ...bundle(), reports: reportsOf([decision?.value ?? null]), isAsking: false });

  const check = (message: SignedMessage): boolean => {
    const { signerIndex, signature } = message;
    const digest = keccakHex(ballotPreimage(options.ballotDomain, instance, message));
    const key = `${digest}/${signerIndex}/${signature}`;
    if (checked.has(key)) return true;
    demand(signerIndexOf(digest, config.signers, signature, recoverSigner) === signerIndex, "Ballot_WrongSigner", {
      signerIndex,
    });
    if (checked.size >= KNOWN_COUNT) checked.clear();
    checked.add(key);
    if (signerIndex !== selfIndex) gossip.resume(signerIndex > selfIndex ? signerIndex - 1 : signerIndex);
    return true;
  };

  const takeReports = (given: Bundle["reports"]) => {
    const named = [...machine.named(), ...(decision === undefined ? [] : [decision.value])];
    const wanted = new Set(named.filter((value) => !reports.has(value)));
    for (const json of given.slice(-MAX_SENT_REPORTS)) {
      if (wanted.size === 0) return; // anyone can send reports, and each costs a hash
      if (json.meters.length > MAX_LOT_COUNT) continue;
      const report = parseReport(json);
      const hash = reportHashOf(options.reportStruct, report);
      if (!wanted.delete(hash)) continue;
      reports.set(hash, report);
      if (awaited.delete(hash)) judge(hash);
      if (decision?.value === hash) options.onChange();
    }
  };

  const takeSignatures = (given: readonly DecisionSignature[]) => {
    if (decision === undefined) return;
    const report = reports.get(decision.value);
    const tried = new Set<number>(); // one try per signer: anyone can send false signatures, and a check takes time
    for (const signature of given) {
      const { signerIndex, value } = signature;
      if (signatures.has(signerIndex) || value !== decision.value || signerIndex >= signerCount) continue;
      if (tried.has(signerIndex)) continue;
      tried.add(signerIndex);
      if (!options.isChainSignature(signature, report)) continue;
      signatures.set(signerIndex, signature);
      options.onChange();
    }
  };

  const stop = async (): Promise<void> => {
    isStopped = true;
    gossip.stop();
    for (const timer of timers) clearTimeout(timer);
    while (underWay.size > 0) await Promise.all(underWay);
    await turn;
  };

  const receive = async (given: Bundle): Promise<void> => {
    // This oracle's own votes are taken too: without them, a quorum that a peer passes on would not be whole.
    const bySigner = Map.groupBy(given.messages, ({ signerIndex }) => signerIndex);
    const messages = config.signers.flatMap((_, index) => bySigner.get(index)?.slice(-MESSAGES_PER_SIGNER) ?? []);
    messages.forEach(check);
    if (messages.length > 0 && decision === undefined) await apply(() => machine.receive(messages));
    takeReports(given.reports);
    takeSignatures(given.signatures);
  };

  const gossip = startGossip({
    peers: options.peers,
    everyMs: Math.max(options.roundMs / 2, 50),
    extraMs,
    bundle,
    receive,
  });

  await apply(() => {
    const outputs = [...machine.start(), ...machine.receive(decided?.quorum ?? [])];
    // The messages that led to a stored decision may be lost, so no new ones are signed.
    return machine.decision === undefined ? outputs : outputs.filter(({ type }) => type === "decide");
  });

  return {
    instance,
    get decision() {
      return decision;
    },
    get isStopped() {
      return isStopped;
    },
    reportOf: (value) => reports.get(value),
    get signatures() {
      return [...signatures.values()];
    },
    addSignature(signature) {
      signatures.set(signature.signerIndex, signature);
      gossip.send({ ...emptyBundle(), signatures: [signature] });
    },
    receive,
    answer,
    stop,
  };
}

function isVote(message: Message): message is Vote {
  return message.type !== "proposal";
}

function keyOf({ type, round }: Message): string {
  return `${round}/${type}`;
}
