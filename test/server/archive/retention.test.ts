import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { loadConfig } from "../../../server/base/config.ts";
import { codeOf, messageOf } from "../../../server/base/failure.ts";
import { storeReadings } from "../../../server/cli/measure/filedHours.ts";
import { archiveOf } from "../../../server/oracle/retention.ts";
import { ZERO_BYTES32 } from "../../../server/protocol/bytes.ts";
import { readingJson } from "../../../server/protocol/telemetry/reading.ts";
import { DAY_SEC, epochEndAt } from "../../../server/protocol/units.ts";
import { openArchive } from "../../../server/store/archive/archive.ts";
import { objectsAt } from "../../../server/store/archive/bucket.ts";
import { copyArchive } from "../../../server/store/archive/copying.ts";
import { unzipped } from "../../../server/store/archive/layout.ts";
import { reportOf } from "../../../server/store/reports.ts";
import { needs } from "../../needs.ts";
import { KEPT, retentionBench } from "./bench.ts";
import { EPOCH, damage, filesBelow } from "./hours.ts";
import { HAS_SEAWEED, seaweedIn } from "./seaweed.ts";

describe("retention of readings", function () {
  this.timeout(240_000);
  const { own, fleet, turn, file, whereIs } = retentionBench();

  it("archives an hour when it is Final, and prunes it eight days behind the newest Final report", async () => {
    const hours = [await file(0n), await file(1n), await file(KEPT)];
    const places = () => Promise.all(hours.map((hour) => whereIs(hour)));
    await turn(KEPT - 1n);
    expect(await places()).to.deep.equal(["3 rows, file, archive", "3 rows, file, archive", "3 rows, file"]);
    await turn(3n * KEPT); // the hours since were skipped
    expect(await places()).to.deep.equal(["archive", "3 rows, file, archive", "3 rows, file, archive"]);
    expect([await reportOf(own.store.db, 0, EPOCH), own.warnings]).to.deep.equal([undefined, []]);
  });

  it("keeps the rows of an hour for as long as its readings are accepted", async () => {
    const [old] = [await file(0n), await file(KEPT)];
    await turn(0n, { maxDelaySec: 8n * DAY_SEC });
    await turn(KEPT);
    expect(await whereIs(old)).to.equal("3 rows, file, archive");
  });

  it("saves late and skipped readings a retention before it deletes them, and leaves an equivocation", async () => {
    const [late, skipped] = [await file(0n, 1), fleet.readingsOf(EPOCH + 1n)];
    await storeReadings(own.store.db, [...skipped, { ...late.readings[2]!, readingHash: ZERO_BYTES32 }]);
    await file(KEPT + 1n);
    for (const finalHour of [0n, KEPT + 1n, 2n * KEPT]) await turn(finalHour);
    rmSync(join(own.files.folder, "archive/unreported"), { recursive: true });
    await turn(2n * KEPT + 1n);
    expect(await whereIs(late)).to.equal("2 rows, archive");
    await turn(3n * KEPT + 1n);
    expect(await whereIs(late)).to.equal("1 rows, archive");
    const saved = filesBelow(join(own.files.folder, "archive/unreported")).flatMap((path) =>
      unzipped(readFileSync(path)).toString().trim().split("\n"),
    );
    expect(saved.map((line): unknown => JSON.parse(line))).to.have.deep.members(
      [late.readings[0]!, late.readings[2]!, ...skipped].map(({ reading, signature }) => ({
        reading: readingJson(reading),
        signature,
        receivedAt: String(epochEndAt(reading.epoch)),
      })),
    );
  });

  it("writes an hour again that was damaged just before its pruning, and keeps the other copies", async () => {
    const [old] = [await file(0n), await file(KEPT)];
    await turn(0n);
    for (const [at, part] of ["devices", "readings", "ids", "tops"].entries()) {
      const hour = BigInt(at + 1) * KEPT;
      await turn(hour - 1n);
      damage(join(own.files.folder, "archive", part));
      await turn(hour);
      expect(await whereIs(old), part).to.equal("3 rows, file, archive");
    }
    await turn(5n * KEPT);
    expect(await whereIs(old)).to.equal("archive");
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
    for (const url of ["s3://bucket", "http://a:b@127.0.0.1:1/bucket"])
      expect(bucketOf(url)).to.throw("the given value does not have the form");
    expect(() => loadConfig({ RACKBOND_RETENTION_DAYS: "7" })).to.throw("from 8");
  });

  describe("in an S3 store", () => {
    let seaweed: Awaited<ReturnType<typeof seaweedIn>> | undefined;
    before(async function () {
      needs(this, HAS_SEAWEED, "install seaweedfs from conda-forge");
      seaweed = await seaweedIn(join(own.root, "seaweed"));
      await seaweed.start();
    });
    after(() => seaweed?.stop());

    function useBucket(prefix: string): void {
      const { url, accessKeyId, secretAccessKey } = seaweed!.bucket;
      writeFileSync(join(own.root, "key"), `\ufeff${accessKeyId}:${secretAccessKey}\r\n`, { mode: 0o600 });
      const config = loadConfig({
        RACKBOND_ARCHIVE: `${url}/${prefix}`,
        RACKBOND_ARCHIVE_KEY_FILE: join(own.root, "key"),
      });
      own.place = { ...own.place, elsewhere: archiveOf(config) };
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
      expect([await whereIs(old), await whereIs(fresh)]).to.deep.equal(["1 rows, archive", "3 rows, file, archive"]);
    });

    it("still reads the hours of the former folder, and a backup takes both to another bucket", async () => {
      const [first, second] = [await file(0n, 1), await file(KEPT)];
      await turn(0n);
      useBucket("saved/oracle-1");
      await turn(KEPT);
      expect(await whereIs(first)).to.equal("1 rows, archive");
      const backup = { filesFolder: join(own.root, "backup") };
      const count = await copyArchive(own.place, backup, { repairs: false });
      expect([count, await copyArchive(own.place, backup, { repairs: false })]).to.deep.equal([11, 0]);
      rmSync(own.files.folder, { recursive: true });
      useBucket("restored");
      expect(await copyArchive(backup, own.place, { repairs: true })).to.equal(count);
      expect([await whereIs(first), await whereIs(second)]).to.deep.equal(["1 rows, archive", "3 rows, archive"]);
    });

    it("lists more objects than fit one answer", async () => {
      const objects = objectsAt(seaweed!.bucket, 2);
      const keys = [1, 2, 3, 4, 5].map((name) => `many/${name}`);
      for (const key of keys) await objects.put(key, Buffer.from(key));
      expect(await objects.keysIn("many")).to.deep.equal(keys);
    });

    it("takes a mistyped bucket for a refusal, not for an empty one", async () => {
      const objects = objectsAt({ ...seaweed!.bucket, url: `${seaweed!.bucket.url}-mistyped` });
      expect(await objects.keysIn("tops").catch(messageOf)).to.contain("404 NoSuchBucket");
    });

    it("takes a wrong key for a refusal, not for a missing hour", async () => {
      const archive = openArchive({ ...own.place, elsewhere: { ...seaweed!.bucket, secretAccessKey: "wrong" } });
      expect(await archive.setOf(ZERO_BYTES32).catch(messageOf)).to.contain("403 SignatureDoesNotMatch; check");
    });
  });
});
