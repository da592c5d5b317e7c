import { getAddress } from "ethers";

import type { Clock } from "../base/clock.ts";
import type { MarkedSigner } from "../keys/marks.ts";
import { saveDecisionSignatures } from "../store/ballots.ts";
import type { Registry } from "../chain/registry.ts";
import type { Files } from "../store/files.ts";
import type { OracleConfig, TelemetryHead } from "../chain/telemetryHead.ts";
import type { Peer } from "./peers.ts";
import { inventoryOf, readingsWith } from "../store/queries.ts";
import { keysOf } from "../store/readingKeys.ts";
import { signaturesOf } from "../store/reports.ts";
import type { Store } from "../store/store.ts";
import { ballotDomain, ballotPreimage, type Bundle, type Instance } from "../protocol/telemetry/ballot.ts";
import type { Hex } from "../protocol/bytes.ts";
import { keccakHex } from "../protocol/keccak.ts";
import { readingOfBody } from "../protocol/telemetry/packed.ts";
import { recoverSigner } from "../base/secp256k1.ts";
import { quorumCount, signerIndexOf } from "../protocol/telemetry/quorum.ts";
import { readingDomain, readingJson, type SignedReadingJson } from "../protocol/telemetry/reading.ts";
import { Refusal } from "../protocol/refusal.ts";
import { claimPreimage, keyAnswerOf, type KeyClaim } from "../protocol/sealed/handover.ts";
import type { Domain } from "../protocol/typed.ts";
import { epochEndAt } from "../protocol/units.ts";
import { workMsOf } from "../base/hourPace.ts";
import { openDesk, type Desk } from "./desk.ts";
import { REPORT_STRUCT, skipHashOf, startFiling } from "./filing.ts";
import { startInstance, type RunningInstance } from "./instance.ts";
import { forgetVotes } from "./pastVotes.ts";
import { startReadings, type Ingested } from "./readings.ts";
import { decisionText, restoreDecision } from "./signedDecision.ts";
import type { Outgoing, Transmitter } from "../chain/transmit.ts";

export interface OracleOptions {
  readonly oracleId: number;
  /** The key that signs reports. It pays no gas. */
  readonly signer: MarkedSigner;
  readonly store: Store;
  readonly files: Files;
  readonly registry: Registry;
  /** The state of the telemetry contract, up to the newest stored block. */
  readonly head: () => Promise<TelemetryHead>;
  /** All oracles in the order of the signers, this one included. */
  readonly peers: () => readonly Peer[];
  /** Makes and judges reports; by default in this thread. The oracle closes it. */
  readonly desk?: Desk;
  readonly transmitter: Transmitter;
  readonly clock: Clock;
  readonly chainId: bigint;
  readonly telemetry: string;
  readonly reportDomain: Domain;
  readonly methodologyHash: Hex;
  readonly isSealingAllowed?: () => boolean;
  /** Whether the stored events up to a time agree with the contracts. The oracle signs nothing about other epochs. */
  readonly isCompleteAt?: (timeAt: bigint) => boolean;
  readonly maxDelaySec: bigint;
  readonly skewSec: bigint;
  readonly graceSec: bigint;
  /** How long after its start the oracle waits for the agents to resend hours that ended before it; by default 0. */
  readonly startWaitSec?: bigint;
  readonly roundMs: number;
  readonly turnSec: number;
  readonly onRefusal: (refusal: Refusal) => void;
  readonly onError: (error: unknown) => void;
  readonly log?: (line: string) => void;
}

/** One of n = 3f+1 oracles. It stores readings, decides reports with its peers, and signs the decisions. */
export interface Oracle {
  readonly oracleId: number;
  readonly address: string;
  /** Verifies signed readings and stores them. Each is new, known, refused, or a second one of its epoch. */
  ingest(batch: readonly SignedReadingJson[], receivedAt: bigint): Promise<Ingested[]>;
  /** Resolves when this oracle knows the readings of the newest report. Later readings are checked against them. */
  catchUp(): Promise<void>;
  /** Signs a request for the keys of sealed readings. */
  signClaim(claim: KeyClaim): Promise<Hex>;
  /** The signers on-chain, as the last step saw them. */
  signers(): readonly string[];
  /** Answers the other oracles. */
  readonly peer: Peer;
  /** Does what can be done now. Longer work runs in the background and calls `wake` when it ends. */
  step(): Promise<void>;
  /** Steps at this interval, and whenever something changed. */
  start(everyMs: number): void;
  wake(): void;
  /** Resolves when no work is under way; nothing is written afterwards. */
  stop(): Promise<void>;
}

/**
 * Epochs this far behind the head are final for this oracle: it deletes its messages about them and sends no more, even
 * after a re-org.
 */
const BURIED_COUNT = 200n;
/** Peers may ask which readings this oracle holds, for epochs up to this far behind the head. */
const INVENTORY_COUNT = 3n;
/** The pause after a failed transaction. */
const RETRY_MILLI_SEC = 500;

export function startOracle(options: OracleOptions): Oracle {
  const { oracleId, signer, store, files, clock, startWaitSec = 0n } = options;
  const domain = readingDomain(options.chainId, options.telemetry);
  const ballots = ballotDomain(options.chainId, options.telemetry);
  const signClaim = (claim: KeyClaim) => signer.signMessage(claimPreimage(ballots, claim));
  const readings = startReadings({ ...options, signClaim, readingDomain: domain });
  const desk = options.desk ?? openDesk({ ...options, readings, readingDomain: domain, now: () => clock.now() });
  const filing = startFiling(options);

  let running: RunningInstance | undefined;
  let current: { head: TelemetryHead; config: OracleConfig; selfIndex: number } | undefined;
  const callers = new Set<number>(); // signers that sent messages about an instance that is not running here
  let knownSigners: readonly string[] = [];
  let isStopped = false;
  let bringing: Promise<void> | undefined;
  let notBeforeMs = 0;
  // On a fast chain, the follower reads another oracle's transaction a minute late. A re-org can still undo it.
  let filedElsewhere: { readonly lastEpoch: bigint; readonly untilMs: number } | undefined;
  let startedAt: bigint | undefined; // the time of the first step that could vote
  let prepared: { readonly done: RunningInstance; readonly preimage: Uint8Array } | undefined;
  let isRefused: string | undefined; // the decision that the report key refused to sign

  const peersOf = (selfIndex: number) => options.peers().filter((_, index) => index !== selfIndex);

  /**
   * Whether this oracle signed a skip of this epoch already. A halt that was resolved can move the deadline after that;
   * the epoch is then still skipped, not reported.
   */
  const isSkipSigned = (epoch: bigint, { configCount }: OracleConfig): boolean => {
    const mark = signer.mark();
    return mark?.kind === 1 && mark.epoch === epoch && mark.configCount === configCount;
  };

  /** The instance that is due now. */
  const dueInstance = ({ head, config }: NonNullable<typeof current>): Instance | undefined => {
    const { configDigest } = config;
    const epoch = head.lastEpoch + 1n;
    if (head.block.time > head.deadlineAt || isSkipSigned(epoch, config)) return { configDigest, epoch, kind: 1 };
    const endAt = epochEndAt(epoch);
    if (head.block.time < endAt) return undefined; // the registry's state at the end of the epoch is not known yet
    const isCalled = callers.size > config.faultyCount;
    const isResent = startWaitSec === 0n || endAt > startedAt! || clock.now() >= startedAt! + startWaitSec;
    return (isResent && clock.now() >= endAt + options.graceSec) || isCalled
      ? { configDigest, epoch, kind: 0 }
      : undefined;
  };

  const begin = async (instance: Instance): Promise<RunningInstance> => {
    const { config, selfIndex } = current!;
    const { configDigest } = instance;
    const workMs = instance.kind === 0 ? workMsOf(await desk.deviceCount(instance.epoch)) : 0;
    const signed = signer.mark()?.epoch === instance.epoch ? signer.decision() : undefined;
    if (signed !== undefined && !(await restoreDecision(store.db, oracleId, instance, signed)))
      options.log?.("the decision beside the mark file is damaged; the database or a peer must supply it");
    const started = await startInstance({
      oracleId,
      store,
      instance,
      config,
      selfIndex,
      reportStruct: REPORT_STRUCT,
      ballotDomain: ballots,
      sign: (preimage) => signer.signMessage(preimage),
      peers: peersOf(selfIndex),
      roundMs: options.roundMs,
      workMs,
      async propose(waitMs, extraMs) {
        const { head } = current!;
        if (instance.kind === 0) return await desk.propose(head, configDigest, waitMs / 2, extraMs);
        return { value: skipHashOf(head, configDigest), report: undefined };
      },
      async judge(value, report, extraMs) {
        const { head } = current!;
        if (instance.kind === 0) return await desk.judge(report!, head, configDigest, extraMs);
        const own = skipHashOf(head, configDigest);
        if (value === own) return { verdict: "valid" };
        const reason = new Refusal("Oracle_SkipDiffers", { epoch: instance.epoch, own, proposed: value });
        return { verdict: "invalid", reason };
      },
      isChainSignature(signature, report) {
        const { head, config: signers } = current!;
        const preimage = filing.preimageOf(instance, head, report);
        return preimage !== undefined && filing.isSigned(preimage, signers, signature);
      },
      onChange: wake,
      onRefusal: options.onRefusal,
      onError: options.onError,
      log: options.log,
    });
    callers.clear();
    return started;
  };

  /**
   * Signs a decision once its report is here and its reading set is published. With a quorum of signatures, the oracles
   * take turns to file it on-chain.
   */
  const finish = async (done: RunningInstance, head: TelemetryHead): Promise<void> => {
    const { config, selfIndex } = current!;
    const { instance, decision } = done;
    const { epoch, kind } = instance;
    if (decision === undefined) return;
    const report = done.reportOf(decision.value);
    if (bringing !== undefined || Date.now() < notBeforeMs) return;
    if (prepared?.done !== done) {
      const preimage = filing.preimageOf(instance, head, report);
      if (preimage === undefined) return; // a peer will send the report
      prepared = { done, preimage };
    }
    const { preimage } = prepared;
    if (!done.signatures.some(({ signerIndex }) => signerIndex === selfIndex)) await sign(done, preimage);
    const needed = quorumCount(config.faultyCount);
    if (done.signatures.length < needed) return;
    const n = BigInt(config.signers.length);
    const turnIndex = Number((BigInt(selfIndex) - (epoch % n) + n) % n);
    const waitedSec = Math.floor(Date.now() / 1000) - Number(decision.decidedAt);
    if (waitedSec < turnIndex * options.turnSec) return;
    if (filedElsewhere?.lastEpoch === head.lastEpoch && Date.now() < filedElsewhere.untilMs) return;
    const decided = { report: kind === 0 ? report : undefined, preimage };
    bring(filing.call(head, instance, config, decided, done.signatures), head.lastEpoch);
  };

  /** Sends the call in the background, so that the oracle can go on meanwhile. */
  const bring = (outgoing: Outgoing, lastEpoch: bigint): void => {
    const run = async () => {
      try {
        await options.transmitter.transmit(outgoing);
      } catch (error) {
        notBeforeMs = Date.now() + RETRY_MILLI_SEC;
        const isOthers = current !== undefined && current.head.lastEpoch > lastEpoch; // another oracle filed it
        if (error instanceof Refusal && error.code === "Outbox_DoneElsewhere")
          filedElsewhere = { lastEpoch, untilMs: Date.now() + options.turnSec * 1000 };
        else if (!isOthers && !isStopped) options.onError(error);
      }
      bringing = undefined;
      wake();
    };
    bringing = run();
  };

  const sign = async (done: RunningInstance, preimage: Uint8Array): Promise<void> => {
    const { config, selfIndex } = current!;
    const { instance, decision } = done;
    const { value } = decision!;
    if (isRefused === value) return;
    const report = done.reportOf(value);
    const own = config.signers[selfIndex]!.toLowerCase();
    const kept = await signaturesOf(store.db, oracleId, instance.epoch, value);
    const before = kept.find((row) => row.signer === own);
    try {
      if (report !== undefined) await desk.hold(report); // the reading set is published first
      const signature =
        before?.signature ?? (await filing.sign(instance, config, preimage, decisionText(instance, decision!, report)));
      const whole = { signerIndex: selfIndex, value, signature };
      await saveDecisionSignatures(store.db, oracleId, instance.epoch, config.signers, [whole]);
      done.addSignature(whole);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      isRefused = value; // the key's mark is above this decision; the other oracles' signatures are enough
      options.onRefusal(error);
    }
  };

  const step = async (): Promise<void> => {
    const head = await options.head();
    const { config } = head;
    knownSigners = head.lastSigners; // after a rollback nobody may sign, but peers still need files
    const selfIndex = config?.signers.findIndex((address) => getAddress(address) === getAddress(signer.address)) ?? -1;
    if (config === undefined || selfIndex === -1 || head.isHalted) {
      halt();
      return;
    }
    if (current?.head.lastEpoch !== head.lastEpoch) {
      callers.clear();
      isRefused = undefined;
      desk.follow(head).catch(options.onError); // early, because new readings are checked against it
      if (head.lastEpoch % 24n === 0n)
        await forgetVotes(store.db, files.folder, oracleId, head.lastEpoch - BURIED_COUNT);
    }
    current = { head, config, selfIndex };
    if (startedAt === undefined) {
      startedAt = clock.now();
      if (startWaitSec > 0n && epochEndAt(head.lastEpoch + 1n) <= startedAt)
        options.log?.(
          `hours are unreported; unless its peers vote, the oracle waits ${startWaitSec} s for the agents to resend them`,
        );
    }
    if (options.isCompleteAt?.(epochEndAt(head.lastEpoch + 1n)) === false) {
      // A running vote signs ballots whenever a peer's message comes. It goes on from the database later.
      if (running !== undefined) await keepSignatures(running, config);
      if (running !== undefined) end(running);
      running = undefined;
      return;
    }
    const due = dueInstance(current);
    if (
      running !== undefined &&
      (running.isStopped || !isSame(running.instance, due ?? running.instance) || isPast(running.instance, head))
    ) {
      await keepSignatures(running, config);
      end(running);
      running = undefined;
    }
    if (due === undefined || isStopped) return;
    running ??= await begin(due);
    await finish(running, head);
  };

  /** Stores the signatures of the peers, which are shown with the epoch. */
  const keepSignatures = async (past: RunningInstance, { signers }: OracleConfig): Promise<void> => {
    if (past.decision === undefined) return;
    await saveDecisionSignatures(store.db, oracleId, past.instance.epoch, signers, past.signatures);
  };

  /** Instances that were stopped and still have work under way. */
  let ending: Promise<unknown> = Promise.resolve();
  const end = (instance: RunningInstance) => {
    ending = Promise.all([ending, instance.stop()]);
  };

  const halt = () => {
    if (running !== undefined) end(running);
    running = undefined;
    current = undefined;
  };

  // One step at a time. A `wake` during a step leads to another step.
  let stepping: Promise<void> | undefined;
  let wokenCount = 0;
  let isLooping = false;
  let timer: NodeJS.Timeout | undefined;
  const run = async (): Promise<void> => {
    let doneCount: number;
    do {
      doneCount = wokenCount;
      try {
        await step();
      } catch (error) {
        options.onError(error);
      }
    } while (wokenCount !== doneCount && !isStopped);
    stepping = undefined;
  };
  const wake = () => {
    wokenCount += 1;
    if (isLooping && !isStopped) stepping ??= run();
  };

  const hear = (bundle: Bundle): void => {
    const { instance } = bundle;
    if (current === undefined || instance.epoch !== current.head.lastEpoch + 1n || instance.kind !== 0) return;
    if (instance.configDigest !== current.config.configDigest) return;
    const { signers, faultyCount } = current.config;
    for (const message of bundle.messages.slice(0, signers.length)) {
      if (callers.size > faultyCount) break;
      const digest = keccakHex(ballotPreimage(ballots, instance, message));
      callers.add(signerIndexOf(digest, signers, message.signature, recoverSigner));
    }
    if (callers.size > faultyCount) wake();
  };

  const peer: Peer = {
    async exchange(bundle) {
      if (running === undefined || !isSame(running.instance, bundle.instance)) {
        hear(bundle);
        return undefined;
      }
      await running.receive(bundle);
      return bundle.isAsking ? running.answer() : undefined;
    },
    async inventory(epoch) {
      const last = current?.head.lastEpoch ?? 0n;
      if (epoch + INVENTORY_COUNT < last) return [];
      return await inventoryOf(store.db, oracleId, epoch);
    },
    async readings(epoch, hashes) {
      const rows = await readingsWith(store.db, oracleId, epoch, hashes);
      // A late reading is stored whatever boards it names. Invented ones must not use up a proposer's time.
      const isVoted = epoch - 1n === current?.head.lastEpoch;
      const held = rows.map(({ body, signature }) => ({ reading: readingOfBody(body), signature }));
      const named = held.map(({ reading: { nodeId, lotId, devices } }) => {
        return { nodeId, lotId, devices: devices.map(({ deviceIndex, deviceId }) => ({ deviceIndex, deviceId })) };
      });
      const areForeign = isVoted && held.length > 0 ? await desk.areForeign(epoch, named) : [];
      return held.flatMap(({ reading, signature }, place) =>
        areForeign[place] === true ? [] : [{ reading: readingJson(reading), signature }],
      );
    },
    async keys(request) {
      const signers = (await options.head()).config?.signers ?? [];
      signerIndexOf(keccakHex(claimPreimage(ballots, request)), signers, request.signature, recoverSigner); // refuses others
      const known = await keysOf(store.db, oracleId, request.epoch, request.hashes);
      return keyAnswerOf(
        request,
        request.hashes.map((hash) => known.get(hash)),
      );
    },
    async file(kind, hash) {
      return (await files.has(kind, hash)) ? files.open(kind, hash) : undefined;
    },
  };

  return {
    oracleId,
    address: getAddress(signer.address),
    ingest: (batch, receivedAt) => readings.ingest(batch, receivedAt),
    async catchUp() {
      await desk.follow(await options.head());
    },
    signClaim,
    signers: () => knownSigners,
    peer,
    step,
    start(everyMs) {
      isLooping = true;
      timer ??= setInterval(wake, everyMs);
      wake();
    },
    wake,
    async stop() {
      isStopped = true;
      clearInterval(timer);
      if (running !== undefined) end(running);
      await stepping;
      await bringing;
      if (running !== undefined) end(running); // the last step may have started one
      await ending;
      await desk.close();
    },
  };
}

function isSame(a: Instance, b: Instance): boolean {
  return a.configDigest === b.configDigest && a.epoch === b.epoch && a.kind === b.kind;
}

function isPast({ epoch }: Instance, { lastEpoch }: TelemetryHead): boolean {
  return epoch <= lastEpoch;
}
