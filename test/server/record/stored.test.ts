import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

import { expect } from "chai";

import { forgetAbove, headBlock } from "../../../server/chain/events.ts";
import { compareRecords } from "../../../server/cli/audit/record.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { identityLine } from "../../../server/protocol/telemetry/identityTree.ts";
import { addFinalDays } from "../../../server/readmodel/record/adding.ts";
import type { RecordQuery } from "../../../server/schemas/record.ts";
import { migrate } from "../../../server/store/migrate.ts";
import { at, gpu, openToldRecord, word } from "../collateral/toldRecord.ts";

const MIGRATIONS = new URL("../../../server/store/migrations/", import.meta.url);
const epochAt = (day: string) => at(day) / 3600;

describe("the stored service record", () => {
  let told: Awaited<ReturnType<typeof openToldRecord>>;
  const add = () => addFinalDays(told.store, { filesFolder: told.files.folder });
  const readRecord = async (lotId = 1n) => (await told.sources.record(lotId))!;
  const readPage = async (query: Partial<RecordQuery> = {}, lotId = 1n) =>
    (await told.sources.recordRows(lotId, { limit: "50", ...query }))!;
  const readAll = async () => [await readRecord(), await readPage({ hasMonths: "true" })];
  const countDownHours = async (query?: Partial<RecordQuery>) =>
    (await readPage(query)).items.map(({ name, service }) => [Number(name.slice(-3)), Number(service!.downSec) / 3600]);
  const silence =
    (...numbers: number[]) =>
    (n: number) =>
      numbers.includes(n) ? null : undefined;
  const fileOf = (day: string) => join(told.files.folder, "readings", `${word(epochAt(day))}.ndjson.zst`);
  const swap = async (numbers: readonly number[], root: number) => {
    await told.files.put(
      "identities",
      word(root),
      numbers.map((n) => identityLine({ name: gpu(n), nodeId: 1n })),
    );
    await told.tell("registry", "DevicesSwapped", { lotId: "1", identityRoot: word(root) });
  };

  // The second GPU is down from January 31 to February 1, and the third for six hours. February 3 is not yet Final.
  const reportDays = async (afterEach: () => Promise<unknown> = () => Promise.resolve()) => {
    for (const [hourCount, down] of [
      [24, []],
      [24, [2]],
      [24, [2]],
      [6, [3]],
      [20, []],
    ] as const) {
      await told.report(hourCount, silence(...down));
      await afterEach();
    }
  };

  beforeEach(async () => {
    told = await openToldRecord("01-30");
    await told.regroup([1, 2, 3]);
  });
  afterEach(() => told.stop());

  it("is empty before a day is Final, and unknown for a lot that does not exist", async () => {
    await told.report(24);
    await add();
    expect(await readRecord()).to.deep.include({ toEpoch: null, gaps: [], meter: null, isSameAsMeter: null });
    expect((await readRecord()).total.service).to.equal(null);
    expect(await told.sources.record(2n ** 64n - 1n)).to.equal(undefined);
  });

  it("has the figures of the readings, and ranks by downtime", async () => {
    await reportDays();
    expect(await add()).to.deep.equal({ isWhole: true, troubles: [] });
    const { total, downtime, hosts, ...record } = await readRecord();
    expect(record).to.include({ toEpoch: String(epochAt("02-03") - 1), isSameAsMeter: true });
    expect(total.service).to.deep.include({ owedSec: String(288 * 3600), availabilityBps: 8125 });
    expect(total.service!.longestOutage).to.include({ fromEpoch: String(epochAt("01-31")), hourCount: 48 });
    expect(total.load).to.include({ activeSec: String(234 * 1800), energyWh: String(234 * 360) });
    expect(
      [downtime.none, downtime.some, downtime.worst].map(({ mostDownSec }) => Number(mostDownSec) / 3600),
    ).to.deep.equal([0, 6, 48]);
    expect(hosts[0]).to.include({ longestOutageHourCount: 48, isDownTogether: false });
    expect(await countDownHours()).to.deep.equal([
      [2, 48],
      [3, 6],
      [1, 0],
    ]);
    expect(await countDownHours({ sort: "energy" })).to.deep.equal([
      [1, 0],
      [3, 6],
      [2, 48],
    ]);
    expect(await countDownHours({ sort: "index", isReversed: "true", limit: "1", after: "1" })).to.deep.equal([
      [2, 48],
    ]);
  });

  it("is the same day by day, from two servers at once, and in a database of 0.8.0 after its migration", async () => {
    await reportDays(() => Promise.all([add(), add()]));
    await add();
    const daily = await readAll();
    expect(await countDownHours()).to.deep.equal([
      [2, 48],
      [3, 6],
      [1, 0],
    ]);

    const released = mkdtempSync(join(tmpdir(), "rackbond-migrations-"));
    for (const name of readdirSync(MIGRATIONS).filter((one) => one < "023"))
      cpSync(new URL(name, MIGRATIONS), join(released, name));
    await told.store.db.query("alter table vault_prices drop column gap");
    await told.store.db.query(
      "drop table lot_records, gpu_months, gpu_records; delete from schema_migrations where number >= 23",
    );
    await migrate(told.store.transaction, pathToFileURL(`${released}/`)).finally(() =>
      rmSync(released, { recursive: true }),
    );
    await migrate(told.store.transaction, MIGRATIONS);
    await add();
    expect(await readAll()).to.deep.equal(daily);
  });

  it("reads no day twice", async () => {
    await reportDays();
    await add();
    await told.report(24);
    for (const day of ["02-01", "02-02T06:00Z"]) rmSync(fileOf(day));
    await add();
    const [first, last] = [epochAt("02-03"), epochAt("02-03") + 1].map(String);
    expect((await readRecord()).gaps).to.deep.equal([
      { month: "2026-02", fromEpoch: first, toEpoch: last, isPending: false },
    ]);
    expect(await countDownHours()).to.deep.equal([
      [2, 48],
      [3, 6],
      [1, 0],
    ]);
  });

  it("counts a damaged day as neither service nor downtime, and fills it when the file is restored", async () => {
    await reportDays();
    renameSync(fileOf("01-31"), join(told.files.folder, "kept"));
    writeFileSync(fileOf("01-31"), "damaged");
    const { isWhole, troubles } = await add();
    expect([isWhole, troubles.join()]).to.satisfy(
      ([whole, text]: [boolean, string]) => !whole && text.includes("is damaged"),
    );
    const { items } = await readPage({ limit: "1" });
    expect(items[0]).to.include({ unknownHourCount: 24 });
    expect(items[0]!.service).to.include({ owedSec: String(72 * 3600), downSec: String(24 * 3600) });
    expect((await readRecord()).isSameAsMeter).to.equal(true);

    renameSync(join(told.files.folder, "kept"), fileOf("01-31"));
    expect((await add()).isWhole).to.equal(true);
    expect((await readRecord()).total.service!.longestOutage!.hourCount).to.equal(48);
  });

  it("joins no outage across unknown hours", async () => {
    for (const hourCount of [24, 24, 26]) await told.report(hourCount, silence(2));
    rmSync(fileOf("01-31"));
    await add();
    expect((await readRecord()).total.service!.longestOutage!.hourCount).to.equal(24);
  });

  it("says so if the readings do not add up to the meter", async () => {
    await reportDays();
    cpSync(fileOf("01-30"), fileOf("01-31"));
    await add();
    expect((await readRecord()).isSameAsMeter).to.equal(false);
  });

  it("forgets the hours that were rolled back, and takes those that replace them", async () => {
    await reportDays();
    await add();
    await told.tell("telemetry", "Resolved", { epoch: String(epochAt("02-02")), rolledBack: true });
    told.jumpTo("02-02");
    for (let hour = 0; hour < 26; hour++) await told.skip();
    await add();
    expect((await readRecord()).toEpoch).to.equal(String(epochAt("02-03") - 1));
    expect(await countDownHours()).to.deep.equal([
      [2, 48],
      [1, 0],
      [3, 0],
    ]);
  });

  it("forgets the days and the lots that a reorganisation of the chain removes", async () => {
    await told.report(26, silence(2));
    await add();
    const [before, fork] = [await readAll(), (await headBlock(told.store.db))!.number];
    await told.report(24, silence(3));
    await told.regroup([4]);
    await told.report(48);
    await add();
    expect([(await readRecord()).gaps, (await readRecord(2n)).gpuCount]).to.deep.equal([[], 1]);
    await forgetAbove(told.store.db, fork);
    await add();
    expect(await readAll()).to.deep.equal(before);
    expect(await told.sources.record(2n)).to.equal(undefined);
  });

  it("counts a reported hour without any reading as downtime, like the meter", async () => {
    await told.report(2, silence(1, 2, 3));
    await told.report(24);
    await add();
    expect((await readRecord()).total.service).to.include({ downSec: String(6 * 3600) });
  });

  it("is compared whole by the audit if the server names a gap that has no hour", async () => {
    await reportDays();
    await add();
    const gaps = [{ month: "2026-01", fromEpoch: "2", toEpoch: "1", isPending: false }];
    const own = { record: { ...(await readRecord()), gaps }, rows: (await readPage({ limit: "1" })).items };
    const served = { record: { ...own.record, hosts: [] }, rows: [{ ...own.rows[0]!, isReplacement: true }] };
    const subjects: string[] = [];
    compareRecords(own, served, ({ subject }) => void subjects.push(subject));
    expect(subjects).to.deep.equal([`GPU ${gpu(2)}, all months: isReplacement`, "summary: hosts"]);
  });

  it("ends when a lot is retired, and links that lot from the GPU's next one without adding its hours", async () => {
    await told.report(24);
    await told.tell("registry", "LotRetired", { lotId: "1" });
    await told.report(24, silence(1, 2, 3));
    await told.regroup([3, 4], { isRetired: true });
    await told.report(26);
    await add();
    expect(await countDownHours()).to.deep.equal([
      [1, 0],
      [2, 0],
      [3, 0],
    ]);
    const { items, earlierLots } = await readPage({}, 2n);
    expect(items.map(({ service }) => service!.owedSec)).to.deep.equal(["86400", "86400"]);
    expect(earlierLots).to.deep.equal([
      { deviceId: identityAnchor(gpu(3)), lotId: "1", untilAt: String(at("01-31") + 60) },
    ]);
    expect((await readPage()).earlierLots).to.deep.equal([]);
  });

  it("counts the hours of an unpublished list by the list before, and those of a list with a GPU twice", async () => {
    await told.report(20);
    await told.tell("registry", "DevicesSwapped", { lotId: "1", identityRoot: word(9001) });
    await told.report(2);
    await swap([1, 1, 3], 9002);
    await told.report(2);
    await swap([3, 2, 1], 9003);
    await told.report(26);
    await add();
    const [fromEpoch, toEpoch] = [20, 23].map((hour) => String(epochAt("01-30") + hour));
    expect(await readRecord()).to.deep.include({ gaps: [], unlisted: [{ fromEpoch, toEpoch, identityRoot: word(3) }] });
    expect(await readRecord()).to.include({ gpuCount: 3, replacedCount: 0, isSameAsMeter: true });
    expect(await countDownHours()).to.deep.equal([
      [3, 0],
      [2, 0],
      [1, 0],
    ]);
  });

  it("follows only the meter of a lot that swaps all its GPUs each hour, keeps its earlier days, and goes on with the next lot", async () => {
    const batch = (index: number) => Array.from({ length: 500 }, (_, n) => 500 * index + n);
    await told.regroup(batch(1));
    await told.report(26);
    await add();
    for (let hour = 2; hour < 10; hour++) {
      await told.files.put(
        "identities",
        word(9000 + hour),
        batch(hour).map((n) => identityLine({ name: gpu(n), nodeId: 1n })),
      );
      await told.tell("registry", "DevicesSwapped", { lotId: "2", identityRoot: word(9000 + hour) });
      await told.report(1, () => null);
    }
    await told.report(14, () => null);
    await told.regroup([1]);
    await told.report(26);
    expect(await add()).to.deep.equal({ isWhole: true, troubles: [] });
    const { gpuCount, gaps, isFull, unassigned } = await readRecord(2n);
    expect([isFull, unassigned?.owedSec, unassigned?.downSec]).to.deep.equal([
      true,
      ...[24, 22].map((count) => String(count * 500 * 3600)),
    ]);
    expect([gpuCount, gaps.map(({ isPending }) => isPending)]).to.deep.equal([500, [false]]);
    expect((await readRecord(3n)).total.service!.owedSec).to.equal("86400");
  });
});

describe("the service record's thread", () => {
  // Only root may raise a priority, so for any other user the thread would not start.
  it("keeps the priority of a program that has the lowest one", () => {
    const thread = new URL("../../../server/readmodel/record/recordThread.ts", import.meta.url);
    const script = `os.setPriority(19); import("${thread.href}").then(() => console.log(String(os.getPriority())))`;
    expect(execFileSync(process.execPath, ["-e", script], { encoding: "utf8" })).to.equal("19\n");
  });
});
