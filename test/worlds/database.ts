import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";

import pg from "pg";

import { startPostgres } from "../../server/store/postgres.ts";
import { openStore, type Store } from "../../server/store/store.ts";

// A run of tests has one PostgreSQL. Each data folder of a test gets a database there, which is copied from a migrated
// template. The database behaves as if it were in the folder: it is found again at a restart, a copy of the folder gets
// a copy of it, and it is dropped once the folder is gone.

const VARIABLE = "SUITE_DATABASE_URL";
const TEMPLATE = "migrated";
/** A store opens up to 15 connections, and each of several test processes may have five stores. */
const CONNECTION_COUNT = 400;
/** The file in a data folder that names its database. The database's comment names this file in turn. */
const NAME_FILE = "database.name";

export interface DatabaseServer {
  /** The variables with which test processes find the server. */
  readonly env: Readonly<Record<typeof VARIABLE, string>>;
  readonly stop: () => Promise<void>;
}

/** Starts the PostgreSQL of a run. It ends with this process at the latest. */
export async function startDatabaseServer(): Promise<DatabaseServer> {
  const dataDir = mkdtempSync(join(tmpdir(), "rackbond-databases-"));
  const server = await startPostgres({ dataDir, connectionCount: CONNECTION_COUNT, isDisposable: true });
  const discard = () => {
    const pid = server.pid();
    if (pid !== undefined) process.kill(pid, "SIGQUIT");
    rmSync(dataDir, { recursive: true, force: true, maxRetries: 5 });
  };
  process.once("exit", discard);
  const url = `postgres://${server.user}:${server.password}@${server.host}:${server.port}/${server.database}`;
  await connected(url, (client) => client.query(`create database ${TEMPLATE}`));
  await (await openStore({ dataDir, databaseUrl: urlOf(url, TEMPLATE) })).close();
  const stop = async () => {
    await server.stop();
    process.off("exit", discard);
    rmSync(dataDir, { recursive: true, force: true });
  };
  return { env: { [VARIABLE]: url }, stop };
}

const urlOfRun = process.env[VARIABLE];
/** A test file that is run alone starts a server for its process. */
let own: Promise<DatabaseServer> | undefined;

/** The URL of a data folder's database, for `databaseUrl` or DATABASE_URL. */
export async function databaseOf(dataDir: string): Promise<string> {
  const serverUrl = urlOfRun ?? (await (own ??= startDatabaseServer())).env[VARIABLE];
  const file = resolve(dataDir, NAME_FILE);
  return await connected(serverUrl, async (client) => {
    const { rows } = await client.query<{ name: string; owner: string }>(
      `select datname as name, description as owner
       from pg_database join pg_shdescription on objoid = pg_database.oid where datname like 'test\\_%'`,
    );
    const named = nameIn(file);
    if (named !== undefined && rows.some(({ name, owner }) => name === named && owner === file))
      return urlOf(serverUrl, named);
    const name = `test_${randomBytes(8).toString("hex")}`;
    await client.query(`create database ${name} template ${named ?? TEMPLATE}`);
    mkdirSync(dataDir, { recursive: true });
    writeFileSync(file, name);
    await client.query(`comment on database ${name} is ${client.escapeLiteral(file)}`);
    for (const left of rows.filter((row) => nameIn(row.owner) !== row.name))
      await client.query(`drop database if exists ${left.name} with (force)`);
    return urlOf(serverUrl, name);
  });
}

/** The options of a store whose database is that of a data folder. */
export async function storeIn(dataDir: string): Promise<{ dataDir: string; databaseUrl: string }> {
  return { dataDir, databaseUrl: await databaseOf(dataDir) };
}

/** Opens the store of a data folder. */
export async function openStoreIn(dataDir: string): Promise<Store> {
  return await openStore(await storeIn(dataDir));
}

function nameIn(file: string): string | undefined {
  try {
    return readFileSync(file, "utf8");
  } catch (error) {
    if (existsSync(file)) throw error;
    return undefined;
  }
}

function urlOf(serverUrl: string, database: string): string {
  return new URL(database, serverUrl).href;
}

async function connected<Result>(url: string, work: (client: pg.Client) => Promise<Result>): Promise<Result> {
  const client = new pg.Client(url);
  await client.connect();
  try {
    return await work(client);
  } finally {
    await client.end();
  }
}
