import type { Db } from "./db.ts";

// A server, a database or a role can have settings of its own, so each session sets those that the queries rely on.
// They are not parameters of the connection, because PgBouncer refuses those.

const SETTINGS = {
  client_encoding: "UTF8",
  bytea_output: "hex",
  DateStyle: "ISO, MDY",
  IntervalStyle: "postgres",
  TimeZone: "UTC",
  extra_float_digits: "1",
  standard_conforming_strings: "on",
  array_nulls: "on",
  transform_null_equals: "off",
  exit_on_error: "off",
  // A statement that has waited for a lock must see what the lock's holder wrote.
  default_transaction_isolation: "read committed",
  lock_timeout: "0",
  transaction_timeout: "0",
  // A session that only holds a lock is idle.
  idle_session_timeout: "0",
  idle_in_transaction_session_timeout: "1min",
};

/** The tables are in the first schema of the user's own search path, or in `public` if that has none. */
const SCHEMA = `coalesce(
  (select quote_ident(name) from unnest(current_schemas(false)) name where name <> 'pg_catalog' limit 1), 'public')`;

/** Prepares a new session. A setting that an older server does not have is left out. */
export async function prepareSession(session: Db, statementTimeoutMs: number): Promise<void> {
  const settings = { ...SETTINGS, statement_timeout: String(statementTimeoutMs) };
  await session.query(
    `select set_config(name, value, false) from unnest($1::text[], $2::text[]) s (name, value)
     where current_setting(name, true) is not null
     union all select set_config('search_path', ${SCHEMA}, false)`,
    [Object.keys(settings), Object.values(settings)],
  );
}
