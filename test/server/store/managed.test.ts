import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import pg from "pg";

import { insertBlocks, insertEvents } from "../../../server/chain/events.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { restoreRows, saveRows } from "../../../server/store/backup.ts";
import { migrate } from "../../../server/store/migrate.ts";
import { startPostgres, type EmbeddedPostgres } from "../../../server/store/postgres.ts";
import { openStore, urlOfEmbedded, type Store } from "../../../server/store/store.ts";
import { failureOf } from "../keys/bench.ts";

const HASH: Hex = `0x${"5c41".repeat(16)}`;
const PASSWORD = String.raw`a:b\c %&+/`;

describe("a database that somebody else manages", () => {
  let folder: string;
  let server: EmbeddedPostgres;
  let said: string[];
  const opened: Store[] = [];

  const connected = async (url: string, work: (client: pg.Client) => Promise<unknown>) => {
    const client = new pg.Client(url);
    await client.connect();
    await work(client).finally(() => client.end());
  };
  const administer = (database: string, ...statements: string[]) =>
    connected(urlOfEmbedded({ ...server, database }), async (client) => {
      for (const statement of statements) await client.query(statement);
    });
  const create = (name: string, options = "owner firm") =>
    administer(server.database, `create database ${name} ${options}`);
  const urlOf = (database: string, password = PASSWORD) =>
    urlOfEmbedded({ ...server, user: "firm", password, database });
  const open = async (databaseUrl: string) => {
    opened.push(await openStore({ dataDir: folder, databaseUrl, log: (line) => said.push(line) }));
    return opened.at(-1)!;
  };
  const refusalOf = async (url: string) => (await failureOf(() => open(url))).message;

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-managed-"));
    server = await startPostgres({ dataDir: folder, isDisposable: true });
    await administer(server.database, `create role firm login password ${pg.escapeLiteral(PASSWORD)}`);
  });
  after(async () => {
    await server.stop();
    rmSync(folder, { recursive: true, force: true });
  });
  beforeEach(() => void (said = []));
  afterEach(async () => {
    for (const store of opened.splice(0)) await store.close();
    delete process.env["PGPASSFILE"];
    delete process.env["CREDENTIALS_DIRECTORY"];
  });

  it("gives the same answers whatever it sets for its sessions", async () => {
    await create("odd");
    const settings = [
      "bytea_output = escape",
      "DateStyle = German",
      "extra_float_digits = -10",
      "array_nulls = off",
      "standard_conforming_strings = off",
      "default_transaction_isolation = serializable",
      "idle_session_timeout = '10s'",
      "search_path = ''",
    ];
    await administer("odd", ...settings.map((setting) => `alter role firm in database odd set ${setting}`));
    const { db } = await open(urlOf("odd"));
    const { rows } = await db.query(
      String.raw`select '\x5c41'::bytea bytes, to_timestamp(86400) at, 1 / 3::float8 third, $1::text[] list,
         current_setting('transaction_isolation') isolation, current_setting('idle_session_timeout') idle`,
      [[null]],
    );
    expect(rows).to.deep.equal([
      { bytes: "0x5c41", at: new Date(86_400_000), third: 1 / 3, list: [null], isolation: "read committed", idle: "0" },
    ]);
    expect(said).to.deep.equal([]);
  });

  it("keeps the tables in the user's own schema", async () => {
    await create("shared", "");
    await administer("shared", "create schema firm authorization firm");
    const { db } = await open(urlOf("shared"));
    const { rows } = await db.query("select schemaname from pg_tables where tablename = 'events'");
    expect(rows).to.deep.equal([{ schemaname: "firm" }]);
  });

  it("opens after the statement that each refusal names", async () => {
    const statements: string[] = [];
    const follow = async (count: number) => {
      for (let step = 0; step < count; step++) {
        statements.push(/run(?: in \w+)?: (.*)$/.exec(await refusalOf(urlOf("closed")))![1]!);
        await administer(statements.length === 1 ? server.database : "closed", statements.at(-1)!);
      }
    };
    await follow(1);
    await administer(
      "closed",
      `alter database closed owner to ${server.user}`,
      "revoke all on database closed from public",
      "revoke all on schema public from public",
      "alter database closed set default_transaction_read_only = on",
      `alter role ${server.user} in database closed set default_transaction_read_only = off`,
    );
    await open(urlOfEmbedded({ ...server, database: "closed" }));
    await follow(4);
    await open(urlOf("closed"));
    expect(statements).to.deep.equal([
      'create database "closed" owner "firm"',
      'grant connect on database "closed" to "firm"',
      "alter role firm in database closed set default_transaction_read_only = off",
      "grant usage, create on schema public to firm",
      "grant all on all tables in schema public to firm",
    ]);
  });

  it("takes the password from a credential of systemd", async () => {
    await create("secret");
    expect(await refusalOf(urlOf("secret", ""))).to.contain("password in PGPASSFILE");
    const file = join(folder, "pgpass");
    const own = `*:${server.port}:secret:firm:${PASSWORD.replace(/[:\\]/g, "\\$&")}`;
    writeFileSync(file, `# a remark\n*:*:other:firm:wrong\n${own}\r\n*:*:*:*:wrong\n`, { mode: 0o440 });
    Object.assign(process.env, { PGPASSFILE: file, CREDENTIALS_DIRECTORY: folder });
    await open(urlOf("secret", ""));
    expect(await refusalOf(urlOf("secret", "wrong"))).to.contain("refuses the login");
  });

  for (const [encoding, names] of [
    ["LATIN1", ["Société", "?? KK", "? 5"]],
    ["EUC_JP", ["Société", "例示 KK", "? 5"]],
  ] as const)
    it(`in ${encoding} is refused while it is new, and goes on with a warning if it is in use`, async () => {
      const name = encoding.toLowerCase();
      await create(name, `owner firm encoding '${encoding}' template template0`);
      expect(await refusalOf(urlOf(name))).to.match(new RegExp(`encoding ${encoding}.*encoding 'UTF8'`));
      await connected(urlOf(name), (client) =>
        migrate((work) => work(client), new URL("../../../server/store/migrations/", import.meta.url)),
      );
      const { db, transaction } = await open(urlOf(name));
      expect(said.join()).to.match(/warning: .*pg_dump/);
      const event = { block: 1n, txHash: HASH, address: "", contract: "profiles", name: "ProfileSet" };
      const events = ["Société", "例示 KK", "€ 5"].map((text, logIndex) => ({ ...event, logIndex, args: { text } }));
      await transaction(async (tx) => {
        await insertBlocks(tx, [{ number: 1n, hash: HASH, time: 0n }]);
        await insertEvents(tx, events);
      });
      const { rows } = await db.query<{ text: string }>("select args->>'text' as text from events order by log_index");
      expect(rows.map(({ text }) => text)).to.deep.equal(names);
    });

  it("in SQL_ASCII takes back every character of its backup", async () => {
    await create("bytes", "owner firm encoding 'SQL_ASCII' template template0");
    const store = await open(urlOf("bytes"));
    const id = "例\u2028\\u2029";
    await store.db.query("insert into ended_sessions (session_id, ends_at) values ($1, 1)", [id]);
    await saveRows(store, join(folder, "backup"), "id");
    await store.db.query("delete from ended_sessions");
    await restoreRows(store, join(folder, "backup"));
    expect((await store.db.query("select session_id as id from ended_sessions")).rows).to.deep.equal([{ id }]);
  });
});
