import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import pg from "pg";

import { openClosing } from "../../../server/base/closing.ts";
import { freePort } from "../../../server/base/freePort.ts";
import { isOutage } from "../../../server/base/outage.ts";
import { listHosts } from "../../../server/store/hosts.ts";
import { startPostgres, type EmbeddedPostgres } from "../../../server/store/postgres.ts";
import { openStore, urlOfEmbedded, type Store } from "../../../server/store/store.ts";
import { until } from "../../../world/until.ts";
import { failureOf } from "../keys/bench.ts";

describe("a database's address", () => {
  const FORMS = {
    "a:1,b:2/d?target_session_attrs=read-write": "a 1, b 2",
    "a,b:2/d?target_session_attrs=primary": "a 5432, b 2",
    "[::1]:1,[2001:db8::2],10.0.0.3:3/d": "::1 1, 2001:db8::2 5432, 10.0.0.3 3",
    "%2Frun%2Fpg:1,b/d": "/run/pg 1, b 5432",
    "a,b/d?port=7": "a 7, b 7",
    "/d?host=a,::1&port=1,2": "a 1, ::1 2",
    "/d?host=a:1&host=b:2": "a 1, b 2",
    "[::1]:1/d?application_name=a@b": "::1 1",
    "/d?host=/run/pg": "/run/pg 5432",
  };
  for (const [form, expected] of Object.entries(FORMS))
    it(`gives the driver each host of ${form}, with the login`, () => {
      const clients = listHosts(`postgres://u:p,a%2Fs@s@${form}`).map(({ url }) => new pg.Client(url));
      expect(clients.map(({ host, port }) => `${host} ${port}`).join(", ")).to.equal(expected);
      for (const client of clients) expect(client).to.include({ user: "u", password: "p,a/s@s", database: "d" });
    });

  const MISTAKES = {
    "u:secret/secret@a/d": "write / as %2F",
    "u:12#secret@a/d": "# as %23",
    "u:12,secret?secret@a/d": "? as %3F",
    "u:x@secret/secret@a/d": "write / as %2F",
    "u:secret@2001:db8::2/d": "brackets",
    "u:secret@a,,b/d": "commas",
    "u:secret@a:99999/d": "host:port",
    "u:secret@a,b,c/d?port=1,2": "one for each host",
    "u:secret@a,b/d?target_session_attrs=standby": "set target_session_attrs=read-write",
  };
  for (const [form, remedy] of Object.entries(MISTAKES))
    it(`is refused as ${form}, without its password`, async () => {
      const failure = await failureOf(() => Promise.resolve(`postgres://${form}`).then(listHosts));
      expect(failure).to.have.property("code", "Store_BadUrl");
      expect(failure.message).to.contain(remedy).and.not.contain("secret");
    });

  it("leads to the same tables as another if they share a host, the database and the user", () => {
    const keys = listHosts("postgres://u:p@a,b:2/d").map(({ key }) => key);
    const others = ["u@A:5432/d", "u:q@c,b:2/d?sslmode=require", "u@b/d", "u@a/e", "v@a/d", "u@a/d?options=-cx"];
    const shared = others.map((form) => listHosts(`postgresql://${form}`).some(({ key }) => keys.includes(key)));
    expect(shared).to.deep.equal([true, true, false, false, false, false]);
  });

  describe("with several hosts", () => {
    const closing = openClosing();
    const opened = openClosing();
    const servers: { server: EmbeddedPostgres; admin: pg.Client }[] = [];
    let closedPort: number;

    before(async () => {
      for (let count = 0; count < 2; count++) {
        const dataDir = mkdtempSync(join(tmpdir(), "rackbond-hosts-"));
        closing.add(() => rmSync(dataDir, { recursive: true, force: true }));
        const server = await startPostgres({ dataDir, isDisposable: true });
        closing.add(() => server.stop());
        const admin = await new pg.Client(urlOfEmbedded(server)).connect();
        closing.add(() => admin.end());
        await admin.query("create role service login password 'secret'");
        await admin.query("create database service owner service");
        servers.push({ server, admin });
      }
      closedPort = await freePort();
    });
    after(() => opened.close().finally(() => closing.close()));

    const portOf = (place: number) => servers[place]!.server.port;
    const open = async (query = "") => {
      const list = [closedPort, portOf(0), portOf(1)].map((port) => `127.0.0.1:${port}`).join();
      const store = await openStore({ dataDir: "none", databaseUrl: `postgres://service:secret@${list}${query}` });
      opened.add(() => store.close());
      return store;
    };
    /** Makes all other servers read-only, and ends the service's sessions as a failover does. */
    const promote = async (primary: number | undefined) => {
      for (const [place, { admin }] of servers.entries()) {
        await admin.query(`alter role service set default_transaction_read_only = ${String(place !== primary)}`);
        await admin.query("select pg_terminate_backend(pid, 9000) from pg_stat_activity where usename = 'service'");
      }
    };
    const findPort = async ({ db }: Pick<Store, "db">) =>
      (await db.query<{ port: number }>("select inet_server_port() port")).rows[0]!.port;

    for (const query of ["", "?sslmode=prefer&target_session_attrs=any"])
      it(`leads past a host that is down and a standby to the primary${query && `, with ${query}`}`, async () => {
        await promote(1);
        const store = await open(query);
        expect(await findPort(store)).to.equal(portOf(1));
        expect((await store.db.query("select from schema_migrations")).rowCount).to.be.above(0);
      });

    it("follows a failover while the program runs, and gives up the old server's lock", async () => {
      await promote(1);
      const store = await open();
      const lock = await store.tryLock("gas key");
      await promote(0);
      await until(async () => !(await lock!.isHeld()), "the end of the lock");
      const ports = [findPort(store), findPort(store), store.transaction((db) => findPort({ db }))];
      expect(await Promise.all(ports)).to.deep.equal([portOf(0), portOf(0), portOf(0)]);
      expect(await store.tryLock("gas key")).not.to.equal(undefined);
    });

    it("has an outage while the primary is away and no standby is promoted, in any order of the hosts", async () => {
      await promote(undefined);
      const isOutageAt = async (...ports: number[]) => {
        const databaseUrl = `postgres://service:secret@${ports.map((port) => `127.0.0.1:${port}`).join()}`;
        return isOutage(await failureOf(() => openStore({ dataDir: "none", databaseUrl })));
      };
      expect(await isOutageAt(closedPort, portOf(0)), "the standby last").to.equal(true);
      expect(await isOutageAt(portOf(0), closedPort), "the standby first").to.equal(true);
      expect(await isOutageAt(portOf(0), portOf(1)), "only standbys").to.equal(false);
    });

    it("is refused with each host's reason if none is the primary", async () => {
      await promote(undefined);
      const failure = await failureOf(() => open());
      expect(failure).to.have.property("code", "Store_Unreachable");
      expect(failure.message)
        .to.contain(`At 127.0.0.1:${closedPort}, the database does not answer`)
        .and.contain(`At 127.0.0.1:${portOf(1)}, the database is read-only`)
        .and.not.contain("secret");
    });
  });
});
