import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { verifyLotHour, type LotHourQuestion } from "../../../server/audit/forClient.ts";
import { chainEvidence } from "../../../server/audit/chainEvidence.ts";
import { proofFileText } from "../../../server/audit/proofFile.ts";
import { checkLotSum, verifyLot } from "../../../server/audit/proofLot.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import { keyFileText } from "../../../server/protocol/sealed/keyFile.ts";
import { narrowKeys } from "../../../server/protocol/sealed/narrow.ts";
import { sealReading } from "../../../server/protocol/sealed/seal.ts";
import type { Sums } from "../../../server/protocol/sealed/sums.ts";
import { FLAG_SM_FROM_ENGINE, type Reading } from "../../../server/protocol/telemetry/reading.ts";
import type { Report } from "../../../server/protocol/telemetry/report.ts";
import { epochEndAt } from "../../../server/protocol/units.ts";
import { sampleTable, type SampleSources } from "../../../server/readmodel/audit/sampleTables.ts";
import { openReadModel, type Sources } from "../../../server/readmodel/readmodel.ts";
import { runHere } from "../../worlds/commands.ts";
import { FIRST_EPOCH, readingOf, startStage, wire, type SignedReading, type Stage } from "../../worlds/withOracles.ts";
import { all } from "../archive/hours.ts";

const [DECEMBER, JANUARY] = [FIRST_EPOCH - 1n, FIRST_EPOCH];
const SECRET = new Map([["lot 1", keccakText("secret")]]);
const seal = (whole: Reading) => (whole.lotId === 1n ? sealReading(whole, SECRET) : whole);
const keysOf = (month: string) => keyFileText(narrowKeys(SECRET, { lotId: 1n, nodeIds: [1n, 2n], months: [month] }));

describe("a sealed lot beside an open one, in the last hour of a month and the first of the next", () => {
  let stage: Stage;
  let sources: Sources;
  let sent: SignedReading[] = [];
  const reports: Report[] = [];
  const path = (name: string) => join(stage.folder, name);

  before(async () => {
    stage = await startStage(DECEMBER);
    const oracles = await stage.startOracles();
    const device = { smActiveMilliSec: 900_000n, flagsBitmap: FLAG_SM_FROM_ENGINE };
    for (const epoch of [DECEMBER, JANUARY]) {
      sent = [0, 1, 2].map((host) =>
        readingOf(stage, host, epoch, { before: sent[host], energyMJ: 700_000_000n + epoch, device, seal }),
      );
      for (const oracle of oracles) await oracle.ingest(sent.map(wire), epochEndAt(epoch));
      reports.push((await stage.close(oracles)).report);
    }
    await stage.stopOracles();
    sources = openReadModel(stage.station, stage.world.deployment);
    writeFileSync(path("deployment.json"), JSON.stringify(stage.world.deployment));
  });
  after(() => stage.stop());

  const run = (...args: string[]) =>
    runHere(stage.folder, {}, [...args, "--deployment", path("deployment.json"), "--rpc", stage.chain.url]);
  const audit = (...args: string[]) => run("audit", "--files", path("files"), ...args);
  const auditWith = (keys: string, ...args: string[]) => {
    writeFileSync(path("viewing.keys"), keys);
    return audit("--viewing-key", path("viewing.keys"), ...args);
  };

  it("is audited from the public files alone", async () => {
    expect((await audit()).out)
      .to.contain("4 readings were sealed, 0 opened")
      .and.contain("no differences");
  });

  it("opens to a month's key in that month and no other", async () => {
    for (const [month, epoch] of [
      ["2025-12", DECEMBER],
      ["2026-01", JANUARY],
    ] as const) {
      const file = path(`${month}.csv`);
      const { out } = await auditWith(keysOf(month), "--opened", file);
      expect(out)
        .to.contain("4 readings were sealed, 2 opened")
        .and.contain("no differences")
        .and.not.contain("cover no");
      const [names, ...rows] = readFileSync(file, "utf8")
        .trim()
        .split("\r\n")
        .map((line) => line.split(","));
      const figures = rows.map((row) =>
        ["epoch", "nodeId", "energyMJ"].map((name) => BigInt(row[names!.indexOf(name)]!)),
      );
      expect(figures).to.deep.equal([1n, 2n].map((nodeId) => [epoch, nodeId, 700_000_000n + epoch]));
      expect(statSync(file).mode & 0o077).to.equal(0);
    }
    expect((await auditWith(keysOf("2026-02"))).out)
      .to.contain("0 opened")
      .and.contain("2 of the keys cover no sealed");
    const renamed = await auditWith(keysOf("2025-12").replaceAll("2025-12", "2026-01"));
    expect(renamed.code).to.equal(1);
    expect(renamed.out).to.contain("Seal_WrongKey").and.contain("rackbond dispute open --lot 1");
  });

  it("fails an audit whose keys leave some of its readings sealed, unless a part is meant", async () => {
    const keys = keysOf("2026-01");
    const partial = await auditWith(keys);
    expect([partial.code, partial.out.includes("not checked: 2 sealed readings of lot 1")]).to.deep.equal([1, true]);
    for (const { code, out } of [
      await audit(),
      await auditWith(keys, "--accept-partial"),
      await auditWith(keys, "--from", String(JANUARY)),
      await auditWith(keys.replaceAll("lot 1", "lot 2")),
    ])
      expect(code, out).to.equal(0);
  });

  it("writes opened figures only with keys, and over no file", async () => {
    expect((await audit("--opened", path("none.csv"))).said).to.contain("--opened needs keys");
    expect((await auditWith(keysOf("2026-01"), "--opened", path("viewing.keys"))).said).to.contain("name a new file");
    expect(readFileSync(path("viewing.keys"), "utf8")).to.equal(keysOf("2026-01"));
  });

  it("has its sealed hosts and their total activity in the read model", async () => {
    expect((await sources.lots({ limit: 9 })).map((lot) => lot.sealedHostCount)).to.deep.equal([2, undefined]);
    expect(await sources.lot(1n)).to.include({ sealedHostCount: 2 });
    expect(await sources.lotHour(JANUARY, 1n)).to.deep.include({
      siteId: "1",
      smActiveGpuSec: "1800",
      sealed: { boardCount: 2, engineBusyCount: 2 },
    });
    expect(await sources.lotHour(JANUARY, 2n)).to.not.have.property("sealed");
  });

  it("is verified by the client, and the sums of its leaves are judged only with the totals", async () => {
    const [before, report] = reports as [Report, Report];
    const { chainId, addresses } = stage.world.deployment;
    const { registry } = stage.contracts;
    const question: LotHourQuestion = {
      chainId,
      telemetry: addresses.telemetry,
      lotId: 1,
      siteId: 1,
      report,
      before,
      file: async (kind, hash) => new Response(`${(await all(stage.files.open(kind, hash as Hex))).join("\n")}\n`),
      nodes: (await registry.queryFilter(registry.filters.NodeRegistered())).map(({ args }) => args),
      keyFile: Buffer.from(keysOf("2026-01")),
    };
    expect(await verifyLotHour({ ...question, nodes: [] })).to.include({ verdict: "broken" });
    expect(await verifyLotHour({ ...question, nodes: undefined as never }).catch(String)).to.contain(
      "nodes is missing",
    );
    const { steps, totals, opened } = await verifyLotHour(question);
    expect(steps.filter(({ state }) => state !== "passed")).to.deep.equal([]);
    expect(opened[1]).to.include({ hour: "2026-01-01T00:00:00Z", nodeId: "2", smActiveMilliSec: "900000" });

    const [head, ...leaves] = (await all((await sources.lotProof(JANUARY, 1n))!)).map(
      (line) => JSON.parse(line) as never,
    );
    const sum = await verifyLot(report, head!, leaves);
    const check = (given?: object) => () => checkLotSum(sum, report.meters[0]!, before.meters[0], given as Sums);
    expect(check()).to.throw("Proof_TotalsNeeded");
    expect(check(totals)).to.not.throw();
    expect(check({ ...totals, workUnits: 1n })).to.throw("Proof_OtherSum");
  });

  it("has proofs of single boards that say sealed, and have no key", async () => {
    const { chainId, addresses } = stage.world.deployment;
    const origin = { chainId, ...addresses };
    const proof = (await sources.deviceProof(JANUARY, sent[0]!.value.devices[0]!.deviceId))!;
    expect(JSON.stringify(proof)).to.not.contain(sent[0]!.key!.slice(2));
    writeFileSync(path("proof.json"), proofFileText(origin, proof));
    expect((await run("auditor", "hour", "--proof", path("proof.json"))).out).to.match(/proven: .*the load is sealed/);

    const { nodeKey } = await chainEvidence(stage.provider, origin, proof, () => Promise.resolve(undefined));
    const sampled: SampleSources = {
      ...sources,
      origin,
      boardName: () => Promise.resolve(stage.fleet[0]!.hosts[0]!.gpus[0]!.uuid),
      nodeKey: () => Promise.resolve(nodeKey!),
    };
    const spans = [{ lotId: 1n, gpuCount: 1n, fromEpoch: JANUARY, toEpoch: JANUARY }];
    const { table } = await sampleTable(sampled, { spans, seed: "seed", count: 1 }, new Map());
    expect(table.rows[0]!.cells.slice(6, 10)).to.deep.equal([
      { count: 3600n },
      "sealed",
      "sealed",
      "proven, not yet final",
    ]);
  });
});
