import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";

import { expect } from "chai";
import { encryptKeystoreJsonSync, id, type Wallet } from "ethers";

import { CHAOS_FACTORS, seatPostgres, type PostgresSeat } from "../../scripts/chaos/ground.ts";
import { openClosing } from "../../server/base/closing.ts";
import { loadConfig } from "../../server/base/config.ts";
import { messageOf } from "../../server/base/failure.ts";
import { freePort } from "../../server/base/freePort.ts";
import { readNotifySettings } from "../../server/notify/settings.ts";
import { methodologyText } from "../../server/protocol/telemetry/methodology.ts";
import { hasBackup } from "../../server/store/backup.ts";
import { openStore } from "../../server/store/store.ts";
import { launch, type Running } from "../../world/launch.ts";
import { until } from "../../world/until.ts";
import { needs } from "../needs.ts";
import { startWorld, type RunningWorld } from "../worlds/withProgram.ts";
import { PROGRAM, untilReady } from "../worlds/commands.ts";
import {
  CHART,
  HOSTING,
  PUBLIC_URL,
  RECIPE,
  chartContainers,
  composeContainers,
  manifestsOf,
  type Container,
} from "./containers.ts";

const SECRETS = "/run/secrets/rackbond";

describe("hosting", function () {
  this.timeout(600_000);
  const closing = openClosing();
  let world: RunningWorld;
  let postgres: PostgresSeat;
  before(async function () {
    const areHere = ["docker-compose", "helm", "flock"].every((name) => spawnSync(name, ["--help"]).status === 0);
    needs(this, areHere, "install conda-forge's docker-compose and kubernetes-helm, on Linux");
    world = await startWorld();
    closing.add(() => world.stop());
    postgres = await seatPostgres(join(world.folder, "postgres"), closing);
  });
  after(() => closing.close());

  /** Makes a container's mounts below a folder, and returns what starts its entry point there, with addresses on loopback. */
  function unpack(
    { args, env, mounts }: Container,
    peerPort: number,
    root = mkdtempSync(join(world.folder, "root-")),
  ): () => Running {
    const below = (text: string) =>
      text.replace(/\/(etc|dev\/shm|var\/lib|run\/secrets)\/rackbond|\/backup\b/g, (path) => root + path);
    const write = (path: string, text: string, mode = 0o440) => writeFileSync(join(root, path), text, { mode });
    const keystore = ({ address, privateKey }: Wallet) =>
      encryptKeystoreJsonSync({ address, privateKey }, "word", { scrypt: { N: 16 } });
    for (const path of [...mounts.keys(), "/etc/rackbond"]) mkdirSync(join(root, path), { recursive: true });
    const database = new URL(postgres.urlOf(args[0] === "api" ? 1 : 0, postgres.port));
    write("/etc/rackbond/deployment.json", JSON.stringify(world.deployment));
    write("/etc/rackbond/methodology.json", methodologyText({ factors: CHAOS_FACTORS, exceptions: new Map() }));
    write(`${SECRETS}/report.json`, keystore(world.cast.oracles[0]!));
    write(`${SECRETS}/gas.json`, keystore(world.cast.keeper));
    write(`${SECRETS}/password`, "word\n");
    write(`${SECRETS}/session`, id("session"));
    write(`${SECRETS}/pgpass`, `*:*:*:${database.username}:${database.password}\n`);
    write(`${SECRETS}/webhook`, Buffer.alloc(32, 1).toString("base64"));
    const recipients = [{ webhook: `http://127.0.0.1:${peerPort}`, secretFile: "webhook" }];
    write(
      `${SECRETS}/notify.json`,
      JSON.stringify({ api: `http://127.0.0.1:${peerPort}`, roles: ["rater"], recipients }),
    );
    write("rackbond", `#!/bin/sh\nexec "${process.execPath}" "${PROGRAM}" "$@"\n`, 0o700);
    write("entrypoint.sh", below(readFileSync(`${HOSTING}/entrypoint.sh`, "utf8")));
    database.password = "";
    const local: Record<string, string> = {
      RACKBOND_HOST: "127.0.0.1",
      RACKBOND_PEER_PORT: String(peerPort),
      RACKBOND_KEEPER_PORT: String(peerPort),
      RACKBOND_KEEPER_URL: `http://127.0.0.1:${peerPort}`,
      RACKBOND_PEERS: world.rpcUrl,
      DATABASE_URL: database.href,
    };
    const own = Object.fromEntries(Object.entries(env).map(([name, value]) => [name, local[name] ?? below(value)]));
    const variables = { ...own, RACKBOND_PORT: "0", PATH: [root, process.env["PATH"]].join(delimiter) };
    return () => {
      const given = args.map((text) => (text === PUBLIC_URL ? `http://127.0.0.1:${peerPort}` : below(text)));
      const service = launch(["sh", "entrypoint.sh", ...given], { folder: root, variables });
      closing.add(service.stop);
      return service;
    };
  }

  for (const [title, containersOf] of Object.entries({
    "the compose file": composeContainers,
    "the chart": chartContainers,
  }))
    describe(title, () => {
      let containers: Container[];
      before(() => (containers = containersOf(world.rpcUrl)));
      const running = (verb: string) => containers.filter(({ args }) => args[0] === verb);

      it("sets production mode, and names the peer ports in their order", () => {
        const suffix = title === "the chart" ? "-peers" : "";
        const peers = running("oracle").map(({ name, env }) => `http://${name}${suffix}:${loadConfig(env).peerPort}`);
        expect(containers.map(({ env }) => loadConfig(env).mode)).to.deep.equal(Array(6).fill("production"));
        for (const { env } of running("oracle")) expect(loadConfig(env).peerUrls).to.equal(peers.join());
        expect(RECIPE).to.contain(`EXPOSE ${loadConfig({}).port}\n`);
      });

      it("gives each program its own keys and data, keeps the marks, and gives the API an oracle's files", () => {
        const { dataDir, filesDir = "" } = loadConfig(containers[0]!.env);
        for (const path of [SECRETS, dataDir])
          expect(new Set(containers.map(({ mounts }) => mounts.get(path)!.source)).size, path).to.equal(6);
        for (const { mounts } of running("oracle")) expect(mounts.get(dataDir)!.isKept).to.equal(true);
        expect(running("api")[0]!.mounts.get(filesDir)!.source).to.equal(
          running("oracle")[0]!.mounts.get(filesDir)!.source,
        );
        expect(running("api")[0]!.mounts.get(filesDir)!.isReadOnly).to.equal(true);
        expect(running("oracle")[0]!.mounts.get(filesDir)!.isReadOnly).to.equal(false);
      });

      it("backs up each database every hour, unless that is turned off", () => {
        const countIn = (all: Container[]) => all.filter(({ env }) => env["BACKUP_EVERY_SEC"] === "3600").length;
        const without =
          title === "the chart"
            ? chartContainers(world.rpcUrl, "--set", "backup.everySec=0")
            : composeContainers(world.rpcUrl, { BACKUP_EVERY_SEC: "off" });
        expect([countIn(containers), countIn(without)]).to.deep.equal([5, 0]);
      });

      it("tells the API where the keeper answers", () => {
        const [{ name, env }] = running("keeper") as [Container];
        expect(loadConfig(running("api")[0]!.env).keeperUrl).to.equal(`http://${name}:${loadConfig(env).keeperPort}`);
      });

      describe("with the scheduled work", () => {
        let scheduled: Container[];
        const of = (verb: string) => scheduled.find(({ args }) => args.includes(verb))!;
        before(() => {
          const variables = { PROVE: "on", NOTIFY: "on", PROVE_EVERY_SEC: "1", BACKUP_EVERY_SEC: "1" };
          const values = "prove.enabled=true,prove.everySec=1,notify.enabled=true,backup.everySec=1";
          scheduled =
            title === "the chart"
              ? chartContainers(world.rpcUrl, "--set", values)
              : composeContainers(world.rpcUrl, variables);
        });

        it("has secrets and data for each program, and a lasting backup for each database", () => {
          const sourcesAt = (path: string, some = scheduled) =>
            new Set(some.map(({ mounts }) => mounts.get(path)!.source));
          for (const path of [SECRETS, "/var/lib/rackbond/data"]) expect(sourcesAt(path).size, path).to.equal(8);
          const backups = sourcesAt(
            "/backup",
            scheduled.filter(({ env }) => env["BACKUP_EVERY_SEC"] === "1"),
          );
          expect([...backups].filter((source) => /-backup$|\/backup\/./.test(source))).to.have.length(5);
        });

        it("runs prove and notify", async () => {
          const port = await freePort();
          const both = [unpack(of("prove"), port)(), unpack(of("notify"), port)()] as const;
          await both[0].ready(/0 reports, 0 faults/, 90_000);
          await both[1].ready(/notify: watching/);
          for (const one of both) expect((await one.stop()).code).to.equal(0);
        });

        if (title === "the chart")
          it("backs up a running service", async () => {
            const root = mkdtempSync(join(world.folder, "root-"));
            const api = unpack(of("api"), await freePort(), root)();
            await api.ready(/"rowCount"/);
            expect(await hasBackup(join(root, "backup/scheduled"), world.deployment.id)).to.equal(true);
            await api.stop();
          });
      });

      for (const verb of ["oracle", "keeper", "api"])
        it(`starts the ${verb}, but not twice, and stops it in order`, async () => {
          const port = await freePort();
          const start = unpack(running(verb)[0]!, port);
          const first = start();
          const place = await first.ready();
          if (verb !== "keeper") await untilReady(place);
          else expect((await fetch(`http://127.0.0.1:${port}/health`)).status).to.equal(200);
          if (verb === "oracle") expect((await fetch(`${place}/peer/v1/inventory/1`)).status).to.equal(403);
          expect(await start().ready().catch(messageOf)).to.contain("another container uses the volume");
          expect((await first.stop()).code).to.equal(0);
        });
    });

  it("refuses both forms until prove and notify are each turned on or off", () => {
    for (const name of ["prove", "notify"]) {
      const choosing = (value: string) => () => composeContainers(world.rpcUrl, { [name.toUpperCase()]: value });
      expect(choosing("")).to.throw(new RegExp(`${name.toUpperCase()} .*set it to on or off`));
      expect(choosing("no")).to.throw('"no" not found');
      const other = `${name === "prove" ? "notify" : "prove"}.enabled=true`;
      const values = ["template", CHART[0]!, "--set", `image=rackbond,api.publicUrl=${PUBLIC_URL},${other}`];
      expect(String(spawnSync("helm", values).stderr)).to.contain(`set ${name}.enabled to true or false`);
    }
    expect(() => manifestsOf("--set", "backup.everySec=1h")).to.throw("must be a whole number");
  });

  it("makes the secrets of prove and notify by the guide's lines", () => {
    const root = mkdtempSync(join(world.folder, "root-"));
    writeFileSync(join(root, "rackbond"), `#!/bin/sh\nexec "${process.execPath}" "${PROGRAM}" "$@"\n`, { mode: 0o700 });
    const [, lines] = /```sh secrets\n(.*?)```/s.exec(readFileSync("docs/guide/running/hosting.md", "utf8"))!;
    const PATH = [root, process.env["PATH"]].join(delimiter);
    const env = { PATH, HOME: root, PORTAL: PUBLIC_URL, NODE: world.rpcUrl, WEBHOOK: "https://chat.example" };
    execFileSync("sh", ["-euc", lines!], { cwd: root, env, stdio: "pipe" });
    expect(readdirSync(join(root, "secrets/prove"))).to.have.members(["gas.json", "password"]);
    const { watched } = readNotifySettings(join(root, "secrets/notify/notify.json"));
    const oracles = composeContainers(world.rpcUrl).filter(({ args }) => args[0] === "oracle");
    expect(watched.oracles!.map(({ host }) => host)).to.deep.equal(oracles.map(({ name }) => `${name}:3000`));
  });

  it("turns TLS off in each address of the compose file's own database", () => {
    const all = composeContainers(world.rpcUrl, { COMPOSE_PROFILES: "replicas" });
    const queries = all.flatMap(({ env }) => URL.parse(env["DATABASE_URL"] ?? "")?.search ?? []);
    expect(queries).to.deep.equal(Array(10).fill("?sslmode=disable"));
  });

  it("has replicas and an object store in both forms, and gives intakes no key", () => {
    const url = "https://s3.example/own";
    const values = ["--set", `intake.replicas=2,api.replicas=3,archive.url=${url},archive.region=eu-west-1,proxies=2`];
    for (const all of [
      composeContainers(world.rpcUrl, {
        COMPOSE_PROFILES: "replicas,objects",
        ARCHIVE_URL: url,
        ARCHIVE_REGION: "eu-west-1",
        PROXIES: "2",
      }),
      chartContainers(world.rpcUrl, ...values),
    ]) {
      const running = (verb: string) => all.filter(({ args }) => args[0] === verb);
      expect(running("intake")).to.have.length(4);
      for (const { env, mounts } of running("intake")) {
        expect(loadConfig(env).reportKey).to.equal(undefined);
        expect(loadConfig(env).peerUrls).to.match(/^(http:[^,]+:3000,?){4}$/);
        expect((mounts.get(SECRETS) ?? mounts.get(`${SECRETS}/pgpass`))!.source).to.match(/(^|\/)pgpass$/);
      }
      for (const { env } of [running("oracle")[0]!, ...running("api")])
        expect(loadConfig(env)).to.include({ archive: `${url}-oracle-0`, archiveRegion: "eu-west-1", proxyCount: 2 });
    }
    expect(
      manifestsOf(...values)
        .flatMap(({ spec }) => spec.replicas ?? [])
        .sort()
        .join(""),
    ).to.equal("1111122223");
  });

  it("gives each program of the compose file its own database alone, also one that the superuser has filled", async function () {
    needs(this, spawnSync("psql", ["--version"]).status === 0, "install PostgreSQL's psql, version 15 or later");
    const { username, password, port } = new URL(postgres.urlOf(0, postgres.port));
    const urlOf = (login: string, database: string) => `postgres://${login}@127.0.0.1:${port}/${database}`;
    await postgres.run(0, "create database api");
    await (await openStore({ dataDir: world.folder, databaseUrl: urlOf(`${username}:${password}`, "api") })).close();
    const secrets = mkdtempSync(join(world.folder, "secrets-"));
    for (const { name, env } of composeContainers(world.rpcUrl)) {
      if (env["DATABASE_URL"] === undefined) continue;
      const user = new URL(env["DATABASE_URL"]).username;
      mkdirSync(join(secrets, name));
      writeFileSync(join(secrets, name, "pgpass"), `*:*:*:${user}:of-${user}\n`);
    }
    const env = {
      PATH: process.env["PATH"],
      PGHOST: "127.0.0.1",
      PGPORT: port,
      PGUSER: username,
      PGPASSWORD: password,
    };
    for (let i = 0; i < 2; i++) execFileSync("sh", [`${HOSTING}/databases.sh`, secrets], { env });
    for (const user of ["oracle_0", "api"]) {
      const store = await openStore({ dataDir: world.folder, databaseUrl: urlOf(`${user}:of-${user}`, user) });
      closing.add(() => store.close());
      const { db } = store;
      await db.query("alter table events add column spare int");
      expect((await db.query("show is_superuser")).rows).to.deep.equal([{ is_superuser: "off" }]);
    }
    const other = spawnSync("psql", [urlOf("api:of-api", "oracle_0"), "--command", "select 1"], { encoding: "utf8" });
    expect(other.stderr).to.contain("permission denied for database");
  });

  it("keeps the private copy of the archive's key up to date", async () => {
    const root = mkdtempSync(join(world.folder, "root-"));
    const write = (name: string, text: string) => writeFileSync(join(root, name), text, { mode: 0o700 });
    mkdirSync(join(root, "secrets"));
    write("secrets/archive", "first");
    write("rackbond", "#!/bin/sh\necho started\nexec sleep 600\n");
    const script = readFileSync(`${HOSTING}/entrypoint.sh`, "utf8").replace("sleep 30", "sleep 0.1");
    write("entrypoint.sh", script.replaceAll(SECRETS, "secrets").replaceAll("/dev/shm/rackbond", "copies"));
    const PATH = [root, process.env["PATH"]].join(delimiter);
    const variables = { RACKBOND_DATA: root, BACKUP_EVERY_SEC: "off", PATH };
    const service = launch(["sh", "entrypoint.sh"], { folder: root, variables });
    closing.add(service.stop);
    await service.ready(/started/);
    write("secrets/archive", "second");
    await until(() => readFileSync(join(root, "copies/archive"), "utf8") === "second", "the new key");
    await service.stop();
  });

  it("repeats a command after a failure, and marks the container until a run succeeds", async () => {
    const root = mkdtempSync(join(world.folder, "root-"));
    const write = (name: string, text: string) => writeFileSync(join(root, name), text, { mode: 0o700 });
    write("rackbond", "#!/bin/sh\ntest -e mended\n");
    write("entrypoint.sh", readFileSync(`${HOSTING}/entrypoint.sh`, "utf8").replaceAll("/dev/shm/rackbond", "copies"));
    const variables = { RACKBOND_DATA: root, PATH: [root, process.env["PATH"]].join(delimiter) };
    const start = (seconds: string) =>
      launch(["sh", "entrypoint.sh", "every", seconds, "prove"], { folder: root, variables });
    expect((await start("4h").ended).said).to.contain("must be a whole number of seconds");
    const service = start("1");
    closing.add(service.stop);
    await service.ready(/prove exited with 1/);
    await until(() => existsSync(join(root, "failed")), "the mark");
    write("mended", "");
    await until(() => !existsSync(join(root, "failed")), "a run that succeeds");
    expect((await service.stop()).code).to.equal(0);
  });

  describe("the chart's values", () => {
    const oracles = (...list: object[]) => ["--set-json", `oracles=${JSON.stringify(list)}`];
    const other = { url: "https://other.example" };

    it("pass Helm's linter, and let only one pod mount a key's volume", () => {
      execFileSync("helm", ["lint", "--strict", ...CHART]);
      const claims = manifestsOf().filter(({ metadata }) => metadata.name.endsWith("-data"));
      expect(claims.flatMap(({ spec }) => spec.accessModes)).to.deep.equal(Array(5).fill("ReadWriteOncePod"));
    });

    it("can add the compose file's object store, and point oracles and API at it", () => {
      const values = ["--set", "objects.enabled=true"];
      execFileSync("helm", ["lint", "--strict", ...CHART, ...values]);
      const all = JSON.stringify(manifestsOf(...values));
      const compose = readFileSync(`${HOSTING}/compose.yaml`, "utf8");
      const [, image, command] = /(\S+seaweedfs:\S+).*?(server .*?) -s3.config/s.exec(compose)!;
      expect(all).to.contain(image).and.contain(command!.split(/\s+/).join('","'));
      expect(
        all
          .match(/(?<=http:..rackbond-objects:8333.rackbond-oracle-)\d/g)!
          .sort()
          .join(""),
      ).to.equal("00123");
      expect(() => manifestsOf(...values, "--set", "archive.url=https://s3.example/own")).to.throw("set either");
    });

    it("can name the oracles of others, and settings of one's own", () => {
      const own = { secret: "own", settings: { RACKBOND_INGEST_BYTES: 100_000_000 } };
      const [oracle] = chartContainers(world.rpcUrl, ...oracles(other, own, other, other));
      const { peerUrls, ingestBytes } = loadConfig(oracle!.env);
      expect([peerUrls!.split(",")[1], ingestBytes]).to.deep.equal(["http://rackbond-own-peers:3001", 100_000_000]);
    });

    it("keep the relay on only while another party has no peer port, or if told to", () => {
      const moved = { ...other, peerUrl: "https://peers.other.example" };
      const configOf = (last: object, ...args: string[]) =>
        loadConfig(chartContainers(world.rpcUrl, ...oracles({ secret: "own" }, moved, moved, last), ...args)[0]!.env);
      const configs = [
        configOf(other),
        configOf(moved),
        configOf(moved, "--set", "oracle.settings.RACKBOND_PEER_RELAY=on"),
      ];
      expect(configs.map(({ peerRelay }) => peerRelay)).to.deep.equal(["on", "off", "on"]);
      expect(configs[0]!.peerUrls).to.contain(`${moved.peerUrl},${other.url}`);
    });

    it("drain one oracle at a time, probe it at its peer port, and roll only programs without a key", () => {
      const all = manifestsOf();
      const specOf = (kind: string, name: string) =>
        all.find((one) => one.kind === kind && one.metadata.name === `rackbond-${name}`)!.spec;
      const { maxUnavailable, selector } = specOf("PodDisruptionBudget", "oracle-0");
      expect([maxUnavailable, JSON.stringify(selector).match(/rackbond-oracle-\d/g)!.length]).to.deep.equal([1, 4]);
      const specs = ["oracle-0", "keeper", "api"].map((name) => specOf("Deployment", name));
      expect(specs.map(({ strategy }) => strategy!.type)).to.deep.equal(["Recreate", "Recreate", "RollingUpdate"]);
      const probed = specs.map(({ template }) => template.spec.containers[0].livenessProbe?.httpGet.port);
      expect(probed).to.deep.equal(["peers", "http", "http"]);
    });

    it("have no budget for the API, whose replicas can leave their node only together", () => {
      const budgets = manifestsOf("--set", "api.replicas=2,intake.replicas=2,objects.enabled=true")
        .filter(({ kind }) => kind === "PodDisruptionBudget")
        .map(({ metadata }) => metadata.name);
      const intakes = [0, 1, 2, 3].map((index) => `rackbond-oracle-${index}-intake`);
      expect(budgets).to.have.members(["rackbond-oracle-0", ...intakes]);
    });

    it("are refused with one key twice, or without all signers", () => {
      expect(() => manifestsOf(...oracles({ secret: "a" }, { secret: "a" }, other, other))).to.throw(
        "must not run twice",
      );
      expect(() => manifestsOf("--set", "prove.enabled=true,prove.secret=keeper")).to.throw("must not run twice");
      expect(() => manifestsOf(...oracles({ secret: "a" }, other))).to.throw("3f+1");
    });
  });
});
