import { Failure, codeOf } from "../base/failure.ts";
import type { Db } from "./db.ts";

// Anyone can put any character into a name on the chain, but a database in LATIN1 or EUC_JP cannot store them all.

/** SQL_ASCII stores any bytes as they are. */
const WHOLE_ENCODINGS = ["UTF8", "SQL_ASCII"];
const UNTRANSLATABLE = "22P05";
const NOT_ASCII = /\P{ASCII}/gu;

async function findNarrowEncoding(db: Db): Promise<string | undefined> {
  const { rows } = await db.query<{ name: string }>("select current_setting('server_encoding') as name");
  return rows.map(({ name }) => name).find((name) => !WHOLE_ENCODINGS.includes(name));
}

/** Refuses a new database with a narrow encoding. For one that is already in use, it returns a warning. */
export async function checkEncoding(db: Db): Promise<string | undefined> {
  const encoding = await findNarrowEncoding(db);
  if (encoding === undefined) return undefined;
  const { rows } = await db.query<{ isNew: boolean }>(`select to_regclass('schema_migrations') is null "isNew"`);
  if (rows[0]!.isNew)
    throw new Failure(
      "Store_Encoding",
      `the database has the encoding ${encoding}, which cannot store every name; use one in UTF8, as made by: create database NAME owner USER encoding 'UTF8' locale 'C' template template0`,
    );
  return (
    `warning: the database has the encoding ${encoding}, so names with other characters are shown with question marks or refused. ` +
    "To convert it, stop the service, and run `createdb --encoding UTF8 --locale C --template template0 --owner USER NEW` " +
    "and, as that user, `pg_dump --no-owner OLD | psql --set ON_ERROR_STOP=1 NEW`. Then name the new database in DATABASE_URL (docs/guide/running/services.md)"
  );
}

/**
 * The JSON texts as the database can store them. If its encoding lacks a character of a text, all characters of that
 * text outside ASCII become question marks. It needs a transaction.
 */
export async function fitToEncoding(tx: Db, texts: string[]): Promise<string[]> {
  const doubtful = new Set(texts.filter((text) => text.search(NOT_ASCII) >= 0));
  if (doubtful.size === 0 || (await findNarrowEncoding(tx)) === undefined) return texts;
  await tx.query("savepoint fitting");
  for (const text of doubtful) {
    try {
      await tx.query("select $1::jsonb", [text]);
      doubtful.delete(text);
    } catch (error) {
      if (codeOf(error) !== UNTRANSLATABLE) throw error;
      await tx.query("rollback to fitting");
    }
  }
  await tx.query("release fitting");
  return texts.map((text) => (doubtful.has(text) ? text.replace(NOT_ASCII, "?") : text));
}
