import pg from "pg";

import { explainCertificate } from "../base/certificates.ts";
import { Failure, codeOf, messageOf } from "../base/failure.ts";
import type { Db } from "./db.ts";

// Gives the remedy when a database that somebody else manages refuses the first connection or the first write.

const NO_RIGHT = "42501";
const WRONG_PASSWORD = "28P01";
const NO_DATABASE = "3D000";
const NO_SCHEMA = "3F000";
const READ_ONLY = "25006";
/** How PostgreSQL, PgBouncer and hosted services refuse a connection without TLS. */
const TLS_WANTED = /no encryption|SSL off|(?:SSL|TLS)\b.*required|insecure|sslmode=require/i;

/** The failure of the first connection. */
export function explainConnection(error: unknown, config: pg.ClientConfig): Failure {
  if (error instanceof Failure) return error;
  const [code, message] = [codeOf(error), messageOf(error)];
  const hasOwnFile = /[?&]sslrootcert=/.test(config.connectionString ?? "");
  const certificate = explainCertificate(error, hasOwnFile ? "the file of sslrootcert" : undefined);
  const failed = (why: string) => new Failure("Store_Unreachable", `the database ${why}`, { cause: error });
  if (certificate !== undefined) return failed(`is not trusted: ${certificate}; or check DATABASE_URL`);
  if (message.includes("does not support SSL"))
    return failed("has no TLS; add sslmode=disable to DATABASE_URL if the network is private, or else turn TLS on");
  if (TLS_WANTED.test(message))
    return failed(
      `refuses the connection: ${message}; add sslmode=verify-full to DATABASE_URL, or have its administrator admit this user and host`,
    );
  if (code === NO_RIGHT || code === NO_DATABASE) {
    const { user = "", database = "" } = new pg.Client(config);
    const [role, name] = [pg.escapeIdentifier(user), pg.escapeIdentifier(database)];
    if (code === NO_DATABASE)
      return failed(`is missing: ${message}; check DATABASE_URL, or run: create database ${name} owner ${role}`);
    return failed(`refuses the user: ${message}; ask its owner to run: grant connect on database ${name} to ${role}`);
  }
  if (code === WRONG_PASSWORD || message.includes("client password must be"))
    return failed(`refuses the login: ${message}; check the user and the password in PGPASSFILE or DATABASE_URL`);
  return failed(`does not answer: ${message}; check that it runs, and DATABASE_URL`);
}

interface Standing {
  readonly role: string;
  readonly database: string;
  readonly schema: string;
  readonly isReplica: boolean;
  readonly mayCreate: boolean | null;
  /** Another role that owns the tables. */
  readonly owner: string | null;
}

/** The failure behind a write that the user may not make. Any other error is returned as it is. */
export async function explainWrite(error: unknown, db: Db): Promise<unknown> {
  const cause = codeOf(error) === "Migration_Failed" ? (error as Error).cause : error;
  const code = codeOf(cause) ?? "";
  if (![NO_RIGHT, NO_SCHEMA, READ_ONLY].includes(code)) return error;
  const { rows } = await db.query<Standing>(
    `select quote_ident(current_user) as role, quote_ident(current_database()) as database,
       current_setting('search_path') as schema, pg_is_in_recovery() "isReplica",
       has_schema_privilege(current_schema(), 'create') "mayCreate",
       (select quote_ident(tableowner) from pg_tables
        where schemaname = current_schema() and tablename = 'schema_migrations' and not pg_has_role(tableowner, 'usage')) as owner`,
  );
  const { role, database, schema, isReplica, mayCreate, owner } = rows[0]!;
  const refused = (why: string) => new Failure("Store_NoRight", `the database refuses to write: ${why}`, { cause });
  if (isReplica) return refused("it is a read-only replica; set DATABASE_URL to the primary server");
  if (code === READ_ONLY)
    return refused(
      `its transactions are read-only; check that it is the primary server and that its disk is not full, and then run: alter role ${role} in database ${database} set default_transaction_read_only = off`,
    );
  if (mayCreate !== true)
    return refused(
      `${role} may not create tables in the schema ${schema}; ask the schema's owner to run in ${database}: grant usage, create on schema ${schema} to ${role}`,
    );
  if (owner === null) return error;
  return refused(
    `its tables belong to ${owner}, not to ${role}; use that user, which an upgrade needs, or have it run in ${database}: grant all on all tables in schema ${schema} to ${role}`,
  );
}
