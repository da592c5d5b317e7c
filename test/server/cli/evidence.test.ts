import { mkdirSync, readFileSync, readdirSync, utimesSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { concat, id, keccak256 } from "ethers";

import { startEvidence } from "../../../server/agent/evidence.ts";
import { buildApp } from "../../../server/api/app.ts";
import { listen } from "../../../server/api/listen.ts";
import type { Api } from "../../../server/api/http.ts";
import { openEvidenceIntake } from "../../../server/ingest/evidenceIntake.ts";
import type { EvidenceSink } from "../../../server/ingest/sinks.ts";
import { signReading } from "../../../server/attestation/nodekey.ts";
import {
  evidenceHash,
  evidenceNonce,
  evidenceText,
  parseNodeEvidence,
  type SignedEvidence,
} from "../../../server/audit/nodeEvidence.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { codeOf } from "../../../server/base/failure.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { identityLines } from "../../../server/protocol/telemetry/identityTree.ts";
import { openFiles } from "../../../server/store/files.ts";
import { nodeKeyOf } from "../../../world/cast.ts";
import { launch } from "../../../world/launch.ts";
import { collected, startNvattest } from "../agent/nvattest.ts";
import { until } from "../agent/places.ts";
import { sampleSources } from "../api/sample.ts";
import { gpuMaker, type TestGpu } from "../gpuBench.ts";
import { keyFolder } from "../keys/bench.ts";
import { startStage, type Stage } from "../../worlds/withOracles.ts";
import { testConfig } from "../testConfig.ts";
import { trusting } from "./attestRoot.ts";
import { runHere } from "../../worlds/commands.ts";

const LOT_ID = 1n;
const DAY_SEC = 86_400n;

describe("evidence that agents collect", function () {
  this.timeout(600_000);
  const folder = keyFolder();
  const maker = gpuMaker();
  const closing: (() => Promise<unknown>)[] = [];
  let stage: Stage;
  let app: Api;
  let sink: EvidenceSink;
  let oracle: string;
  /** The GPUs in the lot's two hosts. A test may change them. */
  const gpus: TestGpu[] = [maker.gpu(), maker.gpu()];
  /** How many days the agents' clocks are ahead, so that new evidence is due. */
  let aheadDays = 0;

  before(async () => {
    stage = await startStage();
    await settle();
    const published = await openFiles(join(folder.path, "published"));
    for (const { lotId, devices } of stage.world.deployment.identities) {
      const list = devices.map(({ name, nodeId }) => ({ name, nodeId: BigInt(nodeId) }));
      const { identityRoot } = await stage.contracts.registry.lot(lotId);
      await published.put("identities", identityRoot as Hex, identityLines(list));
      if (BigInt(lotId) === LOT_ID) folder.write("boards.ndjson", `${[...identityLines(list)].join("\n")}\n`);
    }
    folder.write("deployment.json", JSON.stringify(stage.world.deployment));
    const place = { db: stage.store.db, folder: join(folder.path, "oracle"), domain: stage.domain, minFreeBytes: 0 };
    sink = await openEvidenceIntake(place);
    app = await buildApp({ config: testConfig(), sources: sampleSources({ evidence: sink }) });
    oracle = await listen(app, "127.0.0.1", 0);
  });
  after(async () => {
    for (const close of closing.splice(0).reverse()) await close();
    await app.close();
    await stage.stop();
    folder.remove();
  });

  /** Makes blocks, so that the newest settled one is of now. */
  const settle = async (afterDays = 0n) => {
    const { block } = await stage.head();
    await stage.advanceTo(block.time + afterDays * DAY_SEC + 1000n);
    await stage.head(); // the oracle sees this block
    await stage.advanceTo(block.time + afterDays * DAY_SEC + 2000n);
    await stage.head();
  };
  const keyOfNode = (index: number) => nodeKeyOf("stage", stage.fleet[0]!.hosts[index]!.hostname).key;
  /** Lets the agents of both hosts collect evidence and hand it over. */
  const collect = async () => {
    const before = await Promise.all([1n, 2n].map((nodeId) => sink.find(nodeId)));
    const agents = await Promise.all(
      gpus.map(async (_, index) => {
        const own = join(folder.path, `agent${index}`);
        mkdirSync(own, { recursive: true });
        const { command, close } = await startNvattest(own, (nonce) => collected([gpus[index]!], nonce));
        const faults: string[] = [];
        const rounds = startEvidence({
          evidence: { command, everySec: 86_400, rootFingerprint: maker.rootFingerprint },
          node: { nodeId: BigInt(index + 1), lotId: LOT_ID, deviceIndex: new Map([["", index]]) },
          domain: stage.domain,
          oracles: [oracle],
          isPrivateAllowed: true,
          sign: (hash) => Promise.resolve(signReading(keyOfNode(index), hash)),
          folder: own,
          nowMs: () => Date.now() + aheadDays * 86_400_000,
          log: (line) => faults.push(line),
        });
        return { faults, stop: () => Promise.all([rounds.stop(), close()]) };
      }),
    );
    try {
      await until(
        async () => {
          expect(agents.flatMap(({ faults }) => faults)).to.deep.equal([]);
          const now = await Promise.all([1n, 2n].map((nodeId) => sink.find(nodeId)));
          return now.every((one, index) => one !== undefined && one.text !== before[index]?.text);
        },
        "the evidence of both hosts",
        200_000,
      );
    } finally {
      await Promise.all(agents.map(({ stop }) => stop()));
    }
  };

  const argsWith = (more: string[]) => {
    const args = ["attest", "--lot", String(LOT_ID), "--identities", "boards.ndjson", "--files", oracle, "published"];
    return [
      ...args,
      "--allow-private",
      "--deployment",
      "deployment.json",
      "--rpc-url",
      stage.chain.url,
      "--json",
      ...more,
    ];
  };
  const auditorKey = () => ({ RACKBOND_AUDITOR_KEY: `plain:${stage.world.cast.auditor.privateKey}` });
  const start = (...more: string[]) => {
    const program = join(import.meta.dirname, "attestChild.ts");
    const command = [process.execPath, program, maker.rootFingerprint, ...argsWith(more)];
    const running = launch(command, { folder: folder.path, variables: auditorKey() });
    closing.push(() => running.stop("SIGKILL"));
    return running;
  };
  const attest = async (...more: string[]) => {
    const { code, out, said } = await runHere(
      folder.path,
      auditorKey(),
      argsWith(more),
      trusting(maker.rootFingerprint),
    );
    return { code, stdout: out, stderr: said };
  };
  const attestedUntil = async () => (await stage.contracts.registry.attestations(LOT_ID, 2)).expiresAt;

  it("attests a lot without a visit to its hosts, for days from the block that the evidence names", async () => {
    await collect();
    const unnamed = await attest("--dry-run");
    expect([unnamed.code, unnamed.stderr]).to.satisfy(
      ([code, text]: [number, string]) => code === 1 && text.includes("the attestation ids (ueid) of 1 boards"),
    );
    const { code, stdout, stderr } = await attest("--in-order");
    expect(code, stderr).to.equal(0);
    expect(stderr).to.contain("not checked: ");
    const { file, expiresAt } = JSON.parse(stdout) as { file: string; expiresAt: string };
    expect(await attestedUntil()).to.equal(BigInt(expiresAt));
    // An outsider computes the expiry from the file and the chain.
    const [header, ...lines] = readFileSync(join(folder.path, file), "utf8").trimEnd().split("\n");
    const { validDays } = JSON.parse(header!) as { validDays: string };
    const times = await Promise.all(
      lines.map(async (line) => {
        const { blockNumber } = parseNodeEvidence((JSON.parse(line) as SignedEvidence).text);
        return (await stage.provider.getBlock(blockNumber))!.timestamp;
      }),
    );
    expect(BigInt(expiresAt)).to.equal(BigInt(Math.min(...times)) + BigInt(validDays) * DAY_SEC);
  });

  it("renews the attestation by itself before it expires, with new evidence, and keeps the boards' ids", async () => {
    const before = await attestedUntil();
    gpus[1] = gpus[1]!.updated(); // its firmware was updated, and its ueid is another one
    await settle(16n);
    aheadDays += 16;
    await collect();
    const { printed, ready, stop } = start("--every", "24");
    await ready(/txHash|trying again/);
    expect(printed.said).not.to.contain("trying again");
    expect(await attestedUntil()).to.be.greaterThan(before + 15n * DAY_SEC);
    expect((await stop()).code).to.equal(0);
  });

  it("attests nothing if another GPU took a board's place, and names the host; the other host is checked too", async () => {
    const before = await attestedUntil();
    const own = gpus[1]!;
    gpus[1] = maker.gpu();
    aheadDays += 2;
    await settle(2n);
    await collect();
    const swapped = await attest("--in-order");
    expect([swapped.code, swapped.stdout]).to.deep.equal([1, ""]);
    expect(swapped.stderr).to.contain("node 2 with 1 boards: Evidence_BoardMissing").and.not.to.contain("node 1 with");
    expect(swapped.stderr).to.contain("Attestation_NodesMissing: lotId 1, nodeCount 1, nodeIds 2");
    expect(await attestedUntil()).to.equal(before);
    gpus[1] = own;
  });

  describe("handed over by a cheating operator", () => {
    const put = async (nodeId: bigint, payload: SignedEvidence) => {
      const answer = await app.inject({ method: "PUT", url: `/v1/nodes/${nodeId}/evidence`, payload });
      const { code, outcome } = answer.json<{ code?: string; outcome?: string }>();
      return `${answer.statusCode} ${outcome ?? code}`;
    };
    const signed = (index: number, text: string): SignedEvidence => ({
      text,
      signature: signReading(keyOfNode(index), evidenceHash(stage.domain, text)),
    });

    it("does not replace newer evidence, that of another node, or what the node did not sign", async () => {
      const [first, second] = await Promise.all([sink.find(1n), sink.find(2n)]);
      expect(await put(1n, first!)).to.equal("200 known");
      const old = { ...parseNodeEvidence(first!.text), blockNumber: 1n };
      expect(await put(1n, signed(0, evidenceText(old)))).to.equal("422 Evidence_Older");
      expect(await put(1n, second!)).to.equal("422 Evidence_OtherNode");
      expect(await put(1n, signed(1, `${first!.text} `))).to.equal("401 Evidence_BadSignature");
      expect(await put(1n, signed(0, "{}"))).to.equal("422 Evidence_Malformed");
      expect(await put(99n, first!)).to.equal("404 Node_Unknown");
      expect(await sink.find(1n)).to.deep.equal(first);
    });

    it("is refused for a block that the chain does not have, and such a file of an older release is replaced", async () => {
      const good = (await sink.find(1n))!;
      const far = signed(0, evidenceText({ ...parseNodeEvidence(good.text), blockNumber: 9n * 10n ** 17n }));
      expect(await put(1n, far)).to.equal("422 Evidence_BlockAhead");
      const formerFolder = join(folder.path, "former");
      mkdirSync(formerFolder);
      folder.write("former/1.json", JSON.stringify(far));
      const place = { db: stage.store.db, domain: stage.domain, minFreeBytes: 0, formerFolder };
      const upgraded = await openEvidenceIntake({ ...place, folder: join(folder.path, "upgraded") });
      expect([await upgraded.find(1n), readdirSync(formerFolder)]).to.deep.equal([far, []]);
      expect(await upgraded.take(1n, good)).to.equal("kept");
    });

    it("is confirmed by an oracle only for a recent block", async () => {
      const { db } = stage.store;
      const other = await openEvidenceIntake({
        db,
        provider: stage.provider,
        folder: folder.path,
        domain: stage.domain,
      });
      const { block: head } = await stage.head();
      expect((await other.block(head.number))!.hash).to.equal((await stage.provider.getBlock(head.number))!.hash);
      expect([await other.block(head.number + 1n), await other.block(1n)]).to.deep.equal([undefined, undefined]);
      expect((await app.inject("/v1/evidence/block?blockNumber=1")).statusCode).to.equal(404);
    });

    it("fills only a room of its own if no auditor has seen the node's site, and goes with the node", async () => {
      const registry = stage.contracts.registry.connect(stage.world.cast.keeper.connect(stage.provider));
      const siteId = await registry.registerSite.staticCall("0x5553", id("zone"));
      await send(registry.registerSite("0x5553", id("zone")));
      const strangers = [];
      for (const name of ["a", "b"]) {
        const { key, x, y } = nodeKeyOf("stranger", name);
        const nodeId = await registry.registerNodes.staticCall(siteId, [{ x, y }]);
        await send(registry.registerNodes(siteId, [{ x, y }]));
        const text = evidenceText({ ...parseNodeEvidence((await sink.find(1n))!.text), nodeId });
        strangers.push([nodeId, { text, signature: signReading(key, evidenceHash(stage.domain, text)) }] as const);
      }
      await stage.head();
      const [first, second] = [strangers[0]!, strangers[1]!];
      const place = { db: stage.store.db, domain: stage.domain, minFreeBytes: 0, folder: join(folder.path, "small") };
      const small = await openEvidenceIntake({ ...place, unattestedBytes: 128 << 10 });
      expect(await small.take(...first)).to.equal("kept");
      expect(await small.take(...second).catch(codeOf)).to.equal("Evidence_NoRoom");
      expect(await small.take(1n, (await sink.find(1n))!)).to.equal("kept");
      utimesSync(join(place.folder, "unattested", `${first[0]}.json`), 0, 0);
      expect([await small.take(...second), await small.find(first[0])]).to.deep.equal(["kept", undefined]);
      const { x, y } = nodeKeyOf("stranger", "b");
      await send(registry.revokeNode(keccak256(concat([x, y]))));
      await stage.head();
      await (await openEvidenceIntake(place)).take(2n, (await sink.find(2n))!);
      expect(await small.find(second[0])).to.equal(undefined);
    });

    it("goes into the disk's reserve only for as many nodes as the site has attested GPUs", async () => {
      const registry = stage.contracts.registry.connect(stage.world.cast.operator.connect(stage.provider));
      const { siteId } = await registry.lot(LOT_ID);
      const { key, x, y } = nodeKeyOf("spare", "a");
      const nodeId = await registry.registerNodes.staticCall(siteId, [{ x, y }]);
      await send(registry.registerNodes(siteId, [{ x, y }]));
      await stage.head();
      const honest = (await sink.find(1n))!;
      const text = evidenceText({ ...parseNodeEvidence(honest.text), nodeId });
      const spare = { text, signature: signReading(key, evidenceHash(stage.domain, text)) };
      const place = { db: stage.store.db, domain: stage.domain, minFreeBytes: 0, folder: join(folder.path, "low") };
      const low = await openEvidenceIntake({ ...place, reservedBytes: 2 ** 60 });
      expect(await low.take(nodeId, spare).catch(codeOf)).to.equal("Files_DiskReserved");
      expect(await low.take(1n, honest)).to.equal("kept");
      // Above the reserve, the hosts of a lot that still waits for its auditor have all the room.
      expect(await (await openEvidenceIntake({ ...place, reservedBytes: 0 })).take(nodeId, spare)).to.equal("kept");
      expect(await low.find(nodeId)).to.deep.equal(spare);
    });

    it("is refused by the auditor if it is of another node's GPUs, or names another block than the chain has", async () => {
      const { number, hash } = (await sink.block())!;
      const place = { nodeId: 1n, lotId: LOT_ID, blockNumber: number, blockHash: hash };
      // The GPUs of node 2 signed its own nonce. Node 1 shows their evidence as if it were of its boards.
      const nonce = evidenceNonce(stage.domain, { ...place, nodeId: 2n });
      const foreign = evidenceText({ ...place, evidences: [gpus[1]!.evidence(nonce)] });
      expect(await put(1n, signed(0, foreign))).to.equal("200 kept");
      // Node 2 made its evidence long ago, for a block that it made up.
      const noBlock: Hex = `0x${"12".repeat(32)}`;
      const madeUp = { ...place, nodeId: 2n, blockHash: noBlock };
      const early = evidenceText({ ...madeUp, evidences: [gpus[1]!.evidence(evidenceNonce(stage.domain, madeUp))] });
      expect(await put(2n, signed(1, early))).to.equal("200 kept");
      // Another source has good evidence of node 1, which the key of node 2 signed.
      const good = evidenceText({ ...place, evidences: [gpus[0]!.evidence(evidenceNonce(stage.domain, place))] });
      mkdirSync(join(folder.path, "published", "evidence"));
      folder.write("published/evidence/1.json", JSON.stringify(signed(1, good)));
      const { code, stderr } = await attest("--in-order");
      expect(code).to.equal(1);
      expect(stderr).to.match(/node 1 with 1 boards: .*Attestation_WrongNonce.*Evidence_BadSignature/);
      expect(stderr).to.match(/node 2 with 1 boards: .*Evidence_OtherBlock/);
    });
  });
});
