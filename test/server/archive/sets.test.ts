import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { DuckDBInstance } from "@duckdb/node-api";
import { expect } from "chai";

import { codeOf } from "../../../server/base/failure.ts";
import { ZERO_BYTES32, bytesOf, type Hex } from "../../../server/protocol/bytes.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import { sealReading } from "../../../server/protocol/sealed/seal.ts";
import type { VerifiedReading } from "../../../server/protocol/telemetry/aggregate.ts";
import { readingHash, type Reading } from "../../../server/protocol/telemetry/reading.ts";
import { buildTree, proofOf, rootOf } from "../../../server/protocol/telemetry/tree.ts";
import { tallyOf } from "../../../server/readmodel/collateral/tally.ts";
import { openProofs } from "../../../server/readmodel/telemetry/proofIndexes.ts";
import { proveIn, type ProvenHour } from "../../../server/readmodel/telemetry/provenHour.ts";
import { openArchive } from "../../../server/store/archive/archive.ts";
import { archiveSet, type ArchiveJob } from "../../../server/store/archive/archiving.ts";
import { levelOf, treeTopOf } from "../../../server/store/archive/treeTop.ts";
import { fileSources } from "../../../server/store/fileSources.ts";
import { openFiles, removeFile, type Files } from "../../../server/store/files.ts";
import { EPOCH, all, damage, domain, filesBelow, fleetOf, publish } from "./hours.ts";

const GUIDE = readFileSync(new URL("../../../docs/guide/auditor.md", import.meta.url), "utf8");
const GUIDE_QUERY = /```sql\n(.*?)```/s.exec(GUIDE)![1]!;

describe("archived reading sets", function () {
  this.timeout(120_000);
  let folder: string;
  let files: Files;
  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-archive-"));
    files = await openFiles(folder);
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  const archive = (report: ArchiveJob["report"], formerHash?: Hex) =>
    archiveSet({ place: { filesFolder: folder }, domain, report, formerHash });
  const proofs = () => openProofs({ files, archive: openArchive({ filesFolder: folder }), domain });
  const changed = (one: VerifiedReading, change: Partial<Reading>): VerifiedReading => {
    const reading = { ...one.reading, ...change };
    return { ...one, reading, readingHash: readingHash(domain, reading) };
  };

  async function rowsOf(sql: string) {
    const duck = await DuckDBInstance.create(":memory:", { autoinstall_known_extensions: "false" });
    const connection = await duck.connect();
    const rows = (await connection.runAndReadAll(sql.replace("'archive/", `'${folder}/archive/`))).getRows();
    connection.closeSync();
    duck.closeSync();
    return rows;
  }

  /** Expects the same lines, proofs and sums from the archive alone as from the published file. */
  async function expectSame(
    { report, placed, lines }: Awaited<ReturnType<typeof publish>>,
    others: Hex[] = [],
    former?: Hex,
  ) {
    const leaves = report.leaves.filter((_, at, { length }) => at % 2_048 === 0 || at === length - 1);
    const ask = async (hour: ProvenHour) => {
      const answers: unknown[] = [];
      for (const id of [...leaves.map(({ device }) => device.deviceId), ...others, ZERO_BYTES32])
        answers.push(await hour.deviceProof(id));
      for (const lotId of [0n, 1n, 2n, 3n]) {
        answers.push(await hour.lotHour(lotId), await all(await hour.lotProof(lotId), 50));
        for (const deviceIndex of [0, 9, 4_999]) answers.push(await hour.absenceProof(lotId, deviceIndex));
      }
      return answers;
    };
    const { epoch, dataHash } = report;
    const spans = [{ lotId: 1n, gpuCount: 1n, fromEpoch: epoch, toEpoch: epoch }];
    const lots = [{ lotId: 1n, gpuCount: 1, roots: [], spans, isHeld: true }];
    const plan = { lots, hours: [{ epoch, dataHash }], hosts: undefined, recentEpoch: epoch };
    const sums = await tallyOf({ filesFolder: folder }, plan);
    const before = await proveIn(proofs(), placed, ask);
    expect(await archive(report, former)).to.equal(undefined);
    await removeFile(folder, "readings", report.dataHash);
    expect(await proveIn(proofs(), placed, ask)).to.deep.equal(before);
    expect(await tallyOf({ filesFolder: folder }, plan)).to.deep.equal(sums);
    const sources = await fileSources({ sources: [folder], isPrivateAllowed: false });
    expect(await sources.file("readings", report.dataHash, all)).to.deep.equal(lines);
  }

  it("the top of a tree gives every path, at sizes beside powers of two", async () => {
    for (const count of [1, 2, 3, 7, 8, 9, 15, 16, 17, 31, 33, 47, 63, 64, 65]) {
      const leaves = Array.from({ length: count }, (_, at) => bytesOf(keccakText(String(at))));
      const tree = buildTree(Buffer.concat(leaves));
      let readCount = 0;
      const top = treeTopOf(levelOf(tree, 4), count, (at) => (readCount++, Promise.resolve(leaves[at]!)));
      expect(top.root).to.equal(rootOf(tree));
      for (const at of leaves.keys()) expect(await top.proofOf(at, at)).to.deep.equal(proofOf(tree, at));
      expect(readCount).to.be.lessThan(8 * count);
    }
  });

  it("give the same lines and proofs when nodes and their devices are scattered over row groups", async () => {
    const { lots, readingsOf } = fleetOf(10_000);
    const readings = readingsOf(EPOCH).flatMap((one) =>
      [0, 4].map((from) =>
        changed(one, {
          nodeId: ((8n * one.reading.nodeId + BigInt(from)) * 7_919n) % 100_003n,
          devices: one.reading.devices
            .slice(from, from + 4)
            .map((device) => ({ ...device, deviceIndex: (device.deviceIndex * 1_237) % 5_000 })),
        }),
      ),
    );
    await expectSame(await publish(files, EPOCH, lots, readings));
  });

  it("keep the largest numbers, a node without a wall meter, and an hour without readings", async () => {
    const { lots, readingsOf } = fleetOf(8);
    const one = readingsOf(EPOCH)[0]!;
    const most = { energyStartMJ: 2n ** 64n - 9n, energyEndMJ: 2n ** 64n - 1n, droppedCount: 2 ** 32 - 1 };
    const devices = [{ ...one.reading.devices[0]!, ...most, curtailedSec: 5n, workUnits: 7n, flagsBitmap: 15 }];
    await expectSame(
      await publish(files, EPOCH, lots, [changed(one, { devices, itEnergy: null, nodeId: 2n ** 63n - 1n })]),
    );
    await expectSame(await publish(files, EPOCH + 1n, lots, []));
  });

  it("keep sealed readings beside open ones without their keys, and the guide's query does not add up their zeros", async () => {
    const { lots, readingsOf } = fleetOf(32);
    const secret = new Map([["lot 1", keccakText("secret")]]);
    await archive((await publish(files, EPOCH, lots, readingsOf(EPOCH))).report);
    const readings = readingsOf(EPOCH + 1n, 0).map((one, at) =>
      at % 2 === 1 ? one : changed(one, sealReading(one.reading, secret)),
    );
    await expectSame(await publish(files, EPOCH + 1n, lots, readings));
    const { nonce, commitment, ciphertext } = readings[0]!.reading.seal!;
    const seals = "select lower(hex(seal)) from read_parquet('archive/readings/*/*.parquet', union_by_name = true)";
    expect(await rowsOf(`${seals} where nodeId = 1 order by epoch`)).to.deep.equal([
      [null],
      [`${nonce}${commitment}${ciphertext}`.replaceAll("0x", "")],
    ]);
    expect((await rowsOf(GUIDE_QUERY)).map((row) => row.at(-1))).to.deep.equal([null]);
  });

  it("prove neither a silent board nor one that was swapped out, though an earlier hour has their ids", async () => {
    const { lots, readingsOf } = fleetOf(24);
    const first = await publish(files, EPOCH, lots, readingsOf(EPOCH));
    await expectSame(first);
    const [swapped, , kept] = readingsOf(EPOCH + 1n);
    const devices = swapped!.reading.devices.map((device) => ({ ...device, deviceId: keccakText(device.deviceId) }));
    const second = await publish(files, EPOCH + 1n, lots, [changed(swapped!, { devices }), kept!]);
    await expectSame(
      second,
      first.report.leaves.map(({ device }) => device.deviceId),
      first.report.dataHash,
    );
  });

  it("are not written for a false root or count, another set's lines, or a damaged or missing file", async () => {
    const { lots, readingsOf } = fleetOf(16);
    const { report, lines } = await publish(files, EPOCH, lots, readingsOf(EPOCH));
    expect(await archive({ ...report, readingsRoot: ZERO_BYTES32 })).to.contain("Archive_OtherRoot");
    expect(await archive({ ...report, devicesReportingCount: 17n })).to.contain("Archive_OtherCount");
    expect(await archive({ ...report, devicesReportingCount: 3n })).to.contain("Archive_OtherCount");
    expect(await archive({ ...report, dataHash: ZERO_BYTES32 })).to.contain("is not below");
    await files.put(
      "readings",
      report.dataHash,
      lines.map((line) => line.replace('"blankCount":0', '"blankCount":1')),
    );
    expect(await archive(report)).to.contain("ReadingSet_WrongHash");
    damage(folder);
    expect(await archive(report)).to.be.a("string");
    expect(filesBelow(folder)).to.have.length(1);
  });

  it("leave a proof to the published file if they are damaged, and say so once that is gone", async () => {
    const { lots, readingsOf } = fleetOf(4_096);
    const { report, placed } = await publish(files, EPOCH, lots, readingsOf(EPOCH));
    await archive(report);
    expect(await proofs().archivedOf!(report.dataHash), "is asked first").to.not.equal(undefined);
    damage(join(folder, "archive/devices"));
    const prove = (args = placed.args) => proveIn(proofs(), { ...placed, args }, (hour) => hour.pathOf(5));
    expect(await prove()).to.deep.equal(proofOf(report.tree, 5));
    await removeFile(folder, "readings", report.dataHash);
    expect(await prove().catch(codeOf)).to.equal("Files_Corrupt");
    expect(await prove({ ...placed.args, readingsRoot: ZERO_BYTES32 }).catch(codeOf)).to.equal("Epoch_NotReproduced");
  });

  it("take at most 30 bytes a device-hour, and the guide's DuckDB query gives the figures of the meters", async () => {
    const { lots, readingsOf } = fleetOf(10_000);
    const size = () => filesBelow(join(folder, "archive")).reduce((sum, file) => sum + statSync(file).size, 0);
    const { report: december } = await publish(files, EPOCH - 1n, lots, readingsOf(EPOCH - 1n, 0));
    await archive(december);
    const before = size();
    const { report } = await publish(files, EPOCH, lots, readingsOf(EPOCH));
    await archive(report, december.dataHash);
    expect((size() - before) / Number(report.devicesReportingCount)).to.be.at.most(30);
    await archive((await publish(files, EPOCH + 1n, lots, [])).report);

    expect(await rowsOf(GUIDE_QUERY)).to.deep.equal(
      report.state.lots.map(({ lotId, meter }) => [
        lotId,
        meter.reportingCount,
        meter.availableGpuSec,
        meter.gpuEnergyWh,
      ]),
    );
    expect(
      await rowsOf("select nodeId, '0x' || lower(hex(signature)) from 'archive/readings/2026-*/*.parquet'"),
    ).to.deep.equal(report.readingLeaves.map(({ nodeId, signature }) => [nodeId, signature]));
  });
});
