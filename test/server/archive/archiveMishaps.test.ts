import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { join } from "node:path";
import { Readable } from "node:stream";

import { expect } from "chai";
import { toBeHex } from "ethers";

import { loadConfig } from "../../../server/base/config.ts";
import { codeOf, messageOf } from "../../../server/base/failure.ts";
import { storeReport } from "../../../server/cli/measure/filedHours.ts";
import { archiveOf } from "../../../server/oracle/retention.ts";
import { storesOf } from "../../../server/store/archive/archive.ts";
import { recomputeHour } from "../../../server/store/archive/archiving.ts";
import { lackedHours } from "../../../server/store/archive/checking.ts";
import { copyArchive } from "../../../server/store/archive/copying.ts";
import { tableKey, topIn, topKey, zipped } from "../../../server/store/archive/layout.ts";
import { archiveStatusOf, forgetHours } from "../../../server/store/archive/ledger.ts";
import { sha256Of } from "../../../server/store/archive/objects.ts";
import { removeFile } from "../../../server/store/files.ts";
import { IS_DEEP } from "../../deep.ts";
import { serve, type Served } from "../agent/places.ts";
import { KEPT, retentionBench } from "./bench.ts";
import { EPOCH, all, damage, domain, filesBelow } from "./hours.ts";

describe("an archive after an ordinary mishap", function () {
  this.timeout(240_000);
  const { own, newFolder, open, turn, file, whereIs } = retentionBench();
  const WELL = { missingCount: 0, damagedCount: 0 };
  const inArchive = (part = "") => join(own.files.folder, "archive", part);
  /** A peer that answers each request for a set with these lines. */
  const peerWith = (lines: string[]) => ({
    file: (kind: string) => Promise.resolve(kind === "readings" ? Readable.from(lines) : undefined),
  });

  /** An hour that only the archive has. */
  async function prunedHour() {
    const old = await file(0n);
    await turn(0n);
    await file(KEPT);
    await turn(KEPT);
    expect(await whereIs(old)).to.equal("archive");
    return old;
  }

  for (const mishap of ["was emptied", "is no longer named in the settings"])
    it(`is reported as incomplete if it ${mishap}, until a peer sends the true set`, async () => {
      const folder = newFolder();
      own.place = { ...own.place, elsewhere: folder };
      const old = await prunedHour();
      if (mishap === "was emptied") rmSync(folder, { recursive: true });
      else own.place = { filesFolder: own.files.folder };
      const next = await file(KEPT + 1n);
      const forged = old.lines.map((line) => line.replace(/"workUnits":"\d+"/, '"workUnits":"7"'));
      own.peers = [
        { file: () => Promise.reject(new Error("it is down")) },
        ...[forged, next.lines, old.lines.slice(0, -1), ["{}", "null"]].map(peerWith),
      ];
      await turn(KEPT + 1n);
      expect(await turn(KEPT + 1n)).to.include({ missingCount: 1, repairedCount: 1 });
      expect(own.warnings.at(-1)).to.contain(`no peer has sent 1 hour: epoch ${EPOCH} (2026-01-01 00:00 UTC)`);
      expect(await whereIs(old)).to.equal("");

      own.peers.push(peerWith(old.lines));
      expect(await turn(KEPT + 1n)).to.include({ ...WELL, repairedCount: 2 });
      expect([await whereIs(old), filesBelow(join(own.files.folder, "fetched"))]).to.deep.equal(["archive", []]);
      expect(await turn(KEPT + 25n)).to.include({ repairedCount: 0 });
    });

  it("misses an old hour's table within twelve turns, and finds changed bytes when it next reads the hour", async () => {
    const old = await prunedHour();
    rmSync(inArchive("devices/2026-01-01"), { recursive: true });
    for (let count = 1; count < 12; count++) await turn(KEPT);
    expect(await turn(KEPT)).to.include({ missingCount: 1 });
    own.peers = [peerWith(old.lines)];
    expect(await turn(KEPT)).to.include(WELL);

    own.peers = [];
    damage(inArchive("readings/2026-01-01"));
    expect(await turn(KEPT + 24n)).to.include({ damagedCount: 1 });
    own.peers = [peerWith(old.lines)];
    expect(await turn(KEPT + 24n)).to.include(WELL);
    expect(await whereIs(old)).to.equal("archive");
  });

  it("keeps the rows of an hour whose set is missing or damaged, and fetches the set even before it is Final", async () => {
    const spoilt = await file(0n);
    damage(own.files.folder);
    const [lost, , recent] = [await file(1n), await file(KEPT + 1n), await file(3n * KEPT)];
    for (const { report } of [lost, recent]) await removeFile(own.files.folder, "readings", report.dataHash);
    await turn(1n);
    expect(await turn(2n * KEPT)).to.include({ missingCount: 2, damagedCount: 1 });
    own.peers = [spoilt, lost, recent].map(({ lines }) => peerWith(lines));
    expect(await turn(2n * KEPT)).to.include(WELL);
    const places = [await whereIs(spoilt), await whereIs(lost), await whereIs(recent)];
    expect(places).to.deep.equal(["3 rows, file, archive", "3 rows, archive", "3 rows, file"]);
    expect(await all(own.files.open("readings", spoilt.report.dataHash))).to.deep.equal(spoilt.lines);
  });

  it("keeps the set of a false report as a file, with a warning that ends after a day", async () => {
    const hour = await file(0n);
    await storeReport(own.store.db, { ...hour.report, readingsRoot: hour.report.dataHash });
    await file(KEPT);
    for (const finalHour of [0n, 23n, KEPT, 2n * KEPT])
      expect(await turn(finalHour)).to.include({ ...WELL, unfitCount: finalHour < 24n ? 1 : 0 });
    expect(await whereIs(hour)).to.equal("file");
  });

  it("is not the only copy of the history until a retention after an upgrade or a restore", async () => {
    own.place = { ...own.place, elsewhere: join(newFolder(), "volume", "that", "is", "not", "mounted") };
    const [old] = [await file(0n), await file(KEPT)];
    await turn(KEPT);
    await turn(2n * KEPT - 1n);
    await forgetHours(own.store.db);
    await turn(2n * KEPT);
    expect(await turn(3n * KEPT - 1n)).to.include({ ...WELL, repairedCount: 0 });
    expect(await whereIs(old)).to.equal("3 rows, file, archive");
    await turn(3n * KEPT);
    expect(await whereIs(old)).to.equal("archive");
  });

  it("deletes nothing while it cannot be written, and catches up", async () => {
    mkdirSync(inArchive());
    writeFileSync(inArchive("ids"), "");
    const [old] = [await file(0n), await file(KEPT)];
    for (const finalHour of [0n, KEPT]) expect(await turn(finalHour).catch(codeOf)).to.equal("Files_NotWritten");
    const failing = (await archiveStatusOf(own.store.db))!;
    expect([failing.archivedEpoch, await whereIs(old)]).to.deep.equal([String(EPOCH - 1n), "3 rows, file"]);
    rmSync(inArchive("ids"));
    const checkedAt = failing.checkedAt + 8 * 86_400;
    expect(await turn(KEPT)).to.include({ archivedEpoch: String(EPOCH + KEPT), checkedAt });
  });

  it("says that it is shared with another oracle", async () => {
    own.place = { ...own.place, elsewhere: newFolder() };
    expect(await turn(0n)).to.include({ isShared: false });
    await open().turn();
    for (let count = 1; count < 12; count++) await turn(0n);
    expect(await turn(0n)).to.include({ isShared: true });
  });

  it("completes a backup that has lost a table, and an auditor finds a table that was replaced with its checksum", async () => {
    const reports = [(await file(0n)).report, (await file(1n)).report] as const;
    await turn(1n);
    const place = { filesFolder: newFolder() };
    await copyArchive(own.place, place, { repairs: false });
    const [objects] = storesOf(place);
    const [top, other] = [(await topIn(objects, reports[0].dataHash))!, (await topIn(objects, reports[1].dataHash))!];
    rmSync(join(objects.name, tableKey("devices", top)));
    expect(await lackedHours(place, reports)).to.deep.equal([reports[0]]);
    expect(await copyArchive(own.place, place, { repairs: false })).to.equal(1);
    expect(await recomputeHour({ place, domain, report: reports[0] })).to.equal(undefined);
    await objects.put(tableKey("devices", top), readFileSync(inArchive(tableKey("devices", other))));
    await objects.put(topKey(top.dataHash), zipped(JSON.stringify({ ...top, devices: other.devices })));
    expect(await recomputeHour({ place, domain, report: reports[0] })).to.contain(top.dataHash);
  });

  it("keeps an intact hour when a backup that has it with other bytes is restored", async () => {
    const hour = await file(0n);
    await turn(0n);
    const backup = { filesFolder: newFolder() };
    await copyArchive(own.place, backup, { repairs: false });
    const [[objects], bytes] = [storesOf(backup), Buffer.from("another encoding")];
    const top = (await topIn(objects, hour.report.dataHash))!;
    await objects.put(tableKey("devices", top), bytes);
    const devices = { ...top.devices, sha256: sha256Of(bytes) };
    await objects.put(topKey(top.dataHash), zipped(JSON.stringify({ ...top, devices })));
    expect(await copyArchive(backup, own.place, { repairs: true })).to.equal(0);
    expect(await whereIs(hour)).to.contain("archive");
  });

  describe("in a bucket", () => {
    const objects = new Map<string, Buffer>();
    let server: Served;
    let refusalOf: (request: IncomingMessage) => false | [status: number, code: string];
    const writeKey = (text: string) => writeFileSync(join(own.root, "key"), text, { mode: 0o600 });
    const useAddress = (url: string) => {
      const config = loadConfig({ RACKBOND_ARCHIVE: url, RACKBOND_ARCHIVE_KEY_FILE: join(own.root, "key") });
      own.place = { ...own.place, elsewhere: archiveOf(config) };
    };

    // The host names the bucket, so every path is a key and only `/` lists. As under Object Lock, a write needs its MD5.
    beforeEach(async () => {
      objects.clear();
      refusalOf = () => false;
      const answerOf = (request: IncomingMessage, body: Buffer): Buffer | string | [number, string] => {
        const { pathname, searchParams } = new URL(request.url!, server.url);
        const key = pathname.slice(1);
        if (request.method === "PUT") {
          if (request.headers["content-md5"] !== createHash("md5").update(body).digest("base64"))
            return [400, "InvalidRequest"];
          objects.set(key, body);
        }
        if (key !== "") return objects.get(key) ?? [404, "NoSuchKey"];
        const listed = [...objects.keys()].filter((one) => one.startsWith(searchParams.get("prefix")!));
        const end = Number(searchParams.get("continuation-token")) + 1_000;
        const keys = listed.slice(end - 1_000, end).map((one) => `<Key>${one}</Key>`);
        const next = end < listed.length ? `<NextContinuationToken>${end}</NextContinuationToken>` : "";
        return `<ListBucketResult>${keys.join("")}${next}</ListBucketResult>`;
      };
      server = await serve((request, reply) => {
        void request.toArray().then((pieces: Buffer[]) => {
          const answer = refusalOf(request) || answerOf(request, Buffer.concat(pieces));
          if (!Array.isArray(answer)) return reply.end(answer);
          return reply.writeHead(answer[0]).end(`<Error><Code>${answer[1]}</Code></Error>`);
        });
      });
      writeKey("a:b");
      useAddress(`${server.url}/oracle-0`);
    });
    afterEach(() => server.close());

    it("works under Object Lock, and is in the backup if the bucket is in the host's name", async () => {
      const hour = await file(0n);
      for (const prefix of ["/oracle-0", ""]) {
        useAddress(server.url + prefix);
        await turn(0n);
        const backup = { filesFolder: newFolder() };
        expect(await copyArchive(own.place, backup, { repairs: false })).to.equal(5);
        expect(await whereIs(hour, backup)).to.contain("archive");
      }
    });

    it("takes no refused listing for an empty one, and names the remedy", async () => {
      for (const [status, code, remedy] of [
        [404, "NoSuchBucket", "create the bucket"],
        [404, "", "names a bucket"],
        [200, "", "names a bucket"],
        [301, "PermanentRedirect", "RACKBOND_ARCHIVE_REGION"],
        [403, "RequestTimeTooSkewed", "clock"],
      ] as const) {
        refusalOf = () => [status, code];
        const saving = copyArchive(own.place, { filesFolder: newFolder() }, { repairs: false });
        expect(await saving.then(String, messageOf)).to.contain(remedy);
      }
    });

    if (IS_DEEP)
      it("compares five years of hours in 132 listings, and lists nothing in the next turn", async () => {
        const count = 5 * 365 * 24;
        await file(BigInt(count - 1));
        await own.store.db.query(
          `insert into events select block, n + 1, tx_hash, address, contract, name,
             jsonb_set(jsonb_set(args, '{report,dataHash}', to_jsonb('0x' || lpad(to_hex(n), 64, '0'))),
               '{report,epoch}', to_jsonb(($1::int8 + n)::text)) || jsonb_build_object('epoch', ($1::int8 + n)::text)
           from events, generate_series(0, $2::int4 - 2) n`,
          [EPOCH, count],
        );
        for (let n = 1; n < count - 1; n++)
          for (const key of ["tops/#.json.zst", "devices/#.parquet", "readings/#.parquet"])
            objects.set(`oracle-0/${key.replace("#", toBeHex(n, 32))}`, Buffer.of());
        let listingCount = 0;
        refusalOf = ({ url }) => {
          if (url!.startsWith("/?")) listingCount++;
          return false;
        };
        expect(await turn(BigInt(count))).to.include({ missingCount: 1 });
        await turn(BigInt(count));
        expect(listingCount).to.equal(132);
      });

    it("asks again after SlowDown", async () => {
      let count = 0;
      refusalOf = () => ++count < 3 && [503, "SlowDown"];
      await storesOf(own.place)[0].put("key", Buffer.from("bytes"));
      expect(count).to.equal(3);
    });

    it("signs with a temporary key, and takes its renewal without a restart", async () => {
      const keyWith = (SessionToken: string) => ({ AccessKeyId: "a", SecretAccessKey: "b", SessionToken });
      let token = "first";
      refusalOf = ({ headers }) => headers["x-amz-security-token"] !== token && [400, "ExpiredToken"];
      writeKey(JSON.stringify({ Version: 1, ...keyWith(token) }, null, 2));
      await file(0n);
      await turn(0n);
      token = "second";
      await file(1n);
      expect(await turn(1n).catch(messageOf)).to.contain("write a new one to RACKBOND_ARCHIVE_KEY_FILE");
      writeKey(JSON.stringify({ Credentials: keyWith(token) }));
      expect(await turn(1n)).to.include({ ...WELL, archivedEpoch: String(EPOCH + 1n) });
      writeKey('{ "Cred');
      expect(await turn(1n)).to.include(WELL);
    });

    it("writes an hour again that a lifecycle rule took offline, and says so", async () => {
      await file(0n);
      await turn(0n);
      let isCold = true;
      refusalOf = ({ method, url }) =>
        url!.includes("/devices/") && (isCold &&= method === "GET") && [403, "InvalidObjectState"];
      expect(await turn(24n)).to.include({ ...WELL, repairedCount: 1 });
      expect(own.warnings[0]).to.contain("remove the lifecycle rule");
    });
  });
});
