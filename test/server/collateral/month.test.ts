import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { getAddress } from "ethers";

import { collateralPdf } from "../../../server/api/papers/collateralPdf.ts";
import { paperCsv } from "../../../server/api/papers/spreadsheets.ts";
import { codeOf } from "../../../server/base/failure.ts";
import type { EventName } from "../../../server/chain/eventFields.ts";
import { insertBlocks, insertEvents } from "../../../server/chain/events.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import type { ContractName } from "../../../server/protocol/contracts.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { identityLine } from "../../../server/protocol/telemetry/identityTree.ts";
import { emptyMeter, packMeter } from "../../../server/protocol/telemetry/meter.ts";
import { FLAG_SEALED, FLAG_SM_UNKNOWN } from "../../../server/protocol/telemetry/reading.ts";
import { meterWordsOf } from "../../../server/protocol/telemetry/report.ts";
import { readModel, type Sources } from "../../../server/readmodel/readmodel.ts";
import type { CollateralQuery } from "../../../server/schemas/papers.ts";
import { openFiles, type Files } from "../../../server/store/files.ts";
import type { Store } from "../../../server/store/store.ts";
import { needs } from "../../needs.ts";
import { openStoreIn } from "../../worlds/database.ts";
import { all } from "../archive/hours.ts";
import { silentParts } from "../readmodel/silent.ts";
import type { ToldArgs } from "../readmodel/told.ts";

// The last ten days of January and a few of February, told by events and files. A bank holds the liens on a lot of 16
// GPUs, and on one of 8 whose exporter knows neither workloads nor activity. A third lot is sealed, and has no lien.

const word = (n: number): Hex => `0x${n.toString(16).padStart(64, "0")}`;
const [asset, operator, bank] = [1, 2, 3].map((n) => getAddress(word(0xabc0 + n).slice(-40))) as [
  string,
  string,
  string,
];
const gpu = (n: number) => `GPU-8A3C51DE-07B2-4F96-BD14-${String(n).padStart(12, "0")}`;
const FIRST_EPOCH = Date.UTC(2026, 0, 22) / 3_600_000;
const JANUARY = { holder: bank, from: "2026-01-01", advanceRate: "62.5" };

describe("the collateral report of a month", () => {
  let folder: string;
  let store: Store;
  let files: Files;
  let sources: Sources;
  let january: Record<string, string[]>;
  let [block, epoch] = [0, FIRST_EPOCH];
  const lots = [
    { gpuCount: 16, allocatedSec: 2700, activeSec: 1800, energyWh: 500, flagsBitmap: 0 },
    { gpuCount: 8, allocatedSec: 0, activeSec: 0, energyWh: 200, flagsBitmap: FLAG_SM_UNKNOWN },
    { gpuCount: 2, allocatedSec: 0, activeSec: 0, energyWh: 0, flagsBitmap: FLAG_SEALED },
  ].map((lot, place) => ({
    ...lot,
    lotId: String(place + 1),
    names: Array.from({ length: lot.gpuCount }, (_, index) => gpu(100 * (place + 1) + index)),
    meter: { ...emptyMeter(BigInt(lot.gpuCount)) },
  }));
  const gone = new Set<string>();

  const tell = async <Name extends ContractName, Event extends EventName<Name>>(
    contract: Name,
    name: Event,
    args: ToldArgs<Name, Event>,
  ) => {
    const hash = word(++block);
    await insertBlocks(store.db, [{ number: BigInt(block), hash, time: BigInt(epoch * 3600 + 60) }]);
    await insertEvents(store.db, [
      { block: BigInt(block), logIndex: 0, txHash: hash, address: asset, contract, name, args: args as never },
    ]);
  };
  const list = async (names: readonly string[]) => {
    await files.put(
      "identities",
      word(block),
      names.map((name) => identityLine({ name, nodeId: 1n })),
    );
    return word(block);
  };
  /** Reports equal hours, which share one file. */
  const report = async (hourCount: number, reporting = lots) => {
    const dataHash = word(epoch);
    const seen = reporting.map((lot) => ({ ...lot, names: lot.names.filter((name) => !gone.has(name)) }));
    const lines = seen.map(({ lotId, names, allocatedSec, activeSec, energyWh, flagsBitmap }) => {
      const times = { availableSec: 3600, curtailedSec: 0, allocatedSec, smActiveMilliSec: 1000 * activeSec };
      const hour = { ...times, energyStartMJ: 7, energyEndMJ: 7 + 3_600_000 * energyWh, flagsBitmap };
      return JSON.stringify({
        reading: { lotId, devices: names.map((name) => ({ deviceId: identityAnchor(name), ...hour })) },
      });
    });
    await files.put("readings", dataHash, ["{}", ...lines]);
    const devicesReportingCount = String(seen.flatMap(({ names }) => names).length);
    for (let count = 0; count < hourCount; count++) {
      for (const { meter, names, allocatedSec, activeSec, energyWh } of seen) {
        meter.availableGpuSec += BigInt(3600 * names.length);
        meter.allocatedGpuSec += BigInt(allocatedSec * names.length);
        meter.smActiveGpuSec += BigInt(activeSec * names.length);
        meter.gpuEnergyWh += BigInt(energyWh * names.length);
      }
      const meterWords = meterWordsOf(lots.map(({ lotId, meter }) => packMeter(BigInt(lotId), 700n, meter)));
      await tell("telemetry", "Submitted", {
        reportHash: word(epoch),
        ...filing(),
        report: { dataHash, devicesReportingCount, meterWords },
      });
    }
  };
  const filing = () => ({ epoch: String(epoch++), submittedAt: String(epoch * 3600 + 60) });
  const made = (query: CollateralQuery) => sources.collateral({ samples: "0", ...query });
  const rowsOf = async (query: CollateralQuery) => {
    const papers = await made(query);
    return Object.fromEntries(
      papers.tables.map((table) => [table.name, paperCsv(table, papers).split("\r\n").slice(1, -1)]),
    );
  };

  before(async function () {
    this.timeout(120_000);
    folder = mkdtempSync(join(tmpdir(), "rackbond-collateral-"));
    [store, files] = [await openStoreIn(join(folder, "data")), await openFiles(join(folder, "files"))];
    const deployment = {
      chainId: 31_337,
      addresses: { asset, registry: asset },
      facilities: [],
      indexFeeds: [],
    } as unknown as Deployment;
    sources = readModel({ ...silentParts, files, store, deployment });
    await tell("telemetry", "Opened", { challengeSec: "86400" });
    await tell("profiles", "ProfileSet", { account: bank, name: "Example Bank", website: "" });
    await tell("registry", "ModelAdded", { modelId: word(1), name: "NVIDIA H100 80GB HBM3" });
    await tell("registry", "SiteRegistered", { siteId: "1", country: "0x5553" });
    for (const { lotId, names, gpuCount } of lots) {
      const bought = { costAssets: String(30_000e6 * gpuCount), commissionedAt: String(Date.UTC(2025, 1) / 1000) };
      const lot = { ...bought, gpuCount: String(gpuCount), modelId: word(1), identityRoot: await list(names) };
      await tell("registry", "LotRegistered", { lotId, siteId: "1", operator, lot });
      await tell("registry", "Attested", { lotId, level: "1", expiresAt: "1800000000" });
      if (lotId !== "3") await tell("registry", "LienTaken", { lotId, holder: bank });
    }
    await report(48);
    lots[1]!.names = lots[1]!.names.with(3, gpu(999)).reverse();
    await tell("registry", "DevicesSwapped", { lotId: "2", identityRoot: await list(lots[1]!.names) });
    await report(94);
    gone.add(gpu(105));
    await report(1);
    gone.add(gpu(106));
    await report(1);
    for (let count = 0; count < 24; count++) await tell("telemetry", "Skipped", { skipHash: word(epoch), ...filing() });
    await report(2, []);
    await report(70);
    january = await rowsOf(JANUARY);

    await report(24);
    await tell("registry", "DuplicateProven", { lotId: "1" });
    await tell("registry", "LotPassed", { lotId: "2", operator: asset });
    await tell("registry", "LienReleased", { lotId: "2", holder: bank });
    await tell("profiles", "ProfileSet", { account: bank, name: "Other Bank", website: "" });
    await report(24);
    await report(72, []);
    await report(1, [lots[0]!]);
  });
  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });

  it("deducts a year's depreciation and the missing GPU, and applies the advance rate", () => {
    expect(january["certificate"]!.slice(0, 7).map((row) => row.split(",").slice(2, 4).join())).to.deep.equal([
      "24,720000",
      ",144000",
      ",576000",
      "1,24000",
      "0,0",
      "23,552000",
      ",345000",
    ]);
  });

  it("calls a GPU missing after three days of observed hours, and not an hour sooner", () => {
    expect(january["gpus"]!.slice(0, 3)).to.deep.equal([
      `1,1,${gpu(105)},missing,142,2026-01-27 21:00:00`,
      `2,1,${gpu(999)},replaced,166,2026-01-31 23:00:00`,
      `1,1,${gpu(106)},present,143,2026-01-27 22:00:00`,
    ]);
    expect(january["summary"]!.join()).to.include("22 present, 1 replaced, 1 missing; 1 still counted");
  });

  it("takes no GPU as replaced that only changed its place", () => {
    expect(january["replacements"]).to.deep.equal([`2,2026-01-24,${gpu(203)},${gpu(999)},48,2026-01-23 23:00:00`]);
  });

  it("counts no unobserved hour as downtime, and no absent metric as zero", () => {
    expect(january["use"]![0]).to.equal("1,3424,95.82,50,1640.5,75,measured");
    expect(january["use"]![1]).to.match(/^2,1712,100,absent,342.4,absent,/);
    expect(january["use"]![2]).to.equal("Total,5136,97.21,50,1982.9,,");
    expect(january["summary"]!.join()).to.include("214 observed, 26 unobserved").and.not.include("EXCEPTION");
    expect(january["days"]).to.include("2026-01-28,0,24,absent,absent,absent");
    expect(january["coverage"]!.map((row) => row.split(",")[2])).to.deep.equal(["24", "2"]);
  });

  it("stays the same after a freeze, a sale, a release and a new name", async () => {
    expect(await rowsOf(JANUARY)).to.deep.equal(january);
    expect(january["summary"]!.join()).to.include("Example Bank");
    expect((await made(JANUARY)).isFinal).to.equal(true);
  });

  it("continues in the running month, without the released and the frozen lot", async () => {
    const { summary, certificate } = await rowsOf({ holder: bank });
    expect(january["summary"]).to.include(`Last report hash,${word(FIRST_EPOCH + 239)}`);
    expect(summary).to.include(`Previous report hash,${word(FIRST_EPOCH + 239)}`);
    expect(summary!.join()).to.include("2026-02-01 to 2026-02-28").and.include("eligible collateral 0.00");
    expect(certificate![0]).to.include("Cost,16,480000");
    expect((await made({ holder: bank })).isFinal).to.equal(false);
  });

  it("looks back before a short period for missing GPUs", async () => {
    const { summary } = await rowsOf({ lot: "1", from: "2026-02-01", to: "2026-02-01" });
    expect(summary).to.include('GPUs,"14 present, 0 replaced, 2 missing"');
  });

  it("lends nothing on a fleet that nobody has observed for three days", async () => {
    const { summary } = await rowsOf({ lot: "2", to: "2026-02-05" });
    expect(summary!.join())
      .to.include("0 missing, 8 unverified")
      .and.include("collateral 0.00")
      .and.include("100.00 %");
  });

  it("shows only the availability of a sealed lot", async () => {
    expect((await rowsOf({ lot: "3", to: "2026-01-31" }))["use"]![0]).to.match(/^3,428,100,sealed,sealed,sealed,/);
  });

  it("refuses a question without a subject, lots or a fitting period", async () => {
    for (const [query, code] of [
      [{}, "NoSubject"],
      [{ holder: operator }, "NoLots"],
      [{ lot: "1", to: "2025-12-31" }, "NoLots"],
      [{ lot: "1", from: "2026-03-01" }, "BadPeriod"],
      [{ lot: "1", from: "2026-01-30", to: "2026-01-29" }, "BadPeriod"],
      [{ lot: "1", from: "2025-01-01", to: "2026-01-29" }, "BadPeriod"],
    ] as const)
      expect(await made(query).catch(codeOf)).to.equal(`Collateral_${code}`);
  });

  it("has the certificate, its limits and the signature on the first page", async function () {
    const input = await collateralPdf(await made(JANUARY));
    const { stdout, error } = spawnSync("pdftotext", ["-layout", "-", "-"], { input, encoding: "utf8" });
    needs(this, error === undefined, "install poppler-utils");
    for (const text of ["345,000.00", "holds all keys", "only a note", "Prometheus", "Signature"])
      expect(stdout.split("\f")[0]).to.include(text);
    expect(stdout).to.include("GPU energy (kWh) by day").and.include(gpu(105));
  });

  it("keeps the certificate hash of 0.5.0, because lenders have stored it", () => {
    expect(january["summary"]!.find((row) => row.startsWith("Certificate hash"))).to.equal(
      "Certificate hash,0x1f5b45f3f23a5d7fd21670d53eebde1e9d2fc297eb2c9f863f3cb84fa584c498",
    );
  });

  it("reports readings with more available time than the chain has", async () => {
    const lines = await all(files.open("readings", word(FIRST_EPOCH)));
    const raised = lines.map((line) => line.replace('"availableSec":3600', '"availableSec":3601'));
    await files.put("readings", word(FIRST_EPOCH), raised);
    const { exceptionCount } = await made({ lot: "1", to: "2026-01-23" });
    await files.put("readings", word(FIRST_EPOCH), lines);
    expect(exceptionCount).to.equal(1);
  });

  it("reports readings that were changed, and refuses to go without lost ones", async () => {
    const query = { lot: "1", to: "2026-01-22" };
    const lines = await all(files.open("readings", word(FIRST_EPOCH)));
    await files.put(
      "readings",
      word(FIRST_EPOCH),
      lines.map((line) => line.replace("1800000007", "1803600007")),
    );
    expect((await made(query)).exceptionCount).to.equal(1);
    rmSync(join(files.folder, "readings"), { recursive: true });
    expect(await made(query).catch(codeOf)).to.equal("Collateral_NoReadings");
  });
});
