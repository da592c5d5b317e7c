import pg from "pg";

import { startPostgres } from "../../server/store/postgres.ts";

/** A row without the columns that the database numbers by itself. */
export type Row = Readonly<Record<string, unknown>>;

/** Opens a data folder's database as it is, without migrations. */
async function withDatabase<T>(dataDir: string, work: (client: pg.Client) => Promise<T>): Promise<T> {
  const server = await startPostgres({ dataDir, postgresDir: process.env["RACKBOND_POSTGRES"] });
  const client = new pg.Client(server);
  try {
    await client.connect();
    return await work(client);
  } finally {
    await client.end();
    await server.stop();
  }
}

/** The number of rows in each table of a data folder's database. */
export function rowCounts(dataDir: string): Promise<Map<string, number>> {
  return withDatabase(dataDir, async (client) => {
    const counts = new Map<string, number>();
    const tables = await client.query<{ name: string }>(
      "select relid::regclass::text as name from pg_stat_user_tables",
    );
    for (const { name } of tables.rows) {
      const { rows } = await client.query<{ count: string }>(`select count(*) from ${name}`);
      counts.set(name, Number(rows[0]!.count));
    }
    return counts;
  });
}

/** The rows of some tables. */
export function readRows(dataDir: string, tables: readonly string[]): Promise<Map<string, Row[]>> {
  return withDatabase(dataDir, async (client) => {
    const found = new Map<string, Row[]>();
    for (const table of tables) {
      const { rows } = await client.query<{ row: Row }>(
        `select to_jsonb(t) - array(select attname::text from pg_attribute
           where attrelid = $1::regclass and attidentity <> '') as row from ${table} t`,
        [table],
      );
      found.set(
        table,
        rows.map(({ row }) => row),
      );
    }
    return found;
  });
}

/** The rows that one table has and the other lacks. Columns that a migration has added are not compared. */
export function compareRows(table: string, saved: readonly Row[], restored: readonly Row[]): string[] {
  const columns = Object.keys(saved[0] ?? restored[0] ?? {});
  const toTexts = (rows: readonly Row[]) =>
    new Set(rows.map((row) => JSON.stringify(columns.map((name) => row[name]))));
  const [before, after] = [toTexts(saved), toTexts(restored)];
  return [
    ...[...before].filter((row) => !after.has(row)).map((row) => `${table} lost ${row.slice(0, 200)}`),
    ...[...after].filter((row) => !before.has(row)).map((row) => `${table} gained ${row.slice(0, 200)}`),
  ];
}
