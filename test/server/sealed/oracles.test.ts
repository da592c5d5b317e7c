import { expect } from "chai";
import { Wallet, keccak256 } from "ethers";

import { openIntake } from "../../../server/ingest/intake.ts";
import type { Oracle } from "../../../server/oracle/oracle.ts";
import type { Peer } from "../../../server/oracle/peers.ts";
import { startReadings, type Ingested } from "../../../server/oracle/readings.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { claimPreimage, keyAnswerOf, newClaim } from "../../../server/protocol/sealed/handover.ts";
import { sealReading } from "../../../server/protocol/sealed/seal.ts";
import { ballotDomain, type Bundle } from "../../../server/protocol/telemetry/ballot.ts";
import { unpackMeter } from "../../../server/protocol/telemetry/meter.ts";
import { packSigned } from "../../../server/protocol/telemetry/packed.ts";
import { parseSent, type Reading, type SignedReadingJson } from "../../../server/protocol/telemetry/reading.ts";
import { epochEndAt } from "../../../server/protocol/units.ts";
import { keysOf } from "../../../server/store/readingKeys.ts";
import { FIRST_EPOCH, readingOf, startStage, wire, type HourOptions, type Stage } from "../../worlds/withOracles.ts";

const E = FIRST_EPOCH;
const SECRET: Hex = `0x${"5e".repeat(32)}`;
const WINDOW = { maxDelaySec: 86_400n, skewSec: 0n };
const seal = (whole: Reading) => sealReading(whole, new Map([["lot 1", SECRET]]));
const resultOf = (result: Ingested) => (result.outcome === "refused" ? result.refusal.code : result.outcome);
const proposerOf = (epoch: bigint, round = 0n) => Number((epoch + round) % 4n);

describe("oracles with sealed readings", () => {
  let stage: Stage;
  before(async () => {
    stage = await startStage();
  });
  after(() => stage.stop());
  beforeEach(() => stage.reset());

  const hour = (epoch: bigint, options: HourOptions = {}) => readingOf(stage, 0, epoch, { seal, ...options });
  const fallen = (before: ReturnType<typeof hour>, options: HourOptions = {}) =>
    hour(E + 1n, { before, device: { energyStartMJ: 1n }, ...options });
  const give = async (oracle: Oracle, sent: SignedReadingJson) =>
    resultOf((await oracle.ingest([sent], epochEndAt(BigInt(sent.reading.epoch))))[0]!);
  const start = (twist: (peer: Peer, oracleId: number) => Peer = (peer) => peer) =>
    stage.startOracles({ peers: (own) => Promise.resolve(own.map(twist)) });
  const intakeOf = (sealingObstacle: string | null, oracleId = 9) => {
    const { store, domain, station } = stage;
    const limits = { threadCount: 0, readingsPerMinute: 1e6, waitingBytes: 1e6, window: WINDOW, log: () => undefined };
    const now = () => epochEndAt(E + 1n);
    const intake = openIntake({
      ...limits,
      store,
      domain,
      registry: station.registry,
      oracleIds: [oracleId],
      now,
      sealingObstacle: () => sealingObstacle,
    });
    return async (sent: SignedReadingJson) =>
      resultOf((await intake.take(Buffer.concat(packSigned(sent)), "packed", "host"))[0]!);
  };

  it("count a reading that one of them got, while a peer gives false keys and another none", async () => {
    const twists = new Map<number, Peer["keys"]>([
      [proposerOf(E, 2n), (request) => Promise.resolve(keyAnswerOf(request, [SECRET]))],
      [proposerOf(E, 3n), () => new Promise(() => undefined)],
    ]);
    const oracles = await start((peer, oracleId) => ({
      ...peer,
      ...(twists.has(oracleId) && { keys: twists.get(oracleId)! }),
    }));
    await give(oracles[proposerOf(E, 1n)]!, wire(hour(E, { energyMJ: 720_000_000n })));
    const { report, refusals } = await stage.close(oracles);
    expect(unpackMeter(report.meters[0]!)).to.include({ gpuEnergyWh: 200n, itEnergyWh: 246n, allocatedGpuSec: 3600n });
    expect(refusals).to.deep.equal([]);
  });

  for (const [title, failureCount, countedCount] of [
    ["count a sealed reading that one of them got, after three requests for its key have failed", 3, 2n],
    ["give up on a key after four requests, and count that peer's open reading", 4, 1n],
  ] as const) {
    it(title, async () => {
      let askedCount = 0;
      const holder = proposerOf(E, 1n);
      const failing = (peer: Peer): Peer => ({
        ...peer,
        keys: (request) => (askedCount++ < failureCount ? Promise.reject(new Error("reset")) : peer.keys(request)),
      });
      const oracles = await stage.startOracles({
        roundMs: 60_000,
        peers: (own) => Promise.resolve(own.with(holder, failing(own[holder]!))),
      });
      for (const one of [hour(E), readingOf(stage, 1, E)]) await give(oracles[holder]!, wire(one));
      expect((await stage.close(oracles)).report.devicesReportingCount).to.equal(countedCount);
    });
  }

  it("report without a reading whose key the proposer keeps to itself", async () => {
    const oracles = await start((peer) => ({ ...peer, keys: () => Promise.resolve(undefined) }));
    await give(oracles[proposerOf(E)]!, wire(hour(E)));
    expect((await stage.close(oracles)).report.devicesReportingCount).to.equal(0n);
  });

  it("hand on the key of a node's second reading, also if a peer sent it beside the reading", async () => {
    const [oracle] = await start();
    await give(oracle!, wire(hour(E)));
    const second = hour(E, { energyMJ: 1n });
    const options = {
      ...stage.station,
      ...WINDOW,
      oracleId: 0,
      readingDomain: stage.domain,
      isSealingAllowed: () => true,
    };
    expect(await startReadings(options).adopt([wire(second)], 0n), "nobody hands its key out").to.deep.equal([]);
    const peer: Peer = {
      ...oracle!.peer,
      keys: (request) => Promise.resolve(keyAnswerOf(request, [second.key as Hex])),
    };
    const readings = startReadings({ ...options, peers: () => [peer], signClaim: (claim) => oracle!.signClaim(claim) });
    expect(await readings.adopt([wire(second)], 0n)).to.have.length(1);
    expect([...(await keysOf(stage.store.db, 0, E, [second.hash])).values()]).to.deep.equal([second.key]);
  });

  it("show a stranger nothing of a proposal that lacks one host", async () => {
    const answers: Bundle[] = [];
    // Each oracle has one of two hosts, and learns of the other only after a proposal was shown. So the first proposal
    // lacks a host, however many rounds time out before it.
    const isProposed = () => answers.some(({ messages }) => messages.some(({ type }) => type === "proposal"));
    const oracles = await start((peer) => ({
      ...peer,
      inventory: (...args) => (isProposed() ? peer.inventory(...args) : Promise.resolve([])),
      async exchange(bundle) {
        const answer = await peer.exchange({ ...bundle, isAsking: true });
        if (answer !== undefined) answers.push(answer);
        return answer;
      },
    }));
    for (const oracle of oracles) await give(oracle, wire(readingOf(stage, oracle.oracleId % 2, E, { seal })));
    const { report } = await stage.close(oracles);
    expect(report.devicesReportingCount).to.equal(2n);
    const messages = answers.flatMap((answer) => answer.messages);
    expect(new Set(messages.flatMap(({ value }) => value ?? [])).size, "proposals").to.be.at.least(2);
    expect(messages.filter((message) => "reason" in message)).to.deep.equal([]);
    expect(
      answers.flatMap(({ reports }) => reports).filter(({ dataHash }) => dataHash !== report.dataHash),
    ).to.deep.equal([]);
  });

  it("give a key only to an oracle, and only that oracle can read it", async () => {
    const [holder, asker] = (await start()) as [Oracle, Oracle];
    const sent = hour(E);
    await give(holder, wire(sent));
    expect(await holder.peer.readings(E, [sent.hash])).to.deep.equal([
      { reading: sent.reading, signature: sent.signature },
    ]);

    const [own, other] = [newClaim(E), newClaim(E)];
    const request = { ...own.claim, signature: await asker.signClaim(own.claim), hashes: [SECRET, sent.hash] };
    const answer = (await holder.peer.keys(request))!;
    expect(own.read(answer)).to.deep.equal([undefined, sent.key]);
    expect(() => other.read(answer)).to.throw("Peer_NoKeys");

    const domain = ballotDomain(BigInt(stage.chain.chainId), stage.world.deployment.addresses.telemetry);
    const signature = new Wallet(SECRET).signingKey.sign(keccak256(claimPreimage(domain, own.claim))).serialized as Hex;
    for (const change of [{ signature }, other.claim, { epoch: E + 1n }])
      expect(await holder.peer.keys({ ...request, ...change }).catch(String)).to.contain("Quorum_UnknownSigner");
  });

  it("refuse what does not open, or is false inside, on both ways in", async () => {
    const [oracle] = await start();
    const { reading, signature } = hour(E);
    const { commitment } = hour(E, { energyMJ: 1n }).reading.seal!;
    const lying = (whole: Reading) => ({
      ...seal(whole),
      seal: { ...seal(whole).seal!, commitment: commitment as Hex },
    });
    for (const send of [intakeOf(null), (sent: SignedReadingJson) => give(oracle!, sent)]) {
      expect(await send({ reading, signature })).to.equal("Seal_NoKey");
      expect(await send({ reading, signature, key: SECRET })).to.equal("Seal_WrongKey");
      expect(await send(wire(hour(E, { seal: lying })))).to.equal("Seal_WrongCommitment");
      expect(await send(wire(hour(E, { energyMJ: 10n ** 10n })))).to.equal("Reading_EnergyImplausible");
      expect(await send(wire(hour(E)))).to.equal("inserted");
    }
  });

  it("send a proposer no late reading of invented boards", async () => {
    const [oracle] = await start();
    const sent = [hour(E, { device: { deviceId: SECRET } }), readingOf(stage, 1, E, { seal })];
    for (const one of sent) expect(await intakeOf(null, 0)(wire(one))).to.equal("inserted");
    const given = await oracle!.peer.readings(
      E,
      sent.map(({ hash }) => hash),
    );
    expect(given.map(({ reading }) => reading.nodeId)).to.deep.equal(["2"]);
  });

  it("take none where the contracts would slash them for it", async () => {
    await stage.head();
    expect(await intakeOf("Faults is older")(wire(hour(E)))).to.equal("Ingest_SealingOff");
    const readings = startReadings({ ...stage.station, ...WINDOW, oracleId: 0, readingDomain: stage.domain });
    expect((await readings.ingest([wire(hour(E))], epochEndAt(E))).map(resultOf)).to.deep.equal(["Ingest_SealingOff"]);
  });

  for (const [name, first, next] of [
    ["sealed hours", seal, seal],
    ["an open hour and a sealed one", undefined, seal],
    ["a sealed hour and an open one", seal, undefined],
  ] as const) {
    it(`refuse an agent's counter that fell between ${name}`, async () => {
      await stage.head();
      const [before, send] = [hour(E, { seal: first }), intakeOf(null)];
      await send(wire(before));
      expect(await send(wire(fallen(before, { seal: next })))).to.equal("Reading_CounterFell");
      expect(await send(wire(hour(E + 1n, { before, seal: next })))).to.equal("inserted");
    });
  }

  it("judge a reading alike, whichever older readings and keys each of them has", async () => {
    const directory = await stage.directory();
    const options = { ...stage.station, ...WINDOW, oracleId: 0, readingDomain: stage.domain };
    const readings = startReadings({ ...options, isSealingAllowed: () => true });
    await readings.reload();
    const judging = (epochCount: bigint, mode: HourOptions) => () => {
      const before = hour(E, mode);
      readings.note([{ reading: parseSent(before), hash: before.hash }]);
      const next = hour(E + epochCount, { before, device: { energyStartMJ: 1n }, ...mode });
      readings.check(
        { reading: parseSent(next), readingHash: next.hash, signature: next.signature as Hex },
        directory,
        false,
      );
    };
    expect(judging(73n, { seal: undefined })).to.throw("Reading_CounterFell");
    expect(judging(74n, { seal: undefined }), "a new oracle does not know that hour").not.to.throw();
    expect(judging(1n, { seal }), "another oracle may lack that key").not.to.throw();
  });
});
