import { cpSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { ZeroAddress, ZeroHash } from "ethers";

import { codeOf, messageOf } from "../../server/base/failure.ts";
import { encryptKeystore } from "../../server/keys/keystore.ts";
import { markedSigner } from "../../server/keys/marks.ts";
import { memorySigner } from "../../server/keys/signer.ts";
import { epochEndAt } from "../../server/protocol/units.ts";
import { copyFiles, hasBackup, restoreRows, saveRows } from "../../server/store/backup.ts";
import { runHere, startService, untilReady } from "../worlds/commands.ts";
import { FIRST_EPOCH, readingOf, startStage, wire, type Stage } from "../worlds/withOracles.ts";

describe("rackbond backup", function () {
  this.timeout(600_000);
  let stage: Stage;
  const at = (...names: string[]) => join(stage.folder, ...names);
  const variablesOf = (data: string) => ({
    RACKBOND_DEPLOYMENT: "deployment.json",
    RACKBOND_RPC_URL: stage.provider._getConnection().url,
    RACKBOND_GAS_KEY: `plain:${stage.world.cast.investors[0]!.privateKey}`,
    RACKBOND_DATA: data,
  });
  const run = async (data: string, line: string): Promise<unknown> => {
    const { code, out, said } = await runHere(stage.folder, variablesOf(data), [...line.split(" "), "--json"]);
    if (code !== 0) throw new Error(said);
    return JSON.parse(out);
  };
  const keyIn = (data: string) =>
    markedSigner(memorySigner(stage.world.cast.oracles[0]!.signingKey), at(data, "report.mark"));
  const sign = async (data: string, epoch: bigint) => {
    const key = keyIn(data);
    await key.signReport({ configCount: 1n, epoch, kind: 0, preimage: new Uint8Array(66) }).finally(() => key.close());
  };

  /** The API's answers that the chain alone cannot give. */
  async function answersOf(data: string, order?: string): Promise<unknown[]> {
    const { url, stop } = await startService(stage.folder, variablesOf(data), "api");
    try {
      await untilReady(url);
      const ask = async (path: string, request?: RequestInit): Promise<unknown> => {
        const answer = await fetch(`${url}/v1/${path}`, request);
        const text = await answer.text();
        expect(answer.ok, text).to.equal(true);
        return text;
      };
      if (order !== undefined)
        await ask("orders", { method: "POST", headers: { "content-type": "application/json" }, body: order });
      return [await ask("orders"), await ask(`epochs/${FIRST_EPOCH}/lots/1/proof`)];
    } finally {
      await stop();
    }
  }

  let answers: unknown[];
  before(async () => {
    stage = await startStage();
    writeFileSync(at("deployment.json"), JSON.stringify(stage.world.deployment));
    const oracles = await stage.startOracles();
    const readings = [0, 1, 2].map((node) => wire(readingOf(stage, node, FIRST_EPOCH)));
    for (const oracle of oracles) await oracle.ingest(readings, epochEndAt(FIRST_EPOCH));
    await stage.close(oracles);
    await stage.stopOracles();
    cpSync(at("files"), at("data/files"), { recursive: true });
    await run(
      "data",
      "invest order --class 0 --side sell --shares 100 --total-price 99 --accrued 5 --days 7 --out order.json",
    );
    answers = await answersOf("data", readFileSync(at("order.json"), "utf8"));
    await sign("data", 7n);
    await run("data", "backup save saved");
    rmSync(at("data"), { recursive: true });
  });
  after(() => stage.stop());

  it("gives the same answers after the data folder was destroyed, and the key without its mark signs nothing", async () => {
    expect(await run("data", "backup restore saved")).to.include({ isMarkLost: true });
    expect(await answersOf("data")).to.deep.equal(answers);
    expect(readdirSync(at("saved"))).to.have.members([
      "files",
      "rows.txt",
      "origin.txt",
      "saved.txt",
      "events.txt.zst",
      "report.mark.made",
    ]);
    expect(await sign("data", 8n).catch(codeOf)).to.equal("Mark_Missing");
  });

  it("says when a backup was saved, and names the backups within a folder", async () => {
    const restore = async (folder: string) =>
      (await runHere(stage.folder, variablesOf("data"), ["backup", "restore", folder])).said;
    cpSync(at("saved"), at("both/oracle"), { recursive: true });
    expect(await restore("both")).to.match(/both holds no backup.*such as both\/oracle/);
    writeFileSync(at("both/oracle/saved.txt"), "2020-02-03T04:05:00.000Z\n");
    expect(await restore("both/oracle")).to.match(/is from 2020-02-03 04:05 UTC, [\d,]+ days ago/);
    cpSync(at("saved"), at("both"), { recursive: true });
    expect(await restore("both")).to.contain("Warning: both/oracle may be newer");
  });

  describe("into the folder of a firm whose machine is lost", () => {
    /** Makes a folder, and says whether its oracle has lost its mark after a restore of a backup with this date. */
    async function isMarkLost(name: string, saved: string | undefined, ...options: string[]) {
      const urls = ["--url", "https://a.example.org", "--peer-url", "https://b.example.org"];
      const init = ["oracle", "init", name, "--name", "Firm", "--chain-id", "31337", "--rpc", "http://127.0.0.1:1"];
      const made = await runHere(stage.folder, {}, [...init, ...urls, ...options]);
      expect(made.code, made.said).to.equal(0);
      cpSync(at("deployment.json"), at(name, "deployment.json"));
      cpSync(at("saved"), at(name, "backup"), { recursive: true });
      rmSync(at(name, "backup/saved.txt"));
      if (saved !== undefined) writeFileSync(at(name, "backup/saved.txt"), saved);
      const { out, said } = await runHere(stage.folder, {}, ["backup", "restore", `${name}/backup`, "--folder", name]);
      expect(out, said).to.contain("isMarkLost");
      const isLost = out.includes("isMarkLost: true");
      expect(said.includes("only if its key has never signed"), said).to.equal(!isLost);
      return isLost;
    }

    it("lets a new key start", async () => expect(await isMarkLost("new-key", "2020-01-01")).to.equal(false));

    it("does not warn a new key that has its mark", async () => {
      await isMarkLost("marked", "2020-01-01");
      writeFileSync(at("marked/data/report.mark"), "{}");
      const { code, said } = await runHere(stage.folder, {}, [
        "backup",
        "restore",
        "marked/backup",
        "--folder",
        "marked",
      ]);
      expect([code, said.includes("never signed")], said).to.deep.equal([0, false]);
    });

    it("does not let the old key start", async () => {
      const wallet = stage.world.cast.oracles[0]!;
      writeFileSync(at("old.json"), await encryptKeystore(wallet, "secret", { scrypt: { N: 2 } }), { mode: 0o600 });
      writeFileSync(at("old.password"), "secret", { mode: 0o600 });
      const key = "keystore:old.json?password-file=old.password";
      expect(await isMarkLost("old-key", "2020-01-01", "--report-key", key, "--accept-no-mark")).to.equal(true);
    });

    it("lets no key start that may be older than the backup", async () =>
      expect([await isMarkLost("older", "2999-01-01"), await isMarkLost("undated", undefined)]).to.not.include(false));

    it("saves the new key's address in place of the old one", async () => {
      cpSync(at("saved"), at("renewed"), { recursive: true });
      await run("successor", "backup restore renewed");
      writeFileSync(at("successor/report.mark.made"), `${ZeroAddress}\n`);
      await run("successor", "backup save renewed --allow-missing");
      expect(readFileSync(at("renewed/report.mark.made"), "utf8")).to.contain(ZeroAddress);
    });
  });

  it("leaves a newer mark as it is", async () => {
    await sign("newer", 9n);
    expect(await run("newer", "backup restore saved")).to.include({ isMarkLost: false });
    expect(await sign("newer", 8n).catch(codeOf)).to.equal("Signer_BelowMark");
  });

  it("replaces a backup neither by an empty database nor by another deployment", async () => {
    expect(await run("mistyped", "backup save saved").catch(messageOf)).to.contain("has nothing of deployment");
    expect(await hasBackup(at("saved"), "another").catch(codeOf)).to.equal("Backup_OtherDeployment");
  });

  it("restores rows as they were, each once, and none of a file that was cut off", async () => {
    const { store } = stage;
    const hash = `'\\x${ZeroHash.slice(2)}'`;
    const tables = ["lease_drafts", "ended_sessions", "past_prices", "equivocations"];
    const rows = () =>
      Promise.all(tables.map(async (table) => (await store.db.query(`select * from ${table} order by 1`)).rows));
    await store.db.query(`
      insert into lease_drafts values (${hash}, default, 'a\n''b', 'c\u2028', 9007199254740993, '{"a": "1"}', 5);
      insert into ended_sessions select n::text, n from generate_series(1, 1001) n;
      insert into past_prices values (${hash}, 'f', '[1]');
      insert into equivocations values (0, 1, 2, ${hash}, '\\x00ff', '\\x0a', 3)`);
    const before = await rows();
    await saveRows(store, at("rows"), "id");
    const empty = () => store.db.query(`truncate ${tables.join()} restart identity`);
    await empty();
    expect([await restoreRows(store, at("rows")), await restoreRows(store, at("rows"))]).to.deep.equal([1_004, 0]);
    expect(await rows()).to.deep.equal(before);
    await empty();
    writeFileSync(at("rows/rows.txt"), readFileSync(at("rows/rows.txt"), "utf8").split("\n", 3).join("\n"));
    expect(await restoreRows(store, at("rows")).catch(codeOf)).to.equal("Backup_Damaged");
    expect((await rows()).flat()).to.deep.equal([]);
  });

  it("keeps the rows of a lost database, although its service started again, until they are restored", async () => {
    const { store } = stage;
    const save = () => saveRows(store, at("nightly"), "id");
    await store.db.query("insert into ended_sessions values ('kept', 1)");
    const rowCount = await save();
    await store.db.query("truncate ended_sessions; delete from kv where name <> 'deployment'");
    expect(await save().catch(codeOf)).to.equal("Backup_OtherDatabase");
    await restoreRows(store, at("nightly"));
    expect([await save(), await save()]).to.deep.equal([rowCount, rowCount]);
    await store.db.query("truncate ended_sessions");
  });

  it("names a damaged file, and copies the others", async () => {
    cpSync(at("files"), at("spoilt"), { recursive: true });
    const whole = readdirSync(at("files/readings"));
    const bytes = readFileSync(at("files/readings", whole[0]!));
    writeFileSync(at("spoilt/readings", `${ZeroHash}.ndjson.zst`), bytes.subarray(0, -20));
    expect(await copyFiles(at("spoilt"), at("copy"), { renewsNames: true }).catch(messageOf)).to.contain(ZeroHash);
    expect(readdirSync(at("copy/readings"))).to.deep.equal(whole);
  });
});
