import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import {
  chmodSync,
  chownSync,
  copyFileSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";

import { freePort } from "../../../server/base/freePort.ts";
import { startPostgres, type EmbeddedPostgres } from "../../../server/store/postgres.ts";
import { connectionOf } from "../../../server/store/remote.ts";
import { openStore, type Store } from "../../../server/store/store.ts";
import { until } from "../../../world/until.ts";
import { failureOf } from "../keys/bench.ts";
import { needs } from "../../needs.ts";

/** Where a program is: on PATH, or where Debian puts servers. */
function programOf(name: string): string | undefined {
  const folders = [...(process.env["PATH"] ?? "").split(delimiter), "/usr/sbin"];
  return folders.map((folder) => join(folder, name)).find((file) => existsSync(file));
}

describe("a PostgreSQL elsewhere", () => {
  let folder: string;
  let server: EmbeddedPostgres;
  const opened: Store[] = [];

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-remote-"));
    chmodSync(folder, 0o755);
    server = await startPostgres({ dataDir: join(folder, "data") });
  });
  after(async () => {
    await server.stop();
    rmSync(folder, { recursive: true, force: true });
  });
  afterEach(async () => {
    for (const store of opened.splice(0)) await store.close();
  });

  const urlTo = (port: number, query = "", host = "127.0.0.1") =>
    `postgres://${server.user}:${server.password}@${host}:${port}/${server.database}${query}`;
  const open = async (databaseUrl: string) => {
    const store = await openStore({ dataDir: join(folder, "none"), databaseUrl, statementTimeoutMs: 20_000 });
    opened.push(store);
    return store;
  };
  const settingOf = async (store: Store, name: string) =>
    (await store.db.query<{ value: string }>("select current_setting($1) value", [name])).rows[0]!.value;

  /** It leads to the test's own server, but only a resolver knows that, so it counts as another machine. */
  const OTHER_HOST = "127.1";

  it("must prove its name unless it is on loopback or a socket, wherever the URL names the host", async () => {
    const isVerified = async (rest: string) =>
      (await connectionOf(`postgres://u@${rest}`)).connectionString!.includes("sslmode=verify-full");
    for (const rest of ["db/d", "10.0.0.5/d", "localhost.example/d", "localhost/d?host=db", "db/d?sslrootcert=system"])
      expect(await isVerified(rest), rest).to.equal(true);
    for (const rest of ["localhost/d", "127.0.0.2:1/d", "[::1]/d", "%2Frun%2Fpg/d", "db/d?host=/run/pg"])
      expect(await isVerified(rest), rest).to.equal(false);
  });

  it("is refused without TLS, also after a failover, until the URL turns that off", async () => {
    for (const host of [OTHER_HOST, `127.0.0.1:${await freePort()},${OTHER_HOST}`]) {
      const { message } = await failureOf(() => open(urlTo(server.port, "", host)));
      expect(message, host).to.match(/has no TLS.*add sslmode=disable/);
      await open(urlTo(server.port, "?sslmode=disable", host));
    }
  });

  describe("behind TLS", () => {
    const authority = () => join(folder, "authority.crt");
    const isEncrypted = async (store: Store) =>
      (await store.db.query<{ ssl: boolean }>("select ssl from pg_stat_ssl where pid = pg_backend_pid()")).rows[0]!.ssl;

    before(async function () {
      const openssl = programOf("openssl");
      needs(this, openssl !== undefined, "install openssl");
      const files = (name: string) => [join(folder, `${name}.key`), join(folder, `${name}.crt`)] as const;
      const make = (name: string, ...args: string[]) => {
        const [key, certificate] = files(name);
        const given = ["-newkey", "rsa:2048", "-nodes", "-keyout", key, "-out", certificate, "-subj", `/CN=${name}`];
        execFileSync(openssl!, ["req", "-x509", "-days", "2", ...given, ...args], { stdio: "ignore" });
      };
      make("authority");
      const signed = ["-CA", authority(), "-CAkey", files("authority")[0], "-addext", "subjectAltName=DNS:localhost"];
      make("server", ...signed, "-addext", "basicConstraints=critical,CA:FALSE");
      const cluster = join(folder, "data", "postgres");
      const { uid, gid } = statSync(cluster);
      for (const file of files("server")) {
        const copy = join(cluster, file.endsWith(".key") ? "server.key" : "server.crt");
        copyFileSync(file, copy);
        chownSync(copy, uid, gid);
        chmodSync(copy, 0o600);
      }
      const store = await open(urlTo(server.port, "?sslmode=prefer"));
      expect(await isEncrypted(store)).to.equal(false); // the server has no TLS yet
      await store.db.query("alter system set ssl = on");
      await store.db.query("select pg_reload_conf()");
      await until(async () => (await settingOf(store, "ssl")) === "on", "the reload");
    });

    it("sslmode means what it means to PostgreSQL's programs", async () => {
      const modes: [string, boolean][] = [
        ["", false],
        ["?sslmode=disable", false],
        ["?sslmode=prefer", true],
        ["?sslmode=require", true],
        ["?sslmode=no-verify", true],
        [`?sslmode=verify-ca&sslrootcert=${authority()}`, true],
        [`?sslmode=verify-full&sslrootcert=${authority()}`, true],
      ];
      for (const [query, expected] of modes) {
        const store = await open(urlTo(server.port, query, "localhost"));
        expect(await isEncrypted(store), query).to.equal(expected);
        await opened.pop()!.close();
      }
    });

    it("a server that cannot prove its name is refused where that is asked for", async () => {
      const strict = `?sslmode=verify-full&sslrootcert=${authority()}`;
      expect((await failureOf(() => open(urlTo(server.port, strict)))).message).to.match(
        /for another name or IP address/,
      );
      const byDefault = await failureOf(() => open(urlTo(server.port, `?sslrootcert=${authority()}`, OTHER_HOST)));
      expect(byDefault.message).to.match(/for another name or IP address/);
      const unknown = await failureOf(() => open(urlTo(server.port, "?sslmode=verify-full", "localhost")));
      expect(unknown.message).to.match(/no trusted authority.*set NODE_EXTRA_CA_CERTS/);
    });

    it("a server that demands TLS is named with the mode to add", async () => {
      const rules = join(folder, "data", "postgres", "pg_hba.conf");
      const admin = await open(urlTo(server.port));
      writeFileSync(rules, `hostnossl all encrypted all reject\n${readFileSync(rules, "utf8")}`);
      await admin.db.query("select pg_reload_conf()");
      const refusal = () => failureOf(() => open(urlTo(server.port).replace(`//${server.user}`, "//encrypted")));
      await until(async () => (await refusal()).message.includes("rejects"), "the reload");
      expect((await refusal()).message).to.contain("add sslmode=verify-full to DATABASE_URL");
    });

    it("a URL that cannot work is refused with its remedy", async () => {
      const cases: [string, RegExp][] = [
        ["?sslmode=on", /sslmode=on is none of disable, /],
        ["?sslmode=verify-ca", /needs sslrootcert=FILE/],
        ["?sslmode=require&sslrootcert=system", /needs sslmode=verify-full/],
        ["?sslmode=verify-full&sslrootcert=/none.crt", /cannot be read: ENOENT/],
      ];
      for (const [query, message] of cases) {
        const failure = await failureOf(() => open(urlTo(server.port, query)));
        expect(failure).to.have.property("code", "Store_BadUrl");
        expect(failure.message).to.match(message).and.not.contain(server.password);
      }
    });
  });

  describe("behind PgBouncer", () => {
    let bouncer: ChildProcess | undefined;
    let port: number;

    const start = async (settings: string) => {
      port = await freePort();
      const { uid, gid } = statSync(join(folder, "data", "postgres"));
      const file = join(folder, "pgbouncer.ini");
      const target = `host=127.0.0.1 port=${server.port} user=${server.user} password=${server.password} datestyle=German`;
      const own = `listen_addr = 127.0.0.1\nlisten_port = ${port}\nauth_type = any\nunix_socket_dir =\n${settings}`;
      writeFileSync(file, `[databases]\n${server.database} = ${target}\n[pgbouncer]\n${own}\n`);
      chownSync(file, uid, gid);
      const account = process.getuid?.() === 0 ? { uid, gid } : {};
      bouncer = spawn(programOf("pgbouncer")!, [file], { ...account, stdio: "ignore" });
      while (!(await answers(port))) await sleep(20);
    };
    before(function () {
      needs(this, programOf("pgbouncer") !== undefined, "install Debian's pgbouncer");
    });
    afterEach(async () => {
      for (const store of opened.splice(0)) await store.close();
      bouncer?.kill("SIGKILL");
      bouncer = undefined;
    });

    it("a pool of sessions works: limits are set, and one process at a time holds a lock", async () => {
      await start("pool_mode = session");
      const [one, other] = [await open(urlTo(port)), await open(urlTo(port))];
      expect(await settingOf(one, "statement_timeout")).to.equal("20s");
      expect(await settingOf(one, "IntervalStyle")).to.equal("postgres");
      expect(await settingOf(one, "DateStyle")).to.equal("ISO, MDY");
      expect(await settingOf(one, "idle_in_transaction_session_timeout")).to.equal("1min");
      const lock = await one.tryLock("gas key");
      expect(await lock?.isHeld()).to.equal(true);
      expect(await other.tryLock("gas key")).to.equal(undefined);
      await lock?.release();
      expect(await other.tryLock("gas key")).not.to.equal(undefined);
    });

    for (const order of [0, 1])
      it(`a pool of transactions is refused at the start, ${order === 0 ? "last session first" : "in turn"}`, async () => {
        await start(`pool_mode = transaction\nserver_round_robin = ${order}\nmin_pool_size = ${3 * order}`);
        const failure = await failureOf(() => open(urlTo(port)));
        expect(failure).to.have.property("code", "Store_TransactionPooling");
        expect(failure.message).to.contain("pool_mode = session");
      });

    it("a pool that is too small is named as the reason", async function () {
      await start("pool_mode = session\ndefault_pool_size = 1");
      expect((await failureOf(() => open(urlTo(port)))).message).to.match(/two connections at once/);
    });
  });
});

function answers(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: "127.0.0.1", port });
    socket.once("connect", () => resolve(true)).once("error", () => resolve(false));
    socket.once("connect", () => socket.destroy());
  });
}
