import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { zstdDecompressSync } from "node:zlib";

import { AwsClient } from "aws4fetch";
import { expect } from "chai";

import { openClosing } from "../../server/base/closing.ts";
import { freePort } from "../../server/base/freePort.ts";
import { identityAnchor } from "../../server/protocol/telemetry/identity.ts";
import { identityLines } from "../../server/protocol/telemetry/identityTree.ts";
import { methodologyText } from "../../server/protocol/telemetry/methodology.ts";
import { verifyDeviceProof, type DeviceProof } from "../../server/protocol/telemetry/proof.ts";
import type { Report } from "../../server/protocol/telemetry/report.ts";
import { objectsAt, type Bucket } from "../../server/store/archive/bucket.ts";
import { inventoryOf } from "../../server/store/queries.ts";
import { keysOf } from "../../server/store/readingKeys.ts";
import type { Store } from "../../server/store/store.ts";
import { nodeKeyOf } from "../../world/cast.ts";
import { until } from "../../world/until.ts";
import { needs } from "../needs.ts";
import { serve } from "../server/agent/places.ts";
import { damage, filesBelow } from "../server/archive/hours.ts";
import { HAS_SEAWEED, seaweedIn } from "../server/archive/seaweed.ts";
import { runHere, startProcess, type Running, type Variables } from "../worlds/commands.ts";
import { databaseOf, openStoreIn } from "../worlds/database.ts";
import { FIRST_EPOCH, FACTORS, START_AT, inOrder, payer, startStage, type Stage } from "../worlds/withOracles.ts";

// Two sealed agents and four oracles run as processes for two hours of a shifted clock. Oracle 0 has its archive in
// SeaweedFS, and the others have theirs among their files.

const GRACE_SEC = 900;

describe("sealed agents and oracles as processes", function () {
  this.timeout(1_200_000);
  const closing = openClosing();
  let stage: Stage;
  let bucket: Bucket;
  /** The database of oracle 1, which is the only one that the second agent reaches. */
  let reached: Store;
  const oracles: { url: string; settings: Variables; running: Running }[] = [];
  const started: Running[] = [];
  const reports: Report[] = [];

  const at = (name: string) => join(stage.folder, name);
  const hostOf = (node: number) => stage.fleet[0]!.hosts[node - 1]!;
  const shell = () => ({ RACKBOND_DEPLOYMENT: at("deployment.json"), RACKBOND_RPC_URL: stage.chain.url });
  const attempt = (line: string, settings: Variables = shell()) => runHere(stage.folder, settings, line.split(" "));
  const textAt = async (n: number, path: string) => await (await fetch(oracles[n]!.url + path)).text();
  const metric = async (n: number, name: string) =>
    Number(new RegExp(`^rackbond_${name} (\\S+)`, "m").exec(await textAt(n, "/metrics"))?.[1]);

  async function run(line: string, settings?: Variables): Promise<string> {
    const { code, out, said } = await attempt(line, settings);
    expect(code, `${line}\n${out}${said}`).to.equal(0);
    return out;
  }

  function start(line: string, settings: Variables): Running {
    const clock = {
      NODE_OPTIONS: `--import ${import.meta.resolve("../worlds/shiftedClock.ts")}`,
      CLOCK_FILE: at("ahead"),
    };
    const running = startProcess(stage.folder, { ...settings, ...clock }, line.split(" "));
    started.push(running);
    closing.add(async () => {
      running.child.kill("SIGCONT");
      await running.stop();
    });
    return running;
  }

  function waitFor(what: string, isSo: () => boolean | Promise<boolean>) {
    const logs = () => [what, ...started.map(({ transcript }) => transcript().slice(-1_500))].join("\n\n");
    return until(isSo, logs, { limitMs: 300_000, everyMs: 500 });
  }

  async function setClock(hour: number, sec: number): Promise<void> {
    const nowAt = START_AT + 3600 * hour + sec;
    await stage.advanceTo(nowAt);
    writeFileSync(at("ahead.new"), String(1000 * nowAt - Date.now()));
    renameSync(at("ahead.new"), at("ahead"));
  }

  async function startOracles(): Promise<void> {
    const peerPorts = await Promise.all([0, 1, 2, 3].map(freePort));
    writeFileSync(at("archive.key"), `${bucket.accessKeyId}:${bucket.secretAccessKey}`, { mode: 0o600 });
    for (const [n, { privateKey }] of inOrder(stage.world.cast.oracles).entries()) {
      const port = await freePort();
      const settings = {
        ...shell(),
        ...(n === 0 && { RACKBOND_ARCHIVE: `${bucket.url}-0`, RACKBOND_ARCHIVE_KEY_FILE: at("archive.key") }),
        DATABASE_URL: await databaseOf(at(`oracle-${n}`)),
        RACKBOND_DATA: at(`oracle-${n}`),
        RACKBOND_PORT: String(port),
        RACKBOND_PEER_PORT: String(peerPorts[n]),
        RACKBOND_PEERS: peerPorts.map((one) => `http://127.0.0.1:${one}`).join(),
        RACKBOND_REPORT_KEY: `plain:${privateKey}`,
        RACKBOND_GAS_KEY: `plain:${(await payer(stage, `gas ${n}`)).privateKey}`,
        RACKBOND_GRACE_SEC: String(GRACE_SEC),
        RACKBOND_ROUND_MS: "60000",
        RACKBOND_MAX_DELAY_MS: "60000",
        RACKBOND_POLL_SEC: "2",
        RACKBOND_ARCHIVE_SEC: "3",
        RACKBOND_INGEST_THREADS: "0",
        RACKBOND_LOG: n === 1 ? "info" : "warn",
      };
      oracles.push({ url: `http://127.0.0.1:${port}`, settings, running: start("oracle", settings) });
    }
    for (const { running } of oracles) await running.ready(undefined, 900_000);
  }

  const agentLine = (node: number, exporter = oracles[0]!.url) => {
    const urls = oracles.filter((_, n) => node === 1 || n === 1).map(({ url }) => url);
    const { chainId, addresses } = stage.world.deployment;
    return [
      `agent --node-id ${node} --key pem:node-${node}.pem --data agent-${node} --lot-id 1 --devices devices.ndjson`,
      `--chain-id ${chainId} --telemetry ${addresses.telemetry} --oracle ${urls.join()} --allow-private yes`,
      `--exporter ${exporter} --interval-sec 1 --timeout-ms 30000 --metrics-port 0`,
    ].join(" ");
  };

  /** Starts the agent of a host whose GPU draws 200 W for each of the node's number. */
  async function startAgent(node: number) {
    const { hostname, gpus } = hostOf(node);
    const pem = nodeKeyOf("stage", hostname).key.export({ type: "pkcs8", format: "pem" });
    writeFileSync(at(`node-${node}.pem`), pem, { mode: 0o600 });
    await run(`seal share --keys lot.secret --hosts ${node} --months all --out seal-${node}.keys`);
    const scraped = { count: 0 };
    const exporter = await serve((_, response) => {
      const labels = `{UUID="${gpus[0]!.uuid}",pod="job"}`;
      const powerW = 200 * node + (++scraped.count % 10) / 10;
      response.end(`DCGM_FI_DEV_POWER_USAGE${labels} ${powerW}\nDCGM_FI_PROF_SM_ACTIVE${labels} 0.5\n`);
    });
    closing.add(() => exporter.close());
    return { scraped, running: start(`${agentLine(node, exporter.url)} --seal seal-${node}.keys`, {}) };
  }

  /** Audits both hours from one oracle, and returns the number of device-hours that a viewing key opens. */
  async function openedCount(who: string, n: number): Promise<number> {
    const source = `--deployment deployment.json --files ${oracles[n]!.url} --allow-private`;
    await run(`audit ${source} --viewing-key ${who}.keys --opened ${who}-${n}.csv --accept-partial`);
    return (
      readFileSync(at(`${who}-${n}.csv`), "utf8")
        .trim()
        .split("\n").length - 1
    );
  }

  before(async function () {
    needs(this, HAS_SEAWEED, "install seaweedfs from conda-forge");
    stage = await startStage();
    closing.add(() => stage.stop());
    const seaweed = await seaweedIn(at("seaweed"));
    closing.add(() => seaweed.stop());
    await seaweed.start();
    ({ bucket } = seaweed);
    const { devices } = (await stage.directory()).lots.get(1n)!;
    writeFileSync(at("devices.ndjson"), [...identityLines(devices), ""].join("\n"));
    writeFileSync(at("deployment.json"), JSON.stringify(stage.world.deployment));
    writeFileSync(at("methodology.json"), methodologyText({ factors: FACTORS, exceptions: new Map() }));
    await setClock(0, 600);
    await startOracles();
    reached = await openStoreIn(at("oracle-1"));
    closing.add(() => reached.close());

    await run("seal secret --lot 1 --out lot.secret");
    await run(
      `seal share --keys lot.secret --months 2026-01 --api ${oracles[3]!.url} --out auditor.keys --accept-other-tenants`,
    );
    const agents = [await startAgent(1), await startAgent(2)];
    for (const { running } of agents) await running.ready(/metrics are served/);
    for (const hour of [0, 1]) {
      const epoch = FIRST_EPOCH + BigInt(hour);
      for (const { scraped } of agents) scraped.count = 0;
      await waitFor("some scrapes", () => agents.every(({ scraped }) => scraped.count > 3));
      await setClock(hour + 1, 2);
      await waitFor("both readings", async () => (await inventoryOf(reached.db, 0, epoch)).length === 2);
      await setClock(hour + 1, GRACE_SEC + 1);
      for (const n of oracles.keys())
        await waitFor(
          `the report and its set at oracle ${n}`,
          async () =>
            (await metric(n, "epoch_last")) >= epoch && filesBelow(at(`oracle-${n}/files/readings`)).length > hour,
        );
      reports.push((await stage.head()).newest!.report);
      if (hour === 0) await run("backup save old-backup", oracles[1]!.settings);
    }
    for (const { running } of agents) await running.stop();
  });
  after(() => closing.close());

  it("count a host that reached one oracle, and keep figures and keys out of files, logs and backups", async () => {
    expect(reports.map(({ devicesReportingCount }) => devicesReportingCount)).to.deep.equal([2n, 2n]);
    const published = await textAt(3, `/v1/files/readings/${reports[0]!.dataHash}`);
    expect(published)
      .to.contain("ciphertext")
      .and.not.match(/"energyEndMJ":"[1-9]/);
    const hashes = (await inventoryOf(reached.db, 0, FIRST_EPOCH)).map(({ readingHash }) => readingHash);
    const keys = [...(await keysOf(reached.db, 0, FIRST_EPOCH, hashes)).values()].map((key) => key.slice(2));
    const stored = ["old-backup", "oracle-1/files"]
      .flatMap((folder) => filesBelow(at(folder)))
      .map((file) => (file.endsWith(".zst") ? zstdDecompressSync(readFileSync(file)) : readFileSync(file)));
    const bytes = Buffer.concat([...stored, ...started.map(({ transcript }) => Buffer.from(transcript()))]);
    expect(keys.map((key) => bytes.includes(key) || bytes.includes(key, 0, "hex"))).to.deep.equal([false, false]);
  });

  it("open a month for an auditor, a host for a tenant, and one reading for an arbiter", async () => {
    const secret = `--keys lot.secret --api ${oracles[3]!.url}`;
    await run(`seal share ${secret} --hosts 1 --months 2026-01 --out tenant.keys --accept-other-tenants`);
    await run(`seal reading ${secret} --gpu ${hostOf(2).gpus[0]!.uuid} --hour 2026-01-01T00:00 --out arbiter.keys`);
    const counts = [await openedCount("auditor", 3), await openedCount("tenant", 3), await openedCount("arbiter", 3)];
    expect(counts).to.deep.equal([4, 2, 1]);
  });

  it("refuse to start an agent with another host's key, or without the key that it had", async () => {
    for (const flag of [" --seal seal-2.keys", ""]) {
      const { code, said } = await attempt(agentLine(1) + flag, {});
      expect(code).to.not.equal(0);
      expect(said).to.contain("seal");
    }
  });

  it("alert, refill and prove every hour again after a bucket is emptied and an old backup is restored", async () => {
    const [emptied, restored, others] = [oracles[0]!, oracles[1]!, oracles.slice(2)];
    const watched = { api: others[0]!.url, oracles: [emptied.url, restored.url] };
    const recipients = [{ webhook: watched.api, service: "slack" }];
    writeFileSync(at("notify.json"), JSON.stringify({ ...watched, recipients }), { mode: 0o600 });
    const notices = async () => (await attempt("notify --config notify.json --dry-run")).out;

    // Only the chain's time moves, so both reports become Final and no further hour is due.
    await stage.advanceTo(START_AT + 28 * 3600);
    for (const n of oracles.keys()) {
      await waitFor("Final hours", async () => (await metric(n, "epoch_final")) > FIRST_EPOCH);
      await waitFor("archived hours", async () => (await metric(n, "unarchived_epochs")) === 0);
      // Pruning would do this eight days later. From here on, only the archives have the sets.
      for (const file of filesBelow(at(`oracle-${n}/files/readings`))) rmSync(file);
    }
    expect(await notices()).to.not.match(/has lost|has repaired/);

    // The other two oracles are frozen, so that the loss can be seen before it is repaired.
    for (const { running } of others) running.child.kill("SIGSTOP");
    await restored.running.stop();
    const [url, client] = [`${bucket.url}-0`, new AwsClient({ ...bucket, service: "s3" })];
    for (const folder of ["devices", "readings", "ids", "tops"])
      for (const key of await objectsAt({ ...bucket, url }).keysIn(folder))
        await client.fetch(`${url}/${key}`, { method: "DELETE" });
    const auditFiles = ["methodologies", "identities"].flatMap((kind) => filesBelow(at(`oracle-0/files/${kind}`)));
    for (const file of auditFiles) rmSync(file);
    rmSync(at("oracle-1/files"), { recursive: true });
    await run("backup restore old-backup", restored.settings);
    await start("oracle", restored.settings).ready();

    for (const n of [0, 1]) {
      await waitFor(`the alert of oracle ${n}`, async () => (await metric(n, "archive_missing_epochs")) > 0);
      expect(await notices()).to.contain(`${oracles[n]!.url}/ has lost the readings of`);
      for (const line of ["archive check", `backup save backup-${n}`]) {
        const { code, out, said } = await attempt(line, oracles[n]!.settings);
        expect(code).to.equal(1);
        expect(out + said).to.match(/(Missing|the backup lacks).*\(2026-01-01 01:00 UTC\)/);
      }
    }
    await run("backup save backup-1 --allow-missing", restored.settings);

    for (const { running } of others) running.child.kill("SIGCONT");
    await waitFor("the methodology and the device lists", () => auditFiles.every(existsSync));
    for (const [n, lostCount] of [2, 1].entries()) {
      await waitFor(
        `the refill of oracle ${n}`,
        async () => (await metric(n, "archive_repaired_epochs")) === lostCount,
      );
      expect(await notices()).to.contain(`${oracles[n]!.url}/ has repaired ${lostCount} lost hour`);
      expect(JSON.parse(await run("archive check --json", oracles[n]!.settings))).to.include({ archivedCount: 2 });
      expect(JSON.parse(await run(`backup save backup-${n} --json`, oracles[n]!.settings))).to.include({
        hourCount: 2,
      });
      expect(await openedCount("auditor", n)).to.equal(4);
      for (const report of reports) {
        const path = `/v1/epochs/${report.epoch}/devices/${identityAnchor(hostOf(2).gpus[0]!.uuid)}/proof`;
        const proof = JSON.parse(await textAt(n, path)) as DeviceProof;
        expect(verifyDeviceProof(report, stage.domain, proof).reading.nodeId).to.equal(2n);
      }
    }
    expect(await notices()).to.not.contain("has lost");

    damage(at("backup-0/files/archive/devices"));
    await run("archive check --files backup-0/files --quick");
    expect((await attempt("archive check --files backup-0/files")).out).to.contain(
      `Damaged, epoch ${FIRST_EPOCH}: devices/`,
    );
  });
});
