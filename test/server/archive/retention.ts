import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { loadConfig } from "../../../server/base/config.ts";
import { codeOf, messageOf } from "../../../server/base/failure.ts";
import { storeReadings, storeReport } from "../../../server/cli/measure/filedHours.ts";
import { archiveOf, openRetention, type Retention, type RetentionOptions } from "../../../server/oracle/retention.ts";
import { ZERO_BYTES32 } from "../../../server/protocol/bytes.ts";
import { readingJson } from "../../../server/protocol/telemetry/reading.ts";
import { DAY_SEC, epochEndAt } from "../../../server/protocol/units.ts";
import { openArchive, type ArchivePlace } from "../../../server/store/archive/archive.ts";
import { objectsAt } from "../../../server/store/archive/bucket.ts";
import { copyArchive } from "../../../server/store/archive/copying.ts";
import { unzipped } from "../../../server/store/archive/layout.ts";
import { openFiles, removeFile, type Files } from "../../../server/store/files.ts";
import { inventoryOf } from "../../../server/store/queries.ts";
import { reportOf } from "../../../server/store/reports.ts";
import type { Store } from "../../../server/store/store.ts";
import { needs } from "../../needs.ts";
import { openStoreIn } from "../../worlds/database.ts";
import { EPOCH, all, damage, domain, filesBelow, fleetOf, publish } from "./hours.ts";
import { HAS_SEAWEED, seaweedIn } from "./seaweed.ts";

describe("retention of readings", function () {
  this.timeout(240_000);
  const KEPT = 8n * 24n;
  const fleet = fleetOf(24);
  let root: string;
  let store: Store;
  let files: Files;
  let place: ArchivePlace;
  let retention: Retention | undefined;
  let finalEpoch: bigint;
  let warnings: string[];

  before(async () => {
    root = mkdtempSync(join(tmpdir(), "rackbond-retention-"));
    store = await openStoreIn(root);
  });
  beforeEach(async () => {
    await store.db.query("truncate readings, equivocations, reports, kv, blocks cascade");
    files = await openFiles(mkdtempSync(join(root, "files-")));
    [place, retention, warnings] = [{ filesFolder: files.folder }, undefined, []];
  });
  afterEach(() => retention?.stop());
  after(async () => {
    await store.close();
    rmSync(root, { recursive: true, force: true });
  });

  /** Takes a turn when so many hours after the first are Final. */
  function turn(finalHour: bigint, own: Partial<RetentionOptions> = {}): Promise<void> {
    finalEpoch = EPOCH + finalHour;
    retention ??= openRetention({
      db: store.db,
      place,
      domain,
      oracleIds: [0],
      retentionDays: 8,
      maxDelaySec: 3n * DAY_SEC,
      epochs: () => Promise.resolve({ firstEpoch: EPOCH, finalEpoch }),
      log: { info: () => undefined, warn: (line) => warnings.push(line) },
      ...own,
    });
    return retention.turn();
  }

  /** Reports an hour of three nodes, without those that were late. */
  async function file(hour: bigint, lateCount = 0) {
    const readings = fleet.readingsOf(EPOCH + hour, 0);
    await storeReadings(store.db, readings);
    const published = await publish(files, EPOCH + hour, fleet.lots, readings.slice(lateCount));
    await storeReport(store.db, published.report);
    return { ...published, readings };
  }

  async function whereIs({ report: { epoch, dataHash }, lines }: Awaited<ReturnType<typeof file>>, at = place) {
    const set = await openArchive(at).setOf(dataHash);
    if (set !== undefined) expect(await all(set.lines())).to.deep.equal(lines);
    const { length } = await inventoryOf(store.db, 0, epoch);
    const hasFile = await files.has("readings", dataHash);
    return [length > 0 && `${length} rows`, hasFile && "file", set && "archive"].filter(Boolean).join(", ");
  }

  it("archives an hour when it is Final, and prunes it eight days behind the newest Final report", async () => {
    const hours = [await file(0n), await file(1n), await file(KEPT)];
    const places = () => Promise.all(hours.map((hour) => whereIs(hour)));
    await turn(KEPT - 1n);
    expect(await places()).to.deep.equal(["3 rows, file, archive", "3 rows, file, archive", "3 rows, file"]);
    await turn(3n * KEPT); // the hours since were skipped
    expect(await places()).to.deep.equal(["archive", "3 rows, file, archive", "3 rows, file, archive"]);
    expect([await reportOf(store.db, 0, EPOCH), warnings]).to.deep.equal([undefined, []]);
  });

  it("keeps the rows of an hour for as long as its readings are accepted", async () => {
    const [old] = [await file(0n), await file(KEPT)];
    await turn(KEPT, { maxDelaySec: 8n * DAY_SEC });
    expect(await whereIs(old)).to.equal("3 rows, file, archive");
  });

  it("saves readings that were late, skipped or in a lost set, and leaves an equivocation and a damaged set", async () => {
    const spoilt = await file(0n);
    damage(files.folder);
    const [late, lost, skipped] = [await file(1n, 1), await file(2n), fleet.readingsOf(EPOCH + 3n)];
    await removeFile(files.folder, "readings", lost.report.dataHash);
    await storeReadings(store.db, [...skipped, { ...late.readings[2]!, readingHash: ZERO_BYTES32 }]);
    await file(KEPT + 3n);
    await turn(KEPT + 3n);
    expect([await whereIs(spoilt), await whereIs(late)]).to.deep.equal(["file", "1 rows, archive"]);
    expect(warnings.join()).to.contain(`epoch ${EPOCH + 2n} is not archived`);
    const saved = filesBelow(join(files.folder, "archive/unreported")).flatMap((path) =>
      unzipped(readFileSync(path)).toString().trim().split("\n"),
    );
    expect(saved.map((line): unknown => JSON.parse(line))).to.have.deep.members(
      [...spoilt.readings, late.readings[0]!, ...lost.readings, ...skipped].map(({ reading, signature }) => ({
        reading: readingJson(reading),
        signature,
        receivedAt: String(epochEndAt(reading.epoch)),
      })),
    );
  });

  it("writes an hour again that was damaged in the archive, before it deletes the other copies", async () => {
    for (const [at, part] of ["devices", "readings", "ids", "tops"].entries()) {
      const hour = BigInt(at) * (KEPT + 1n);
      const old = await file(hour);
      await turn(hour);
      damage(join(files.folder, "archive", part));
      await file(hour + KEPT);
      await turn(hour + KEPT);
      expect(await whereIs(old), part).to.equal("archive");
    }
    expect(warnings.join()).to.contain("was written again").and.contain("earlier hours are not in the archive");
  });

  it("archives the report that replaces one which was rolled back", async () => {
    await file(0n);
    await turn(0n);
    const again = await file(0n);
    await turn(0n);
    expect(await whereIs(again)).to.contain("archive");
  });

  it("refuses a bucket without a key, a password in its address, and a retention that pages would notice", () => {
    const bucketOf = (url: string) => () => archiveOf(loadConfig({ RACKBOND_ARCHIVE: url }));
    expect(bucketOf("http://127.0.0.1:1/bucket")).to.throw("set RACKBOND_ARCHIVE_KEY_FILE");
    for (const url of ["s3://bucket", "http://127.0.0.1:1", "http://a:b@127.0.0.1:1/bucket"])
      expect(bucketOf(url)).to.throw("the given value does not have the form");
    expect(() => loadConfig({ RACKBOND_RETENTION_DAYS: "7" })).to.throw("from 8");
  });

  describe("in an S3 store", () => {
    let seaweed: Awaited<ReturnType<typeof seaweedIn>> | undefined;
    before(async function () {
      needs(this, HAS_SEAWEED, "install seaweedfs from conda-forge");
      seaweed = await seaweedIn(join(root, "seaweed"));
      await seaweed.start();
    });
    after(() => seaweed?.stop());

    function useBucket(prefix: string): void {
      const { url, accessKeyId, secretAccessKey } = seaweed!.bucket;
      writeFileSync(join(root, "key"), `\ufeff${accessKeyId}:${secretAccessKey}\r\n`, { mode: 0o600 });
      const config = loadConfig({ RACKBOND_ARCHIVE: `${url}/${prefix}`, RACKBOND_ARCHIVE_KEY_FILE: join(root, "key") });
      place = { ...place, elsewhere: archiveOf(config) };
    }

    it("has room for the buckets of four oracles, with the volumes of the compose file", async () => {
      for (const index of [0, 1, 2, 3]) {
        const objects = objectsAt({ ...seaweed!.bucket, url: `${seaweed!.bucket.url}-oracle-${index}` });
        await objects.put("hour", Buffer.alloc(100_000, index));
        expect(await objects.get("hour")).to.deep.equal(Buffer.alloc(100_000, index));
      }
    });

    it("loses nothing while the store is away for an hour, and catches up", async () => {
      useBucket("away");
      const old = await file(0n, 1);
      await turn(0n);
      const isKilled = process.env["SUITE_DEEP"] === "true"; // a second start takes half a minute
      if (isKilled) await seaweed!.stop();
      else seaweed!.freeze(true);
      const fresh = await file(KEPT);
      expect(await turn(KEPT).catch(codeOf)).to.equal("Archive_Away");
      if (isKilled) await seaweed!.start();
      else seaweed!.freeze(false);
      expect([await whereIs(old), await whereIs(fresh)]).to.deep.equal(["3 rows, file, archive", "3 rows, file"]);
      await turn(KEPT);
      expect([await whereIs(old), await whereIs(fresh)]).to.deep.equal(["archive", "3 rows, file, archive"]);
    });

    it("still reads the hours of the former folder, and a backup takes both to another bucket", async () => {
      const [first, second] = [await file(0n, 1), await file(KEPT)];
      await turn(0n);
      await retention!.stop();
      retention = undefined;
      useBucket("saved/oracle-1");
      await turn(KEPT);
      expect(await whereIs(first)).to.equal("archive");
      const backup = { filesFolder: join(root, "backup") };
      const count = await copyArchive(place, backup, { repairs: false });
      expect([count, await copyArchive(place, backup, { repairs: false })]).to.deep.equal([11, 0]);
      rmSync(files.folder, { recursive: true });
      useBucket("restored");
      expect(await copyArchive(backup, place, { repairs: true })).to.equal(count);
      expect([await whereIs(first), await whereIs(second)]).to.deep.equal(["archive", "3 rows, archive"]);
    });

    it("lists more objects than fit one answer", async () => {
      const objects = objectsAt(seaweed!.bucket, 2);
      const keys = [1, 2, 3, 4, 5].map((name) => `many/${name}`);
      for (const key of keys) await objects.put(key, Buffer.from(key));
      expect(await objects.keysIn("many")).to.deep.equal(keys);
    });

    it("takes a wrong key for a refusal, not for a missing hour", async () => {
      const archive = openArchive({ ...place, elsewhere: { ...seaweed!.bucket, secretAccessKey: "wrong" } });
      expect(await archive.setOf(ZERO_BYTES32).catch(messageOf)).to.contain("403 SignatureDoesNotMatch; check");
    });
  });
});
