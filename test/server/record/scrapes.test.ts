import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { id } from "ethers";

import { startProgram, type Program } from "../../../server/local.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import { keyFileText } from "../../../server/protocol/sealed/keyFile.ts";
import { narrowKeys } from "../../../server/protocol/sealed/narrow.ts";
import { identityAnchor, nodeKeyHash } from "../../../server/protocol/telemetry/identity.ts";
import { identityLines, namedIdentityRoot } from "../../../server/protocol/telemetry/identityTree.ts";
import { SEALED_FORM } from "../../../server/protocol/telemetry/packed.ts";
import { readingDomain } from "../../../server/protocol/telemetry/reading.ts";
import type { Report } from "../../../server/protocol/telemetry/report.ts";
import { RECORD_SORTS, type LotRecord, type RecordRows } from "../../../server/schemas/record.ts";
import { archiveSet } from "../../../server/store/archive/archiving.ts";
import { openFiles } from "../../../server/store/files.ts";
import type { Store } from "../../../server/store/store.ts";
import { nodeKeyOf } from "../../../world/cast.ts";
import { SITE_FACTORS, gpuModel } from "../../../world/catalogue.ts";
import { generateHost, madeUpUuid } from "../../../world/exporter.ts";
import { fleetOf, type FleetLot } from "../../../world/fleet.ts";
import { until } from "../../../world/until.ts";
import { dataSet } from "../../dataSets.ts";
import { runHere, startService } from "../../worlds/commands.ts";
import { databaseOf, openStoreIn, storeIn } from "../../worlds/database.ts";
import { HOUR_SEC, SEED, START_AT, advanceTo, startWorld, type RunningWorld } from "../../worlds/withProgram.ts";

// The last six hours of December and the first day of January, from scrapes to reports. Lot 1 has eight GPUs, and lot 2
// is sealed. The hosts replay real scrapes if those are here.

const NEW_YEAR = START_AT / HOUR_SEC;
const [FIRST, SWAP, SKIPPED, LAST] = [NEW_YEAR - 6, NEW_YEAR - 4, NEW_YEAR + 1, NEW_YEAR + 23];
/** The third GPU gives no sample strictly between these hours' starts. */
const SILENT = [NEW_YEAR - 2, NEW_YEAR + 4] as const;
const SECRET = new Map([["lot 2", keccakText("secret")]]);
const SPARE = madeUpUuid("spare");

function chooseFleet(): FleetLot[] {
  const [startAt, folder] = [(FIRST - 1) * HOUR_SEC, dataSet("dcgm")];
  if (folder !== undefined) {
    const scrapeFiles = ["h100x8_vllm_idle_aicr_2026-03-10.prom", "t4_under_load_ericsson.prom"].map((name) =>
      join(folder, name),
    );
    return fleetOf({ seed: SEED, startAt, scrapeFiles, powerFiles: [], quantiles: undefined, rateCents: new Map() });
  }
  const model = gpuModel("H100");
  return [8, 2].map((gpuCount, hostIndex) => {
    const host = generateHost({ seed: SEED, startAt, hostIndex, gpuCount, modelName: model.name, tdpW: model.tdpW });
    return { model, hosts: [host], gpuCount };
  });
}

describe("the service record of a lot, from scrapes to the audit", () => {
  let world: RunningWorld;
  let program: Program;
  let store: Store;
  let names: string[];
  const reports: Report[] = [];
  const path = (...parts: string[]) => join(world.folder, ...parts);
  const read = async (route: string, url = program.apiUrl) => await (await fetch(`${url}/v1/lots/${route}`)).text();
  const get = async <T>(route: string, url?: string) => JSON.parse(await read(route, url)) as T;
  const readCsv = (lotId: number, url?: string) => read(`${lotId}/record/gpus?hasMonths=true&format=csv`, url);
  const readRows = async (name: string) =>
    (await get<RecordRows>(`1/record/gpus?hasMonths=true&deviceId=${identityAnchor(name)}`)).items;
  const untilAdded = (url?: string) =>
    until(
      async () => {
        const all = [await get<LotRecord>("1/record", url), await get<LotRecord>("2/record", url)];
        return all.every(({ toEpoch, gaps }) => toEpoch === String(LAST) && !gaps.some(({ isPending }) => isPending));
      },
      "the last day",
      { everyMs: 300, limitMs: 120_000 },
    );
  let fileCount = 0;
  const audit = async (lotId: number, url = program.apiUrl, ...more: string[]) => {
    const file = path(`record-${fileCount++}.csv`);
    const place = ["--deployment", path("served.json"), "--rpc", world.rpcUrl, "--files", path("program", "files")];
    const outcome = await runHere(world.folder, {}, [
      "audit",
      ...place,
      "--api",
      url,
      "--lot",
      String(lotId),
      "--record",
      file,
      ...more,
    ]);
    return { ...outcome, saved: existsSync(file) ? readFileSync(file, "utf8") : undefined };
  };

  const start = async () => {
    const { itPerGpuEnergyE4: overheadE4, ...factors } = SITE_FACTORS;
    program = await startProgram({
      deployment: world.deployment,
      rpcUrl: world.rpcUrl,
      factors: { overheadE4, ...factors },
      store: await storeIn(path("program")),
      oracleKeys: world.cast.oracles.map((wallet) => wallet.privateKey),
      transmitterKey: world.cast.transmitter.privateKey,
      keeperKey: world.cast.keeper.privateKey,
      agents: world.fleet.map(({ hosts: [host] }, at) => ({
        hostname: host!.hostname,
        nodeId: BigInt(at + 1),
        key: nodeKeyOf(SEED, host!.hostname).key,
        allocation: "pod" as const,
        maxGapSec: HOUR_SEC / 2,
        sealKeys: at === 1 ? SECRET : undefined,
      })),
      api: { host: "127.0.0.1", port: 0 },
      environment: { ...process.env, RACKBOND_ARCHIVE_SEC: "0" },
    });
  };

  /** The operator puts a spare in the place of the fifth GPU, and the auditor attests the new list. */
  const replaceGpu = async () => {
    await program.stop();
    await advanceTo(world.provider, SWAP * HOUR_SEC + 60);
    const devices = names.with(4, SPARE).map((name) => ({ name, nodeId: 1n }));
    const { x, y } = nodeKeyOf(SEED, world.fleet[0]!.hosts[0]!.hostname);
    const root = namedIdentityRoot(devices, () => nodeKeyHash(x, y));
    await (await openFiles(path("program", "files"))).put("identities", root, identityLines(devices));
    const as = (wallet: typeof world.cast.operator) =>
      contractsAt(world.deployment.addresses, wallet.connect(world.provider));
    await as(world.cast.operator).registry.swapDevices(1, root);
    await as(world.cast.auditor).registry.attestSeen(1, 3, START_AT + 300 * 86_400, id("inventory"), {
      identityRoot: root,
      siteId: 1,
      changeCount: 1,
    });
    await start();
  };

  const passHour = async (epoch: number) => {
    const endAt = (epoch + 1) * HOUR_SEC;
    for (const at of [endAt - HOUR_SEC, endAt - HOUR_SEC / 2, endAt])
      for (const host of world.fleet.flatMap(({ hosts }) => hosts)) {
        const isSilent = SILENT[0] * HOUR_SEC < at && at < SILENT[1] * HOUR_SEC;
        const lines = (host.scrape(at) ?? "").split("\n").filter((line) => !isSilent || !line.includes(names[2]!));
        await program.observe(
          host.hostname,
          epoch < SWAP ? lines.join("\n") : lines.join("\n").replaceAll(names[4]!, SPARE),
          at,
        );
      }
    await advanceTo(world.provider, endAt);
    const { report, refusals } = await program.closeEpoch(BigInt(endAt));
    expect(refusals.map(String)).to.deep.equal([]);
    reports.push(report);
  };

  before(async function () {
    this.timeout(600_000);
    world = await startWorld({ fleet: chooseFleet(), startEpoch: BigInt(FIRST) });
    names = world.fleet[0]!.hosts[0]!.gpus.map(({ uuid }) => uuid);
    writeFileSync(path("served.json"), JSON.stringify(world.deployment));
    await start();
    for (let epoch = FIRST; epoch <= LAST + 1; epoch++) {
      if (epoch === SWAP) await replaceGpu();
      if (epoch !== SKIPPED) await passHour(epoch);
      else {
        await advanceTo(world.provider, (SKIPPED + 73) * HOUR_SEC + 60);
        await until(async () => (await program.openEpoch()) === BigInt(SKIPPED + 1), "the skip");
      }
    }
    await advanceTo(world.provider, (SKIPPED + 99) * HOUR_SEC);
    await program.follow();
    await untilAdded();
    store = await openStoreIn(path("program"));
  });
  after(async () => {
    await store.close();
    await program.stop();
    await world.stop();
  });

  it("has rows that add up to the lot's meter on the chain", async () => {
    const { items } = await get<RecordRows>("1/record/gpus?hasMonths=true");
    const meters = await get<{ items: { meter: Record<string, string> }[] }>(`1/meters?from=${LAST}&to=${LAST}`);
    const { availableGpuSec, gpuEnergyWh, smActiveGpuSec } = meters.items[0]!.meter;
    for (const rows of Object.values(Object.groupBy(items, ({ month }) => String(month === null)))) {
      const add = (figure: (row: (typeof items)[number]) => string | null | undefined) =>
        rows!.reduce((sum, row) => sum + Number(figure(row)), 0);
      expect(add(({ service }) => service!.availableSec)).to.equal(Number(availableGpuSec));
      expect(add(({ service }) => service!.owedSec)).to.equal(8 * 29 * HOUR_SEC);
      // Each row is rounded down.
      expect(Number(gpuEnergyWh) - add(({ load }) => load!.energyWh)).to.be.within(0, rows!.length);
      expect(Number(smActiveGpuSec) - add(({ load }) => load!.activeSec)).to.be.within(0, rows!.length);
    }
    expect(Number(gpuEnergyWh)).to.be.above(10_000);
    const record = await get<LotRecord>("1/record");
    expect(record).to.deep.include({
      fromEpoch: String(FIRST),
      gaps: [],
      isSameAsMeter: true,
      gpuCount: 9,
      replacedCount: 1,
    });
    const [own, metered] = [record.total, record.meter!].map(({ load }) => Number(load!.activeGpuHoursPerMWh));
    expect(own).to.be.closeTo(metered!, 1);
  });

  it("joins an outage across the month's end and the skipped hour, and names an hour that can be proven", async () => {
    const rows = await readRows(names[2]!);
    expect(rows.map(({ month, service }) => [month, service!.longestOutage!.hourCount])).to.deep.equal([
      [null, 5],
      ["2025-12", 2],
      ["2026-01", 3],
    ]);
    const { fromEpoch, deviceIndex, hasReading } = rows[0]!.service!.longestOutage!;
    expect([Number(fromEpoch), deviceIndex]).to.deep.equal([SILENT[0], 2]);
    const proof = `${program.apiUrl}/v1/epochs/${fromEpoch}/lots/1/devices/2/${hasReading ? "proof" : "absence"}`;
    expect((await fetch(proof)).status).to.equal(200);
    expect((await get<RecordRows>("1/record/gpus?limit=1")).items).to.deep.equal(rows.slice(0, 1));
  });

  it("gives a replaced GPU and its successor a row each, with their own hours", async () => {
    const [[former, ...months], [spare]] = [await readRows(names[4]!), await readRows(SPARE)];
    expect(months.map(({ month }) => month)).to.deep.equal(["2025-12"]);
    expect(former).to.include({ deviceIndex: 4, isReplacement: false, untilAt: spare!.fromAt });
    expect(spare).to.include({ deviceIndex: 4, isReplacement: true, untilAt: null });
    expect([former, spare].map((row) => Number(row!.service!.owedSec) / HOUR_SEC)).to.deep.equal([2, 27]);
  });

  it("is saved by the audit exactly as the route gives it", async () => {
    const { code, out, said, saved } = await audit(1);
    expect(code, out + said).to.equal(0);
    expect(saved).to.equal(await readCsv(1));
    const [titles, ...rows] = saved!
      .trim()
      .split("\r\n")
      .map((line) => line.split(","));
    const availableSec = rows.reduce((sum, row) => sum + Number(row[titles!.indexOf("service.availableSec")]), 0);
    expect(String(availableSec)).to.equal((await get<LotRecord>("1/record")).total.service!.availableSec);
    expect(out)
      .to.contain(`saved ${rows.length} rows`)
      .and.contain("compared with the hours that the server's record has");
  });

  it("shows a sealed lot's load nowhere, although the server and the auditor have its keys", async () => {
    const keyed = await store.db.query("select from readings where get_byte(body, 0) = $1", [SEALED_FORM]);
    expect(keyed.rowCount).to.be.above(0);
    const keys = narrowKeys(SECRET, { lotId: 2n, nodeIds: [2n], months: ["2025-12", "2026-01"] });
    writeFileSync(path("viewing.keys"), keyFileText(keys));
    const { code, out, saved } = await audit(2, program.apiUrl, "--viewing-key", path("viewing.keys"));
    expect(code, out).to.equal(0);
    expect(out).to.contain("30 opened");
    expect(saved).to.equal(await readCsv(2));
    for (const line of saved!.trim().split("\r\n").slice(1)) expect(line).to.match(/,true,{8}$/);
    for (const sort of RECORD_SORTS) {
      const { items } = await get<RecordRows>(`2/record/gpus?hasMonths=true&sort=${sort}`);
      expect(new Set(items.map(({ load }) => load))).to.deep.equal(new Set([null]));
    }
    const record = await get<LotRecord>("2/record");
    expect(record).to.include({ isSameAsMeter: true, leastActiveSec: null, mostActiveSec: null });
    expect([record.total.isSealed, record.total.load, record.meter!.load]).to.deep.equal([true, null, null]);
    const stored = await store.db.query<{ sums: string }>("select sums from gpu_months where lot_id = 2");
    for (const { sums } of stored.rows) expect(sums).to.match(/,\[\d+,[1-9]\d*,0,0,0,0,\d+\],"0","0",/);
  });

  it("fails the audit, with the GPUs and the month, if the server moves an hour from one GPU to another", async () => {
    const move = async (name: string, sec: number) => {
      for (const place of ["gpu_months set sums = X where month = '2026-01' and", "gpu_records set sums = X where"]) {
        const moved = "jsonb_set(sums::jsonb, '{5,1}', to_jsonb((sums::jsonb #>> '{5,1}')::int8 + $2))::text";
        await store.db.query(`update ${place.replace("X", moved)} sums::jsonb ->> 0 = upper($1)`, [name, sec]);
      }
    };
    const honest = await readCsv(1);
    await move(names[0]!, -HOUR_SEC);
    await move(names[2]!, HOUR_SEC);
    const [{ isSameAsMeter }, { code, out, saved }] = [
      await get<LotRecord>("1/record"),
      await audit(1, program.apiUrl, "--continue"),
    ];
    await move(names[0]!, HOUR_SEC);
    await move(names[2]!, -HOUR_SEC);
    expect([isSameAsMeter, code, saved]).to.deep.equal([true, 1, honest]);
    for (const name of [names[0]!, names[2]!])
      expect(out).to.contain(`GPU ${name.toUpperCase()}, 2026-01: service.availableSec`);
    expect(out).to.contain("4 differences").and.not.contain("2025-12");
  });

  it("is refused by the audit for a lot that does not exist, with a part of the hours, or over a file", async () => {
    expect(await audit(9)).to.include({ code: 1, saved: undefined });
    expect((await audit(1, program.apiUrl, "--from", String(NEW_YEAR))).said).to.contain("cannot be used with");
    expect((await audit(1, program.apiUrl, "--record", path("served.json"))).said).to.contain("name a new file");
  });

  describe("on an API with a database of its own", function () {
    this.timeout(400_000);
    const variablesIn = async (name: string) => ({
      RACKBOND_DEPLOYMENT: path("served.json"),
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_DATA: path(name),
      RACKBOND_PORT: "0",
      RACKBOND_MAX_DELAY_MS: "60000",
      DATABASE_URL: await databaseOf(path(name)),
    });
    const archive = async (chosen: readonly Report[]) => {
      const { chainId, addresses } = world.deployment;
      const place = { filesFolder: path("separate", "files") };
      const job = { place, domain: readingDomain(BigInt(chainId), addresses.telemetry) };
      for (const report of chosen)
        expect(await archiveSet({ ...job, report, setFolder: path("program", "files") })).to.equal(undefined);
    };
    const serving = async (name: string, work: (url: string) => Promise<unknown>) => {
      const api = await startService(world.folder, await variablesIn(name), "api");
      await work(api.url).finally(() => api.stop());
    };
    const untilWhole = async (url: string) => {
      const whole = await readCsv(1);
      await until(async () => (await readCsv(1, url)) === whole, "all months", { everyMs: 300, limitMs: 120_000 });
    };

    it("is unknown without the readings", async () => {
      for (const kind of ["identities", "methodologies"])
        cpSync(path("program", "files", kind), path("separate", "files", kind), { recursive: true });
      await archive(reports.slice(6));
      await serving("separate", async (url) => {
        await untilAdded(url);
        expect((await get<LotRecord>("1/record", url)).gaps).to.deep.equal([
          { month: "2025-12", fromEpoch: String(FIRST), toEpoch: String(NEW_YEAR - 1), isPending: false },
        ]);
        const { items } = await get<RecordRows>("1/record/gpus?hasMonths=true&sort=index&limit=1", url);
        expect(items[1]).to.include({ month: "2025-12", unknownHourCount: 6, service: null, load: null });
        expect(items[0]!.service).to.deep.equal(items[2]!.service);
        const { code, out, saved } = await audit(1, url);
        expect([code, saved], out).to.deep.equal([1, await readCsv(1)]);
        expect(out).to.contain("not checked: 6 hours that the server calls unknown");
        expect((await audit(1, url, "--accept-partial")).code).to.equal(0);
      });
    });

    it("is filled when the archive comes", async () => {
      await archive(reports.slice(0, 6));
      await serving("separate", untilWhole);
    });

    it("is made again after a restore, by two replicas that migrate a database of 0.8.0 at once", async () => {
      for (const [name, verb] of [
        ["separate", "save"],
        ["restored", "restore"],
      ] as const) {
        const { code, said } = await runHere(world.folder, await variablesIn(name), ["backup", verb, "saved"]);
        expect(code, said).to.equal(0);
      }
      const restored = await openStoreIn(path("restored"));
      await restored.db.query("alter table vault_prices drop column gap");
      await restored.db
        .query("drop table lot_records, gpu_months, gpu_records; delete from schema_migrations where number >= 23")
        .finally(() => restored.close());
      await Promise.all([serving("restored", untilWhole), serving("restored", untilWhole)]);
    });
  });
});
