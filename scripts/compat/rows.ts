import pg from "pg";

import { startPostgres } from "../../server/store/postgres.ts";

/** The number of rows in each table of a data folder's database. It is opened as it is, without migrations. */
export async function rowCounts(dataDir: string): Promise<Map<string, number>> {
  const server = await startPostgres({ dataDir, postgresDir: process.env["RACKBOND_POSTGRES"] });
  const client = new pg.Client(server);
  try {
    await client.connect();
    const counts = new Map<string, number>();
    const tables = await client.query<{ name: string }>(
      "select relid::regclass::text as name from pg_stat_user_tables",
    );
    for (const { name } of tables.rows) {
      const { rows } = await client.query<{ count: string }>(`select count(*) from ${name}`);
      counts.set(name, Number(rows[0]!.count));
    }
    return counts;
  } finally {
    await client.end();
    await server.stop();
  }
}
