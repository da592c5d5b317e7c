import pg from "pg";

import { isCredential } from "../keys/credentials.ts";
import { readPrivateFile } from "../keys/secrets.ts";

const LIMIT_BYTES = 65_536;
/** HOST:PORT:DATABASE:USER:PASSWORD, where a backslash protects a colon or a backslash. */
const LINE = new RegExp(`^${String.raw`((?:\\.|[^\\:])+):`.repeat(4)}(.+)$`);

/**
 * The password for a URL that has none, if PGPASSFILE is a credential of systemd. The driver reads any other such
 * file itself, but refuses a credential for its mode.
 */
export function readCredentialPassword(connectionString: string): string | undefined {
  const file = process.env["PGPASSFILE"];
  if (file === undefined || !isCredential(file)) return undefined;
  const { host, port, database, user, password } = new pg.Client({ connectionString });
  if (typeof password === "string") return undefined;
  const wanted = [host, String(port), database, user];
  return readPrivateFile(file, "PGPASSFILE", LIMIT_BYTES)
    .toString("utf8")
    .split(/\r?\n/)
    .map((line) => (LINE.exec(line) ?? []).slice(1).map((field) => field.replace(/\\([:\\])/g, "$1")))
    .find((fields) => wanted.every((value, index) => fields[index] === "*" || fields[index] === value))
    ?.at(-1);
}
