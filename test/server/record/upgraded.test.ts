import { readFileSync, renameSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { compareRecords } from "../../../server/cli/audit/record.ts";
import type { LotRecord, RecordRow } from "../../../server/schemas/record.ts";
import { removeFile } from "../../../server/store/files.ts";
import { migrate } from "../../../server/store/migrate.ts";
import { at, word } from "../collateral/toldRecord.ts";
import { openRepairs, tellRepairs, type Repairs } from "./toldRepairs.ts";

// recordOf090.json has the tables that 0.9.0 stored for `tellRepairs`, and its answers.

const RELEASED = JSON.parse(readFileSync(new URL("recordOf090.json", import.meta.url), "utf8")) as {
  tables: Record<string, object[]>;
  record: LotRecord;
  rows: RecordRow[];
};
const MIGRATIONS = new URL("../../../server/store/migrations/", import.meta.url);

describe("a service record that 0.9.0 stored", () => {
  let told: Repairs;
  const readTable = async () => ({ record: await told.readRecord(), rows: (await told.readPage()).items });
  const makeAfresh = async () => {
    await told.store.db.query("truncate lot_records, gpu_months, gpu_records");
    await told.add();
    return await readTable();
  };

  beforeEach(async () => {
    told = await openRepairs("01-30");
    await tellRepairs(told);
    for (const [table, rows] of Object.entries(RELEASED.tables))
      await told.store.db.query(`insert into ${table} select * from json_populate_recordset(null::${table}, $1)`, [
        JSON.stringify(rows),
      ]);
    await told.store.db.query(
      "alter table vault_prices drop column gap; delete from schema_migrations where number > 23",
    );
    await migrate(told.store.transaction, MIGRATIONS);
  });
  afterEach(() => told.stop());

  it("is served with every hour at once, and passes an audit of the figures that it has", async () => {
    const served = await readTable();
    expect(served.record).to.deep.equal({
      ...RELEASED.record,
      continuedFromEpoch: "0",
      olderMonths: ["2026-01", "2026-02"],
    });
    expect(served.rows).to.deep.equal(RELEASED.rows);

    const detailed = served.rows.map((row) => ({ ...row, waitingSec: "3600" }));
    const compare = (rows: RecordRow[], record: LotRecord) => {
      const subjects: string[] = [];
      compareRecords(
        { record: RELEASED.record, rows },
        { ...served, record },
        ({ subject }) => void subjects.push(subject),
      );
      return subjects.length;
    };
    expect([compare(detailed, served.record), compare(detailed, RELEASED.record)]).to.deep.equal([0, 9]);
    expect(compare(detailed.with(0, { ...detailed[0]!, load: null }), served.record)).to.equal(1);
  });

  it("is made again in the background, with the same service and the hours that it had left out", async () => {
    await told.report(24);
    await told.add();
    const remade = await readTable();
    expect(remade.record).to.deep.include({ gaps: [], isSameAsMeter: true }).and.not.have.property("olderMonths");
    expect(remade.record.hosts.map(({ nodeId, downSec }) => `${nodeId}: ${Number(downSec) / 3600}`)).to.deep.equal([
      "1: 18",
      "3: 8",
    ]);
    const listJanuary = (rows: RecordRow[]) =>
      rows
        .filter(({ month }) => month === "2026-01")
        .map(({ service, load }) => [service!.availableSec, service!.downSec, load]);
    expect(listJanuary(remade.rows)).to.deep.equal(listJanuary(RELEASED.rows));
    expect(remade).to.deep.equal(await makeAfresh());
  });

  it("keeps a month as it is while one of its files is missing, and goes on adding days", async () => {
    const findFile = (day: string) => join(told.files.folder, "readings", `${word(at(day) / 3600)}.ndjson.zst`);
    const [file, kept] = [findFile("02-01T04:00Z"), join(told.files.folder, "kept")];
    await told.report(24);
    renameSync(file, kept);
    const { isWhole, troubles } = await told.add();
    const { olderMonths, total } = await told.readRecord();
    expect([isWhole, troubles.length, olderMonths]).to.deep.equal([false, 1, ["2026-02"]]);
    expect((await told.readRecord()).unassigned?.downSec, "the outage that it left out").to.equal(String(3 * 4 * 3600));
    // Two hours of the new day were in the missing file.
    expect(Number(total.service!.owedSec) - Number(RELEASED.record.total.service!.owedSec)).to.equal(3 * 22 * 3600);

    const readVersion = async () => (await told.store.db.query("select version from lot_records")).rows;
    const version = await readVersion();
    await told.add();
    expect(await readVersion(), "the month is not read again in vain").to.deep.equal(version);

    renameSync(kept, file);
    await told.add();
    expect(await readTable()).to.deep.equal(await makeAfresh());
  });

  it("keeps a month as it is while one of its lists is missing", async () => {
    await removeFile(told.files.folder, "identities", word(9_001));
    await told.add();
    expect((await told.readRecord()).olderMonths).to.deep.equal(["2026-01"]);
  });
});
