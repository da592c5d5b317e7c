import { join } from "node:path";
import { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";
import { SigningKey, keccak256 } from "ethers";

import { chainClock } from "../../../server/base/clock.ts";
import type { FiledReport } from "../../../server/chain/telemetryHead.ts";
import { markedSigner } from "../../../server/keys/marks.ts";
import { memorySigner } from "../../../server/keys/signer.ts";
import { REPORT_STRUCT } from "../../../server/oracle/filing.ts";
import { startOracle, type Oracle } from "../../../server/oracle/oracle.ts";
import type { Peer } from "../../../server/oracle/peers.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { aggregate, initialState } from "../../../server/protocol/telemetry/aggregate.ts";
import { ballotDomain, ballotPreimage, type Instance } from "../../../server/protocol/telemetry/ballot.ts";
import { readingSetLines } from "../../../server/protocol/telemetry/publication.ts";
import { buildReport, reportHashOf, reportJson } from "../../../server/protocol/telemetry/report.ts";
import type { Message } from "../../../server/protocol/telemetry/rounds.ts";
import { epochEndAt } from "../../../server/protocol/units.ts";
import { openFiles } from "../../../server/store/files.ts";
import { FIRST_EPOCH, inOrder, readingOf, startStage, wire, type Stage } from "../../worlds/withOracles.ts";

// Three honest oracles. The fourth only answers their requests, and signs nothing for the chain.

const [A, B] = [FIRST_EPOCH + 1n, FIRST_EPOCH + 2n];
const FAULTY = Number(A % 4n);
const ROUND_MS = 2_000;

describe("a peer's late answer about the past hour", () => {
  let stage: Stage;
  const oracles = new Map<number, Oracle>();
  before(async () => {
    stage = await startStage();
  });
  after(() => stage.stop());
  beforeEach(() => stage.reset());

  it("gets no fallen counter into the next report, whose signers would be slashed", async () => {
    const { station, world } = stage;
    const [chainId, { telemetry }] = [BigInt(stage.chain.chainId), world.deployment.addresses];
    const keys = inOrder(world.cast.oracles).map(({ privateKey }) => new SigningKey(privateKey));
    const config = (await stage.head()).config!;
    const signed = (instance: Instance, message: Message) => {
      const digest = keccak256(ballotPreimage(ballotDomain(chainId, telemetry), instance, message));
      return { ...message, signature: keys[FAULTY]!.sign(digest).compactSerialized as Hex };
    };
    const first = readingOf(stage, 0, A);
    const fallen = readingOf(stage, 0, B, { before: first, device: { energyStartMJ: 1n } });
    const junk = aggregate(A, initialState(A), [], []);
    const gates = keys.map(() => Promise.withResolvers<undefined>());
    const faultyFor = (asker: number): Peer => ({
      async exchange({ instance, messages }) {
        const answer = { instance, reports: [], signatures: [], isAsking: false };
        if (instance.epoch === A) {
          const { prior } = await station.head();
          const report = buildReport(junk, config.configDigest, prior.reportHash, station.methodologyHash);
          const value = reportHashOf(REPORT_STRUCT, report);
          const proposal = signed(instance, { type: "proposal", signerIndex: FAULTY, round: 0, validRound: -1, value });
          return { ...answer, messages: [proposal], reports: [reportJson(report)] };
        }
        const votes = messages.filter(({ type, value }) => type !== "proposal" && value !== null);
        return { ...answer, messages: votes.map((vote) => signed(instance, { ...vote, signerIndex: FAULTY })) };
      },
      async file(_, hash) {
        if (hash !== junk.dataHash) return undefined;
        // No longer than `peerClient` waits for a file.
        await Promise.race([gates[asker]!.promise, sleep(30 * ROUND_MS, 0, { ref: false })]);
        return Readable.from(readingSetLines(A, junk.state, []));
      },
      async inventory(epoch) {
        if (epoch !== B) return [];
        gates[asker]!.resolve(undefined);
        await sleep(ROUND_MS / 3);
        return [{ nodeId: 1n, readingHash: fallen.hash }];
      },
      readings: () => Promise.resolve([wire(fallen)]),
      keys: () => Promise.resolve(undefined),
    });
    const transmitter = stage.startTransmitter();
    for (const oracleId of [0, 1, 2, 3].filter((index) => index !== FAULTY)) {
      const faulty = faultyFor(oracleId);
      const oracle = startOracle({
        ...station,
        oracleId,
        files: await openFiles(join(stage.folder, `files-${oracleId}`)),
        signer: markedSigner(memorySigner(keys[oracleId]!), stage.markFile(oracleId)),
        peers: () => keys.map((_, index) => oracles.get(index)?.peer ?? faulty),
        transmitter,
        clock: chainClock(() => station.followedAt()),
        chainId,
        telemetry,
        graceSec: 0n,
        skewSec: 0n,
        roundMs: ROUND_MS,
        turnSec: 0,
        onRefusal: () => undefined,
        onError: () => undefined,
      });
      oracles.set(oracleId, oracle);
    }
    const honest = [...oracles.values()];
    let earlier: FiledReport, later: FiledReport;
    try {
      for (const oracle of honest) oracle.start(50);
      await stage.close(honest);
      for (const oracle of honest) await oracle.ingest([wire(first)], epochEndAt(A));
      earlier = await stage.close(honest);
      later = await stage.close(honest); // at once, as after an outage
    } finally {
      for (const gate of gates) gate.resolve(undefined);
      for (const oracle of honest) await oracle.stop();
    }

    expect([earlier, later].map(({ report }) => report.devicesReportingCount)).to.deep.equal([1n, 0n]);
  }).timeout(120_000);
});
