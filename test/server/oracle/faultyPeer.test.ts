import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";
import { SigningKey, keccak256 } from "ethers";

import { REPORT_STRUCT } from "../../../server/oracle/filing.ts";
import { startInstance, type InstanceOptions, type RunningInstance } from "../../../server/oracle/instance.ts";
import type { Peer } from "../../../server/oracle/peers.ts";
import { ZERO_BYTES32, type Hex } from "../../../server/protocol/bytes.ts";
import { aggregate, initialState } from "../../../server/protocol/telemetry/aggregate.ts";
import { ballotPreimage, bundleJson, parseBundle, type Bundle } from "../../../server/protocol/telemetry/ballot.ts";
import { buildReport, reportHashOf, reportJson, type Report } from "../../../server/protocol/telemetry/report.ts";
import type { Message, Vote } from "../../../server/protocol/telemetry/rounds.ts";
import { draftsOf } from "../../../server/store/ballots.ts";
import { inOrder, startStage, type Stage } from "../../worlds/withOracles.ts";
import { until } from "../agent/places.ts";

// One honest oracle gets what a faulty one, or a stranger, can send it. Oracle 0 proposes in round 0.

const SELF = 3;
const instance = { configDigest: ZERO_BYTES32, epoch: 400n, kind: 0 } as const;
const reportOf = (digit: string) =>
  buildReport(aggregate(400n, initialState(400n), [], []), ZERO_BYTES32, ZERO_BYTES32, `0x${digit.repeat(64)}`);
const [GOOD, JUNK] = [reportOf("1"), reportOf("2")];
const hashOf = (report: Report) => reportHashOf(REPORT_STRUCT, report);

describe("an oracle beside a faulty one", () => {
  let stage: Stage;
  let running: RunningInstance;
  let sent: Bundle[];
  before(async () => {
    stage = await startStage();
  });
  after(() => stage.stop());
  beforeEach(() => stage.reset());
  afterEach(() => running.stop());

  const sign = (signerIndex: number, preimage: Uint8Array) =>
    new SigningKey(inOrder(stage.world.cast.oracles)[signerIndex]!.privateKey).sign(keccak256(preimage))
      .compactSerialized as Hex;
  const signed = (message: Message) => {
    return { ...message, signature: sign(message.signerIndex, ballotPreimage(ZERO_BYTES32, instance, message)) };
  };
  const proposal = (round: number, report: Report) =>
    signed({ type: "proposal", signerIndex: round % 4, round, validRound: -1, value: hashOf(report) });
  const votes = (type: Vote["type"], round: number, report: Report, ...signers: number[]) =>
    signers.map((signerIndex) => signed({ type, signerIndex, round, value: hashOf(report) }));
  const tell = (messages: Bundle["messages"], ...reports: Report[]) =>
    running.receive(
      parseBundle(
        bundleJson({ instance, messages, reports: reports.map(reportJson), signatures: [], isAsking: false }),
      ),
    );
  const start = async (own: Partial<InstanceOptions> = {}) => {
    sent = [];
    const exchange: Peer["exchange"] = (bundle) => Promise.resolve(void sent.push(bundle));
    running = await startInstance({
      oracleId: 0,
      store: stage.store,
      instance,
      config: (await stage.head()).config!,
      selfIndex: SELF,
      peers: [{ exchange } as Peer],
      roundMs: 20,
      workMs: 600_000,
      ballotDomain: ZERO_BYTES32,
      reportStruct: REPORT_STRUCT,
      sign: (preimage) => Promise.resolve(sign(SELF, preimage)),
      propose: () => Promise.reject(new Error("it is not its turn")),
      judge: (value) => Promise.resolve({ verdict: value === hashOf(GOOD) ? "valid" : "invalid" }),
      isChainSignature: () => false,
      onChange: () => undefined,
      onRefusal: () => undefined,
      onError: () => undefined,
      ...own,
    });
  };

  it("decides although votes come with a text that the database would refuse", async () => {
    await start();
    await tell(votes("precommit", 0, GOOD, 0, 1, 2).map((vote) => ({ ...vote, reason: "\u0000" })));
    expect([running.isStopped, running.decision?.value]).to.deep.equal([false, hashOf(GOOD)]);
  });

  it("counts a quorum with its own vote, although another signer of it showed it a different one", async () => {
    await start();
    await tell([proposal(0, GOOD), ...votes("prevote", 0, GOOD, 0, 1), ...votes("precommit", 0, JUNK, 0)], GOOD);
    await until(
      () => running.answer().messages.filter(({ signerIndex }) => signerIndex === SELF).length === 2,
      "its two votes",
    );
    await tell(votes("precommit", 0, GOOD, 0, 1, SELF));
    expect(running.decision?.quorum).to.deep.equal(votes("precommit", 0, GOOD, 0, 1, SELF));
  });

  it("passes on only the report that it voted for", async () => {
    await start();
    await tell([proposal(0, GOOD), proposal(1, JUNK), ...votes("prevote", 0, JUNK, 1)], GOOD, JUNK);
    await until(() => sent.some(({ isAsking, reports }) => isAsking && reports.length > 0), "a report");
    expect(sent.findLast(({ isAsking }) => isAsking)!.reports).to.deep.equal([reportJson(GOOD)]);
  });

  it("logs a round whose time ran out before its vote, and no other", async () => {
    const lines: string[] = [];
    const log = (line: string) => void lines.push(line);
    await start({ workMs: 980, log });
    await tell(votes("prevote", 1, JUNK, 0, 2));
    await until(() => running.answer().messages.some(({ type }) => type === "precommit"), "the end of both waits");
    expect(lines).to.have.length(1);
    expect(lines[0]).to.contain("round 1 of epoch 400: no proposal of oracle 1 was checked within 1.5 s");
  });

  it("stores no report that it found invalid", async () => {
    await start();
    await tell([proposal(0, JUNK)], JUNK);
    await until(() => running.answer().messages.some(({ signerIndex }) => signerIndex === SELF), "its vote");
    expect(await draftsOf(stage.store.db, 0, instance.epoch)).to.deep.equal([]);
  });

  it("checks only the last twenty messages of each signer in a bundle", async () => {
    await start();
    const forged = { ...proposal(1, GOOD), validRound: 0 };
    const many = Array.from({ length: 20 }, (_, round) => votes("prevote", round, JUNK, 1)).flat();
    await tell([...votes("precommit", 0, GOOD, 0, 2, SELF), forged, ...many]);
    expect(running.decision?.value).to.equal(hashOf(GOOD));
  });

  it("hashes only the last four reports of a bundle", async () => {
    await start();
    await tell([proposal(0, GOOD)], GOOD, JUNK, JUNK, JUNK, JUNK);
    expect(running.reportOf(hashOf(GOOD))).to.equal(undefined);
  });

  it("keeps no report of a far round", async () => {
    await start();
    await tell([proposal(1, GOOD), proposal(5, JUNK)], GOOD, JUNK);
    expect([GOOD, JUNK].map((report) => running.reportOf(hashOf(report)))).to.deep.equal([GOOD, undefined]);
  });

  it("stops asking for a withheld set when its round is long past", async () => {
    let tryCount = 0;
    await start({ judge: () => Promise.reject(new Error(`no set at try ${++tryCount}`)) });
    await tell([proposal(0, JUNK)], JUNK);
    await until(() => tryCount > 2, "three tries");
    await tell([0, 1, 2].map((signerIndex) => signed({ type: "prevote", signerIndex, round: 0, value: null })));
    await tell(votes("prevote", 4, GOOD, 1, 2));
    const thenCount = tryCount;
    await sleep(200);
    expect(tryCount - thenCount).to.be.at.most(1);
  });

  it("refuses a proposal that it has checked before, if its valid round was changed", async () => {
    await start();
    await tell([proposal(1, GOOD)]);
    const changed = { ...proposal(1, GOOD), validRound: 0 };
    expect(await tell([changed]).catch(String)).to.contain("Quorum_UnknownSigner");
  });
});
